import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import type { JsonValue } from '../../base/json.ts';
import { yamlText } from './yaml-text.ts';

const file = (name: string): string => readFileSync(`${__dirname}/testdata/${name}`, 'utf8');

test('an object with all kinds of strings, keys and values, as kubectl 1.36 prints it', () => {
  expect(yamlText(JSON.parse(file('object.json')) as JsonValue)).toBe(file('object.yaml'));
});

test('whole numbers are written without an exponent', () => {
  expect(yamlText({ a: 9223372036854775807n, b: 1e15, c: 0.5 })).toBe(
    'a: 9223372036854775807\nb: 1000000000000000\nc: 0.5\n',
  );
});

test('the document ends in one line break, also after a string that ends in several', () => {
  expect(yamlText({ a: 'x\n' })).toBe('a: |\n  x\n');
  expect(yamlText({ a: 'x' })).toBe('a: x\n');
});

test('written documents can be parsed', async () => {
  const text = fc.string({
    unit: fc.constantFrom('a', ' ', '\n', ':', '#', '-', '"', "'", '1', '\\', '\u{1f600}', '\t'),
    maxLength: 30,
  });
  await fc.assert(
    fc.property(
      fc.dictionary(
        fc.string({ unit: fc.constantFrom('a', 'b', '-'), minLength: 1, maxLength: 4 }),
        fc.oneof(text, fc.array(text), fc.dictionary(fc.constantFrom('x', 'y'), text)),
      ),
      (value) => {
        expect(parse(yamlText(value as JsonValue), { version: '1.1' })).toEqual(
          Object.keys(value).length === 0 ? {} : value,
        );
      },
    ),
  );
});
