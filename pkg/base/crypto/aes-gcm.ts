import { createCipheriv, createDecipheriv } from 'node:crypto';

export const nonceBytes = 12;
const tagBytes = 16;

/** Returns the nonce, the AES-256-GCM ciphertext and the tag. A nonce must not be used twice with one key. */
export function encryptText(text: string, keyHex: string, nonce: Uint8Array): Buffer {
  const cipher = createCipheriv('aes-256-gcm', Buffer.from(keyHex, 'hex'), nonce);
  return Buffer.concat([nonce, cipher.update(text, 'utf8'), cipher.final(), cipher.getAuthTag()]);
}

/** Reverses `encryptText`. Throws if the key is wrong or the data was changed. */
export function decryptText(data: Buffer, keyHex: string): string {
  const decipher = createDecipheriv('aes-256-gcm', Buffer.from(keyHex, 'hex'), data.subarray(0, nonceBytes));
  decipher.setAuthTag(data.subarray(data.length - tagBytes));
  const body = data.subarray(nonceBytes, data.length - tagBytes);
  return Buffer.concat([decipher.update(body), decipher.final()]).toString('utf8');
}
