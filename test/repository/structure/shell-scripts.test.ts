/** Keeps the shell programs that move or delete files where ShellCheck reads them. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isTest, listFiles, root } from './source-tree.ts';

const sources = listFiles(/^(pkg\/(cluster|node|libraries\/(start-cluster|testcontainers))|cmd)\/.*\.ts$/)
  .filter((file) => !isTest(file))
  .map((file) => ({ file, text: readFileSync(path.join(root, file), 'utf8') }));

function hasShellRemoval(line: string): boolean {
  const isComment = /^\s*(\/?\*|\/\/)/.test(line);
  return !isComment && /(^|['`;&|({]|\b(do|then|else|xargs))\s*(rm|rmdir|mv) +[-"$/\w]/.test(line);
}

test('no string in the code of clusters and commands runs rm or mv', () => {
  const lines = sources.flatMap(({ file, text }) =>
    text
      .split('\n')
      .filter(hasShellRemoval)
      .map((line) => `${file}: ${line}`),
  );
  expect(lines).toEqual([]);
});

test.each([
  ['  rm -r "$layer"', true],
  [`const script = 'cd "$1" && mv a b';`, true],
  [`await run(['rm', '-rf', directory]);`, false],
  ['// `rm -rf` is faster.', false],
])('whether %j is a shell program that moves or deletes', (line, expected) => {
  expect(hasShellRemoval(line)).toBe(expected);
});

test('the code names exactly the scripts of deploy/scripts', () => {
  const calls = sources.flatMap(({ text }) => [...text.matchAll(/\bscriptCommand\(\s*'([^']+)'/g)]);
  const namedFiles = calls.map(([, name]) => `deploy/scripts/${name}`);
  expect(new Set(namedFiles)).toEqual(new Set(listFiles(/^deploy\/scripts\/.*\.sh$/)));
});
