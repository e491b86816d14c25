import { linesMax, LogBuffer, type LogLine } from './log-buffer.ts';

const line = (at: number, id: string, text = `${id} ${at}`): LogLine => ({
  at,
  source: { id, pod: `pods/default/${id}`, container: 'app' },
  text,
});

test('merges the lines of several containers by time', () => {
  const buffer = new LogBuffer();
  buffer.add([line(1, 'a'), line(5, 'a')]);
  buffer.add([line(2, 'b'), line(5, 'b'), line(9, 'b')]);
  buffer.add([line(7, 'a')]);
  expect(buffer.lines.map(({ text }) => text)).toEqual(['a 1', 'b 2', 'a 5', 'b 5', 'a 7', 'b 9']);
  expect(buffer.sourcesUntil(9).map(({ id }) => id)).toEqual(['a', 'b']);
  expect(buffer.sourcesUntil(1).map(({ id }) => id)).toEqual(['a']);
});

test('drops and counts the oldest lines when it is full', () => {
  const buffer = new LogBuffer();
  buffer.add(Array.from({ length: linesMax }, (_, i) => line(i, 'a')));
  expect(buffer.dropped).toBe(0);
  buffer.add([line(linesMax, 'b')]);
  expect(buffer.lines.length).toBe(linesMax * 0.9);
  expect(buffer.dropped).toBe(linesMax * 0.1 + 1);
  expect(buffer.lines.at(-1)?.source.id).toBe('b');
  expect(buffer.sourcesUntil(Infinity)).toHaveLength(2);
});

test('limits the total number of characters', () => {
  const buffer = new LogBuffer();
  for (let i = 0; i < 30; i++) buffer.add([line(i, 'a', 'x'.repeat(1_000_000))]);
  expect(buffer.lines.length).toBeLessThanOrEqual(20);
  expect(buffer.lines.length).toBeGreaterThanOrEqual(18);
});
