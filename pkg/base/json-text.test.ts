import * as fc from 'fast-check';
import { jsonText, keepText, textOf } from './json-text.ts';

describe('jsonText', () => {
  test('equals JSON.stringify for ordinary values', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.constantFrom(undefined, 2), (value, indent) => {
        expect(JSON.parse(jsonText(value, indent))).toEqual(JSON.parse(JSON.stringify(value)));
      }),
    );
  });

  test('preserves integers that a double cannot hold', () => {
    expect(
      jsonText({ a: 9223372036854775807n, b: [-9223372036854775808n, 1e21, 1e-7], c: undefined, d: [undefined] }),
    ).toBe('{"a":9223372036854775807,"b":[-9223372036854775808,1e+21,1e-7],"d":[null]}');
  });

  test('escapes characters that are special in HTML', () => {
    expect(jsonText({ 'a<b': '<&>\u2028\u2029', c: '\u0001\b\f\u007f' })).toBe(
      '{"a\\u003cb":"\\u003c\\u0026\\u003e\\u2028\\u2029","c":"\\u0001\\b\\f\u007f"}',
    );
  });

  test('sorts the keys of a map by bytes, also those that look like numbers', () => {
    expect(jsonText({ spec: { 9: 'a', 10: 'b', 0: 'c', b: 'd' }, kind: 'x' })).toBe(
      '{"spec":{"0":"c","10":"b","9":"a","b":"d"},"kind":"x"}',
    );
    expect(jsonText({ x: { '\ufb00': 1, '\u{1f600}': 2, '1': 3 } })).toBe('{"x":{"1":3,"\ufb00":1,"\u{1f600}":2}}');
  });

  test('indents the exact form as JSON.stringify does', () => {
    const layout = (value: object): string => jsonText(value, 2);
    expect(layout({ a: 1n, b: [], c: {}, d: [{ e: '{,:}"' }, 2] })).toBe(
      JSON.stringify({ a: 1, b: [], c: {}, d: [{ e: '{,:}"' }, 2] }, undefined, 2),
    );
  });
});

describe('keepText', () => {
  const text = '{"b": 1.0, "10":"<", "9":"\\u0041"}';
  const value = keepText(JSON.parse(text) as object, text);

  test('textOf returns the text unchanged, and jsonText writes it without whitespace', () => {
    expect(textOf(value)).toBe(text);
    expect(jsonText({ data: value, more: [value] })).toBe(
      '{"data":{"b":1.0,"10":"\\u003c","9":"\\u0041"},"more":[{"b":1.0,"10":"\\u003c","9":"\\u0041"}]}',
    );
    expect(jsonText({ data: value }, 1)).toBe(
      '{\n "data": {\n  "b": 1.0,\n  "10": "\\u003c",\n  "9": "\\u0041"\n }\n}',
    );
  });

  test('does not affect other uses of the value', () => {
    expect(value).toEqual({ b: 1, 9: 'A', 10: '<' });
    expect(JSON.stringify({ ...value })).toBe('{"9":"A","10":"<","b":1}');
    expect(JSON.stringify(value)).toBe('{"9":"A","10":"<","b":1}');
  });

  test('a text equal to jsonText is not kept', () => {
    const plain = keepText({ a: '<' }, '{"a":"\\u003c"}');
    expect(textOf(plain)).toBe('{"a":"\\u003c"}');
    expect(textOf(keepText({ a: '<' }, '{"a":"<"}'))).toBe('{"a":"<"}');
  });
});
