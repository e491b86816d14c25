import { Duplex } from 'node:stream';
import { countStreamedBytes } from '../../../base/memory/streamed-bytes.ts';
import { FrameSplitter, type FrameFormat } from '../../../transport/frame-splitter.ts';

/** A frame is a type (1 byte), a stream ID (4), a length (4) and a payload. */
const frame = { open: 0, data: 1, end: 2, reset: 3, credit: 4 } as const;
const headerBytes = 9;
/** The limit on unconsumed bytes per stream. One chunk may exceed it. */
const windowBytes = 512 * 1024;

const frameFormat: FrameFormat<{ readonly type: number; readonly id: number; readonly payload: Buffer }> = {
  headerBytes,
  payloadBytes: (header) => header.readUInt32BE(5),
  parse: (header, payload) => ({ type: header.readUInt8(), id: header.readUInt32BE(1), payload }),
};

type Send = (type: number, payload?: Buffer) => void;

class MultiplexedStream extends Duplex {
  readonly #send: Send;
  #sentBytes = 0;
  #owedBytes = 0;
  #resume: (() => void) | undefined;
  constructor(send: Send) {
    super();
    this.#send = send;
  }

  receive(type: number, payload: Buffer): void {
    if (type === frame.data) {
      this.#owedBytes += payload.length;
      if (this.push(payload)) this._read();
    } else if (type === frame.end) this.push(null);
    else if (type === frame.reset) this.destroy(new Error('the peer reset the stream'));
    else if (type === frame.credit) {
      this.#sentBytes -= payload.readUInt32BE();
      const resume = this.#resume;
      if (this.#sentBytes >= windowBytes) return;
      this.#resume = undefined;
      resume?.();
    }
  }

  override _read(): void {
    if (this.#owedBytes < windowBytes / 4) return;
    const credit = Buffer.alloc(4);
    credit.writeUInt32BE(this.#owedBytes);
    this.#owedBytes = 0;
    this.#send(frame.credit, credit);
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    this.#sentBytes += chunk.length;
    if (this.#sentBytes >= windowBytes) this.#resume = done;
    const isWaiting = this.#resume !== undefined;
    this.#send(frame.data, chunk);
    if (!isWaiting) done();
  }

  override _final(done: () => void): void {
    this.#send(frame.end);
    done();
  }

  override _destroy(err: Error | null, done: (err: Error | null) => void): void {
    if (!this.readableEnded || !this.writableFinished) this.#send(frame.reset);
    done(err);
  }
}

/**
 * Carries many streams over one link, each with its own flow control, half-close and reset. Only one side opens
 * streams. Node's HTTP/2 would do the same, but it stalls on a link that is not a socket.
 */
export class Multiplexer {
  /** Resolves when the link has ended. All streams have then been destroyed. */
  readonly closed: Promise<void>;
  readonly #link: Duplex;
  readonly #streams = new Map<number, MultiplexedStream>();
  #lastId = 0;

  constructor(link: Duplex, onOpen?: (stream: Duplex, request: string) => void) {
    this.#link = link;
    const frames = new FrameSplitter(frameFormat);
    link.on('data', (chunk: Buffer) => {
      for (const { type, id, payload } of frames.read(chunk)) {
        if (type === frame.open) onOpen?.(this.#add(id), payload.toString());
        else this.#streams.get(id)?.receive(type, payload);
      }
    });
    this.closed = new Promise<void>((resolve) => {
      link.on('end', resolve).on('close', resolve).on('error', resolve);
    }).then(() => {
      link.destroy();
      for (const stream of this.#streams.values()) stream.destroy(new Error('the connection closed'));
    });
  }

  /** Opens a stream, and sends `request` to the peer with it. */
  open(request: string): Duplex {
    const id = (this.#lastId = (this.#lastId + 1) >>> 0);
    const stream = this.#add(id);
    if (this.#link.destroyed) stream.destroy(new Error('the connection closed'));
    else this.#send(id, frame.open, Buffer.from(request));
    return stream;
  }

  close(): void {
    this.#link.destroy();
  }

  #add(id: number): MultiplexedStream {
    const stream = new MultiplexedStream((type, payload) => this.#send(id, type, payload));
    this.#streams.set(id, stream);
    return stream.on('error', () => undefined).on('close', () => this.#streams.delete(id));
  }

  #send(id: number, type: number, payload: Buffer = Buffer.alloc(0)): void {
    const header = Buffer.alloc(headerBytes);
    header.writeUInt8(type);
    header.writeUInt32BE(id, 1);
    header.writeUInt32BE(payload.length, 5);
    countStreamedBytes(payload.length);
    if (this.#link.writable) this.#link.write(Buffer.concat([header, payload]));
  }
}
