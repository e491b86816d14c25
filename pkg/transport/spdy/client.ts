import type { Duplex, Writable } from 'node:stream';
import { countStreamedBytes } from '../../base/memory/streamed-bytes.ts';
import { closeAfterWriting, readBeforeWriteErrors } from '../../base/splice.ts';
import {
  encodeData,
  encodeGoAway,
  cancelledStatus,
  encodePing,
  encodeRstStream,
  encodeSynStream,
  SpdyFrameReader,
  HeaderBlockWriter,
  maxDataBytes,
  type SpdyFrame,
} from './frames.ts';
import { limitedReplies } from './reply-limit.ts';

export interface StreamEvents {
  /** The peer has accepted the stream. */
  onReply?(): void;
  onData(payload: Buffer): void;
  /** The peer sends no more data. `isComplete` is false if it reset the stream, or if the connection closed. */
  onEnd(isComplete: boolean): void;
}

export interface SpdyStream {
  /**
   * Returns false when the buffer of the connection is full; wait for `onDrain` before writing much more. Calls `onSent`
   * when the payload has been sent or discarded.
   */
  write(payload: Buffer, onSent?: () => void): boolean;
  /** Ends the sending side of the stream. */
  end(): void;
  /** Abandons both directions, so that the peer stops sending. No more events follow. */
  reset(): void;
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
  /** The socket is paused until these have drained. */
  readonly #fullTargets = new Set<Writable>();
  #nextStream = 1;

  constructor(socket: Duplex, head: Buffer, onClose: (cause?: Error) => void) {
    this.#socket = socket;
    readBeforeWriteErrors(socket);
    this.#reply = limitedReplies(socket);
    let cause: Error | undefined;
    socket.on('data', (chunk: Buffer) => this.#read(chunk));
    socket.on('error', (err) => {
      cause = err;
    });
    socket.on('close', () => {
      for (const stream of [...this.#streams.keys()]) this.#endStream(stream, false);
      onClose(cause);
    });
    socket.on('end', () => socket.end());
    if (head.length > 0) this.#read(head);
  }

  open(headers: Readonly<Record<string, string>>, events: StreamEvents): SpdyStream {
    const id = this.#nextStream;
    this.#nextStream += 2;
    this.#streams.set(id, events);
    this.#send(encodeSynStream(id, this.#headers.write(headers)));
    let ended = false;
    return {
      write: (payload, onSent) => this.#sendData(id, payload, onSent),
      end: () => {
        if (!ended) this.#send(encodeData(id, Buffer.alloc(0), true));
        ended = true;
      },
      reset: () => {
        const wasReceiving = this.#streams.delete(id);
        if (wasReceiving || !ended) this.#send(encodeRstStream(id, cancelledStatus));
        ended = true;
      },
    };
  }

  /** Sends GOAWAY and closes the connection. */
  close(): void {
    if (!this.#socket.writable) return;
    this.#socket.write(encodeGoAway(0));
    closeAfterWriting(this.#socket);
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

  /** Writes received data to its target. While any target is full, the whole connection waits. */
  deliver(payload: Buffer, target: Writable): void {
    countStreamedBytes(payload.length);
    if (!target.writable) return;
    if (target.write(payload) || this.#fullTargets.has(target)) return;
    this.#fullTargets.add(target);
    this.pause();
    const release = (): void => {
      target.off('drain', release).off('finish', release).off('close', release);
      this.#fullTargets.delete(target);
      if (this.#fullTargets.size === 0) this.resume();
    };
    // A stream that has been ended does not emit `drain`.
    target.on('drain', release).on('finish', release).on('close', release);
  }

  #sendData(id: number, payload: Buffer, onSent: (() => void) | undefined): boolean {
    if (payload.length === 0) onSent?.();
    let writable = true;
    for (let start = 0; start < payload.length; start += maxDataBytes) {
      const end = start + maxDataBytes;
      const frame = encodeData(id, payload.subarray(start, end), false);
      writable = this.#send(frame, end >= payload.length ? onSent : undefined);
    }
    return writable;
  }

  /** Discards the frame if the connection is closing. A failed write would lose the data that is still to be read. */
  #send(frame: Buffer, onSent?: () => void): boolean {
    countStreamedBytes(frame.length);
    if (this.#socket.writable) return this.#socket.write(frame, onSent);
    onSent?.();
    return true;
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
        if (frame.fin) this.#endStream(frame.stream, true);
        return;
      case 'syn-reply':
        this.#streams.get(frame.stream)?.onReply?.();
        if (frame.fin) this.#endStream(frame.stream, true);
        return;
      case 'rst-stream':
        this.#endStream(frame.stream, false);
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

  #endStream(id: number, isComplete: boolean): void {
    const events = this.#streams.get(id);
    if (events === undefined) return;
    this.#streams.delete(id);
    events.onEnd(isComplete);
  }
}
