import { isFormatKnown } from './formats.ts';

test.each([
  ['integer', true],
  ['constructor', false],
  ['__proto__', false],
])('the format int32 with the type %s is known: %s', (type, isKnown) => {
  expect(isFormatKnown({ type, format: 'int32' })).toBe(isKnown);
});
