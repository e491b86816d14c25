import { byteOrdered } from '../../base/bytes.ts';
import { type JsonObject, type JsonValue, isJsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { jsonKind } from '../decode/scalars.ts';
import { PatchError } from './errors.ts';
import { mapOfKeys } from '../map-of.ts';

export const invalidMergePatchMessage = 'Invalid JSON Patch';

/**
 * Applies a JSON merge patch (RFC 7386): null removes, objects are merged, anything else replaces. Returns a new
 * document. Throws PatchError.
 */
export function applyMergePatch(document: JsonObject, patch: JsonValue): JsonObject {
  if (patch === null) throw new PatchError('badRequest', invalidMergePatchMessage);
  if (!isJsonObject(patch))
    throw new PatchError(
      'badRequest',
      `error decoding patch: json: cannot unmarshal ${jsonKind(patch)} into Go value of type map[string]interface {}`,
    );
  return merge(document, patch);
}

function merge(document: JsonObject, patch: JsonObject): JsonObject {
  const changeOf = (key: string): JsonValue | undefined => (Object.hasOwn(patch, key) ? patch[key] : undefined);
  const added = Object.keys(patch).filter((key) => !Object.hasOwn(document, key) && patch[key] !== undefined);
  // Upstream merges Go maps, which are written sorted, and its messages show the result in that order.
  const keys = byteOrdered([...Object.keys(document), ...added].filter((key) => changeOf(key) !== null));
  return mapOfKeys(keys, (key) => {
    const [current, change] = [Object.hasOwn(document, key) ? document[key] : undefined, changeOf(key)];
    if (change === undefined) return current;
    if (isJsonObject(change)) return merge(isJsonObject(current) ? current : {}, change);
    return isJsonObject(current) ? change : withoutInnerNulls(change);
  });
}

/** Removes nulls from objects in a list that does not replace an object. */
function withoutInnerNulls(value: JsonValue): JsonValue {
  if (!Array.isArray(value)) return isJsonObject(value) ? merge({}, value) : value;
  return (value as readonly JsonValue[]).map(withoutInnerNulls);
}

/**
 * Returns the merge patch that turns `source` into `target`. Null fields of `target` cannot be expressed and are left
 * out.
 */
export function mergePatchBetween(source: JsonObject, target: JsonObject): JsonObject {
  const patch = new Map<string, JsonValue>();
  for (const key of Object.keys(source))
    if (!Object.hasOwn(target, key) || target[key] === undefined) patch.set(key, null);
  for (const [key, wanted] of Object.entries(target)) {
    if (wanted === undefined) continue;
    const current = Object.hasOwn(source, key) ? source[key] : undefined;
    if (isJsonObject(wanted) && isJsonObject(current)) {
      const inner = mergePatchBetween(current, wanted);
      if (Object.keys(inner).length > 0) patch.set(key, inner);
    } else if (jsonText(current) !== jsonText(wanted)) patch.set(key, wanted);
  }
  return Object.fromEntries(patch);
}
