import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from './source-tree.ts';

const document = readFileSync(path.join(root, 'test/upstream/advisories/README.md'), 'utf8');
/** Each row has an ID, the attack, whether it applies to Coxswain, and a test or a reason. */
const rows = document
  .split('\n')
  .filter((line) => /^\| (CVE|GHSA)-/.test(line))
  .map((line) => line.slice(1, -1).split(' | '));
const pointer = /`([^`]+\.test\.ts)`: "([^"]+)"/g;

test('each advisory has one row, with a test if it applies here, else with a reason', () => {
  const ids = rows.flatMap(([id = '']) => id.trim().split(', '));
  expect(
    ids.filter((id, index) => !/^(CVE-\d{4}-\d{4,}|GHSA(-[0-9a-z]{4}){3})$/.test(id) || ids.indexOf(id) < index),
  ).toEqual([]);
  expect(
    rows.filter(([, , here, proof = '', ...rest]) => {
      const tests = [...proof.matchAll(pointer)].length;
      return (
        rest.length > 0 ||
        !(here === 'yes' ? tests > 0 : here === 'open' || (here === 'no' && proof.trim().length > 10))
      );
    }),
  ).toEqual([]);
});

/** Reports whether `name` occurs in the title of a test or in a row of `test.each`. */
function hasTest(text: string, name: string): boolean {
  const part = name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  return new RegExp(`(\\b(test|it|describe)\\(|\\)\\(|\\[)\\s*(['"\`])((?!\\3).)*${part}`).test(text);
}

test('the tests of the advisories exist', () => {
  const missing = rows.flatMap(([id = '', , , proof = '']) =>
    [...proof.matchAll(pointer)]
      .filter(([, file = '', name = '']) => {
        const target = path.join(root, file);
        return !existsSync(target) || !hasTest(readFileSync(target, 'utf8'), name);
      })
      .map(([text]) => `${id.trim()}: ${text}`),
  );
  expect(missing).toEqual([]);
});
