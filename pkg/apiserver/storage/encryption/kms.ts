import { sha256 } from '../../../base/digest.ts';
import type { Clock, Timer } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Logger } from '../../../base/log.ts';
import type { Random } from '../../../base/random.ts';
import { BoundedCache } from '../../../base/collections/bounded-cache.ts';
import { aesGcm, aesGcmFromSeed } from './aes.ts';
import type { EncryptedKey, KmsClient, KmsStatus } from './kms-client.ts';
import { decodeKms, encodeKms, type EncryptedObject } from './kms-messages.ts';
import { EncryptionError, type Decrypted, type Transformer } from './transformer.ts';

const aesKeyKind = 0;
const seedKind = 1;
const seedBytes = 32;
/** Interval between status calls to a healthy and to an unhealthy plugin. */
const pollHealthyMs = 60_000;
const pollUnhealthyMs = 10_000;
/** A seed may be used for writing this long after the plugin last confirmed its key. */
const writeTtlMs = 3 * 60_000;
const keysMax = 4096;
const keyIdBytesMax = 1024;
const keySourceBytesMax = 1024;

interface Writing {
  readonly keyId: string;
  readonly key: EncryptedKey;
  readonly transformer: Transformer;
  expiresMs: number;
}

/**
 * Envelope encryption with a KMS plugin (KMS v2). The server generates a seed, has the plugin encrypt it once, and uses
 * it for writing until the plugin reports another key. Each value contains the encrypted seed, so any server can read
 * it. The plugin is called once per seed, never per value.
 */
export class KmsTransformer implements Transformer {
  readonly name: string;
  readonly #client: KmsClient;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger; readonly random: Random };
  readonly #keys = new BoundedCache<string, Transformer>(keysMax);
  /** Why the plugin did not decrypt a key, by cache key. */
  readonly #failures = new BoundedCache<string, string>(keysMax);
  /** The key for new values; undefined until the plugin has given one. */
  #writing: Writing | undefined;
  /** Why the plugin is unhealthy; undefined if it is healthy. */
  #health: string | undefined = 'the plugin has not responded yet';
  #refreshing: Promise<void> | undefined;
  #timer: Timer | undefined;
  #closed = false;
  constructor(
    name: string,
    client: KmsClient,
    deps: { readonly clock: Clock; readonly logger: Logger; readonly random: Random },
  ) {
    this.name = name;
    this.#client = client;
    this.#deps = deps;
    void this.#poll();
  }

  /** undefined: the plugin responds and its key can be used for writing. */
  get health(): string | undefined {
    return this.#health;
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#client.close();
  }

  async #poll(): Promise<void> {
    await this.#refresh();
    if (!this.#closed)
      this.#timer = this.#deps.clock.after(this.#health === undefined ? pollHealthyMs : pollUnhealthyMs, () => {
        void this.#poll();
      });
  }

  /** Refreshes the state of the plugin. Never rejects: the error is kept in `health`. */
  #refresh(): Promise<void> {
    this.#refreshing ??= this.#confirm()
      .then(
        () => {
          this.#health = undefined;
        },
        (err: unknown) => {
          this.#health = errorMessage(err);
          if (!this.#closed)
            this.#deps.logger.warn({ provider: this.name, cause: this.#health }, 'KMS plugin unhealthy');
        },
      )
      .finally(() => {
        this.#refreshing = undefined;
      });
    return this.#refreshing;
  }

  async #confirm(): Promise<void> {
    const beganMs = this.#deps.clock.monotonicMs();
    const status = await this.#client.status();
    checkStatus(status, this.name);
    if (this.#writing?.keyId === status.keyId) {
      this.#writing.expiresMs = beganMs + writeTtlMs;
      return;
    }
    const seed = this.#deps.random.bytes(seedBytes);
    const key = await this.#client.encrypt(seed, this.#deps.random.uuid());
    checkKey(key);
    const transformer = aesGcmFromSeed(seed, this.#deps.random);
    this.#keys.set(cacheKey({ ...key, keySourceKind: seedKind, encryptedKeySource: key.ciphertext }), transformer);
    this.#writing = { keyId: key.keyId, key, transformer, expiresMs: beganMs + writeTtlMs };
    if (key.keyId !== status.keyId)
      throw new EncryptionError(
        'kms',
        `expected kms plugin status key ID and encrypt key ID to be the same: ${hash(status.keyId)} and ${hash(key.keyId)}`,
      );
  }

  #usable(): boolean {
    return this.#writing !== undefined && this.#deps.clock.monotonicMs() <= this.#writing.expiresMs;
  }

  readyToWrite(): Promise<void> | undefined {
    return this.#usable() ? undefined : this.#refresh();
  }

  encrypt(plain: Buffer, place: string): Buffer {
    const writing = this.#writing;
    if (writing === undefined || !this.#usable())
      throw new EncryptionError(
        'kms',
        `encryptedDEKSource with keyID hash "${hash(writing?.keyId ?? '')}" expired: the KMS plugin ${this.name} is not responding: ${this.#health ?? ''}`,
      );
    const { keyId, ciphertext, annotations } = writing.key;
    return encodeKms('EncryptedObject', {
      encryptedData: writing.transformer.encrypt(plain, place),
      keyId,
      encryptedKeySource: ciphertext,
      annotations,
      keySourceKind: seedKind,
    });
  }

  readyToRead(value: Buffer): Promise<void> | undefined {
    let object: EncryptedObject;
    try {
      object = decodeEnvelope(value);
    } catch {
      // `decrypt` fails with the same error, which reaches the client.
      return undefined;
    }
    const known = cacheKey(object);
    return this.#keys.get(known) === undefined ? this.#fetch(object, known) : undefined;
  }

  async #fetch(object: EncryptedObject, known: string): Promise<void> {
    try {
      const key = await this.#client.decrypt({
        ciphertext: object.encryptedKeySource,
        keyId: object.keyId,
        annotations: object.annotations,
        uid: this.#deps.random.uuid(),
      });
      const { random } = this.#deps;
      this.#keys.set(known, object.keySourceKind === seedKind ? aesGcmFromSeed(key, random) : aesGcm(key, random));
    } catch (err) {
      // Kept until the next attempt, so that `decrypt` can report the cause.
      this.#failures.set(known, errorMessage(err));
    }
  }

  decrypt(value: Buffer, place: string): Decrypted {
    const object = decodeEnvelope(value);
    const known = cacheKey(object);
    const transformer = this.#keys.get(known);
    if (transformer === undefined)
      throw new EncryptionError(
        'unreadable',
        `failed to decrypt DEK, error: ${this.#failures.get(known) ?? 'the KMS plugin was not called'}`,
      );
    const stale = object.keyId !== (this.#writing?.keyId ?? object.keyId) || object.keySourceKind !== seedKind;
    return { plain: transformer.decrypt(object.encryptedData, place).plain, stale };
  }
}

