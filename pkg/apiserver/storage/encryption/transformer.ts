import { CodedError } from '../../../base/errors.ts';

/** A decrypted value. `stale`: it would be encrypted differently today, so the next update rewrites it. */
export interface Decrypted {
  readonly plain: Buffer;
  readonly stale: boolean;
}

/**
 * Converts between the bytes of an object and the value in storage. `place` is the full key of the value; authenticated
 * ciphers include it, so that a value copied to another key does not decrypt. Both directions are synchronous, because
 * the watch path is. Keys that must be fetched first, from a key management service, are fetched by the two `ready`
 * calls, which return undefined when nothing is missing.
 */
export interface Transformer {
  encrypt(plain: Buffer, place: string): Buffer;
  /** Throws EncryptionError unreadable. */
  decrypt(value: Buffer, place: string): Decrypted;
  readyToRead?(value: Buffer): Promise<void> | undefined;
  readyToWrite?(): Promise<void> | undefined;
}

export type EncryptionErrorCode = 'unreadable' | 'badConfig' | 'kms';

export class EncryptionError extends CodedError<EncryptionErrorCode> {
  override readonly name = 'EncryptionError';
}
