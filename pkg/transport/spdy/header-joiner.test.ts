import { encodeData } from './frames.ts';
import { HeaderJoiner, UpgradeJoiner } from './header-joiner.ts';

const frames = ['request', '', 'x'.repeat(300)].map((payload) => encodeData(1, Buffer.from(payload), false));

test('each frame that arrives in three parts leaves in one', () => {
  const joiner = new HeaderJoiner();
  const parts = frames.flatMap((frame) => [frame.subarray(0, 4), frame.subarray(4, 8), frame.subarray(8)]);
  expect(parts.map((part) => joiner.join(part)).filter(({ length }) => length > 0)).toEqual(frames);
});

test.each([1, 3, 7, 8, 9, 16, 23])('with chunks of %d bytes, no complete frame or payload is held', (size) => {
  const joiner = new HeaderJoiner();
  const stream = Buffer.concat(frames);
  // The offsets at which a header has begun, and nothing of its payload has arrived.
  const mayHold = (end: number): boolean => end <= 8 || (end > 15 && end < 23) || (end > 23 && end <= 31);
  let sent = Buffer.alloc(0);
  for (let start = 0; start < stream.length; start += size) {
    const end = Math.min(start + size, stream.length);
    sent = Buffer.concat([sent, joiner.join(stream.subarray(start, end))]);
    if (!mayHold(end)) expect(sent).toEqual(stream.subarray(0, end));
  }
});

test.each([
  ['101 Switching Protocols', 'SPDY/3.1', 0],
  ['101 Switching Protocols', 'websocket', 4],
  ['403 Forbidden', 'SPDY/3.1', 4],
])('after the response %s with %s, %d of four bytes are sent', (status, protocol, count) => {
  const joiner = new UpgradeJoiner();
  const head = Buffer.from(`HTTP/1.1 ${status}\r\nUpgrade: ${protocol}\r\n\r\n`);
  expect(joiner.join(head)).toEqual(head);
  expect(joiner.join(Buffer.alloc(4))).toHaveLength(count);
  expect(joiner.end()).toHaveLength(4 - count);
});
