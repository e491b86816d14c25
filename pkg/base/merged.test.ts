import { merged } from './merged.ts';

const received = JSON.parse('{"__proto__":{"polluted":true}}') as object;

test.each([
  [
    { a: 1, b: 2 },
    { c: undefined, a: 3 },
  ],
  [received, { a: 1 }],
  [{ a: 1 }, received],
])('merging %j and %j gives the entries of a spread', (base, changes) => {
  expect(Object.entries(merged(Object.freeze(base), changes))).toEqual(Object.entries({ ...base, ...changes }));
});
