import { parseYaml } from './parse-body.ts';

test.each([
  ['a: [', 'line 1: did not find expected node content'],
  ['{a: 1\n', "line 1: did not find expected ',' or '}'"],
  [': bad: yaml', 'did not find expected key'],
  ['m:\n  a: b: c', 'line 2: mapping values are not allowed in this context'],
  ['a: b\n  c: d', 'line 2: mapping values are not allowed in this context'],
  ['m:\n  a: 1\n b: 2', 'line 2: did not find expected key'],
  ['m:\n\ta: 1', 'line 2: found character that cannot start any token'],
  ['a: *x', "unknown anchor 'x' referenced"],
  ['a: &x [*x]', "anchor 'x' value contains itself"],
])('%j: %s', async (text, message) => {
  await expect(parseYaml(text)).rejects.toThrow(`yaml: ${message}`);
});

test('Python byte strings are decoded to strings', async () => {
  expect((await parseYaml('a: !!binary |\n  aMOp\nb: !!binary aGk=\n')).value).toEqual({ a: 'hé', b: 'hi' });
});

test('dates and times stay strings', async () => {
  expect((await parseYaml('a: 2020-01-01\nb: 12:30\nc: 0x10\nd: yes\n')).value).toEqual({
    a: '2020-01-01',
    b: '12:30',
    c: 16,
    d: true,
  });
});
