import { Duplex } from 'node:stream';

const opcodes = { continuation: 0, text: 1, binary: 2, close: 8 } as const;
const finalBit = 0x80;
const maskBit = 0x80;

/** Returns a client's frame. Its mask is zero, which leaves the payload unchanged. */
function frame(opcode: number, payload: Buffer): Buffer {
  const isShort = payload.length < 126;
  const length = isShort ? [maskBit | payload.length] : [maskBit | 126, payload.length >> 8, payload.length & 0xff];
  return Buffer.concat([Buffer.of(finalBit | opcode, ...length, 0, 0, 0, 0), payload]);
}

/** Returns the position of the first frame's payload, or undefined if that frame is incomplete. */
function payloadRange(bytes: Buffer): { readonly start: number; readonly end: number } | undefined {
  if (bytes.length < 2) return undefined;
  let length = bytes.readUInt8(1);
  const start = { 126: 4, 127: 10 }[length] ?? 2;
  if (bytes.length < start) return undefined;
  if (start === 4) length = bytes.readUInt16BE(2);
  if (start === 10) length = Number(bytes.readBigUInt64BE(2));
  return bytes.length < start + length ? undefined : { start, end: start + length };
}

/**
 * Returns the messages of an upgraded connection as a stream. Ending it sends a close frame. A written message must be
 * shorter than 64 KiB. The library `ws` rejects the subprotocol of kubectl's port-forward, which is not an HTTP token.
 */
export function webSocketMessages(socket: Duplex, type: 'text' | 'binary'): Duplex {
  const messages = new Duplex({
    objectMode: true,
    allowHalfOpen: false,
    read: () => undefined,
    write: (message: Buffer, _encoding, done) => void socket.write(frame(opcodes[type], message), () => done()),
    final: (done) => void socket.write(frame(opcodes.close, Buffer.of(0x03, 0xe8)), () => done()),
  });
  let bytes = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    bytes = Buffer.concat([bytes, chunk]);
    for (let range = payloadRange(bytes); range !== undefined; range = payloadRange(bytes)) {
      const opcode = bytes.readUInt8(0) & 0x0f;
      if (opcode === opcodes.close) socket.end();
      else if (opcode <= opcodes.binary) messages.push(bytes.subarray(range.start, range.end));
      bytes = bytes.subarray(range.end);
    }
  });
  socket.on('end', () => socket.destroy());
  socket.on('close', () => messages.push(null));
  return messages.on('error', () => undefined);
}
