import type { Duplex } from 'node:stream';
import { TransientMap } from '../../base/collections/transient-map.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { ByteCollector, compacted } from '../../base/memory/byte-collector.ts';
import { Cancellations } from './cancellations.ts';
import { errorCodes, Http2Error, type ErrorCode } from './errors.ts';
import { FrameReader } from './frame-reader.ts';
import { assertFrame, assertPriority, priorityBytes, unpadded } from './frame-rules.ts';
import { clientPreface, defaults, flags, frameTypes, settingIds, windowBytesMax, type FrameWriter } from './frames.ts';
import { HeaderDecoder, headerBytesMaxDefault, type HeaderField } from './header-decoder.ts';
import { tableSizeZero } from './header-encoder.ts';
import { KeepAlivePings, type KeepAlive } from './keep-alive.ts';
import { IdleTimeouts, type Waiting } from './idle-timeouts.ts';
import { ServerStream, type StreamOwner } from './server-stream.ts';
import { areTrailers, isWellFormed } from './request-headers.ts';
import { RecentNumbers } from './recent-numbers.ts';
import { readSettings, settingsPayload } from './settings.ts';
import { ResponseBufferLimit, type Holder } from './response-buffer-limit.ts';

/** The connection's receive window, for the request bodies of all streams. */
const receiveWindowBytes = 1024 * 1024;
/**
 * Limit of queued acknowledgements of PING and SETTINGS. A client that reaches it floods the server without reading.
 */
const controlRepliesMax = 1000;

/**
 * The maximum number of bytes buffered in the socket. The rest stays in the streams, where it can be counted and
 * dropped. A client that reads less than this in `stalledMs` is considered stalled.
 */
const socketBytesMax = 128 * 1024;
/** Only bytes above this count toward the server's limit, because a list is always slightly ahead of its reader. */
const uncountedBytesMax = 64 * 1024;
/** Larger pieces of output are not worth a copy. */
const smallBytes = 4096;
/** How long a complete response is kept for a client that reads none of it. */
const stalledMs = 60_000;

/** How long a client has to read the GOAWAY before the socket is destroyed. */
const goAwayTimeoutMs = 1000;

export interface Http2Options {
  readonly clock: Clock;
  readonly writer: FrameWriter;
  readonly streamsMax: number;
  readonly keepAlive: KeepAlive | undefined;
  /** A connection without requests for this time is closed. Default: never. */
  readonly idleMs?: number | undefined;
  /** The buffer limit shared by all connections of the server. Default: a limit for this connection alone. */
  readonly untaken?: ResponseBufferLimit | undefined;
  /** Limit for the headers of one request. Default: 64 KiB. */
  readonly headerBytesMax?: number | undefined;
  /** The receive window of one stream. Default: 64 KiB. */
  readonly bodyWindowBytes?: number | undefined;
  /** Called for each new request. Must call `stream.listen`. */
  readonly open: (stream: ServerStream) => void;
  readonly closed: () => void;
}

const settled = Promise.resolve();

/**
 * The server's side of one HTTP/2 connection (RFC 9113). Owns the socket. A protocol violation closes this connection
 * and affects no other.
 */
