import { crc32 } from 'node:zlib';
import { plainConf } from '../raft/types.ts';
import { decodeFrame, encodeFrame, headerBytes } from './frame.ts';

const body = headerBytes + 5;

test.each<[string, (frame: Buffer) => void]>([
  ['it is truncated', (frame) => frame.writeUInt32LE(8, headerBytes + 1)],
  ['it is truncated', (frame) => frame.writeUInt32LE(1000, headerBytes + 1)],
  ['its list of members is truncated', (frame) => frame.writeUInt32LE(2 ** 32 - 1, body + 16)],
  ['NaN is not a term or an index', (frame) => frame.writeDoubleLE(NaN, body)],
])('a record with a valid checksum is reported as corrupt when %s', (why, damage) => {
  const frame = encodeFrame(0, 0, [{ kind: 'snapshot', index: 1, term: 1, conf: plainConf([1n]) }]);
  damage(frame);
  frame.writeUInt32LE(crc32(frame.subarray(headerBytes, headerBytes + frame.readUInt32LE(4))), 24);
  frame.writeUInt32LE(crc32(frame.subarray(0, 28)), 28);
  expect(() => decodeFrame(frame, 0)).toThrow(
    expect.objectContaining({ code: 'corrupt', message: expect.stringContaining(why) }),
  );
});
