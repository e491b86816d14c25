import { YamlError } from './errors.ts';
import { readYaml, readYamlDocuments, readYamlSteps, rejectRepeatedKeys } from './read-yaml.ts';

const documents = (input: string | Uint8Array): unknown[] => [...readYamlDocuments(input)];

test.each<[string, unknown]>([
  ['yes', true],
  ['Off', false],
  ['yEs', 'yEs'],
  ['"yes"', 'yes'],
  ['~', null],
  ['', null],
  ['0440', 288],
  ['0o17', 15],
  ['089', 89],
  ['00', 0],
  ['-0x10', -16],
  ['0b11', 3],
  ['1_000', 1000],
  ['1e3', 1000],
  ['.5', 0.5],
  ['1e999', '1e999'],
  ['9007199254740993', 9007199254740993n],
  ['-9223372036854775808', -9223372036854775808n],
  ['18446744073709551615', 2 ** 64],
  ['1e18', 10n ** 18n],
  ['12:30', '12:30'],
  ['2024-01-02', '2024-01-02'],
  ['!!timestamp 2024-01-02', '2024-01-02'],
  ['!!binary aGk=', 'hi'],
  ['!!str 12', '12'],
  ['!!int "12"', 12],
  ['!vault 12', '12'],
  ['!!set {a, b}', { a: null, b: null }],
  ['[\nx,\n"w"\n]', ['x', 'w']],
  ['"one\ntwo"', 'one two'],
  ['"it\\\'s \\\\\'"', "it's \\'"],
  ['"a"# comment', 'a'],
  ['[a:, {b:}]', ['a:', { 'b:': null }]],
  ['"a\\\n\n  b"', 'a\nb'],
  ['.5_0', 0.5],
  ['[a: 1]', [{ a: 1 }]],
  ['|\n  text', 'text'],
  ['|\n  "\\\'"\n', '"\\\'"\n'],
  ['{on: 1, 0x10: 2, 1.50: 3, 1e7: 4}', { true: 1, 16: 2, '1.5': 3, '1e+07': 4 }],
])('reads the value %j as go-yaml does', (text, value) => {
  expect(readYaml(`key: ${text}`)).toEqual({ key: value });
});

test('continues with the enclosing map after an unindented list', () => {
  expect(readYaml('a:\n  b: [\n1,\n  2]\n  c: x\n   y\nd: 3\n')).toEqual({ a: { b: [1, 2], c: 'x y' }, d: 3 });
});

test('merges in the order of the file, and copies what aliases refer to', () => {
  const text = 'a: &a {k: 1, l: 1}\nb: &b {k: 2, m: 2}\nc: {m: 0, <<: [*a, *b], l: 3}\nd: *a\n';
  const { a, c, d } = readYaml(text) as Record<string, unknown>;
  expect(c).toEqual({ k: 1, l: 3, m: 2 });
  expect(d).toEqual(a);
  expect(d).not.toBe(a);
  expect(readYaml(`- &a x\n${'- *a\n'.repeat(5000)}`)).toHaveLength(5001);
});

test('keeps __proto__ as a key', () => {
  expect(Object.keys(readYaml('__proto__: {a: 1}') as object)).toEqual(['__proto__']);
});

test('takes the last of repeated keys, unless they are rejected', () => {
  expect(readYaml('a: 1\na: 2')).toEqual({ a: 2 });
  expect(() => readYaml('{"a": 1,\n"a": 2}', rejectRepeatedKeys)).toThrow('line 2: key "a" already set in map');
});

const clean = 'name: Zürich 😀\nscript: |\n  a\n  b\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const utf32 = (text: string): Buffer => Buffer.from(Uint32Array.from(text, (c) => c.codePointAt(0) ?? 0).buffer);
test.each([
  ['CRLF', Buffer.from(clean.replaceAll('\n', '\r\n'))],
  ['CR', Buffer.from(clean.replaceAll('\n', '\r'))],
  ['a byte-order mark', Buffer.from(`\ufeff${clean}`)],
  ['UTF-16LE', utf16(`\ufeff${clean}`)],
  ['UTF-16BE', utf16(`\ufeff${clean}`).swap16()],
  ['a comment in Latin-1', Buffer.concat([Buffer.from('# Zürich\n', 'latin1'), Buffer.from(clean)])],
  ['separators around it', Buffer.from(`%YAML 1.1\n---\n${clean}---\n`)],
])('reads a file with %s', (_, bytes) => {
  const value = { name: 'Zürich 😀', script: 'a\nb\n' };
  expect(readYaml(bytes)).toEqual(value);
  expect(documents(bytes)).toEqual([value]);
});

test.each([
  ['UTF-16LE without a mark', utf16(clean)],
  ['UTF-16BE without a mark', utf16(clean).swap16()],
  ['UTF-16 of ASCII without a mark', utf16('a: 1')],
  ['UTF-32LE', utf32(`\ufeff${clean}`)],
  ['UTF-32BE', utf32(`\ufeff${clean}`).swap32()],
])('names the encoding of a file in %s', (_, bytes) => {
  expect(() => readYaml(bytes)).toThrow(/UTF-32, or in UTF-16 without a byte order mark; save it with UTF-8/);
});

