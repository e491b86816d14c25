import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { attempt } from '../../../base/errors.ts';
import type { Random } from '../../../base/random.ts';
import { EncryptionError, type Transformer } from './transformer.ts';

const { nonceLength, tagLength } = xsalsa20poly1305;

/** NaCl's secretbox (XSalsa20 and Poly1305): a random nonce, then the ciphertext. */
export function secretbox(key: Buffer, random: Random): Transformer {
  return {
    encrypt(plain) {
      const nonce = random.bytes(nonceLength);
      return Buffer.concat([nonce, xsalsa20poly1305(key, nonce).encrypt(plain)]);
    },
    decrypt(value) {
      if (value.length < nonceLength + tagLength)
        throw new EncryptionError('unreadable', 'the stored data was shorter than the required size');
      const cipher = xsalsa20poly1305(key, value.subarray(0, nonceLength));
      const plain = attempt(() => cipher.decrypt(value.subarray(nonceLength)));
      if (plain === undefined)
        throw new EncryptionError('unreadable', 'the value was encrypted with another key, or has been modified');
      return { plain: Buffer.from(plain.buffer, plain.byteOffset, plain.byteLength), stale: false };
    },
  };
}
