import { ScreenText } from './screen-text.ts';

const shown = (...parts: readonly string[]): string => {
  const screen = new ScreenText(40);
  for (const part of parts) screen.write(part);
  return screen.text;
};

test('it shows what a terminal would', () => {
  expect(shown('/ # ls\r', '\nbin\r\n')).toBe('/ # ls\nbin\n');
  expect(shown('10 %\r20 %\r', '30 %')).toBe('30 %');
  expect(shown('lz\b \bs')).toBe('ls');
  expect(shown('\u001b[1;3', '2mgreen\u001b[0m \u001b]0;title\u0007\u0007text')).toBe('green text');
  expect(shown('old\n', 'older\u001b[H\u001b[Jnew')).toBe('new');
  // A line editor clears what is behind the cursor.
  expect(shown('/ # \u001b[Jls')).toBe('/ # ls');
});

test('it keeps the end of a long text', () => {
  expect(shown('a'.repeat(30), 'b'.repeat(30))).toBe('a'.repeat(10) + 'b'.repeat(30));
});

test('it does not buffer an escape sequence that never ends', () => {
  expect(shown('\u001b]0;', 'a'.repeat(5000), 'end')).toBe(`${'a'.repeat(37)}end`);
});
