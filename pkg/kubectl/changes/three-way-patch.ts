import { typeNameOf } from '../../api/codec/find-type.ts';
import { readJson } from '../../api/decode/json-text.ts';
import { PatchError } from '../../api/patch/errors.ts';
import { applyMergePatch, mergePatchBetween } from '../../api/patch/merge-patch.ts';
import { applyStrategicMergePatch } from '../../api/patch/strategic-merge.ts';
import { attempt } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { Failure } from '../failure.ts';
import type { Kind } from '../server/kind.ts';
import { asJson, fromJson, type KubeObject } from '../server/object.ts';
import { lastApplied } from './last-applied.ts';
import { threeWayStrategicPatch, twoWayStrategicPatch } from './strategic-patch.ts';
import type { PatchType } from './write-requests.ts';

export interface ThreeWayPatch {
  readonly type: Extract<PatchType, 'strategic' | 'merge'>;
  readonly body: JsonObject;
  /** Returns the live object with the patch applied. */
  result(): KubeObject;
}

/**
 * Returns the patch that sets every field of the manifest, and deletes fields that only the last applied manifest had.
 * Fields set by other clients are kept:
 *
 *   last applied  {a: 1, b: 1}
 *   manifest      {a: 2}
 *   live          {a: 1, b: 1, c: 1}
 *   patch         {a: 2, b: null}
 */
export function threeWayPatch(live: KubeObject, file: KubeObject, { group, version, kind }: Kind): ThreeWayPatch {
  const typeName = typeNameOf(group, version, kind);
  const [present, wanted] = [asJson(live), asJson(file)];
  const before = appliedBefore(live);
  if (typeName === undefined) {
    const body = joinMaps(
      filterNulls(mergePatchBetween(before, wanted), true),
      filterNulls(mergePatchBetween(present, wanted), false),
    );
    return { type: 'merge', body, result: () => fromJson(applyMergePatch(present, body)) };
  }
  const body = asFailure(() => threeWayStrategicPatch(before, wanted, present, typeName));
  return {
    type: 'strategic',
    body,
    result: () => fromJson(asFailure(() => applyStrategicMergePatch(present, body, typeName))),
  };
}

/** Returns the patch from one object to another: strategic for built-in kinds. */
export function twoWayPatch(
  from: KubeObject,
  to: KubeObject,
  { group, version, kind }: Kind,
): Omit<ThreeWayPatch, 'result'> {
  const typeName = typeNameOf(group, version, kind);
  return typeName === undefined
    ? { type: 'merge', body: mergePatchBetween(asJson(from), asJson(to)) }
    : { type: 'strategic', body: asFailure(() => twoWayStrategicPatch(asJson(from), asJson(to), typeName)) };
}

function asFailure(compute: () => JsonObject): JsonObject {
  try {
    return compute();
  } catch (err) {
    if (err instanceof PatchError) throw new Failure(`error: creating patch: ${err.message}`);
    throw err;
  }
}

/** Returns the last applied configuration. */
export function appliedBefore({ metadata }: KubeObject): JsonObject {
  const value = attempt(() => readJson(metadata.annotations?.[lastApplied] || '{}'));
  if (isJsonObject(value)) return value;
  throw new Failure(`error: invalid JSON document in the annotation ${lastApplied}`);
}

/** Keeps only the deletions of a merge patch, or only its changes. */
function filterNulls(patch: JsonObject, keepsNulls: boolean): JsonObject {
  return Object.fromEntries(
    Object.entries(patch).flatMap(([key, value]) => {
      if (!isJsonObject(value) || Object.keys(value).length === 0)
        return (value === null) === keepsNulls ? [[key, value]] : [];
      const inner = filterNulls(value, keepsNulls);
      return Object.keys(inner).length === 0 ? [] : [[key, inner]];
    }),
  ) as JsonObject;
}

function joinMaps(first: JsonObject, second: JsonObject): JsonObject {
  const joined = Object.entries(second).map(([key, value]) => {
    const other = first[key];
    return [key, isJsonObject(other) && isJsonObject(value) ? joinMaps(other, value) : value];
  });
  return { ...first, ...(Object.fromEntries(joined) as JsonObject) };
}
