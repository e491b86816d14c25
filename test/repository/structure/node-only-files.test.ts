import { nodeOnlyFiles } from './node-only-files.ts';
import { filesWithNode } from './runtime-imports.ts';
import { readSources } from './source-tree.ts';

const found = filesWithNode(readSources(), ['pkg/libraries/embedded/core.ts']);

test('only the listed files of the embedded control plane import Node.js modules', () => {
  const added = [...found].filter(([file]) => !nodeOnlyFiles.includes(file));
  expect(added.map(([, chain]) => `${chain} imports a Node.js module: pass it as an argument`)).toEqual([]);
});

test('the list has no stale entries', () => {
  expect(nodeOnlyFiles.filter((file) => !found.has(file)).map((file) => `${file}: delete it from the list`)).toEqual(
    [],
  );
});
