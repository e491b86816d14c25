import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { prettySlices, yamlSlices, type ListParts } from './text-list.ts';

const text = (slices: Iterable<Buffer>): string => Buffer.concat([...slices]).toString();

/** Strings that YAML quotes, folds or writes as blocks, and that JSON escapes. */
const hard = [
  'two\nlines',
  'ends\n',
  '\n\nbegins\n  deep\n',
  ' spaces ',
  'a: b',
  '- c',
  '# d',
  'yes',
  '1.0',
  '',
  '\ttab',
  '"quoted"',
  "it's",
  '\u2028',
  'x'.repeat(300),
  '|',
  '{}',
  '2026-01-01',
];
const object = (n: number): JsonObject => ({
  metadata: { name: `n${n}`, labels: { z: hard[n % hard.length] as string, a: hard[(n + 5) % hard.length] as string } },
  spec: {
    list: [hard[n % hard.length] as string, { deep: [hard[(n + 3) % hard.length] as string, []] }],
    none: {},
    n,
    no: null,
  },
});

function shape(
  count: number,
  more: Partial<ListParts> = {},
): { readonly shape: ListParts; readonly whole: JsonObject } {
  const objects = Array.from({ length: count }, (_, n) => object(n));
  const shell: JsonObject = { kind: 'PodList', apiVersion: 'v1', metadata: { resourceVersion: '7' } };
  const member = more.member ?? 'items';
  const all = count === 0 && more.empty === null ? null : objects;
  return {
    shape: { shell, member, length: count, items: (start, end) => objects.slice(start, end), ...more },
    whole: { ...shell, [member]: all },
  };
}

describe.each([
  ['a list', {}],
  ['rows of a Table', { member: 'rows' }],
  ['a list that is null when it is empty', { empty: null }],
] as const)('%s', (_name, more) => {
  test.each([0, 1, 19, 20, 21, 100])('of %d items equals its encoding in one piece', (count) => {
    const { shape: slices, whole } = shape(count, more);
    expect(text(prettySlices(slices))).toBe(jsonText(whole, 2));
    expect(text(yamlSlices(slices))).toBe(yamlText(whole));
  });
});
