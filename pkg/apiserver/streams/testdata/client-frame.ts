import { randomBytes } from 'node:crypto';

/** Returns a masked WebSocket frame with less than 64 KiB of data. By default it is a whole binary message. */
export function clientFrame(data: Buffer | string, firstByte = 0x82): Buffer {
  const payload = Buffer.from(data);
  const { length } = payload;
  const lengthBytes = length < 126 ? [0x80 + length] : [0x80 + 126, length >> 8, length & 0xff];
  const key = randomBytes(4);
  const masked = payload.map((byte, index) => byte ^ key.readUInt8(index % key.length));
  return Buffer.concat([Buffer.of(firstByte, ...lengthBytes), key, masked]);
}
