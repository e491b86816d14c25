import { canonicalJson, safeEncode } from '../../api/hash.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { markupSafe } from '../../base/json-text.ts';
import type { ControllerRevision } from '../../generated/types/apps-v1.ts';
import type { PodTemplateSpec } from '../../generated/types/core-v1.ts';

/** Returns the data of a revision: a patch that restores this template. `kubectl rollout undo` applies it. */
export function templatePatch(template: PodTemplateSpec): JsonValue {
  return { spec: { template: { $patch: 'replace', ...(template as Record<string, JsonValue>) } } };
}

/**
 * Serializes a value to the same bytes as upstream: keys are sorted at every level, and characters with a meaning in
 * HTML are escaped. Upstream's API server and controllers compare `data` byte for byte. A JavaScript object cannot
 * preserve this order, because it moves keys like "10" to the front.
 */
export function sortedText(value: JsonValue): string {
  return markupSafe(canonicalJson(value));
}

/** Returns whether the revision holds this data. Null values, the order of keys and escapes make no difference. */
export function sameRevision(revision: ControllerRevision, data: JsonValue): boolean {
  return canonicalJson(revision.data as JsonValue) === canonicalJson(data);
}

/**
 * Returns whether the data was written by an early build of Coxswain 1.36.0, which put `$patch` last. An upstream
 * API server rejects every later patch of such a revision, because sorting its keys changes immutable bytes, and an
 * upstream controller would create a duplicate revision.
 */
export function isUnsorted(revision: ControllerRevision): boolean {
  const { spec } = revision.data as { readonly spec?: { readonly template?: JsonObject } };
  const keys = Object.keys(spec?.template ?? {});
  return keys.length > 1 && keys.at(-1) === '$patch';
}

/**
 * Returns the FNV-1 hash of the data and the collision count. For StatefulSets it is the same hash that upstream
 * computes.
 */
export function revisionHash(data: JsonValue, collisionCount: number | undefined): string {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(`${sortedText(data)}${collisionCount ?? 0}`))
    hash = (Math.imul(hash, 0x01000193) ^ byte) >>> 0;
  return safeEncode(String(hash));
}
