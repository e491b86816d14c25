import { randomBytes } from 'node:crypto';
import { clientFrame } from './testdata/client-frame.ts';
import { TunnelFrames } from './tunnel-frames.ts';

function unwrapInChunks(bytes: Buffer, chunkBytes: number): { readonly payload: Buffer; readonly rest: Buffer } {
  const frames = new TunnelFrames();
  const payloads: Buffer[] = [];
  const rests: Buffer[] = [];
  for (let start = 0; start < bytes.length; start += chunkBytes) {
    const chunk = Buffer.from(bytes.subarray(start, start + chunkBytes));
    const { payload, rest } = frames.unwrap(chunk);
    payloads.push(Buffer.from(payload));
    rests.push(rest);
    // The next read overwrites the chunk.
    chunk.fill(0);
  }
  return { payload: Buffer.concat(payloads), rest: Buffer.concat(rests) };
}

describe.each([1, 2, 3, 5, 7, 1001, 1_000_000])('in chunks of %d bytes', (chunkBytes) => {
  test('binary messages become their data', () => {
    const messages = [4, 4, 0, 1, 125, 126, 3, 1500, 0].map((length) => randomBytes(length));
    const { payload, rest } = unwrapInChunks(Buffer.concat(messages.map((data) => clientFrame(data))), chunkBytes);
    expect(payload.equals(Buffer.concat(messages))).toBe(true);
    expect(rest).toHaveLength(0);
  });

  test.each([
    ['text', clientFrame('text', 0x81)],
    ['a fragment', clientFrame('part', 0x02)],
    ['a ping', clientFrame('', 0x89)],
    ['a close', clientFrame('', 0x88)],
    ['a reserved bit', clientFrame('data', 0xc2)],
    ['a frame without a mask', Buffer.of(0x82, 0)],
    ['a length of 64 bits', Buffer.of(0x82, 0xff, 0, 0, 0, 0, 0, 1, 0, 0)],
  ])('everything from %s on is left to the library', (_, frame) => {
    const later = Buffer.concat([frame, clientFrame('after')]);
    const { payload, rest } = unwrapInChunks(Buffer.concat([clientFrame('before'), later]), chunkBytes);
    expect(String(payload)).toBe('before');
    expect(rest.equals(later)).toBe(true);
  });
});

test('the largest message with a length of 16 bits is unwrapped', () => {
  const message = randomBytes(65_535);
  expect(unwrapInChunks(clientFrame(message), 16_385).payload.equals(message)).toBe(true);
});
