/** Synchronous hashes, which WebCrypto lacks, and random bytes. Keys and certificates are not supported. */
import { hmac } from '@noble/hashes/hmac.js';
import { sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';

const kinds = { sha1, sha256, sha512 };
type Kind = keyof typeof kinds;
type Input = string | Uint8Array;

interface Hasher {
  update(value: Uint8Array): unknown;
  digest(): Uint8Array;
}

const bytesOf = (value: Input): Uint8Array => (typeof value === 'string' ? Buffer.from(value) : value);

class Digest {
  readonly #hasher: Hasher;
  constructor(hasher: Hasher) {
    this.#hasher = hasher;
  }
  update(value: Input): this {
    this.#hasher.update(bytesOf(value));
    return this;
  }
  digest(encoding?: BufferEncoding): Buffer | string {
    const result = Buffer.from(this.#hasher.digest());
    return encoding === undefined ? result : result.toString(encoding);
  }
}

export const createHash = (kind: Kind): Digest => new Digest(kinds[kind].create());
export const createHmac = (kind: Kind, key: Input): Digest => new Digest(hmac.create(kinds[kind], bytesOf(key)));
export const hash = (kind: Kind, value: Input, encoding: BufferEncoding | 'buffer' = 'hex'): Buffer | string =>
  createHash(kind)
    .update(value)
    .digest(encoding === 'buffer' ? undefined : encoding);
export const randomBytes = (length: number): Buffer =>
  Buffer.from(globalThis.crypto.getRandomValues(new Uint8Array(length)));
export { randomUUID } from './random-uuid.ts';
/** Runs in constant time for inputs of the same length. */
export const timingSafeEqual = (a: Uint8Array, b: Uint8Array): boolean =>
  a.reduce((difference, byte, at) => difference | (byte ^ (b[at] ?? 0)), a.length ^ b.length) === 0;
