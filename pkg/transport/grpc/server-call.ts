import type { Duplex } from 'node:stream';
import { compacted } from '../../base/memory/byte-collector.ts';
import type { ServerStream } from '../http2/server-stream.ts';
import {
  frameMessage,
  frameMessages,
  messageHeader,
  messageHeaderBytes,
  MessageReader,
  type WritableMessage,
} from './message-reader.ts';
import { responseHeaderBlock, statusBlock } from './status-block.ts';

/** The status codes that this package sends itself. */
const statuses = { ok: 0, resourceExhausted: 8, internal: 13 } as const;

/** Messages up to this length are copied behind their prefix into one buffer. */
const joinedBytesMax = 4096;

export interface ServerCallListener {
  /**
   * A complete message; the listener may keep the bytes. Returning a promise applies back-pressure: the client may have
   * at most 64 KiB (one window) in messages whose promises are not settled.
   */
  message(bytes: Buffer): void | Promise<void>;
  /** The client will send no more. */
  end?(): void;
  /** Called once when the call ends, with or without a response. */
  closed?(): void;
}

export interface ServerCallOptions {
  readonly stream: ServerStream;
  /** The connection of the call, for example to read the client's certificate. */
  readonly socket: Duplex;
  readonly messageBytesMax: number;
}

/** One gRPC call, unary or streaming: messages in, messages out, a status at the end. */
export class ServerCall {
  readonly socket: Duplex;
  readonly #stream: ServerStream;
  readonly #reader: MessageReader;
  readonly #messageBytesMax: number;
  #started = false;
  #over = false;
  constructor({ stream, socket, messageBytesMax }: ServerCallOptions) {
    this.socket = socket;
    this.#stream = stream;
    this.#messageBytesMax = messageBytesMax;
    this.#reader = new MessageReader(messageBytesMax);
  }

  /**
   * Returns metadata of the client; names are in lower case. Binary metadata (`-bin`) is decoded to one character per
   * byte.
   */
  header(name: string): string | undefined {
    const value = this.#stream.headers.find((field) => field.name === name)?.value;
    return value !== undefined && name.endsWith('-bin') ? Buffer.from(value, 'base64').toString('latin1') : value;
  }
  /** True once no response can be sent any more. */
  get isOver(): boolean {
    return this.#over || this.#stream.isClosed;
  }

  listen(listener: ServerCallListener): void {
    this.#stream.listen({
      data: (bytes) => this.#take(bytes, listener),
      end: () => {
        if (!this.#over) listener.end?.();
      },
      closed: () => {
        this.#over = true;
        listener.closed?.();
      },
    });
  }
  /** Queues a message without a limit; `sent` is called when it has been written to the socket, or the call is over. */
  write(message: Buffer, sent?: () => void): void {
    if (this.isOver) return;
    this.#begin();
    if (message.length <= joinedBytesMax) {
      this.#stream.write(frameMessage(message), sent);
      return;
    }
    this.#stream.write(messageHeader(message.length));
    this.#stream.write(message, sent);
  }
  /** Like `write` for several messages, which is much cheaper than writing them one at a time. */
  writeAll(messages: readonly WritableMessage[], sent?: () => void): void {
    if (this.isOver) return;
    this.#begin();
    this.#stream.write(frameMessages(messages), sent);
  }
  /** Sends a message; resolves when it has been written to the socket, or when the call is over. */
  send(message: Buffer): Promise<void> {
    return new Promise((resolve) => {
      if (this.isOver) resolve();
      else this.write(message, resolve);
    });
  }
  /** Ends the call with status OK, after an optional last message. */
  finish(message?: Buffer): void {
    if (message !== undefined) this.write(message);
    this.#end(statuses.ok, '');
  }
  fail(code: number, details: string): void {
    this.#end(code, details);
  }

  #begin(): void {
    if (this.#started) return;
    this.#started = true;
    this.#stream.respond(responseHeaderBlock);
  }
  #end(code: number, details: string): void {
    if (this.isOver) return;
    this.#over = true;
    const status = statusBlock(code, details);
    // A response without messages is "Trailers-Only": one header block with the status.
    this.#stream.end(this.#started ? status : Buffer.concat([responseHeaderBlock, status]));
  }
  #take(bytes: Buffer, listener: ServerCallListener): void {
    let held = 0;
    const fault = this.#over
      ? undefined
      : this.#reader.push(bytes, (message) => {
          if (this.#over) return;
          const settled = listener.message(compacted(message));
          if (settled === undefined) return;
          // With the prefix, so that empty messages also fill the window.
          const size = messageHeaderBytes + message.length;
          held += size;
          settled.then(
            () => this.#stream.consumed(size),
            () => undefined,
          );
        });
    this.#stream.consumed(bytes.length - held);
    if (fault?.kind === 'compressed')
      this.fail(statuses.internal, 'grpc: compressed flag set with identity or empty encoding');
    if (fault?.kind === 'tooLong')
      this.fail(
        statuses.resourceExhausted,
        `grpc: received message larger than max (${fault.bytes} vs. ${this.#messageBytesMax})`,
      );
  }
}
