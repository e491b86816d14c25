import { CodecError } from '../../api/codec/codec-error.ts';
import { decodeObject, encodeObject, isEnvelope } from '../../api/codec/codec.ts';
import { SharedMessages } from '../../api/codec/shared-values.ts';
import { readJson } from '../../api/decode/json-text.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { definitionInV1, olderDefinitionVersion } from './definition-v1.ts';
import type { Encryption } from './encryption/encryption.ts';
import { EncryptionError } from './encryption/transformer.ts';
import { withoutRevision } from './keys.ts';
import { StorageError, type StorageResource } from './storage.ts';
import { UnreadableValueError } from './unreadable.ts';

/** Converts between objects and stored values. Decodes every format that this server or upstream has ever written. */
export interface ValueCodec {
  encode(resource: StorageResource, storeKey: string, object: JsonObject): Buffer;
  /** Throws StorageError `corrupt`. */
  decode(resource: StorageResource, storeKey: string, value: Buffer): JsonObject;
  /** Reports whether the value has an outdated encoding, so that an update that changes nothing rewrites it. */
  isStale?(resource: StorageResource, storeKey: string, value: Buffer): boolean;
  /**
   * Fetches the keys that are needed to decode these values; undefined: none are missing. Never rejects: `decode`
   * reports the error.
   */
  readyToRead?(resource: StorageResource, values: readonly Buffer[]): Promise<void> | undefined;
  readyToWrite?(resource: StorageResource): Promise<void> | undefined;
}

export type StorageMediaType = 'application/json' | 'application/vnd.kubernetes.protobuf';

const openBrace = 0x7b;
const encryptedMark = Buffer.from('k8s:enc:');

const transformError = (key: string, reason: string, options?: ErrorOptions): UnreadableValueError =>
  new UnreadableValueError(`unable to transform key "${key}": ${reason}`, { key, stage: 'transform', reason }, options);

export function createValueCodec(mediaType: StorageMediaType): ValueCodec {
  const shared = new SharedMessages();
  return {
    encode(_resource, _storeKey, object) {
      const bare = withoutRevision(object);
      const encoded = mediaType === 'application/vnd.kubernetes.protobuf' ? encodeProtobuf(bare) : undefined;
      return encoded ?? Buffer.from(jsonText(bare));
    },
    decode(resource, storeKey, value) {
      if (!isEnvelope(value) && value.subarray(0, encryptedMark.length).equals(encryptedMark))
        throw transformError(storeKey, 'identity transformer tried to read encrypted data');
      try {
        const object: unknown = isEnvelope(value) ? decodeObject(value, undefined, shared) : decodeJson(value);
        if (isJsonObject(object)) return asServed(object);
        throw new Error('it is not an object');
      } catch (cause) {
        throw new UnreadableValueError(
          `the ${resource.name} at ${storeKey} cannot be read: ${errorMessage(cause)}`,
          { key: storeKey, stage: 'decode', reason: errorMessage(cause) },
          { cause },
        );
      }
    },
  };
}

/**
 * Applies upstream's read-time changes: converts old CRDs, and sets the phase of a PVC that no controller has processed
 * yet.
 */
function asServed(object: JsonObject): JsonObject {
  if (object['kind'] === 'CustomResourceDefinition')
    return object['apiVersion'] === olderDefinitionVersion ? definitionInV1(object) : object;
  if (object['kind'] !== 'PersistentVolumeClaim' || object['apiVersion'] !== 'v1') return object;
  const status = isJsonObject(object['status']) ? object['status'] : {};
  return status['phase'] === undefined || status['phase'] === ''
    ? { ...object, status: { ...status, phase: 'Pending' } }
    : object;
}

function decodeJson(value: Buffer): unknown {
  if (value[0] !== openBrace) throw new Error('it is neither JSON nor a protobuf envelope');
  return readJson(value.toString());
}

/** Returns undefined for a kind without a protobuf form (custom resources), which is written as JSON. */
function encodeProtobuf(object: JsonObject): Buffer | undefined {
  try {
    return encodeObject(object);
  } catch (err) {
    if (err instanceof CodecError && (err.code === 'unknown-type' || err.code === 'no-protobuf')) return undefined;
    throw err;
  }
}

/** Wraps `inner` to encrypt and decrypt values as configured for each resource. */
export function encryptedCodec(inner: ValueCodec, encryption: Encryption): ValueCodec {
  const open = (resource: StorageResource, storeKey: string, value: Buffer): Buffer => {
    const transformer = encryption.transformerOf(resource);
    if (transformer === undefined) return value;
    try {
      return transformer.decrypt(value, storeKey).plain;
    } catch (cause) {
      throw transformError(storeKey, causeText(cause), { cause });
    }
  };
  return {
    encode(resource, storeKey, object) {
      const plain = inner.encode(resource, storeKey, object);
      try {
        return encryption.transformerOf(resource)?.encrypt(plain, storeKey) ?? plain;
      } catch (cause) {
        throw new StorageError('unavailable', `unable to transform key "${storeKey}": ${causeText(cause)}`, { cause });
      }
    },
    decode: (resource, storeKey, value) => inner.decode(resource, storeKey, open(resource, storeKey, value)),
    isStale(resource, storeKey, value) {
      try {
        return encryption.transformerOf(resource)?.decrypt(value, storeKey).stale ?? false;
      } catch {
        // `decode` reports the error of such a value.
        return false;
      }
    },
    readyToRead(resource, values) {
      const transformer = encryption.transformerOf(resource);
      if (transformer?.readyToRead === undefined) return undefined;
      const waits = values.flatMap((value) => transformer.readyToRead?.(value) ?? []);
      return waits.length === 0 ? undefined : Promise.all(waits).then(() => undefined);
    },
    readyToWrite: (resource) => encryption.transformerOf(resource)?.readyToWrite?.(),
  };
}

/** Returns the message for the client; the causes behind it are only logged. */
function causeText(cause: unknown): string {
  return cause instanceof EncryptionError ? cause.message : errorMessage(cause);
}
