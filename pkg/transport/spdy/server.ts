import { Duplex } from 'node:stream';
import { ByteCollector } from '../../base/memory/byte-collector.ts';
import { closeAfterReading, readBeforeWriteErrors } from '../../base/splice.ts';
import {
  cancelledStatus,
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
import { limitedReplies } from './reply-limit.ts';
import { SpdyError } from './spdy-error.ts';

const streamsMax = 1000;
/** A stream with this much unread data blocks the connection. */
const unreadBytesMax = 16 * 1024;
const rejected = 3;

interface Incoming {
  readonly stream: Duplex;
  /** Kept here, because the Duplex would keep a Buffer for each frame. */
  readonly unread: ByteCollector;
  /** Whether the Duplex has asked for more data. */
  isWaiting: boolean;
  /** Whether the peer has ended its side. */
  ended: boolean;
}

/**
 * The server side of a SPDY/3.1 connection that has already been upgraded. Each stream is a Duplex whose ends close
 * separately. When the connection closes, each stream ends after the data that has arrived, further output is
 * discarded, and `closed` resolves.
 */
export class SpdyServer {
  readonly closed: Promise<void>;
  readonly #socket: Duplex;
  readonly #onStream: (stream: Duplex, headers: ReadonlyMap<string, string>) => void;
  readonly #reply: (frame: Buffer) => void;
  readonly #reader = new SpdyFrameReader();
  readonly #headers = new HeaderBlockReader();
  readonly #replies = new HeaderBlockWriter();
  readonly #streams = new Map<number, Incoming>();
  /** Frames are processed in order, although header blocks are decompressed on another thread. */
  #work: Promise<void> = Promise.resolve();
  /** The socket is paused while this has full streams, or frames that are not processed yet. */
  readonly #blockers = new Set<Incoming | readonly SpdyFrame[]>();
  /** Whether the peer has violated the protocol. Its remaining frames are then ignored. */
  #isBroken = false;

  constructor(socket: Duplex, head: Buffer, onStream: (stream: Duplex, headers: ReadonlyMap<string, string>) => void) {
    this.#socket = socket;
    this.#reply = limitedReplies(socket);
    this.#onStream = onStream;
    this.closed = new Promise((resolve) => {
      socket.on('close', () => resolve(this.#closeStreams()));
    });
    readBeforeWriteErrors(socket);
    socket.on('error', (err) => {
      if (err instanceof SpdyError) this.#isBroken = true;
    });
    socket.on('end', () => socket.end());
    socket.on('data', (chunk: Buffer) => this.#read(chunk));
    if (head.length > 0) this.#read(head);
  }

  /** Closes the connection after everything written has been sent. */
  close(): void {
    if (!this.#socket.writableEnded) this.#socket.end();
  }

  async #closeStreams(): Promise<void> {
    // A socket that was reset while it was paused still holds data.
    this.#socket.removeAllListeners('data');
    for (let chunk: unknown = this.#socket.read(); Buffer.isBuffer(chunk); chunk = this.#socket.read()) {
      this.#read(chunk);
    }
    await this.#work;
    for (const incoming of this.#streams.values()) {
      if (this.#isBroken) {
        incoming.stream.destroy();
      } else {
        this.#end(incoming);
        closeAfterReading(incoming.stream);
      }
    }
    this.#headers.close();
  }

  #break(err: unknown): void {
    this.#isBroken = true;
    this.#socket.destroy(err as Error);
  }

  #read(chunk: Buffer): void {
    let frames: readonly SpdyFrame[];
    try {
      frames = this.#reader.read(chunk);
    } catch (err) {
      this.#break(err);
      return;
    }
    if (frames.length === 0) return;
    this.#block(frames);
    this.#work = this.#work
      .then(async () => {
        for (const frame of frames) if (!this.#isBroken) await this.#take(frame);
        this.#unblock(frames);
      })
      .catch((err: unknown) => this.#break(err));
  }

  async #take(frame: SpdyFrame): Promise<void> {
    switch (frame.type) {
      case 'syn-stream': {
        const headers = await this.#headers.read(frame.headerBlock);
        if (this.#isBroken) return;
        if (this.#streams.has(frame.stream)) throw new SpdyError(`stream ${frame.stream} is already open`);
        if (this.#streams.size >= streamsMax) this.#reply(encodeRstStream(frame.stream, rejected));
        else this.#open(frame.stream, headers, frame.fin);
        return;
      }
      case 'data': {
        const incoming = this.#streams.get(frame.stream);
        if (incoming === undefined || incoming.ended) return;
        incoming.unread.push(frame.payload);
        if (incoming.isWaiting) this.#deliver(incoming);
        if (incoming.unread.length >= unreadBytesMax) this.#block(incoming);
        if (frame.fin) this.#end(incoming);
        return;
      }
      case 'rst-stream': {
        const incoming = this.#streams.get(frame.stream);
        // A peer that has ended its data abandons only the response.
        if (incoming?.ended === true) closeAfterReading(incoming.stream);
        else incoming?.stream.destroy();
        return;
      }
      case 'ping':
        if (frame.id % 2 === 1) this.#reply(encodePing(frame.id));
        return;
      case 'goaway':
      case 'syn-reply':
      case 'other':
    }
  }

  #block(blocker: Incoming | readonly SpdyFrame[]): void {
    this.#blockers.add(blocker);
    this.#socket.pause();
  }

  #unblock(blocker: Incoming | readonly SpdyFrame[]): void {
    if (this.#blockers.delete(blocker) && this.#blockers.size === 0) this.#socket.resume();
  }

  #deliver(incoming: Incoming): void {
    incoming.isWaiting = incoming.unread.length === 0;
    if (!incoming.isWaiting) incoming.stream.push(incoming.unread.take());
    this.#unblock(incoming);
  }

  #end(incoming: Incoming): void {
    if (incoming.ended) return;
    incoming.ended = true;
    // No more data can arrive, so the stream must not block the others.
    this.#deliver(incoming);
    incoming.stream.push(null);
  }

  #open(id: number, headers: ReadonlyMap<string, string>, fin: boolean): void {
    // A failed write would destroy the stream together with its unread input.
    const send = (bytes: Buffer, done: () => void): void => {
      if (this.#socket.writable) this.#socket.write(bytes, () => done());
      else done();
    };
    const stream = new Duplex({
      allowHalfOpen: true,
      readableHighWaterMark: 1,
      read: () => this.#deliver(incoming),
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
        this.#streams.delete(id);
        if (!(incoming.ended && stream.writableFinished)) this.#reply(encodeRstStream(id, cancelledStatus));
        this.#unblock(incoming);
        done(err);
      },
    });
    stream.on('error', () => undefined);
    const incoming: Incoming = { stream, unread: new ByteCollector(), isWaiting: false, ended: false };
    this.#streams.set(id, incoming);
    this.#reply(encodeSynReply(id, this.#replies.write({})));
    this.#onStream(stream, headers);
    if (fin) this.#end(incoming);
  }
}