test('names the line of a value in a code page', () => {
  expect(() => documents(Buffer.from('a: 1\n---\nb: 2\nc: Zürich\n', 'latin1'))).toThrow(
    'line 4: the file is not UTF-8',
  );
});

test.each<[string, unknown[]]>([
  ['{"a":9007199254740993}{"b":"}"}\n\t{"c":1.0}', [{ a: 9007199254740993n }, { b: '}' }, { c: 1 }]],
  ['{"a":1}\n---\n{"b":2}\n---\nc: 3', [{ a: 1 }, { b: 2 }, { c: 3 }]],
  ['{a: 1}\n--- # next\n\n---\n\ufeffb: 2', [{ a: 1 }, { b: 2 }]],
  ['# nothing\n', []],
])('reads the documents of %j', (text, values) => {
  expect(documents(text)).toEqual(values);
});

test.each([
  ['a: 1\nb: c: d\n', 'yaml: line 2: mapping values are not allowed in this context'],
  ['a: 1\n---\nb:\n\tc: d\n', 'yaml: line 4: found character that cannot start any token'],
  ['a: [1, 2\n', "yaml: line 1: did not find expected ',' or ']'"],
  ['a:\n  b: [1\n  c: 2\n  d: 3\n', "yaml: line 2: did not find expected ',' or ']'"],
  ['a:\n  b:\n    - 1\n   - 2\n', 'yaml: line 3: did not find expected key'],
  ['a:\n  b:\n    - 1\n    c: 2\n', "yaml: line 3: did not find expected '-' indicator"],
  ['a: *b\n', "yaml: unknown anchor 'b' referenced"],
  ['a: *b\nc: d: e\n', "yaml: unknown anchor 'b' referenced"],
  ['a: &a [*a]\n', "yaml: anchor 'a' value contains itself"],
  ['a: .inf\n', 'json: unsupported value: +Inf'],
  ['a: {{ .Values.a }}\n', 'invalid map key'],
  ['a: \x1b\n', 'yaml: control characters are not allowed'],
  ['{"a":1}{"b":2}{"c"', 'unexpected EOF'],
  ['a: {}}\nb: 1\n', 'did not find expected'],
  ['18446744073709551615: a', 'unsupported map key'],
  ['a: | ...\n  b\nc: 1\n', 'did not find expected'],
  [']\n', 'yaml: did not find expected'],
  ['a:\n-\tb\n', 'line 2: found character that cannot start any token'],
  ['a: "b"\n\t\nc: d\n', 'line 2: found character that cannot start any token'],
  ['a: b\n\t# note\n', 'line 2: found a tab character that violates indentation'],
  ['a: |\n  \tb\n', 'found a tab character where an indentation space is expected'],
  ['a: "\\/"\n', 'found unknown escape character'],
  ['a: "\\ud83d\\ude00"\n', 'found invalid Unicode character escape code'],
  ['a: &b.c d\n', 'did not find expected alphabetic or numeric character'],
  ['args: [--listen, :8080]\n', 'did not find expected node content'],
  ['args: [http://a/?b=c]\n', "did not find expected ',' or ']'"],
])('rejects %j', (text, message) => {
  expect(() => documents(text)).toThrow(message);
  expect(() => documents(text)).toThrow(YamlError);
});

describe('limits', () => {
  const levels = Array.from({ length: 30 }, (_, n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}, *a${n}]`);
  const chain = Array.from({ length: 600 }, (_, n) => `- &a${n + 1} [*a${n}]`);
  test.each([
    ['nested lists', `a: ${'['.repeat(1_000_000)}`, 'exceeded max depth'],
    ['nested blocks', '- '.repeat(500_000), 'exceeded max depth'],
    ['nested JSON', '{"a":'.repeat(100_000), 'exceeded max depth'],
    ['nested aliases', `- [${'1,'.repeat(5000)}]\n- &a0 x\n${chain.join('\n')}`, 'exceeded max depth'],
    ['aliases that multiply', `a0: &a0 x\n${levels.join('\n')}`, 'excessive aliasing'],
    ['aliases of a long text', `- &a ${'x'.repeat(100_000)}\n${'- *a\n'.repeat(200)}`, 'excessive aliasing'],
  ])('rejects %s', (_, text, message) => {
    expect(() => documents(text)).toThrow(message);
  });

  test('accepts the greatest depth', () => {
    expect(() => readYaml(`${'- '.repeat(500)}x`)).not.toThrow();
    expect(() => readYaml(`${'{a: '.repeat(500)}x${'}'.repeat(500)}`)).not.toThrow();
  });

  test.each([{ bytesMax: 50 }, { tokensMax: 50 }, { valuesMax: 50 }])('applies %j', (limits) => {
    expect(() => readYaml('- a\n'.repeat(60), { limits })).toThrow(expect.objectContaining({ code: 'limit' }));
  });

  test('reads a long document in steps', () => {
    expect([...readYamlSteps('- a\n'.repeat(10_000))].length).toBeGreaterThan(10);
  });
});
