import path from 'node:path';
import ts from 'typescript';
import { exportsOf, isGenerated, isTest, type SourceFile } from './source-tree.ts';

const named = /^(?:import|export) (?:type )?\{([^}]*)\} from '(\.[^']*)'/gm;
const whole = /(?:^import \* as \w+ from |\bimport\(\s*)'(\.[^']*)'/gm;

const targetOf = (file: string, name: string): string =>
  path.posix.normalize(path.posix.join(path.posix.dirname(file), name));

/** What a file takes from others, as "file name"; from a module that it imports as a whole, each word that it has itself. */
function importedNames({ file, text }: SourceFile): readonly string[] {
  const byName = [...text.matchAll(named)].flatMap(([, names = '', from = '']) =>
    names.split(',').map((name) => `${targetOf(file, from)} ${name.trim().replace(/^type | as .*$/g, '')}`),
  );
  const modules = [...text.matchAll(whole)].map(([, from = '']) => targetOf(file, from));
  if (modules.length === 0) return byName;
  const words = [...new Set(text.match(/\b[A-Za-z_]\w*\b/g))];
  return [...byName, ...modules.flatMap((module) => words.map((word) => `${module} ${word}`))];
}

/** Whether nothing in the file uses its export at this place either. Comments and texts do not count. */
function isAlone({ file, text }: SourceFile, name: string, at: number): boolean {
  const parsed = ts.createSourceFile(file, text, ts.ScriptTarget.ES2022);
  // Otherwise the line is in a template: text for a generated file.
  const isStatement = parsed.statements.some((node) => node.getStart(parsed) === at);
  let found = 0;
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node) && node.text === name) found++;
    ts.forEachChild(node, visit);
  };
  visit(parsed);
  return isStatement && found === 1;
}

/**
 * "file name" of each export that nobody uses: no file imports it, tests included, and its own file has it once. What
 * the published library passes on (`library.ts`) counts as used, and what stands for Node's modules in a browser tab: the
 * bundler puts it there.
 */
export function unusedExports(sources: readonly SourceFile[]): readonly string[] {
  const used = new Set(sources.flatMap(importedNames));
  return sources
    .filter(({ file }) => !isGenerated(file) && !isTest(file) && !file.startsWith('pkg/embedded/browser/shims/'))
    .flatMap((source) =>
      exportsOf(source)
        .filter(({ name, index }) => !used.has(`${source.file} ${name}`) && isAlone(source, name, index))
        .map(({ name }) => `${source.file} ${name}`),
    );
}
