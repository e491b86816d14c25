/** A comparison with whichever release of upstream is newest would start to fail without a change to the code. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { listFiles, root } from './source-tree.ts';

const text = listFiles(/\.sh$|^Makefile$|^\.github\//)
  .map((file) => readFileSync(path.join(root, file), 'utf8'))
  .join('\n');

test("every download of upstream's components names the same exact version", () => {
  const packages = [...text.matchAll(/\bkubernetes-(?:server|node)\b(=[\d.]+)?/g)];
  expect(new Set(packages.map(([, version]) => version))).toEqual(new Set(['=1.34.3']));
});

test('every package from conda-forge has a version', () => {
  const lists = [...text.matchAll(/micromamba create .*-c conda-forge ([^>|;\n]*)/g)];
  const packages = lists.flatMap(([, list = '']) => list.trim().split(' '));
  expect(packages).toContain('coredns=1.8.4');
  expect(packages.filter((name) => !/[=$]/.test(name))).toEqual([]);
});
