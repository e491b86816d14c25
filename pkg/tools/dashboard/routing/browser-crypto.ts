import { sha256 } from '@noble/hashes/sha2.js';

/**
 * Replaces `hash` of node:crypto in the browser bundle. kube-proxy's renderer needs a synchronous SHA-256 for chain
 * names, and Web Crypto is asynchronous. Returns one character per byte.
 */
export function hash(algorithm: 'sha256', text: string, encoding: 'binary'): string {
  if (algorithm !== 'sha256' || encoding !== 'binary')
    throw new Error(`unsupported hash ${algorithm} or encoding ${encoding}`);
  return String.fromCharCode(...sha256(new TextEncoder().encode(text)));
}
