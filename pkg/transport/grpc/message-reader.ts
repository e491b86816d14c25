/** The prefix of each message: a compressed flag (one byte) and the length (four). */
const messageHeaderBytes = 5;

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
/** Returns the prefix of a message of `length` bytes, followed by `room` bytes for the caller to fill. */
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
  readonly #parts: Buffer[] = [];
  #bytes = 0;
  #wanted = messageHeaderBytes;
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Calls `message` for each complete message. */
  push(chunk: Buffer, message: (bytes: Buffer) => void): MessageError | undefined {
    this.#parts.push(chunk);
    this.#bytes += chunk.length;
    while (this.#bytes >= this.#wanted) {
      // Concatenate only when enough bytes have arrived, because a long message comes in many chunks.
      const all = this.#parts.length === 1 ? (this.#parts[0] as Buffer) : Buffer.concat(this.#parts);
      const length = all.readUInt32BE(1);
      if (all[0] !== 0) return { kind: 'compressed' };
      if (length > this.#bytesMax) return { kind: 'tooLong', bytes: length };
      const end = messageHeaderBytes + length;
      const whole = all.length >= end;
      if (whole) message(all.subarray(messageHeaderBytes, end));
      this.#keep(whole ? all.subarray(end) : all, whole ? messageHeaderBytes : end);
    }
    return undefined;
  }
  #keep(rest: Buffer, wanted: number): void {
    this.#parts.length = 0;
    if (rest.length > 0) this.#parts.push(rest);
    this.#bytes = rest.length;
    this.#wanted = wanted;
  }
}
