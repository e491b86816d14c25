import type { Duplex } from 'node:stream';
import {
  encodeData,
  encodeGoAway,
  encodePing,
  encodeSynStream,
  SpdyFrameReader,
  HeaderBlockWriter,
  maxDataBytes,
  type SpdyFrame,
} from './frames.ts';
import { limitedReplies } from './reply-limit.ts';

export interface StreamEvents {
  onData(payload: Buffer): void;
  /** The peer sends no more data on this stream. */
  onEnd(): void;
}

export interface SpdyStream {
  /** Returns false when the buffer of the connection is full; wait for `onDrain` before writing much more. */
  write(payload: Buffer): boolean;
  /** Ends the sending side of the stream. */
  end(): void;
}

/**
 * The client side of a SPDY/3.1 connection that has already been upgraded. It has no flow-control windows: the servers
 * of remote commands ignore them and rely on TCP. When the connection breaks, all streams end.
 */
export class SpdyClient {
  readonly #socket: Duplex;
  readonly #reply: (frame: Buffer) => void;
  readonly #reader = new SpdyFrameReader();
  readonly #headers = new HeaderBlockWriter();
  readonly #streams = new Map<number, StreamEvents>();
  #nextStream = 1;

  constructor(socket: Duplex, head: Buffer, onClose: (cause?: Error) => void) {
    this.#socket = socket;
    this.#reply = limitedReplies(socket);
    let cause: Error | undefined;
    socket.on('data', (chunk: Buffer) => this.#read(chunk));
    socket.on('error', (err) => {
      cause = err;
    });
    socket.on('close', () => {
      for (const stream of [...this.#streams.keys()]) this.#endStream(stream);
      onClose(cause);
    });
    socket.on('end', () => socket.end());
    if (head.length > 0) this.#read(head);
  }

  open(headers: Readonly<Record<string, string>>, events: StreamEvents): SpdyStream {
    const id = this.#nextStream;
    this.#nextStream += 2;
    this.#streams.set(id, events);
    this.#socket.write(encodeSynStream(id, this.#headers.write(headers)));
    let ended = false;
    return {
      write: (payload) => {
        let writable = true;
        for (let i = 0; i < payload.length; i += maxDataBytes)
          writable = this.#socket.write(encodeData(id, payload.subarray(i, i + maxDataBytes), false));
        return writable;
      },
      end: () => {
        if (!ended) this.#socket.write(encodeData(id, Buffer.alloc(0), true));
        ended = true;
      },
    };
  }

  /** Sends GOAWAY and closes the connection. */
  close(): void {
    if (this.#socket.writableEnded) return;
    this.#socket.write(encodeGoAway(0));
    this.#socket.end(() => this.#socket.destroy());
  }

  onDrain(resume: () => void): void {
    this.#socket.on('drain', resume);
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  #read(chunk: Buffer): void {
    try {
      for (const frame of this.#reader.read(chunk)) this.#handleFrame(frame);
    } catch (err) {
      this.#socket.destroy(err as Error);
    }
  }

  #handleFrame(frame: SpdyFrame): void {
    switch (frame.type) {
      case 'data':
        if (frame.payload.length > 0) this.#streams.get(frame.stream)?.onData(frame.payload);
        if (frame.fin) this.#endStream(frame.stream);
        return;
      case 'syn-reply':
        if (frame.fin) this.#endStream(frame.stream);
        return;
      case 'rst-stream':
        this.#endStream(frame.stream);
        return;
      case 'ping':
        // Pings with even numbers come from the server and must be returned.
        if (frame.id % 2 === 0) this.#reply(encodePing(frame.id));
        return;
      case 'syn-stream':
      case 'goaway':
      case 'other':
    }
  }

  #endStream(id: number): void {
    const events = this.#streams.get(id);
    if (events === undefined) return;
    this.#streams.delete(id);
    events.onEnd();
  }
}
