import { readYaml } from './read-yaml.ts';

const count = 4500;
const numbers = Array.from({ length: count }, (_, i) => i);
const map = Object.fromEntries(numbers.map((i) => [`k${i}`, i]));
const lines = (indent: string): string => numbers.map((i) => `${indent}k${i}: ${i} # note\n`).join('');

test.each<readonly [string, string, unknown]>([
  ['a block list', numbers.map((i) => `- ${i}\n`).join(''), numbers],
  ['a flow list', `a: [${numbers.join(', ')}, ]`, { a: numbers }],
  ['a flow map', `a: {${numbers.map((i) => `k${i}: ${i}`).join(',\n')}}`, { a: map }],
  [
    'nested maps with an anchor',
    `a: &a\n${lines('  ')}b:\n  c:\n${lines('    ')}d: *a\n`,
    { a: map, b: { c: map }, d: map },
  ],
])('reads %s that is composed in parts', (_, text, value) => {
  expect(JSON.stringify(readYaml(text))).toBe(JSON.stringify(value));
});

test.each([1999, 2000, 2001, 4000, 4499])('finds an error at item %i', (at) => {
  const withAt = (text: string, usual: (i: number) => string): string =>
    numbers.map((i) => (i === at ? text : usual(i))).join('');
  expect(() => readYaml(`a: [${withAt(',', (i) => `${i},`)}1]`)).toThrow('yaml: ');
  expect(() => readYaml(`a: [${withAt('"x" "y",', (i) => `${i},`)}1]`)).toThrow('yaml: ');
  expect(() => readYaml(withAt('a: "\\q"\n', (i) => `k${i}: 1\n`))).toThrow(`line ${at + 1}: found unknown escape`);
});
