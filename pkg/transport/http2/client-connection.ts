import type { Duplex } from 'node:stream';
import { TransientMap } from '../../base/collections/transient-map.ts';
import { ByteCollector } from '../../base/memory/byte-collector.ts';
import type { ClientStream } from './client-stream.ts';
import { errorCodes, Http2Error, type ErrorCode } from './errors.ts';
import { FrameReader } from './frame-reader.ts';
import { clientPreface, defaults, flags, frameHeaderBytes, frameTypes, settingIds, FrameWriter } from './frames.ts';
import { HeaderDecoder, headerBytesMaxDefault } from './header-decoder.ts';
import { tableSizeZero } from './header-encoder.ts';
import { settingsOf } from './settings.ts';

/** The receive window, of each stream and of the connection. */
const receiveWindowBytes = 4 * 1024 * 1024;
const empty = Buffer.alloc(0);
const lastStreamMax = 2 ** 31 - 1;
/** RFC 9113, section 6.5.2, recommends that servers allow no fewer. */
const streamsBeforeSettings = 100;

export interface ClientConnectionOptions {
  /** Called once, when the connection accepts no more requests. Those in flight may still complete. */
  readonly onEnd: (reason: string) => void;
}

/**
 * The client's side of one HTTP/2 connection (RFC 9113). Owns the socket, which may still be connecting. Requests of one
 * turn of the event loop are sent in one write.
 */
