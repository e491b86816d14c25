import { splitTransaction } from './split-transaction.ts';

const rules = (chain: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `-A ${chain} -m mark --mark ${index} -j ACCEPT`);

test('writes a chain before the rules that jump to it, and deletes one after them', () => {
  const lines = [':OLD - [0:0]', ':A - [0:0]', ':B - [0:0]', '-A A -j B', '-A B -j DROP', '-I INPUT -j A', '-X OLD'];
  expect(splitTransaction(lines, [])).toEqual([
    [':B - [0:0]', '-A B -j DROP', ':A - [0:0]', '-A A -j B', '-I INPUT -j A', ':OLD - [0:0]', '-X OLD'],
  ]);
});

test('replaces a small chain in one transaction', () => {
  const [a, b] = [rules('A', 100), rules('B', 100)];
  expect(splitTransaction([':A - [0:0]', ':B - [0:0]', ...a, ...b], [])).toEqual([
    [':A - [0:0]', ...a],
    [':B - [0:0]', ...b],
  ]);
});

test('never flushes a large chain, and deletes its old rules after adding the new ones', () => {
  const parts = splitTransaction([':A - [0:0]', ...rules('A', 300)], [':A - [0:0]', ...rules('A', 2)]);
  expect(parts.flat()).toEqual([...rules('A', 300), '-D A 1', '-D A 1']);
  expect(parts.map(({ length }) => length)).toEqual([128, 128, 46]);
});
