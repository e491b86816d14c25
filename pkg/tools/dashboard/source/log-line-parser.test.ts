import { LogLineParser } from './log-line-parser.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

test('splits lines across chunk boundaries, even inside a multi-byte character', () => {
  const whole = bytes(
    '2026-12-24T01:00:00.5Z 안녕\r\n2026-12-24T10:00:01.000250+09:00 b c\nno time\n2026-12-24T01:00:02Z',
  );
  for (let cut = 0; cut <= whole.length; cut++) {
    const lines = new LogLineParser();
    const found = [...lines.take(whole.slice(0, cut)), ...lines.take(whole.slice(cut)), ...lines.end()];
    const start = Date.parse('2026-12-24T01:00:00Z');
    expect(found).toEqual([
      { at: start + 500, text: '안녕' },
      { at: start + 1000.25, text: 'b c' },
      { at: start + 1000.25, text: 'no time' },
      { at: start + 2000, text: '' },
    ]);
    expect(lines.end()).toEqual([]);
  }
});
