import { humanBytes } from './go-format.ts';

test.each([
  [0, '0 B'],
  [9, '9 B'],
  [512, '512 B'],
  [1500, '1.5 kB'],
  [9999, '10 kB'],
  [20480, '20 kB'],
  [24576, '25 kB'],
  [21500, '22 kB'],
  [45056, '45 kB'],
  [2_560_000, '2.6 MB'],
  [1_073_741_824, '1.1 GB'],
])('%d bytes are %s', (bytes, text) => {
  expect(humanBytes(bytes)).toBe(text);
});
