import { Duplex } from 'node:stream';
import {
  encodeData,
  encodePing,
  encodeRstStream,
  encodeSynReply,
  SpdyFrameReader,
  HeaderBlockWriter,
  maxDataBytes,
  type SpdyFrame,
} from './frames.ts';
import { HeaderBlockReader } from './header-block-reader.ts';
import { SpdyError } from './spdy-error.ts';

const streamsMax = 1000;
const cancelled = 5;
const rejected = 3;

interface Incoming {
  readonly stream: Duplex;
  /** Whether the peer has ended its side, by a frame or with the connection. */
  ended: boolean;
}

/**
 * The server side of a SPDY/3.1 connection that has already been upgraded. Each stream is a Duplex whose ends close
 * separately. When the connection breaks, all streams end, and `closed` resolves.
 */
export class SpdyServer {
  readonly closed: Promise<void>;
  readonly #socket: Duplex;
  readonly #onStream: (stream: Duplex, headers: ReadonlyMap<string, string>) => void;
  readonly #reader = new SpdyFrameReader();
  readonly #headers = new HeaderBlockReader();
  readonly #replies = new HeaderBlockWriter();
  readonly #streams = new Map<number, Incoming>();
  /** Frames are processed in order, although header blocks are decompressed on another thread. */
  #work: Promise<void> = Promise.resolve();

  constructor(socket: Duplex, head: Buffer, onStream: (stream: Duplex, headers: ReadonlyMap<string, string>) => void) {
    this.#socket = socket;
    this.#onStream = onStream;
    this.closed = new Promise((resolve) => {
      socket.on('close', () => {
        for (const incoming of this.#streams.values()) this.#end(incoming);
        this.#headers.close();
        resolve();
      });
    });
    socket.on('error', () => undefined);
    socket.on('end', () => socket.end());
    socket.on('data', (chunk: Buffer) => this.#read(chunk));
    if (head.length > 0) this.#read(head);
  }

  /** Closes the connection after everything written has been sent. */
  close(): void {
    if (!this.#socket.writableEnded) this.#socket.end();
  }

  #read(chunk: Buffer): void {
    let frames: readonly SpdyFrame[];
    try {
      frames = this.#reader.read(chunk);
    } catch (err) {
      this.#socket.destroy(err as Error);
      return;
    }
    if (frames.length === 0) return;
    this.#work = this.#work
      .then(async () => {
        for (const frame of frames) if (!this.#socket.destroyed) await this.#take(frame);
      })
      .catch((err: unknown) => {
        this.#socket.destroy(err as Error);
      });
  }

  async #take(frame: SpdyFrame): Promise<void> {
    switch (frame.type) {
      case 'syn-stream': {
        const headers = await this.#headers.read(frame.headerBlock);
        if (this.#socket.destroyed) return;
        if (this.#streams.has(frame.stream)) throw new SpdyError(`stream ${frame.stream} is already open`);
        if (this.#streams.size >= streamsMax) this.#socket.write(encodeRstStream(frame.stream, rejected));
        else this.#open(frame.stream, headers, frame.fin);
        return;
      }
      case 'data': {
        const incoming = this.#streams.get(frame.stream);
        if (incoming === undefined || incoming.ended) return;
        if (frame.payload.length > 0 && !incoming.stream.push(frame.payload)) this.#socket.pause();
        if (frame.fin) this.#end(incoming);
        return;
      }
      case 'rst-stream':
        this.#streams.get(frame.stream)?.stream.destroy();
        return;
      case 'ping':
        if (frame.id % 2 === 1) this.#socket.write(encodePing(frame.id));
        return;
      case 'goaway':
      case 'syn-reply':
      case 'other':
    }
  }

  #end(incoming: Incoming): void {
    if (!incoming.ended) incoming.stream.push(null);
    incoming.ended = true;
    // Its reader will not read again and no more data can arrive, so it must not block the other streams.
    this.#socket.resume();
  }

  #open(id: number, headers: ReadonlyMap<string, string>, fin: boolean): void {
    const send = (bytes: Buffer, done: (err?: Error | null) => void): void => {
      if (this.#socket.destroyed || this.#socket.writableEnded) done();
      else this.#socket.write(bytes, () => done());
    };
    const stream = new Duplex({
      allowHalfOpen: true,
      read: () => {
        this.#socket.resume();
      },
      write: (chunk: Buffer, _encoding, done) => {
        const parts: Buffer[] = [];
        for (let i = 0; i < chunk.length; i += maxDataBytes)
          parts.push(encodeData(id, chunk.subarray(i, i + maxDataBytes), false));
        send(Buffer.concat(parts), done);
      },
      final: (done) => {
        send(encodeData(id, Buffer.alloc(0), true), done);
      },
      destroy: (err, done) => {
        const incoming = this.#streams.get(id);
        this.#streams.delete(id);
        if (!(incoming?.ended === true && stream.writableFinished) && !this.#socket.writableEnded)
          this.#socket.write(encodeRstStream(id, cancelled));
        this.#socket.resume();
        done(err);
      },
    });
    stream.on('error', () => undefined);
    const incoming = { stream, ended: false };
    this.#streams.set(id, incoming);
    this.#socket.write(encodeSynReply(id, this.#replies.write({})));
    this.#onStream(stream, headers);
    if (fin) this.#end(incoming);
  }
}
