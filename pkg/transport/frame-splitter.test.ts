import { FrameSplitter } from './frame-splitter.ts';

const payloads = ['first', '', 'a longer payload', 'x', ''];
const bytes = Buffer.concat(payloads.map((text) => Buffer.from([0, text.length, ...Buffer.from(text)])));

function splitter() {
  return new FrameSplitter({
    headerBytes: 2,
    payloadBytes: (header) => header.readUInt16BE(),
    parse: (_, payload) => payload,
  });
}

test.each([1, 2, 3, 7, 8, 100])('frames are read whole from chunks of %d bytes', (chunkBytes) => {
  const frames = splitter();
  const received = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    received.push(...frames.read(bytes.subarray(at, at + chunkBytes)));
  }
  expect(received.map(String)).toEqual(payloads);
});

test('the frames after one that spans two chunks are not copied', () => {
  const frames = splitter();
  const secondChunk = Buffer.alloc(bytes.length - 4, bytes.subarray(4));
  frames.read(bytes.subarray(0, 4));
  const [, , third] = frames.read(secondChunk);
  expect(String(third)).toBe('a longer payload');
  expect(third?.buffer).toBe(secondChunk.buffer);
});
