import { withoutNulls } from './without-nulls.ts';

test('null fields are removed at any depth, nulls in lists stay', () => {
  expect(withoutNulls({ a: null, b: { c: null, d: [{ e: null }, null] } })).toEqual({ b: { d: [{}, null] } });
});

test('an object without nulls is returned itself', () => {
  const object = { a: [1, { b: 'x' }] };
  expect(withoutNulls(object)).toBe(object);
});
