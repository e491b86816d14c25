import { createCipheriv, createDecipheriv } from 'node:crypto';
import { hmacSha256 } from '../../../base/digest.ts';
import type { Random } from '../../../base/random.ts';
import { EncryptionError, type Transformer } from './transformer.ts';

const blockBytes = 16;
const nonceBytes = 12;
const tagBytes = 16;
const infoBytes = 32;

/**
 * AES-CBC: a random initialization vector, then the blocks with PKCS #7 padding. The values are not authenticated;
 * supported to read what other servers have written.
 */
export function aesCbc(key: Buffer, random: Random): Transformer {
  const name = `aes-${key.length * 8}-cbc`;
  return {
    encrypt(plain) {
      const iv = random.bytes(blockBytes);
      const cipher = createCipheriv(name, key, iv);
      return Buffer.concat([iv, cipher.update(plain), cipher.final()]);
    },
    decrypt(value) {
      if (value.length < blockBytes)
        throw new EncryptionError('unreadable', 'the stored data was shorter than the required size');
      if (value.length % blockBytes !== 0)
        throw new EncryptionError('unreadable', 'the stored data is not a multiple of the block size');
      const decipher = createDecipheriv(name, key, value.subarray(0, blockBytes));
      try {
        return { plain: Buffer.concat([decipher.update(value.subarray(blockBytes)), decipher.final()]), stale: false };
      } catch (cause) {
        throw new EncryptionError('unreadable', 'invalid padding on input', { cause });
      }
    },
  };
}

/** AES-GCM: a random nonce, the ciphertext and its tag. The etcd key is the additional authenticated data. */
export function aesGcm(key: Buffer, random: Random): Transformer {
  return {
    encrypt: (plain, place) => sealGcm(key, random.bytes(nonceBytes), plain, place),
    decrypt: (value, place) => ({ plain: openGcm(key, value, place), stale: false }),
  };
}

function sealGcm(key: Buffer, nonce: Buffer, plain: Buffer, place: string): Buffer {
  const cipher = createCipheriv(gcm(key), key, nonce);
  cipher.setAAD(Buffer.from(place));
  return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
}

function openGcm(key: Buffer, value: Buffer, place: string): Buffer {
  if (value.length < nonceBytes + tagBytes)
    throw new EncryptionError('unreadable', 'the stored data was shorter than the required size');
  const decipher = createDecipheriv(gcm(key), key, value.subarray(0, nonceBytes));
  decipher.setAAD(Buffer.from(place));
  decipher.setAuthTag(value.subarray(value.length - tagBytes));
  try {
    return Buffer.concat([decipher.update(value.subarray(nonceBytes, value.length - tagBytes)), decipher.final()]);
  } catch (cause) {
    throw new EncryptionError('unreadable', 'cipher: message authentication failed', { cause });
  }
}

function gcm(key: Buffer): 'aes-128-gcm' | 'aes-192-gcm' | 'aes-256-gcm' {
  return `aes-${key.length * 8}-gcm` as 'aes-256-gcm';
}

/**
 * AES-GCM with a separate key for every value: 32 random bytes, from which HKDF derives the key with the seed, then the
 * form above.
 */
export function aesGcmFromSeed(seed: Buffer, random: Random): Transformer {
  return {
    encrypt(plain, place) {
      const info = random.bytes(infoBytes);
      return Buffer.concat([info, sealGcm(expand(seed, info), random.bytes(nonceBytes), plain, place)]);
    },
    decrypt(value, place) {
      if (value.length < infoBytes)
        throw new EncryptionError('unreadable', 'the stored data was shorter than the required size');
      return {
        plain: openGcm(expand(seed, value.subarray(0, infoBytes)), value.subarray(infoBytes), place),
        stale: false,
      };
    },
  };
}

/** HKDF-Expand with SHA-256, one block (RFC 5869, 2.3). */
function expand(seed: Buffer, info: Buffer): Buffer {
  return hmacSha256(seed, Buffer.concat([info, Buffer.from([1])]));
}