export class ServerConnection implements StreamOwner, Holder {
  readonly #socket: Duplex;
  readonly #options: Http2Options;
  readonly #headerBytesMax: number;
  readonly #bodyWindowBytes: number;
  readonly #headers: HeaderDecoder;
  readonly #streams = new TransientMap<number, ServerStream>();
  /** Streams that were closed before the client ended them. Frames that were already in flight are ignored. */
  readonly #cutShort = new RecentNumbers();
  #awake = new Set<ServerStream>();
  #flushing = false;
  readonly #reader = new FrameReader((type, flag, id, payload) => {
    this.#frame(type, flag, id, payload);
    return !this.#closed;
  }, clientPreface);
  #lastStream = 0;
  /** A header block that continues in the next frame. */
  #block:
    | { readonly stream: number; readonly endStream: boolean; readonly parts: ByteCollector; bytes: number }
    | undefined;
  #controls: ((out: FrameWriter) => void)[] = [];
  #controlsUnsent = 0;
  #unacknowledged = 0;
  /** Bytes that the client may still send on all streams together. */
  #receiveWindow = receiveWindowBytes;
  #settingsReceived = false;
  /** The client has lowered its limit for the dynamic table, and no header block has acknowledged it yet. */
  #tableUpdateDue = false;
  #tableAnnounced = false;
  #clientLeaving = false;
  readonly #cancelled: Cancellations;
  streamWindow: number = defaults.windowBytes;
  /** The client has changed the initial window size. Streams are visited once for each batch of frames. */
  #windowsMoved = false;
  sendWindow: number = defaults.windowBytes;
  frameBytesMax: number = defaults.frameBytesMax;
  #leaving = false;
  #closed = false;
  /** Set once the end of the socket was requested. */
  #ended = false;
  #timer: Timer | undefined;
  readonly #pings: KeepAlivePings | undefined;
  readonly #idleTimeouts: IdleTimeouts;
  readonly #untaken: ResponseBufferLimit;
  /** The bytes buffered in the streams, and how many of them count toward the server's limit. */
  queuedBytes = 0;
  #countedBytes = 0;
  /** The bytes that the socket accepts now. */
  socketCapacity: number = socketBytesMax;

  constructor(socket: Duplex, options: Http2Options) {
    this.#socket = socket;
    this.#options = options;
    this.#headerBytesMax = options.headerBytesMax ?? headerBytesMaxDefault;
    this.#bodyWindowBytes = options.bodyWindowBytes ?? defaults.windowBytes;
    this.#headers = new HeaderDecoder(this.#headerBytesMax);
    this.#cancelled = new Cancellations(options.clock, options.streamsMax);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('drain', () => {
      if (this.#awake.size > 0) this.#flushLater();
    });
    socket.on('end', () => this.#end());
    socket.on('error', () => {
      socket.destroy();
    });
    socket.on('close', () => {
      this.#close();
      this.#timer?.cancel();
      this.#idleTimeouts.stop();
    });
    this.#control((out) => {
      const settings = settingsPayload([
        [settingIds.maxConcurrentStreams, options.streamsMax],
        [settingIds.maxHeaderListSize, this.#headerBytesMax],
        [settingIds.initialWindowSize, this.#bodyWindowBytes],
      ]);
      out.frame(frameTypes.settings, flags.none, 0, settings);
      out.number(frameTypes.windowUpdate, 0, receiveWindowBytes - defaults.windowBytes);
    });
    this.#untaken = options.untaken ?? new ResponseBufferLimit();
    if (options.keepAlive !== undefined)
      this.#pings = new KeepAlivePings(options.clock, options.keepAlive, {
        ping: () => this.#control((out) => out.frame(frameTypes.ping, flags.none, 0, Buffer.alloc(8))),
        lost: () => this.#socket.destroy(),
      });
    this.#idleTimeouts = new IdleTimeouts({
      clock: options.clock,
      idleMs: options.idleMs,
      waiting: () => this.#waiting(),
      dropStalled: (nowMs) => this.#dropStalled(nowMs),
      giveUp: (kind) => {
        if (kind === 'request') this.leave();
        else this.drop();
      },
    });
  }

  /**
   * Sends GOAWAY, so that the client opens no more streams. Open streams continue, and the connection closes with the
   * last one.
   */
  leave(): void {
    if (this.#leaving || this.#closed) return;
    this.#leaving = true;
    this.#control((out) => this.#goAway(out, 'noError', ''));
  }
  destroy(): void {
    this.#socket.destroy();
  }
  /** As `destroy`; the streams have closed when it returns. */
  drop(): void {
    this.#close();
    this.#socket.destroy();
  }

  // --- for streams

  wake(stream: ServerStream): void {
    this.#awake.add(stream);
    this.#flushLater();
  }
  forget(stream: ServerStream): void {
    // Count a reset that the client provoked like its own cancellation, because the handler keeps working.
    if (this.#streams.delete(stream.id) && stream.hasFailed) this.#cancelled.add();
    if (!stream.remoteEnded) this.#cutShort.add(stream.id);
    if (this.#clientLeaving) this.#flushLater();
    if (this.#streams.size === 0) this.#idleTimeouts.begin();
  }
  writeHeaders(out: FrameWriter, flag: number, stream: number, block: Buffer): void {
    const first = this.#tableUpdateDue;
    this.#tableUpdateDue = false;
    this.socketCapacity -= block.length;
    out.headers(flag, stream, first ? Buffer.concat([tableSizeZero, block]) : block, this.frameBytesMax);
  }

  // --- sending

  /**
   * Lets pending promises settle first. The response to a change then shares one write with its watch event, and the
   * client wakes up only once.
   */
  #flushLater(): void {
    if (this.#flushing || this.#closed) return;
    this.#flushing = true;
    void settled.then(this.#flushAfterPromises);
  }
  readonly #flushAfterPromises = (): void => {
    process.nextTick(() => {
      this.#flushing = false;
      this.#flush();
    });
  };
  #control(write: (out: FrameWriter) => void): void {
    this.#controls.push(write);
    this.#flushLater();
  }
  #flush(): void {
    if (this.#closed) return;
    const { writer } = this.#options;
    const controls = this.#controls;
    const streams = this.#awake;
    const sent: (() => void)[] = [];
    this.#controls = [];
    this.#awake = new Set();
    const queuedBytes = this.queuedBytes;
    this.socketCapacity = Math.max(socketBytesMax, this.#socket.writableHighWaterMark) - this.#socket.writableLength;
    for (const write of controls) write(writer);
    this.#pumpInTurns(streams, sent);
    this.#controlsUnsent += controls.length;
    // Small pieces are views of the slab that all connections share, which a slow reader must not hold.
    const isBacklogged = this.#socket.writableLength > 0;
    this.#write(
      isBacklogged
        ? writer.take().map((piece) => (piece.length < smallBytes ? compacted(piece) : piece))
        : writer.take(),
      controls.length === 0 && sent.length === 0
        ? undefined
        : () => {
            this.#controlsUnsent -= controls.length;
            for (const notify of sent) notify();
          },
    );
    if ((this.#leaving || this.#clientLeaving) && this.#streams.size === 0) this.#end();
    if (this.queuedBytes > 0) this.#idleTimeouts.begin();
    if (this.queuedBytes > uncountedBytesMax || this.#countedBytes > 0) this.#count(this.queuedBytes < queuedBytes);
  }
  /**
   * Streams that wait for the socket or the connection's window keep their order, and the one that used up the room goes
   * last. Otherwise large responses would delay a watch on the same connection until all of them are complete.
   */
  #pumpInTurns(streams: ReadonlySet<ServerStream>, sent: (() => void)[]): void {
    let interrupted: ServerStream | undefined;
    for (const stream of streams) {
      const windowBefore = this.sendWindow;
      if (this.socketCapacity > 0) stream.pump(this.#options.writer, sent);
      const mustWait = this.socketCapacity <= 0 || (this.sendWindow <= 0 && stream.hasQueuedData);
      if (!mustWait) continue;
      if (this.sendWindow < windowBefore) interrupted = stream;
      else this.#awake.add(stream);
    }
    if (interrupted !== undefined) this.#awake.add(interrupted);
  }
  #end(): void {
    this.#ended = true;
    this.#socket.end();
    this.#idleTimeouts.begin();
  }
  #count(taking: boolean): void {
    this.#countedBytes = this.queuedBytes;
    this.#untaken.count(this, taking);
  }
  /**
   * Calls `written` when all buffers are flushed. Corks the socket only for several buffers: most responses are one,
   * and writing a corked socket is slower.
   */
  #write(pieces: readonly Buffer[], written: (() => void) | undefined): void {
    const last = pieces.at(-1);
    if (last === undefined) {
      written?.();
      return;
    }
    if (pieces.length > 1) this.#socket.cork();
    for (const piece of pieces.slice(0, -1)) this.#socket.write(piece);
    this.#socket.write(last, written);
    if (pieces.length > 1) this.#socket.uncork();
  }
  #goAway(out: FrameWriter, code: ErrorCode, reason: string): void {
    out.goAway(this.#lastStream, errorCodes[code], reason);
  }

  // --- receiving

  #receive(chunk: Buffer): void {
    if (this.#closed) return;
    if (this.#pings !== undefined) this.#pings.received = true;
    try {
      this.#reader.push(chunk);
      if (this.#windowsMoved) {
        this.#windowsMoved = false;
        for (const stream of this.#streams.values()) stream.windowMoved();
      }
    } catch (cause) {
      if (!(cause instanceof Http2Error)) throw cause;
      this.#reject(cause);
    }
  }
  #reject({ code, message }: Http2Error): void {
    const { writer } = this.#options;
    this.#goAway(writer, code, message);
    this.#socket.end(Buffer.concat(writer.take()));
    this.#close();
    // A faulty client may never read the GOAWAY nor close its side.
    this.#timer = this.#options.clock.after(goAwayTimeoutMs, () => this.#socket.destroy());
  }
  #frame(type: number, flag: number, id: number, payload: Buffer): void {
    if (this.#block !== undefined && (type !== frameTypes.continuation || id !== this.#block.stream))
      throw new Http2Error('protocolError', 'a header block must be continued first');
    if (!this.#settingsReceived && type !== frameTypes.settings)
      throw new Http2Error('protocolError', 'the first frame must be SETTINGS');
    // Skip validation for frequent frames that are known to be valid.
    const right = type === frameTypes.headers ? id !== 0 : type === frameTypes.windowUpdate && payload.length === 4;
    if (!right) assertFrame(type, id, payload);
    switch (type) {
      case frameTypes.data:
        this.#data(flag, id, payload);
        break;
      case frameTypes.headers:
        this.#beginHeaders(flag, id, payload);
        break;
      case frameTypes.continuation:
        this.#continueHeaders(flag, payload);
        break;
      case frameTypes.resetStream:
        this.#reset(id);
        break;
      case frameTypes.settings:
        this.#settings(flag, payload);
        break;
      case frameTypes.ping:
        this.#ping(flag, payload);
        break;
      case frameTypes.windowUpdate:
        this.#windowUpdate(id, payload);
        break;
      case frameTypes.goAway:
        this.#clientGoAway(payload);
        break;
      case frameTypes.pushPromise:
        throw new Http2Error('protocolError', 'a client cannot push');
      case frameTypes.priority:
        assertPriority(id, payload);
        break;
      default: // Unknown frame types are ignored.
    }
  }
  /** Returns undefined for a stream that has closed. */
  #streamOf(id: number): ServerStream | undefined {
    if (id === 0 || id > this.#lastStream) throw new Http2Error('protocolError', `no stream ${id}`);
    return this.#streams.get(id);
  }

  #data(flag: number, id: number, payload: Buffer): void {
    const stream = this.#streamOf(id);
    this.#receiveWindow -= payload.length;
    if (this.#receiveWindow < 0) throw new Http2Error('flowControlError', "more data than the connection's window");
    this.#unacknowledged += payload.length;
    if (this.#unacknowledged >= receiveWindowBytes / 2) {
      const bytes = this.#unacknowledged;
      this.#unacknowledged = 0;
      this.#receiveWindow += bytes;
      this.#control((out) => out.number(frameTypes.windowUpdate, 0, bytes));
    }
    if (stream === undefined) {
      if (!this.#cutShort.has(id))
        this.#acknowledge((out) => out.number(frameTypes.resetStream, id, errorCodes.streamClosed));
      return;
    }
    if (stream.remoteEnded) throw new Http2Error('streamClosed', `stream ${id} had ended`);
    stream.receive(payload.length);
    const body = unpadded(flag, payload);
    if (payload.length > body.length) stream.consumed(payload.length - body.length);
    if (body.length > 0) stream.take(compacted(body));
    if ((flag & flags.endStream) !== 0) stream.takeEnd();
  }

  #beginHeaders(flag: number, id: number, payload: Buffer): void {
    const body = unpadded(flag, payload);
    this.#block = { stream: id, endStream: (flag & flags.endStream) !== 0, parts: new ByteCollector(), bytes: 0 };
    if ((flag & flags.endHeaders) === 0) this.#idleTimeouts.begin();
    const prioritized = (flag & flags.priority) !== 0;
    if (prioritized) assertPriority(id, body);
    this.#continueHeaders(flag, prioritized ? body.subarray(priorityBytes) : body);
  }
  #continueHeaders(flag: number, part: Buffer): void {
    const block = this.#block;
    if (block === undefined) throw new Http2Error('protocolError', 'CONTINUATION without HEADERS');
    // Add 1, so that empty CONTINUATION frames also reach the limit.
    block.bytes += part.length + 1;
    if (block.bytes > this.#headerBytesMax) throw new Http2Error('enhanceYourCalm', 'too many headers');
    const isLast = (flag & flags.endHeaders) !== 0;
    if (!isLast || block.parts.length > 0) block.parts.push(part);
    if (!isLast) return;
    this.#block = undefined;
    const fields = this.#headers.decode(block.parts.length === 0 ? part : block.parts.take());
    if (block.stream <= this.#lastStream) {
      this.#trailers(block.stream, block.endStream, fields);
      return;
    }
    if (block.stream % 2 === 0)
      throw new Http2Error('protocolError', `a client's stream has the even id ${block.stream}`);
    const stream = new ServerStream(block.stream, fields, this, this.#bodyWindowBytes);
    this.#lastStream = block.stream;
    if (!isWellFormed(fields)) {
      stream.reset('protocolError');
      return;
    }
    const { streamsMax } = this.#options;
    if (this.socketCapacity <= 0 && this.#awake.size > this.#streams.size + controlRepliesMax)
      throw new Http2Error('enhanceYourCalm', 'too many unread responses');
    if (this.#leaving || this.#streams.size >= streamsMax || this.#cancelled.areTooMany) {
      stream.reset('refusedStream');
      return;
    }
    this.#streams.set(stream.id, stream);
    this.#options.open(stream);
    if (block.endStream) stream.takeEnd();
  }

  #trailers(id: number, endStream: boolean, fields: readonly HeaderField[]): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) {
      if (this.#cutShort.has(id)) return;
      throw new Http2Error('protocolError', `stream ${id} is closed, or its ID was skipped`);
    }
    if (stream.remoteEnded) stream.reset('streamClosed');
    else if (!endStream || !areTrailers(fields)) stream.reset('protocolError');
    else stream.takeEnd();
  }

  #reset(id: number): void {
    const stream = this.#streamOf(id);
    if (stream === undefined) return;
    this.#cancelled.add();
    stream.close();
    this.#cutShort.delete(id);
  }
  /** The client opens no more streams. With an error code it does not wait for responses either. */
  #clientGoAway(payload: Buffer): void {
    if (payload.readUInt32BE(4) !== errorCodes.noError) {
      this.#end();
      this.#close();
      return;
    }
    this.#clientLeaving = true;
    this.#flushLater();
  }

  #settings(flag: number, payload: Buffer): void {
    this.#settingsReceived = true;
    if ((flag & flags.ack) !== 0) {
      if (payload.length > 0) throw new Http2Error('frameSizeError', 'an acknowledgement of SETTINGS must be empty');
      return;
    }
    const settings = readSettings(payload);
    this.frameBytesMax = settings.get(settingIds.maxFrameSize) ?? this.frameBytesMax;
    const tableBytes = settings.get(settingIds.headerTableSize) ?? defaults.headerTableBytes;
    if (tableBytes < defaults.headerTableBytes && !this.#tableAnnounced) {
      this.#tableAnnounced = true;
      this.#tableUpdateDue = true;
    }
    const window = settings.get(settingIds.initialWindowSize);
    if (window !== undefined) {
      this.streamWindow = window;
      this.#windowsMoved = true;
    }
    this.#acknowledge((out) => out.header(frameTypes.settings, flags.ack, 0, 0));
  }
  #ping(flag: number, payload: Buffer): void {
    if ((flag & flags.ack) === 0) this.#acknowledge((out) => out.frame(frameTypes.ping, flags.ack, 0, payload));
  }
  #acknowledge(write: (out: FrameWriter) => void): void {
    if (this.#controlsUnsent + this.#controls.length > controlRepliesMax)
      throw new Http2Error('enhanceYourCalm', 'too many frames to acknowledge');
    this.#control(write);
  }
  #windowUpdate(id: number, payload: Buffer): void {
    const bytes = payload.readUInt32BE(0) & 0x7fffffff;
    if (bytes === 0) throw new Http2Error('protocolError', 'a window update of 0 bytes');
    if (id !== 0) {
      this.#streamOf(id)?.grant(bytes);
      return;
    }
    this.sendWindow += bytes;
    if (this.sendWindow > windowBytesMax) throw new Http2Error('flowControlError', 'a window is too large');
    this.#windowsMoved = true;
  }

  // --- closing

  #waiting(): Waiting | undefined {
    const { writableLength } = this.#socket;
    if (this.#ended) return { kind: writableLength > 0 ? 'rest' : 'close', sign: writableLength };
    if (!this.#settingsReceived) return { kind: 'greeting', sign: undefined };
    if (this.#block !== undefined) return { kind: 'headers', sign: this.#block };
    return this.#streams.size === 0 ? { kind: 'request', sign: this.#lastStream } : undefined;
  }
  #dropStalled(nowMs: number): boolean {
    const stalled = this.#streams.values().filter((stream) => stream.stalledMs(nowMs) >= stalledMs);
    for (const stream of stalled) stream.reset('cancel');
    // The other streams continue, and the connection closes with the last one.
    if (stalled.length > 0) this.leave();
    return this.queuedBytes > 0;
  }
  #close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#pings?.stop();
    for (const stream of this.#streams.values()) stream.close();
    this.#untaken.release(this);
    this.#options.closed();
  }
}
