import { errorMessage } from './errors.ts';

test('a message ends with those of its causes', () => {
  const cause = new Error('cannot read', { cause: 'the disk is gone' });
  expect(errorMessage(new Error('cannot load', { cause }))).toBe('cannot load: cannot read: the disk is gone');
});

test('a cause that the message quotes is not repeated', () => {
  const cause = new Error('cannot read', { cause: 'the disk is gone' });
  const message = `cannot load: ${errorMessage(cause)}; try again`;
  expect(errorMessage(new Error(message, { cause }))).toBe(message);
});
