import path from 'node:path';
import type { SourceFile } from './source-tree.ts';

/** What is there in Node alone: its own modules, and packages that use them. */
const nodeOnly = /^(node:.*|commander|pino|pino-pretty|prom-client|ws)$/;

/** Files and packages that run with this file. What `import type` names leaves nothing in a program. */
export function runtimeImports({ file, text }: Pick<SourceFile, 'file' | 'text'>): readonly string[] {
  const from = /^(?:import|export) (?!type )[^;]*? from '([^']*)'|^import '([^']*)'|\bimport\(\s*'([^']*)'/gm;
  return [...text.matchAll(from)].map(([, named, bare, dynamic]) => {
    const name = named ?? bare ?? dynamic ?? '';
    return name.startsWith('.') ? path.posix.normalize(path.posix.join(path.posix.dirname(file), name)) : name;
  });
}

/** All files that run when `starts` do, each with the one through which it was found first. */
export function reachedFrom(
  sources: readonly SourceFile[],
  starts: readonly string[],
): ReadonlyMap<string, string | undefined> {
  const byName = new Map(sources.map((source) => [source.file, source]));
  // A map that grows while it is walked: each file once.
  const reached = new Map<string, string | undefined>(starts.map((file) => [file, undefined]));
  for (const file of reached.keys())
    for (const next of runtimeImports(byName.get(file) ?? { file, text: '' }))
      if (byName.has(next) && !reached.has(next)) reached.set(next, file);
  return reached;
}

/** Those of the reached files that import something of Node, each with the way to it. */
export function filesWithNode(sources: readonly SourceFile[], starts: readonly string[]): ReadonlyMap<string, string> {
  const reached = reachedFrom(sources, starts);
  const wayTo = (file: string): string => {
    const before = reached.get(file);
    return before === undefined ? file : `${wayTo(before)} -> ${file}`;
  };
  return new Map(
    sources
      .filter((source) => reached.has(source.file) && runtimeImports(source).some((name) => nodeOnly.test(name)))
      .map(({ file }) => [file, wayTo(file)]),
  );
}
