/**
 * Copies from one socket to another through reused buffers. As a stream, a socket reads at most 64 KiB at a time, or
 * one TLS record of 16 KiB, each time into new memory. That takes half of a relay's CPU time.
 */
import type { Duplex } from 'node:stream';
import type { SendChunk } from './paced-writer.ts';

const tlsRecordBytes = 16 * 1024;
const firstBufferBytes = 2 * tlsRecordBytes;
/** A copy gets buffers of this size once it has read a record's worth at once. */
const bulkBufferBytes = 512 * 1024;
/** The source is paused at this number. Over TLS, even a write that the kernel takes at once is pending for a turn. */
const pendingWritesMax = 2;

/** The private part of a `net.Socket` that has a connection of its own. */
interface NativeSocket extends Duplex {
  readonly _handle: { useUserBuffer(buffer: Buffer): void };
}

function isNativeSocket(
  connection: Duplex & { readonly _handle?: object | null; readonly connecting?: boolean },
): connection is NativeSocket {
  return connection.connecting === false && 'useUserBuffer' in (connection._handle ?? {});
}

/** The private fields in which a socket keeps its option `onread`. */
interface OnreadFields {
  readonly buffer: symbol;
  readonly nextBuffer: symbol;
  readonly callback: symbol;
}

let onreadFields: OnreadFields | undefined;

function findOnreadFields(socket: NativeSocket): OnreadFields | undefined {
  const symbols = Object.getOwnPropertySymbols(socket);
  const [buffer, nextBuffer, callback] = ['kBuffer', 'kBufferGen', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  );
  return buffer && nextBuffer && callback && { buffer, nextBuffer, callback };
}

/** Holds back bytes that are useless to the destination until more have arrived. */
export interface ChunkJoiner {
  /** Returns what to send now, which may be nothing. */
  join(chunk: Buffer): Buffer;
  /** Returns the bytes that are still held. */
  end(): Buffer;
}

/** One direction of a relay. No part of a buffer is read into while a write still needs it. */
export class DirectCopy {
  readonly #source: NativeSocket;
  readonly #destination: NativeSocket;
  readonly #send: SendChunk;
  readonly #joiner: ChunkJoiner | undefined;
  /** TLS delivers each record separately. The records of one turn of the event loop are sent together. */
  readonly #joinsReads: boolean;
  readonly #spareBuffers: Buffer[] = [];
  #bufferBytes = firstBufferBytes;
  #buffer: Buffer = Buffer.allocUnsafeSlow(firstBufferBytes);
  /** The data between these offsets has been read, but not sent. */
  #start = 0;
  #end = 0;
  #isFlushScheduled = false;
  #pendingWrites = 0;

  private constructor(source: NativeSocket, destination: NativeSocket, send: SendChunk, joiner?: ChunkJoiner) {
    this.#source = source;
    this.#destination = destination;
    this.#send = send;
    this.#joiner = joiner;
    this.#joinsReads = 'encrypted' in source;
  }

  /**
   * Passes all data of the source to `send`, which writes it to the destination, and discards it if that has ended. The
   * source emits no more `data`, and its `end` follows the last call of `send`.
   *
   * Returns false, and does nothing, unless both are connected sockets. Another stream may keep what was written to it.
   */
  static start(source: Duplex, destination: Duplex, send: SendChunk, joiner?: ChunkJoiner): boolean {
    if (!isNativeSocket(source) || !isNativeSocket(destination)) return false;
    onreadFields ??= findOnreadFields(source);
    if (onreadFields === undefined) return false;
    new DirectCopy(source, destination, send, joiner).#takeOverReads(onreadFields);
    return true;
  }

  /** Sets the option `onread`, which Node.js offers neither for an accepted socket nor after an HTTP upgrade. */
  #takeOverReads(fields: OnreadFields): void {
    const source = this.#source;
    source.pause();
    while (source.readableLength > 0) this.#write(source.read() as Buffer);
    Object.assign(source, {
      [fields.buffer]: this.#buffer,
      [fields.nextBuffer]: () => (this.#end === 0 ? this.#buffer : this.#buffer.subarray(this.#end)),
      [fields.callback]: (size: number) => this.#receive(size),
    });
    source._handle.useUserBuffer(this.#buffer);
    source.prependListener('end', this.#flush).prependListener('close', this.#flush).resume();
  }

  #receive(size: number): void {
    this.#end += size;
    if (size >= tlsRecordBytes) this.#bufferBytes = bulkBufferBytes;
    if (!this.#joinsReads || this.#buffer.length - this.#end < tlsRecordBytes) {
      this.#sendAndReplaceBuffer();
    } else if (!this.#isFlushScheduled) {
      this.#isFlushScheduled = true;
      setImmediate(this.#flush);
    }
  }

  /** The buffer stays, because the socket already has the rest of it for its next read. */
  readonly #flush = (): void => {
    this.#isFlushScheduled = false;
    if (this.#start === this.#end) return;
    const chunk = this.#buffer.subarray(this.#start, this.#end);
    this.#start = this.#end;
    this.#write(chunk);
  };

  #sendAndReplaceBuffer(): void {
    const buffer = this.#buffer;
    const chunk = buffer.subarray(this.#start, this.#end);
    this.#start = 0;
    this.#end = 0;
    this.#write(chunk, () => this.#spareBuffers.push(buffer));
    const spare = this.#spareBuffers.pop();
    this.#buffer = spare?.length === this.#bufferBytes ? spare : Buffer.allocUnsafeSlow(this.#bufferBytes);
  }

  /** Calls `release` only when neither this write nor an earlier one is pending. */
  #write(chunk: Buffer, release?: () => void): void {
    if (!this.#destination.writable) {
      if (this.#pendingWrites === 0) release?.();
      return;
    }
    let isPending = false;
    const done = (): void => {
      if (!isPending) return;
      release?.();
      this.#pendingWrites--;
      if (this.#pendingWrites === pendingWritesMax - 1) this.#source.resume();
    };
    const bytes = this.#joiner?.join(chunk) ?? chunk;
    if (bytes.length > 0) this.#send(bytes, done);
    else if (this.#destination.writableLength > 0) this.#destination.write(bytes, done);
    isPending = this.#destination.writableLength > 0;
    if (!isPending) {
      release?.();
      return;
    }
    this.#pendingWrites++;
    if (this.#pendingWrites >= pendingWritesMax) this.#source.pause();
  }
}
