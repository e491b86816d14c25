import { linesMax, LogBook, type LogLine } from './log-buffer.ts';

const line = (at: number, id: string, text = `${id} ${at}`): LogLine => ({
  at,
  source: { id, pod: `pods/default/${id}`, container: 'app' },
  text,
});

test('lines of several containers stand in the order of their times', () => {
  const book = new LogBook();
  book.add([line(1, 'a'), line(5, 'a')]);
  book.add([line(2, 'b'), line(5, 'b'), line(9, 'b')]);
  book.add([line(7, 'a')]);
  expect(book.lines.map(({ text }) => text)).toEqual(['a 1', 'b 2', 'a 5', 'b 5', 'a 7', 'b 9']);
  expect(book.sourcesUntil(9).map(({ id }) => id)).toEqual(['a', 'b']);
  expect(book.sourcesUntil(1).map(({ id }) => id)).toEqual(['a']);
});

test('the oldest lines go when there are too many, and are counted', () => {
  const book = new LogBook();
  book.add(Array.from({ length: linesMax }, (_, i) => line(i, 'a')));
  expect(book.dropped).toBe(0);
  book.add([line(linesMax, 'b')]);
  expect(book.lines.length).toBe(linesMax * 0.9);
  expect(book.dropped).toBe(linesMax * 0.1 + 1);
  expect(book.lines.at(-1)?.source.id).toBe('b');
  expect(book.sourcesUntil(Infinity)).toHaveLength(2);
});

test('long lines count by their length', () => {
  const book = new LogBook();
  for (let i = 0; i < 30; i++) book.add([line(i, 'a', 'x'.repeat(1_000_000))]);
  expect(book.lines.length).toBeLessThanOrEqual(20);
  expect(book.lines.length).toBeGreaterThanOrEqual(18);
});
