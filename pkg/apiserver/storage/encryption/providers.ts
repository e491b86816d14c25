import { errorMessage } from '../../../base/errors.ts';
import { EncryptionError, type Decrypted, type Transformer } from './transformer.ts';

/** A transformer and the prefix that marks its values. The prefix of unencrypted values is empty. */
export interface PrefixedTransformer {
  readonly prefix: string;
  readonly transformer: Transformer;
}

const encryptedMark = Buffer.from('k8s:enc:');

/** Reads and writes unencrypted values. Rejects a value with the prefix of encrypted ones. */
export const identity: Transformer = {
  encrypt: (plain) => plain,
  decrypt(value) {
    if (startsWith(value, encryptedMark))
      throw new EncryptionError('unreadable', 'identity transformer tried to read encrypted data');
    return { plain: value, stale: false };
  },
};

function startsWith(value: Buffer, prefix: Buffer): boolean {
  return value.length >= prefix.length && value.compare(prefix, 0, prefix.length, 0, prefix.length) === 0;
}

/**
 * Writes with the first transformer and reads with any whose prefix matches. A value that is decrypted by any but the
 * first is stale. Used at two levels: for the providers of a resource, and for the keys of a provider.
 */
export class PrefixTransformers implements Transformer {
  readonly #members: readonly { readonly prefix: Buffer; readonly transformer: Transformer }[];
  constructor(members: readonly PrefixedTransformer[]) {
    this.#members = members.map(({ prefix, transformer }) => ({ prefix: Buffer.from(prefix), transformer }));
  }

  encrypt(plain: Buffer, place: string): Buffer {
    const first = this.#members[0];
    if (first === undefined) throw new EncryptionError('badConfig', 'no provider is configured');
    return Buffer.concat([first.prefix, first.transformer.encrypt(plain, place)]);
  }

  decrypt(value: Buffer, place: string): Decrypted {
    const causes: unknown[] = [];
    for (const [i, { prefix, transformer }] of this.#members.entries()) {
      if (!startsWith(value, prefix)) continue;
      try {
        const { plain, stale } = transformer.decrypt(value.subarray(prefix.length), place);
        return { plain, stale: stale || i > 0 };
      } catch (err) {
        // After a key rotation two providers may share a prefix, so the next one is tried. The error of the identity
        // provider is dropped: it only marks the value as encrypted.
        if (prefix.length > 0) causes.push(err);
      }
    }
    if (causes.length === 0) throw new EncryptionError('unreadable', 'no matching prefix found');
    const texts = [
      ...new Set(causes.map((cause) => (cause instanceof EncryptionError ? cause.message : errorMessage(cause)))),
    ];
    throw new EncryptionError('unreadable', texts.length === 1 ? (texts[0] as string) : `[${texts.join(', ')}]`, {
      cause: causes[0],
    });
  }

  readyToRead(value: Buffer): Promise<void> | undefined {
    const waits = this.#members.flatMap(({ prefix, transformer }) =>
      startsWith(value, prefix) ? (transformer.readyToRead?.(value.subarray(prefix.length)) ?? []) : [],
    );
    return waits.length === 0 ? undefined : Promise.all(waits).then(() => undefined);
  }

  readyToWrite(): Promise<void> | undefined {
    return this.#members[0]?.transformer.readyToWrite?.();
  }
}
