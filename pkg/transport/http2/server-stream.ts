import type { HeaderField } from './header-decoder.ts';
import { errorCodes, Http2Error, type ErrorCode } from './errors.ts';
import { flags, frameTypes, windowBytesMax, type FrameWriter } from './frames.ts';

/** Receives the events of a stream. */
export interface StreamListener {
  data(bytes: Buffer): void;
  /** The client will send no more. */
  end(): void;
  /** The stream has closed, with a response or without one. Called once. */
  closed(): void;
}

/** The part of a connection that its streams use. */
export interface StreamOwner {
  /** Bytes of response bodies that the client still accepts on all streams together. */
  sendWindow: number;
  /** The client's initial window size for each stream. A change also applies to open streams. */
  readonly streamWindow: number;
  readonly frameBytesMax: number;
  /** The total size of the bodies that are queued but not sent yet. */
  queuedBytes: number;
  /**
   * The bytes that the socket accepts now. The rest stays queued, and the stream stays scheduled, until the socket
   * drains.
   */
  socketCapacity: number;
  /** Writes a header block, preceded by a size update of the dynamic table when one is due. */
  writeHeaders(out: FrameWriter, flag: number, stream: number, block: Buffer): void;
  /** The stream has something to send; `pump` will be called soon. */
  wake(stream: ServerStream): void;
  /** The stream has ended on both sides or was reset. */
  forget(stream: ServerStream): void;
}

/** A callback for when the first `at` bytes of the body have been sent. */
interface Due {
  readonly at: number;
  readonly sent: () => void;
}

/** The server's end of one HTTP/2 stream. Writes of one turn of the event loop are sent in one frame, if they fit. */
export class ServerStream {
  readonly id: number;
  readonly headers: readonly HeaderField[];
  readonly #owner: StreamOwner;
  #listener: StreamListener | undefined;
  /** The credit from WINDOW_UPDATE frames minus the bytes sent, relative to the owner's `streamWindow`. */
  #granted = 0;
  /** Bytes that the client may still send. */
  #receiveWindow: number;
  /** A WINDOW_UPDATE is sent when this many bytes have been consumed. */
  readonly #creditBytes: number;
  /** Consumed bytes that the next WINDOW_UPDATE returns to the client. */
  #consumedBytes = 0;
  #remoteEnded = false;
  #closed = false;
  #heads: Buffer[] = [];
  #pieces: Buffer[] = [];
  #bytes = 0;
  #ending = false;
  /** Sent after the last data. Undefined if there are none or they were already sent. */
  #trailers: Buffer | undefined;
  /** Set until its RST_STREAM is written. */
  #resetCode: number | undefined;
  #written = 0;
  readonly #due: Due[] = [];
  /** How much of a complete response was sent at the last check, and when that last increased. */
  #seen: { readonly sentBytes: number; readonly atMs: number } | undefined;
  constructor(id: number, headers: readonly HeaderField[], owner: StreamOwner, receiveWindow: number) {
    this.id = id;
    this.headers = headers;
    this.#owner = owner;
    this.#receiveWindow = receiveWindow;
    this.#creditBytes = receiveWindow / 2;
  }
  get isClosed(): boolean {
    return this.#closed;
  }
  get hasQueuedData(): boolean {
    return this.#bytes > 0;
  }
  get remoteEnded(): boolean {
    return this.#remoteEnded;
  }

  /** Whether the stream was reset because of the client's behavior. */
  get hasFailed(): boolean {
    return this.#resetCode !== undefined && this.#resetCode !== errorCodes.internalError;
  }

  // --- for the handler of the request

