import { createHmac, hash, timingSafeEqual } from 'node:crypto';

/**
 * Hash functions for general data. Browsers have no synchronous equivalents, so the browser bundle replaces this file.
 * Code for keys and certificates imports `node:crypto` directly.
 */
export function sha256(content: string | Uint8Array): Buffer {
  return hash('sha256', content, 'buffer');
}

/** In upper case, as upstream writes it into ETags. */
export function sha512Hex(content: string | Uint8Array): string {
  return hash('sha512', content, 'hex').toUpperCase();
}

export function hmacSha256(key: string | Uint8Array, content: string | Uint8Array): Buffer {
  return createHmac('sha256', key).update(content).digest();
}

/** Compares two buffers of equal length in constant time. */
export function sameBytes(one: Uint8Array, other: Uint8Array): boolean {
  return timingSafeEqual(one, other);
}
