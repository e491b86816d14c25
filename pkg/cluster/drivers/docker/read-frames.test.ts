import { once } from 'node:events';
import { Readable } from 'node:stream';
import { readFrames } from './read-frames.ts';

const payloads = ['first', '', 'a longer payload', 'x', ''];
const bytes = Buffer.concat(payloads.map((text) => Buffer.from([0, text.length, ...Buffer.from(text)])));

test.each([1, 2, 3, 7, 8, 100])('frames are read whole from chunks of %d bytes', async (chunkBytes) => {
  const chunks = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) chunks.push(bytes.subarray(at, at + chunkBytes));
  const stream = Readable.from(chunks);
  const received: string[] = [];
  const format = { headerBytes: 2, payloadBytes: (header: Buffer) => header.readUInt16BE() };
  readFrames(stream, format, (_, payload) => received.push(payload.toString()));
  await once(stream, 'end');
  expect(received).toEqual(payloads);
});
