import { PassThrough } from 'node:stream';
import { constants, deflateSync } from 'node:zlib';
import { encodeData, encodeSynStream, HeaderBlockWriter, SpdyFrameReader } from './frames.ts';
import { SpdyServer } from './server.ts';

const compressed = (bytes: Buffer) => deflateSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH });

function openTwice() {
  const headers = new HeaderBlockWriter();
  return Buffer.concat([1, 1].map((id) => encodeSynStream(id, headers.write({ streamtype: 'stdin' }))));
}

test.each([
  ['a header block exceeds 65536 bytes', encodeSynStream(1, compressed(Buffer.alloc(8 << 20)))],
  ['a header block is truncated', encodeSynStream(1, compressed(Buffer.from('0000000100000009', 'hex')))],
  ['a header block cannot be decompressed', encodeSynStream(1, Buffer.from('not zlib'))],
  ['a control frame of type 3 has only 0 bytes', Buffer.from('8003000300000000', 'hex')],
  ['stream 1 is already open', openTwice()],
])('the server closes the connection: %s', async (message, input) => {
  const socket = new PassThrough();
  await new SpdyServer(socket, input, (stream) => stream.resume()).closed;
  expect(socket.errored).toMatchObject({ name: 'SpdyError', message });
});

test('frames are read from chunks that split them anywhere', () => {
  const bytes = Buffer.concat([encodeData(1, Buffer.from('one'), false), encodeData(3, Buffer.alloc(0), true)]);
  for (let size = 1; size <= bytes.length; size++) {
    const reader = new SpdyFrameReader();
    const frames: unknown[] = [];
    for (let at = 0; at < bytes.length; at += size) frames.push(...reader.read(bytes.subarray(at, at + size)));
    expect(frames).toEqual([
      { type: 'data', stream: 1, fin: false, payload: Buffer.from('one') },
      { type: 'data', stream: 3, fin: true, payload: Buffer.alloc(0) },
    ]);
  }
});