function decodeEnvelope(value: Buffer): EncryptedObject {
  let object: EncryptedObject;
  try {
    object = decodeKms<EncryptedObject>('EncryptedObject', value);
  } catch (cause) {
    throw new EncryptionError('unreadable', 'the stored envelope is not an EncryptedObject', { cause });
  }
  if (object.keySourceKind !== aesKeyKind && object.keySourceKind !== seedKind)
    throw new EncryptionError('unreadable', `unknown encryptedDEKSourceType: ${object.keySourceKind}`);
  if (object.encryptedData.length === 0) throw new EncryptionError('unreadable', 'encrypted data is empty');
  if (object.encryptedKeySource.length === 0)
    throw new EncryptionError('unreadable', 'failed to validate encrypted DEK source: encrypted DEK source is empty');
  return object;
}

function cacheKey({
  keySourceKind,
  encryptedKeySource,
  keyId,
  annotations,
}: Omit<EncryptedObject, 'encryptedData'>): string {
  const parts = [Buffer.from(`${keySourceKind}\0${keyId}\0${encryptedKeySource.length}\0`), encryptedKeySource];
  for (const name of Object.keys(annotations).sort())
    parts.push(Buffer.from(`\0${name}\0${annotations[name]?.length ?? 0}\0`), annotations[name] as Buffer);
  return sha256(Buffer.concat(parts)).toString('base64');
}

function checkStatus({ version, healthz, keyId }: KmsStatus, name: string): void {
  const problems = [
    ...(version === 'v2' || version === 'v2beta1' ? [] : [`expected KMSv2 API version v2, got ${version}`]),
    ...(healthz === 'ok' ? [] : [`got unexpected healthz status: ${healthz}`]),
    ...(keyId === ''
      ? ['keyID is empty']
      : Buffer.byteLength(keyId) > keyIdBytesMax
        ? [`keyID is longer than ${keyIdBytesMax} bytes`]
        : []),
  ];
  if (problems.length > 0) throw new EncryptionError('kms', `kms provider ${name}: ${problems.join(', ')}`);
}

function checkKey({ ciphertext, keyId }: EncryptedKey): void {
  if (ciphertext.length === 0 || ciphertext.length > keySourceBytesMax)
    throw new EncryptionError(
      'kms',
      `encrypted DEK source is ${ciphertext.length} bytes; 1 to ${keySourceBytesMax} are allowed`,
    );
  if (keyId === '') throw new EncryptionError('kms', 'keyID is empty');
}

function hash(keyId: string): string {
  return keyId === '' ? '' : `sha256:${sha256(keyId).toString('hex')}`;
}
