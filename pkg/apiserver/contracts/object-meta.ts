import { formatTime } from '../../api/meta/time.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import type { Labels } from '../../api/selectors/label-selector.ts';
import { isJsonNumber, isJsonObject, type JsonObject, type JsonValue, objectOrEmpty } from '../../base/json.ts';
import type { Clock } from '../../base/clock.ts';
import { randomName, type Random } from '../../base/random.ts';
import { badRequest } from './api-error.ts';

const generatedTailLength = 5;
/** Generated names fit into a label, even where longer names are valid: controllers copy names into labels. */
const generatedBaseLengthMax = 63 - generatedTailLength;

export function metaText(object: JsonObject, key: string): string {
  const value = metadataOf(object)[key];
  return typeof value === 'string' ? value : '';
}

/** Returns a field that holds a number of seconds; undefined for any other type. */
export function secondsOf(value: JsonValue | undefined): number | bigint | undefined {
  return isJsonNumber(value) ? value : undefined;
}

export function setMeta(object: JsonObject, changes: Readonly<Record<string, JsonValue | undefined>>): JsonObject {
  const metadata: Record<string, JsonValue | undefined> = { ...metadataOf(object) };
  // Deleting a property turns the object into a slow dictionary, so absent fields are not added first.
  for (const key in changes) {
    if (changes[key] !== undefined) metadata[key] = changes[key];
    else if (key in metadata) delete metadata[key];
  }
  return { ...object, metadata };
}

export function finalizersOf(object: JsonObject): readonly string[] {
  const value = metadataOf(object)['finalizers'];
  return Array.isArray(value) ? (value as readonly string[]) : [];
}

export function generateName(base: string, random: Random): string {
  return base.slice(0, generatedBaseLengthMax) + randomName(random, generatedTailLength);
}

/** Returns the object with the namespace of the URL. Throws 400 when the object has another one. */
export function checkNamespace(object: JsonObject, namespaced: boolean, namespace: string): JsonObject {
  const given = metaText(object, 'namespace');
  if (!namespaced) return given === '' ? object : setMeta(object, { namespace: undefined });
  if (given !== '' && given !== namespace)
    throw badRequest('the namespace of the provided object does not match the namespace sent on the request');
  return given === namespace ? object : setMeta(object, { namespace });
}

/** Throws 400 when the name of the object differs from that in the URL. */
export function checkName(object: JsonObject, name: string): void {
  const given = metaText(object, 'name');
  if (given === '')
    throw badRequest(`the name of the object (${name} based on URL) was undeterminable: name must be provided`);
  if (given !== name)
    throw badRequest(`the name of the object (${given}) does not match the name on the URL (${name})`);
}

/** Sets the metadata that only the server determines, and generates the name if the object has `generateName`. */
export function stampNew(
  object: JsonObject,
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): JsonObject {
  const base = metaText(object, 'generateName');
  const name = metaText(object, 'name');
  return setMeta(object, {
    ...(name === '' && base !== '' ? { name: generateName(base, random) } : {}),
    uid: random.uuid(),
    creationTimestamp: formatTime(clock.nowMs()),
  });
}

const systemFields = ['uid', 'creationTimestamp', 'deletionTimestamp', 'deletionGracePeriodSeconds', 'selfLink'];

/** Clears what only the server sets, so that admission does not see it in a create and no manager owns it. */
export function withoutSystemFields(object: JsonObject): JsonObject {
  const metadata = metadataOf(object);
  if (systemFields.every((name) => metadata[name] === undefined)) return object;
  return setMeta(object, Object.fromEntries(systemFields.map((name) => [name, undefined])));
}

const keptKeys = ['uid', 'creationTimestamp', 'deletionTimestamp', 'deletionGracePeriodSeconds', 'generation'] as const;

/**
 * Restores the metadata that an update may omit but not change. A different uid stays, so that validation rejects it.
 * `managedFields` are those of `object`; the caller has already updated them.
 */
export function carryMeta(object: JsonObject, old: JsonObject): JsonObject {
  const before = metadataOf(old);
  const now = metadataOf(object);
  const carried: Record<string, JsonValue | undefined> = {};
  for (const key of keptKeys) carried[key] = before[key];
  if (typeof now['uid'] === 'string' && now['uid'] !== '') carried['uid'] = now['uid'];
  if (before['deletionTimestamp'] === undefined && typeof now['deletionTimestamp'] === 'string')
    carried['deletionTimestamp'] = now['deletionTimestamp'];
  carried['deletionGracePeriodSeconds'] =
    secondsOf(now['deletionGracePeriodSeconds']) ?? before['deletionGracePeriodSeconds'];
  return setMeta(object, { ...carried, resourceVersion: before['resourceVersion'] });
}

/** Removes the fields that the garbage collector and storage migration may change without further permissions. */
export function withoutMaintenanceFields(object: JsonObject | undefined): JsonObject {
  const {
    ownerReferences: _owners,
    finalizers: _finalizers,
    managedFields: _fields,
    ...metadata
  } = isJsonObject(object?.['metadata']) ? object['metadata'] : {};
  return { ...object, metadata };
}

export function labelsOf(object: JsonObject | undefined): Labels {
  return objectOrEmpty(metadataOf(object ?? {})['labels']) as Labels;
}
