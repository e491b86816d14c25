import { at } from '../../../../pkg/api/behavior.ts';
import { PatchError } from '../../../../pkg/api/patch/errors.ts';
import { strategicMergePatchBetween } from '../../../../pkg/api/patch/strategic-diff.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../../pkg/base/json.ts';
import { jsonText } from '../../../../pkg/base/json-text.ts';
import type { Dice } from './dice.ts';
import type { Mutation } from './mutations.ts';
import { pointerOf, withValueAt, type Path } from './paths.ts';

/** Returns a merge patch with the value at a path. It replaces lists whole. */
export function mergePatchOf(changed: JsonValue | undefined, [key, ...rest]: Path): JsonValue {
  return key === undefined || !isJsonObject(changed) ? (changed ?? null) : { [key]: mergePatchOf(changed[key], rest) };
}

const mergeKey = /^(name|type|port|containerPort|mountPath|uid|ip|topologyKey)$/;

function keysOf(item: JsonValue): JsonValue {
  return isJsonObject(item) ? Object.fromEntries(Object.entries(item).filter(([name]) => mergeKey.test(name))) : item;
}

/** Returns a strategic merge patch with the value at a path, and with some directives. */
export function strategicPatchOf(dice: Dice, changed: JsonValue | undefined, [key, ...rest]: Path): JsonValue {
  if (typeof changed !== 'object' || changed === null) return changed ?? null;
  if (key === undefined) {
    if (dice.chance(0.7)) return changed;
    const directive = { $patch: dice.pick(['replace', 'delete']) };
    if (!isJsonObject(changed)) return [...changed, directive];
    return { ...changed, ...dice.pick<JsonObject>([directive, { $retainKeys: Object.keys(changed) }]) };
  }
  const child = at(changed, key);
  const patch = strategicPatchOf(dice, child, rest);
  if (!isJsonObject(changed)) {
    if (!isJsonObject(child)) return changed;
    return [
      { ...(keysOf(child) as JsonObject), ...(dice.chance(0.15) ? { $patch: 'delete' } : (patch as JsonObject)) },
    ];
  }
  if (!Array.isArray(child)) return { [key]: patch };
  // Together with the list, the result of this directive would depend on the order of a Go map.
  if (dice.chance(0.1)) return { [`$deleteFromPrimitiveList/${key}`]: child.slice(0, 1) };
  return { [key]: patch, ...dice.some({ [`$setElementOrder/${key}`]: child.map(keysOf).reverse() }, 0.1) };
}

/** `other` is a second path of the object, for `copy` and `move`. */
export function jsonPatchOf(dice: Dice, before: JsonObject, { path, value }: Mutation, other: Path): JsonValue[] {
  const op = value === undefined ? 'remove' : dice.pick(['add', 'add', 'replace', 'replace', 'test', 'copy', 'move']);
  if (op === 'copy' || op === 'move') return [{ op, path: pointerOf(path), from: pointerOf(other) }];
  return [{ op, path: pointerOf(path), value: op === 'test' ? at(before, ...path) : value }];
}

/** Adds the annotation in which a client-side apply remembers its configuration. */
export function withLastApplied(object: JsonObject): JsonObject {
  const path = ['metadata', 'annotations', 'kubectl.kubernetes.io/last-applied-configuration'];
  return withValueAt(object, path, `${jsonText(object)}\n`);
}

/** Returns the patch of a client-side apply, or undefined if the client could not compute one. */
export function clientSidePatchOf(last: JsonObject, next: JsonObject, typeName: string): JsonObject | undefined {
  try {
    return strategicMergePatchBetween(withLastApplied(last), withLastApplied(next), typeName);
  } catch (err) {
    if (err instanceof PatchError) return undefined;
    throw err;
  }
}
