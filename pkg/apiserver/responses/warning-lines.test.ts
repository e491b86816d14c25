import { warningLines } from './warning-lines.ts';

const lengths = (texts: readonly string[]): readonly number[] =>
  warningLines(texts).map((line) => line.length - '299 - ""'.length);

test('warnings are quoted and encoded in UTF-8', () => {
  expect(warningLines(['a "b" \\', 'line\nbreak', 'é'])).toEqual(['299 - "a \\"b\\" \\\\"', '299 - "\u00c3\u00a9"']);
});

test('beyond the limit each warning is cut, and the last ones are dropped', () => {
  expect(lengths(['x'.repeat(4000), 'y'])).toEqual([4000, 1]);
  expect(lengths(['x'.repeat(4000), 'y'.repeat(97)])).toEqual([256, 97]);
  expect(lengths(Array.from({ length: 30 }, () => 'x'.repeat(300)))).toEqual(Array.from({ length: 16 }, () => 256));
});
