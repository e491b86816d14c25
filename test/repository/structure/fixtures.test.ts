import { readRepositoryFile } from '../docs/code-blocks.ts';
import { listFiles } from './source-tree.ts';

// A project copies a fixture, and cannot update it easily. Anything longer belongs in the command.
test.each(listFiles(/^docs\/fixtures\//))('%s has at most 60 lines of at most 120 columns', (file) => {
  const lines = readRepositoryFile(file).trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(60);
  expect(lines.filter((line) => line.length > 120)).toEqual([]);
});
