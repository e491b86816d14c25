import { nodeInPlane } from './node-in-plane.ts';
import { filesWithNode } from './runtime-imports.ts';
import { readSources } from './source-tree.ts';

const found = filesWithNode(readSources(), ['pkg/embedded/core.ts']);

test('the control plane knows nothing of Node, but for a list of files that gets shorter', () => {
  const added = [...found].filter(([file]) => !nodeInPlane.includes(file));
  expect(
    added.map(([, way]) => `${way} imports what only Node has: give it in where the control plane is started`),
  ).toEqual([]);
});

test('the list has no file that needs no place in it any more', () => {
  expect(nodeInPlane.filter((file) => !found.has(file)).map((file) => `${file}: delete it from the list`)).toEqual([]);
});
