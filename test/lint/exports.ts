import path from 'node:path';
import ts from 'typescript';
import { exportsOf, isGenerated, isTest, type SourceFile } from './source-tree.ts';

const named = /^(?:import|export) (?:type )?\{([^}]*)\} from '(\.[^']*)'/gm;
const whole = /(?:^import \* as \w+ from |\bimport\(\s*)'(\.[^']*)'/gm;

const targetOf = (file: string, name: string): string =>
  path.posix.normalize(path.posix.join(path.posix.dirname(file), name));

/** Returns a file's imports as "file name". For a namespace import, every identifier in the file counts. */
function importedNames({ file, text }: SourceFile): readonly string[] {
  const byName = [...text.matchAll(named)].flatMap(([, names = '', from = '']) =>
    names.split(',').map((name) => `${targetOf(file, from)} ${name.trim().replace(/^type | as .*$/g, '')}`),
  );
  const modules = [...text.matchAll(whole)].map(([, from = '']) => targetOf(file, from));
  if (modules.length === 0) return byName;
  const words = [...new Set(text.match(/\b[A-Za-z_]\w*\b/g))];
  return [...byName, ...modules.flatMap((module) => words.map((word) => `${module} ${word}`))];
}

/** Reports whether the export at offset `at` is unused in its own file. Comments and strings do not count. */
function isAlone({ file, text }: SourceFile, name: string, at: number): boolean {
  const parsed = ts.createSourceFile(file, text, ts.ScriptTarget.ES2022);
  // If no statement starts here, the line is part of a code generator's template.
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
 * Returns the unused exports as "file name". Re-exports in `library.ts` count as uses. The browser shims for Node.js
 * modules are skipped, because the bundler substitutes them.
 */
export function unusedExports(sources: readonly SourceFile[]): readonly string[] {
  const used = new Set(sources.flatMap(importedNames));
  return sources
    .filter(({ file }) => !isGenerated(file) && !isTest(file) && !file.startsWith('pkg/playground/browser/shims/'))
    .flatMap((source) =>
      exportsOf(source)
        .filter(({ name, index }) => !used.has(`${source.file} ${name}`) && isAlone(source, name, index))
        .map(({ name }) => `${source.file} ${name}`),
    );
}
