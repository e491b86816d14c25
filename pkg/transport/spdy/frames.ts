import { compacted } from '../../base/memory/byte-collector.ts';
import { FrameSplitter } from '../frame-splitter.ts';
import { SpdyError } from './spdy-error.ts';

/**
 * The SPDY/3.1 frames that remote commands use. A control frame is 1|version(15) type(16) flags(8) length(24); a data
 * frame is 0|stream(31) flags(8) length(24). Numbers are big-endian.
 */
export type SpdyFrame =
  | { readonly type: 'data'; readonly stream: number; readonly fin: boolean; readonly payload: Buffer }
  /** Header blocks are compressed: see `HeaderBlockReader`. Only a server needs them. */
  | { readonly type: 'syn-stream'; readonly stream: number; readonly fin: boolean; readonly headerBlock: Buffer }
  | { readonly type: 'syn-reply'; readonly stream: number; readonly fin: boolean }
  | { readonly type: 'rst-stream'; readonly stream: number; readonly status: number }
  | { readonly type: 'ping'; readonly id: number }
  | { readonly type: 'goaway' }
  | { readonly type: 'other'; readonly control: number };

const version = 3;
const finFlag = 1;
export const spdyHeaderBytes = 8;
/** The shortest payload of each control frame that is parsed: SYN_STREAM, SYN_REPLY, RST_STREAM and PING. */
const controlBytesMin: Readonly<Record<number, number>> = { 1: 10, 2: 4, 3: 8, 6: 4 };

export const maxDataBytes = 32 * 1024;
/** The status of RST_STREAM for a stream that is no longer needed. */
export const cancelledStatus = 5;

export function encodeData(stream: number, payload: Buffer, fin: boolean): Buffer {
  const head = Buffer.alloc(8);
  head.writeUInt32BE(stream, 0);
  head.writeUInt32BE(payload.length, 4);
  head[4] = fin ? finFlag : 0;
  return Buffer.concat([head, payload]);
}

function encodeControl(type: number, flags: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(8);
  head.writeUInt16BE(0x8000 | version, 0);
  head.writeUInt16BE(type, 2);
  head.writeUInt32BE(payload.length, 4);
  head[4] = flags;
  return Buffer.concat([head, payload]);
}

export function encodeSynStream(stream: number, headerBlock: Buffer): Buffer {
  const fixed = Buffer.alloc(10);
  fixed.writeUInt32BE(stream, 0);
  return encodeControl(1, 0, Buffer.concat([fixed, headerBlock]));
}

export function encodeSynReply(stream: number, headerBlock: Buffer): Buffer {
  return encodeControl(2, 0, Buffer.concat([uint32(stream), headerBlock]));
}

export function encodeRstStream(stream: number, status: number): Buffer {
  const payload = Buffer.alloc(8);
  payload.writeUInt32BE(stream, 0);
  payload.writeUInt32BE(status, 4);
  return encodeControl(3, 0, payload);
}

export function encodePing(id: number): Buffer {
  const payload = Buffer.alloc(4);
  payload.writeUInt32BE(id, 0);
  return encodeControl(6, 0, payload);
}

export function encodeGoAway(lastStream: number): Buffer {
  const payload = Buffer.alloc(8);
  payload.writeUInt32BE(lastStream, 0);
  return encodeControl(7, 0, payload);
}

/**
 * Writes header blocks, which share one zlib stream per connection. Stores them uncompressed (deflate block type 0):
 * every decompressor reads that, and it needs neither state nor the SPDY dictionary.
 */
export class HeaderBlockWriter {
  #started = false;

  write(headers: Readonly<Record<string, string>>): Buffer {
    const entries = Object.entries(headers);
    const parts = [uint32(entries.length)];
    for (const [name, value] of entries) {
      for (const text of [name.toLowerCase(), value]) parts.push(uint32(Buffer.byteLength(text)), Buffer.from(text));
    }
    const plain = Buffer.concat(parts);
    const stored = Buffer.alloc(5);
    stored.writeUInt16LE(plain.length, 1);
    stored.writeUInt16LE(plain.length ^ 0xffff, 3);
    const head = this.#started ? Buffer.alloc(0) : Buffer.from([0x78, 0x01]);
    this.#started = true;
    // An empty stored block ends the flush. Without it, a reader that waits for a complete block, as Go's does, would
    // never return the headers.
    return Buffer.concat([head, stored, plain, Buffer.from([0, 0, 0, 0xff, 0xff])]);
  }
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value, 0);
  return bytes;
}

/**
 * Splits a byte stream into frames and keeps an incomplete one, of at most 16 MiB, for the next call. Throws SpdyError.
 */
export class SpdyFrameReader extends FrameSplitter<SpdyFrame> {
  constructor() {
    super({ headerBytes: spdyHeaderBytes, payloadBytes: (header) => header.readUIntBE(5, 3), parse });
  }
}

function parse(head: Buffer, payload: Buffer): SpdyFrame {
  const first = head.readUInt32BE(0);
  const fin = ((head[4] as number) & finFlag) !== 0;
  if (first < 0x80000000) return { type: 'data', stream: first, fin, payload: compacted(payload) };
  const control = first & 0xffff;
  if (payload.length < (controlBytesMin[control] ?? 0))
    throw new SpdyError(`a control frame of type ${control} has only ${payload.length} bytes`);
  switch (control) {
    case 1:
      return {
        type: 'syn-stream',
        stream: payload.readUInt32BE(0) & 0x7fffffff,
        fin,
        headerBlock: compacted(payload.subarray(10)),
      };
    case 2:
      return { type: 'syn-reply', stream: payload.readUInt32BE(0) & 0x7fffffff, fin };
    case 3:
      return { type: 'rst-stream', stream: payload.readUInt32BE(0) & 0x7fffffff, status: payload.readUInt32BE(4) };
    case 6:
      return { type: 'ping', id: payload.readUInt32BE(0) };
    case 7:
      return { type: 'goaway' };
    default:
      return { type: 'other', control };
  }
}
