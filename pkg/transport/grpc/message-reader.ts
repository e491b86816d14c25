import { ByteCollector } from '../../base/memory/byte-collector.ts';

/** The prefix of each message: a compressed flag (one byte) and the length (four). */
export const messageHeaderBytes = 5;

/** Returns the message with its prefix. */
export function frameMessage(message: Buffer): Buffer {
  const framed = messageHeader(message.length, message.length);
  message.copy(framed, messageHeaderBytes);
  return framed;
}
/** A Buffer, or an object that serializes itself at send time to avoid allocating one. */
export interface WritableMessage {
  readonly length: number;
  /** Writes `length` bytes to `target` at `at`, and returns their number. */
  copy(target: Buffer, at: number): number;
}

/** Returns the messages, each with its prefix, in one buffer. */
export function frameMessages(messages: readonly WritableMessage[]): Buffer {
  let bytes = messages.length * messageHeaderBytes;
  for (const message of messages) bytes += message.length;
  const framed = Buffer.allocUnsafe(bytes);
  let at = 0;
  for (const message of messages) {
    framed[at] = 0;
    at = framed.writeUInt32BE(message.length, at + 1);
    at += message.copy(framed, at);
  }
  return framed;
}
/** Returns the prefix of a message of `length` bytes, followed by `extraBytes` for the caller to fill. */
export function messageHeader(length: number, extraBytes = 0): Buffer {
  const header = Buffer.allocUnsafe(messageHeaderBytes + extraBytes);
  header[0] = 0;
  header.writeUInt32BE(length, 1);
  return header;
}

export type MessageError = { readonly kind: 'compressed' } | { readonly kind: 'tooLong'; readonly bytes: number };

/** Splits a request body into gRPC messages. Do not use it after a fault. */
export class MessageReader {
  readonly #bytesMax: number;
  readonly #begun = new ByteCollector();
  #wanted = messageHeaderBytes;
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Calls `message` for each complete message. */
  push(chunk: Buffer, message: (bytes: Buffer) => void): MessageError | undefined {
    let rest = chunk;
    if (this.#begun.length > 0) {
      this.#begun.push(chunk);
      if (this.#begun.length < this.#wanted) return undefined;
      rest = this.#begun.take();
    }
    for (this.#wanted = messageHeaderBytes; rest.length >= messageHeaderBytes; this.#wanted = messageHeaderBytes) {
      const length = rest.readUInt32BE(1);
      if (rest[0] !== 0) return { kind: 'compressed' };
      if (length > this.#bytesMax) return { kind: 'tooLong', bytes: length };
      this.#wanted = messageHeaderBytes + length;
      if (rest.length < this.#wanted) break;
      message(rest.subarray(messageHeaderBytes, this.#wanted));
      rest = rest.subarray(this.#wanted);
    }
    if (rest.length > 0) this.#begun.push(rest);
    return undefined;
  }
}