  listen(listener: StreamListener): void {
    this.#listener = listener;
  }
  /** Sends the response headers, an encoded header block, after interim ones if there are any. Call it before `write`. */
  respond(block: Buffer): void {
    this.#heads.push(block);
    this.#owner.wake(this);
  }
  /**
   * Queues a part of the body without a limit; `sent` is called when it has been written to the socket, or when the stream
   * has closed before.
   */
  write(piece: Buffer, sent?: () => void): void {
    if (this.#closed) return;
    this.#pieces.push(piece);
    this.#bytes += piece.length;
    this.#written += piece.length;
    this.#owner.queuedBytes += piece.length;
    if (sent !== undefined) this.#due.push({ at: this.#written, sent });
    this.#owner.wake(this);
  }
  /** Ends the response after everything that was written, perhaps with trailers, an encoded header block. */
  end(trailers?: Buffer): void {
    if (this.#closed) return;
    this.#ending = true;
    this.#trailers = trailers;
    this.#owner.wake(this);
  }
  /** Sends RST_STREAM and closes the stream; queued data is discarded. */
  reset(code: ErrorCode): void {
    if (this.#closed) return;
    this.#resetCode = errorCodes[code];
    this.#owner.wake(this);
    this.close();
  }
  /** Reports that `bytes` of the received data are processed, so that the client may send as many again. */
  consumed(bytes: number): void {
    this.#consumedBytes += bytes;
    if (this.#consumedBytes >= this.#creditBytes && !this.#remoteEnded) this.#owner.wake(this);
  }

  // --- for the connection

  /** Counts a DATA frame, padding included, against the window that the client was given. */
  receive(bytes: number): void {
    this.#receiveWindow -= bytes;
    if (this.#receiveWindow < 0)
      throw new Http2Error('flowControlError', `stream ${this.id} sent more than its window`);
  }
  take(bytes: Buffer): void {
    this.#listener?.data(bytes);
  }
  takeEnd(): void {
    if (this.#remoteEnded) return;
    this.#remoteEnded = true;
    this.#listener?.end();
  }
  grant(bytes: number): void {
    this.#granted += bytes;
    // RFC 9113, section 6.9.1: an error of this stream alone.
    if (this.#sendWindow > windowBytesMax) this.reset('flowControlError');
    else this.windowMoved();
  }
  /** Call when the send window of this stream or of the connection may have grown. */
  windowMoved(): void {
    if (this.#sendWindow > windowBytesMax) throw new Http2Error('flowControlError', 'a window is too large');
    if (this.#bytes > 0) this.#owner.wake(this);
  }
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#owner.queuedBytes -= this.#bytes;
    this.#pieces = [];
    this.#bytes = 0;
    this.#owner.forget(this);
    this.#listener?.closed();
    // A handler that waits for its data to be sent must not wait forever.
    for (const { sent } of this.#due.splice(0)) sent();
  }
  /** Returns how long the client has read nothing of a complete response; 0 on the first call. */
  stalledMs(nowMs: number): number {
    const sentBytes = this.#written - this.#bytes;
    if (!this.#ending || this.#bytes === 0 || this.#seen?.sentBytes !== sentBytes)
      this.#seen = { sentBytes, atMs: nowMs };
    return nowMs - this.#seen.atMs;
  }
  /** Writes as much as the flow-control windows allow. `sent` collects the callbacks of the data written to `out`. */
  pump(out: FrameWriter, sent: (() => void)[]): void {
    if (this.#resetCode !== undefined) {
      out.number(frameTypes.resetStream, this.id, this.#resetCode);
      this.#resetCode = undefined;
    }
    if (this.#closed) return;
    if (this.#consumedBytes >= this.#creditBytes && !this.#remoteEnded) {
      out.number(frameTypes.windowUpdate, this.id, this.#consumedBytes);
      this.#receiveWindow += this.#consumedBytes;
      this.#consumedBytes = 0;
    }
    let ended = false;
    for (const [index, block] of this.#heads.entries()) {
      ended = this.#endsWith(0) && index === this.#heads.length - 1;
      this.#owner.writeHeaders(out, ended ? flags.endStream : flags.none, this.id, block);
    }
    this.#heads = [];
    ended ||= this.#pumpBody(out);
    while (this.#due[0] !== undefined && this.#due[0].at <= this.#written - this.#bytes)
      sent.push((this.#due.shift() as Due).sent);
    if (!this.#ending || this.#bytes > 0) return;
    if (this.#trailers !== undefined) this.#owner.writeHeaders(out, flags.endStream, this.id, this.#trailers);
    else if (!ended) out.header(frameTypes.data, flags.endStream, this.id, 0);
    // RFC 9113, section 8.1: tells the client to stop sending a body that will not be read.
    if (!this.#remoteEnded) out.number(frameTypes.resetStream, this.id, errorCodes.noError);
    this.close();
  }
  get #sendWindow(): number {
    return this.#owner.streamWindow + this.#granted;
  }
  /** Whether the stream ends with the next `bytes` bytes of the body. */
  #endsWith(bytes: number): boolean {
    return this.#ending && this.#trailers === undefined && this.#bytes === bytes;
  }
  /** Returns whether the stream has ended with the body. */
  #pumpBody(out: FrameWriter): boolean {
    while (this.#owner.socketCapacity > 0) {
      const bytes = Math.min(this.#bytes, this.#sendWindow, this.#owner.sendWindow, this.#owner.frameBytesMax);
      if (bytes <= 0) return false;
      const ends = this.#endsWith(bytes);
      this.#pumpData(out, bytes, ends ? flags.endStream : flags.none);
      if (ends) return true;
    }
    return false;
  }
  #pumpData(out: FrameWriter, bytes: number, flag: number): void {
    out.header(frameTypes.data, flag, this.id, bytes);
    this.#bytes -= bytes;
    this.#granted -= bytes;
    this.#owner.sendWindow -= bytes;
    this.#owner.queuedBytes -= bytes;
    this.#owner.socketCapacity -= bytes;
    let left = bytes;
    let whole = 0;
    for (const piece of this.#pieces) {
      if (piece.length > left) break;
      out.append(piece);
      left -= piece.length;
      whole++;
    }
    const rest = this.#pieces[whole];
    this.#pieces = whole === this.#pieces.length ? [] : this.#pieces.slice(whole);
    if (left > 0 && rest !== undefined) {
      out.append(rest.subarray(0, left));
      this.#pieces[0] = rest.subarray(left);
    }
  }
}
