import path from 'node:path';
import type { SourceFile } from './source-tree.ts';

/** Node.js modules, and npm packages that need them. */
const nodeOnly = /^(node:.*|pino|pino-pretty|prom-client|ws)$/;

/** Returns the files and packages that a file loads at run time. Type imports are skipped. */
export function runtimeImports({ file, text }: Pick<SourceFile, 'file' | 'text'>): readonly string[] {
  const from = /^(?:import|export) (?!type )[^;]*? from '([^']*)'|^import '([^']*)'|\bimport\(\s*'([^']*)'/gm;
  return [...text.matchAll(from)].map(([, named, bare, dynamic]) => {
    const name = named ?? bare ?? dynamic ?? '';
    return name.startsWith('.') ? path.posix.normalize(path.posix.join(path.posix.dirname(file), name)) : name;
  });
}

/** Returns the files that `starts` load transitively, each with its first importer. */
export function reachedFrom(
  sources: readonly SourceFile[],
  starts: readonly string[],
): ReadonlyMap<string, string | undefined> {
  const byName = new Map(sources.map((source) => [source.file, source]));
  // Iterating a Map also visits the entries that are added on the way.
  const reached = new Map<string, string | undefined>(starts.map((file) => [file, undefined]));
  for (const file of reached.keys())
    for (const next of runtimeImports(byName.get(file) ?? { file, text: '' }))
      if (byName.has(next) && !reached.has(next)) reached.set(next, file);
  return reached;
}

/** Returns the reachable files that import a Node.js module, each with its import chain. */
export function filesWithNode(sources: readonly SourceFile[], starts: readonly string[]): ReadonlyMap<string, string> {
  const reached = reachedFrom(sources, starts);
  const chainTo = (file: string): string => {
    const before = reached.get(file);
    return before === undefined ? file : `${chainTo(before)} -> ${file}`;
  };
  return new Map(
    sources
      .filter((source) => reached.has(source.file) && runtimeImports(source).some((name) => nodeOnly.test(name)))
      .map(({ file }) => [file, chainTo(file)]),
  );
}
