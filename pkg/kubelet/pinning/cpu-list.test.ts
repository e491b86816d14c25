import { formatCpuList, parseCpuList } from './cpu-list.ts';

test.each([
  ['', []],
  ['0', [0]],
  ['0-3,8', [0, 1, 2, 3, 8]],
  ['0-1,10-12', [0, 1, 10, 11, 12]],
])('%j round-trips', (text, list) => {
  expect(parseCpuList(text)).toEqual(list);
  expect(formatCpuList(list)).toBe(text);
});

test('accepts any order and rejects invalid syntax', () => {
  expect(parseCpuList('5,1-2,2\n')).toEqual([1, 2, 5]);
  for (const text of ['a', '1-', '3-1', '1,,2', '-1'])
    expect(() => parseCpuList(text)).toThrow('is not a valid CPU list');
});