export class ClientConnection {
  readonly #socket: Duplex;
  readonly #options: ClientConnectionOptions;
  readonly #writer = new FrameWriter();
  readonly #headers = new HeaderDecoder();
  readonly #calls = new TransientMap<number, ClientStream>();
  /** Calls without a stream: not sent yet, or over the server's limit of concurrent streams. */
  #queue: ClientStream[] = [];
  /** Open streams with an unsent part of their body. */
  readonly #blocked = new Set<number>();
  readonly #reader = new FrameReader((type, flag, id, payload) => {
    this.#frame(type, flag, id, payload);
    return !this.#closed;
  });
  /** A header block that is waiting for CONTINUATION frames, if any. */
  #block:
    | { readonly stream: number; readonly endStream: boolean; readonly parts: ByteCollector; bytes: number }
    | undefined;
  #nextStream = 1;
  /** The server's limit; undefined until its first SETTINGS, and if it has none. */
  #streamsMax: number | undefined;
  #sendWindow: number = defaults.windowBytes;
  #streamWindow: number = defaults.windowBytes;
  #frameBytesMax: number = defaults.frameBytesMax;
  #unacknowledged = 0;
  #tableUpdateDue = false;
  #flushing = false;
  #leaving = false;
  #closed = false;
  #pong: (() => void) | undefined;

  constructor(socket: Duplex, options: ClientConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', (err) => this.destroy(err.message));
    socket.on('close', () => this.destroy('the connection was closed'));
    socket.write(clientPreface);
    const settings = Buffer.alloc(12);
    settings.writeUInt16BE(settingIds.enablePush, 0);
    settings.writeUInt16BE(settingIds.initialWindowSize, 6);
    settings.writeUInt32BE(receiveWindowBytes, 8);
    this.#writer.frame(frameTypes.settings, flags.none, 0, settings);
    this.#writer.number(frameTypes.windowUpdate, 0, receiveWindowBytes - defaults.windowBytes);
    this.#flushLater();
  }

  /** Whether another stream can be opened immediately. The limit is 100 until the server sends its own. */
  get hasCapacity(): boolean {
    return this.#calls.size + this.#queue.length < (this.#streamsMax ?? streamsBeforeSettings);
  }
  /** Sends any request. Must not be called after `onEnd`. */
  open(stream: ClientStream): void {
    this.#queue.push(stream);
    this.#flushLater();
  }
  /** Appends to the body of a stream that stays open. Does nothing once the stream has ended. */
  send(stream: ClientStream, bytes: Buffer): void {
    if (stream.id !== 0 && this.#calls.get(stream.id) !== stream) return;
    stream.unsent = stream.unsent.length === 0 ? bytes : Buffer.concat([stream.unsent, bytes]);
    if (stream.id !== 0) this.#blocked.add(stream.id);
    this.#flushLater();
  }
  /** Calls `fail` of the stream, which does nothing if it has ended. */
  cancel(stream: ClientStream): void {
    if (stream.id === 0) this.#queue = this.#queue.filter((other) => other !== stream);
    else if (this.#calls.get(stream.id) === stream) {
      this.#writer.number(frameTypes.resetStream, stream.id, errorCodes.cancel);
      this.#flushLater();
      this.#forget(stream.id);
    }
    stream.fail('cancelled', true);
  }
  /** Lets the server send more on this stream, once most of its window is used and the reader keeps up. */
  acknowledge(stream: ClientStream): void {
    if (stream.unacknowledged < receiveWindowBytes / 2 || stream.isFull || !this.#calls.has(stream.id)) return;
    this.#writer.number(frameTypes.windowUpdate, stream.id, stream.unacknowledged);
    stream.unacknowledged = 0;
    this.#flushLater();
  }
  /** Sends a PING and calls the callback when it is acknowledged. */
  ping(onAck: () => void): void {
    this.#pong = onAck;
    this.#writer.frame(frameTypes.ping, flags.none, 0, Buffer.alloc(8));
    this.#flushLater();
  }
  destroy(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#leave(reason);
    this.#socket.destroy();
    for (const [id, call] of this.#calls.entries()) {
      this.#calls.delete(id);
      call.fail(reason, true);
    }
  }

  #forget(id: number): void {
    this.#calls.delete(id);
    this.#blocked.delete(id);
    if (this.#queue.length > 0) this.#flushLater();
    else if (this.#leaving && this.#calls.size === 0) this.#socket.end();
  }
  /** Calls without a stream were never sent, so their callers may repeat them elsewhere. */
  #leave(reason: string): void {
    if (this.#leaving) return;
    this.#leaving = true;
    this.#options.onEnd(reason);
    for (const call of this.#queue.splice(0)) call.fail(reason, false);
  }

  // --- sending

  /**
   * The calls of one turn of the event loop share a write. A busy API server reads many connections in a turn, and one
   * write to etcd for each of them took a fifth of its time.
   */
  #flushLater(): void {
    if (this.#flushing || this.#closed) return;
    this.#flushing = true;
    setImmediate(() => {
      this.#flushing = false;
      if (!this.#closed) this.#flush();
    });
  }
  #flush(): void {
    for (const id of this.#blocked) this.#sendBody(id, this.#calls.get(id) as ClientStream);
    // Opening the last available stream ID clears the queue.
    while (this.#calls.size < (this.#streamsMax ?? Infinity)) {
      const call = this.#queue.shift();
      if (call === undefined) break;
      this.#open(call);
    }
    const pieces = this.#writer.take();
    if (pieces.length > 1) this.#socket.cork();
    for (const piece of pieces) this.#socket.write(piece);
    if (pieces.length > 1) this.#socket.uncork();
  }
  #open(call: ClientStream): void {
    const id = this.#nextStream;
    this.#nextStream += 2;
    this.#calls.set(id, call);
    call.id = id;
    call.sendWindow = this.#streamWindow;
    this.#sendHeaders(id, call);
    this.#sendBody(id, call);
    if (this.#nextStream > lastStreamMax) this.#leave('the connection has run out of stream IDs');
  }
  #sendHeaders(id: number, { headers, unsent, staysOpen }: ClientStream): void {
    const block = this.#tableUpdateDue ? Buffer.concat([tableSizeZero, headers]) : headers;
    this.#tableUpdateDue = false;
    const flag = unsent.length === 0 && !staysOpen ? flags.endStream : flags.none;
    this.#writer.headers(flag, id, block, this.#frameBytesMax);
  }
  #sendBody(id: number, call: ClientStream): void {
    while (call.unsent.length > 0) {
      const bytes = Math.min(call.unsent.length, this.#sendWindow, call.sendWindow, this.#frameBytesMax);
      if (bytes <= 0) {
        this.#blocked.add(id);
        return;
      }
      const whole = bytes === call.unsent.length;
      this.#writer.frame(
        frameTypes.data,
        whole && !call.staysOpen ? flags.endStream : flags.none,
        id,
        whole ? call.unsent : call.unsent.subarray(0, bytes),
      );
      // An empty view would keep the request in memory until the response.
      call.unsent = whole ? empty : call.unsent.subarray(bytes);
      call.sendWindow -= bytes;
      this.#sendWindow -= bytes;
    }
    this.#blocked.delete(id);
  }

  // --- receiving

  #receive(chunk: Buffer): void {
    if (this.#closed) return;
    try {
      this.#reader.push(chunk);
    } catch (cause) {
      if (!(cause instanceof Http2Error)) throw cause;
      this.destroy(`the server violates HTTP/2: ${cause.message}`);
    }
  }
  #frame(type: number, flag: number, id: number, payload: Buffer): void {
    if (this.#block !== undefined && (type !== frameTypes.continuation || id !== this.#block.stream))
      throw new Http2Error('protocolError', 'a header block must be continued first');
    if (payload.length < (payloadBytesMin[type] ?? 0))
      throw new Http2Error('frameSizeError', `a frame of type ${type} with ${payload.length} bytes`);
    switch (type) {
      case frameTypes.data:
        this.#data(flag, id, payload);
        break;
      case frameTypes.headers:
        this.#block = { stream: id, endStream: (flag & flags.endStream) !== 0, parts: new ByteCollector(), bytes: 0 };
        this.#continueHeaders(flag, withoutPadding(flag, payload, (flag & flags.priority) === 0 ? 0 : 5));
        break;
      case frameTypes.continuation:
        this.#continueHeaders(flag, payload);
        break;
      case frameTypes.resetStream:
        this.#reset(id, payload.readUInt32BE(0));
        break;
      case frameTypes.settings:
        if ((flag & flags.ack) === 0) this.#settings(payload);
        break;
      case frameTypes.ping:
        if ((flag & flags.ack) === 0) this.#writer.frame(frameTypes.ping, flags.ack, 0, payload);
        else this.#pong?.();
        this.#flushLater();
        break;
      case frameTypes.windowUpdate:
        this.#grant(id, payload.readUInt32BE(0) & 0x7fffffff);
        break;
      case frameTypes.goAway:
        this.#goAway(payload.readUInt32BE(0) & 0x7fffffff);
        break;
      case frameTypes.pushPromise:
        throw new Http2Error('protocolError', 'push is disabled');
      default: // PRIORITY and unknown frame types are ignored.
    }
  }
  #data(flag: number, id: number, payload: Buffer): void {
    this.#unacknowledged += payload.length;
    if (this.#unacknowledged >= receiveWindowBytes / 2) {
      this.#writer.number(frameTypes.windowUpdate, 0, this.#unacknowledged);
      this.#unacknowledged = 0;
      this.#flushLater();
    }
    const call = this.#calls.get(id);
    if (call === undefined) return;
    call.unacknowledged += payload.length;
    call.takeData(withoutPadding(flag, payload, 0));
    if ((flag & flags.endStream) === 0) this.acknowledge(call);
    else this.#end(id, call);
  }
  #continueHeaders(flag: number, part: Buffer): void {
    const block = this.#block;
    if (block === undefined) throw new Http2Error('protocolError', 'CONTINUATION without HEADERS');
    // The frame headers count too, so that empty frames reach the limit.
    block.bytes += frameHeaderBytes + part.length;
    if (block.bytes > headerBytesMaxDefault)
      throw new Http2Error('enhanceYourCalm', `more than ${headerBytesMaxDefault} bytes of headers`);
    const isLast = (flag & flags.endHeaders) !== 0;
    if (!isLast || block.parts.length > 0) block.parts.push(part);
    if (!isLast) return;
    this.#block = undefined;
    // Also for a cancelled call: the dynamic table carries over from block to block.
    const fields = this.#headers.decode(block.parts.length === 0 ? part : block.parts.take());
    const call = this.#calls.get(block.stream);
    if (call === undefined) return;
    call.takeHeaders(fields);
    if (block.endStream) this.#end(block.stream, call);
  }
  #end(id: number, call: ClientStream): void {
    // The server has responded without reading the whole request.
    if (call.unsent.length > 0 || call.staysOpen) {
      this.#writer.number(frameTypes.resetStream, id, errorCodes.cancel);
      this.#flushLater();
    }
    this.#forget(id);
    call.takeEnd();
  }
  #reset(id: number, code: number): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    this.#forget(id);
    const rejected: ErrorCode = 'refusedStream';
    call.fail(`the server reset the call with code ${code}`, code !== errorCodes[rejected]);
  }
  #settings(payload: Buffer): void {
    for (const [id, value] of settingsOf(payload)) {
      switch (id) {
        case settingIds.maxConcurrentStreams:
          this.#streamsMax = value;
          break;
        case settingIds.maxFrameSize:
          this.#frameBytesMax = value;
          break;
        case settingIds.headerTableSize:
          if (value < defaults.headerTableBytes) this.#tableUpdateDue = true;
          break;
        case settingIds.initialWindowSize:
          for (const call of this.#calls.values()) call.sendWindow += value - this.#streamWindow;
          this.#streamWindow = value;
      }
    }
    this.#writer.header(frameTypes.settings, flags.ack, 0, 0);
    this.#flushLater();
  }
  #grant(id: number, bytes: number): void {
    const call = this.#calls.get(id);
    if (id === 0) this.#sendWindow += bytes;
    else if (call !== undefined) call.sendWindow += bytes;
    if (this.#blocked.size > 0) this.#flushLater();
  }
  #goAway(lastStream: number): void {
    const reason = 'the server is closing the connection';
    this.#leave(reason);
    for (const [id, call] of this.#calls.entries()) {
      if (id <= lastStream) continue;
      this.#forget(id);
      call.fail(reason, false);
    }
    if (this.#calls.size === 0) this.#socket.end();
  }
}

/** The minimum payload length of frames with fixed fields. */
const payloadBytesMin: Readonly<Record<number, number>> = {
  [frameTypes.resetStream]: 4,
  [frameTypes.windowUpdate]: 4,
  [frameTypes.goAway]: 8,
};

/** Returns the payload of a DATA or HEADERS frame without its padding and without `skipped` bytes at its beginning. */
function withoutPadding(flag: number, payload: Buffer, skipped: number): Buffer {
  if ((flag & flags.padded) === 0) return skipped === 0 ? payload : payload.subarray(skipped);
  const padding = payload[0] ?? 0;
  if (padding >= payload.length) throw new Http2Error('protocolError', 'the padding is longer than the payload');
  return payload.subarray(1 + skipped, payload.length - padding);
}
