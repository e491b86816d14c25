import { expect, test } from '@jest/globals';
import { JsonPathTemplate } from './template.ts';

const list = {
  items: [
    { name: 'a', ports: [80, 443], labels: { 'x.io/y': 'z' } },
    { name: 'b', ports: [], ready: true },
  ],
};

test.each([
  ['{.items[*].name}', 'a b'],
  ['{range .items[*]}{.name}{"\\t"}{.ports}{"\\n"}{end}', 'a\t[80,443]\nb\t[]\n'],
  ['{.items[0].labels.x\\.io/y}', 'z'],
  ['{.items[-1].name}', 'b'],
  ['{.items[0].ports[0:1]}', '80'],
  ['{.items[?(@.ready==true)].name}', 'b'],
  ['{..name}', 'a b'],
  ['{.missing}', ''],
  ['text {.items[0].name}', 'text a'],
])('%s', (template, text) => {
  expect(new JsonPathTemplate(template).text(list)).toBe(text);
});

test('rejects an invalid template', () => {
  expect(() => new JsonPathTemplate('{.a')).toThrow('unclosed action');
});

test('deeply nested ranges are rejected', () => {
  expect(() => new JsonPathTemplate('{range .a}'.repeat(20_000)).text({})).toThrow('nested more than 100 levels');
});
