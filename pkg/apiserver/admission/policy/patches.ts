import { appliedProblem } from '../../../api/apply/check-applied.ts';
import { mergeObjects } from '../../../api/apply/merge.ts';
import { shapeFor, type Shape } from '../../../api/apply/schema.ts';
import { PatchError } from '../../../api/patch/errors.ts';
import { applyJsonPatch } from '../../../api/patch/json-patch.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import { CelError } from '../../../cel/errors.ts';
import { checkObjectTypeNames } from '../../../cel/schema/mutation-types.ts';
import { toJson } from '../../../cel/schema/to-json.ts';
import { runtimeTypeName } from '../../../cel/type-names.ts';
import { CelList, CelMap, type CelValue } from '../../../cel/values.ts';

/** A mutation that cannot be applied; the failurePolicy decides what happens to the request. */
export class MutationProblem extends Error {
  override readonly name = 'MutationProblem';
}

/**
 * Merges the result of an expression into the object, as server-side apply does. Throws for fields that can only be
 * replaced as a whole.
 */
export function mergeConfiguration(object: JsonObject, value: CelValue, shape: Shape | undefined): JsonObject {
  if (!(value instanceof CelMap) || value.objectName === undefined)
    throw new MutationProblem(`unsupported return type from ApplyConfiguration expression: ${runtimeTypeName(value)}`);
  const made = json(value);
  if (shape === undefined)
    throw new MutationProblem(`error applying patch: ${String(object['kind'])} has no schema to apply by`);
  const patch: JsonObject = {
    ...(isJsonObject(made) ? made : {}),
    apiVersion: object['apiVersion'],
    kind: object['kind'],
  };
  const problem = appliedProblem(shape, patch);
  if (problem !== undefined)
    throw new MutationProblem(`error applying patch: failed to convert patch object to typed object: ${problem}`);
  const atomic = atomicPaths(shape, patch, '');
  if (atomic.length > 0)
    throw new MutationProblem(
      `error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: ${atomic.join(', ')}`,
    );
  return mergeObjects(shape, object, patch);
}

/** Converts a CEL value to JSON after checking that the type names in it match their fields. */
function json(value: CelValue): JsonValue {
  const wrong = checkObjectTypeNames(value);
  if (wrong.length > 0) throw new MutationProblem(`type mismatch: ${wrong.join('\n')}`);
  try {
    return toJson(value) as JsonValue;
  } catch (err) {
    throw err instanceof CelError ? new MutationProblem(err.message) : err;
  }
}

function atomicPaths(open: Shape, value: JsonValue | undefined, path: string): readonly string[] {
  const shape = shapeFor(open, value);
  if (isJsonObject(value) && shape.map !== undefined) {
    const { map } = shape;
    const below = Object.keys(value)
      .sort()
      .flatMap((key) => {
        const field = map.field(key);
        return field === undefined ? [] : atomicPaths(field, value[key], `${path}.${key}`);
      });
    return map.atomic ? [path, ...below] : below;
  }
  if (Array.isArray(value) && shape.list !== undefined) {
    const { list } = shape;
    const below = (value as readonly JsonValue[]).flatMap((item, index) =>
      atomicPaths(list.item(), item, `${path}[${String(index)}]`),
    );
    return list.atomic ? [path, ...below] : below;
  }
  return [];
}

/** Returns the patched object, or the original when a `test` operation of the patch fails. */
export function applyPatchList(object: JsonObject, value: CelValue): JsonObject {
  if (!(value instanceof CelList))
    throw new MutationProblem('type mismatch: JSONPatchType.expression should evaluate to array');
  let current = object;
  for (let index = 0; index < value.size; index++) {
    const operation = operationOf(value.at(index) as CelValue);
    try {
      current = applyJsonPatch(current, [operation]);
    } catch (err) {
      if (!(err instanceof PatchError)) throw err;
      if (operation['op'] === 'test') {
        const tested = String(operation['path']);
        if (hasParent(current, tested)) return object;
        throw new MutationProblem(
          `JSON Patch: test operation does not apply: is missing path: ${tested}: missing value`,
        );
      }
      throw new MutationProblem(`JSON Patch: ${err.message}`);
    }
  }
  return current;
}

/**
 * Reports whether the parent of the path exists: a test of a missing field fails, one below a missing parent is an
 * error.
 */
function hasParent(document: JsonObject, path: string): boolean {
  let parent: JsonValue | undefined = document;
  for (const part of path.split('/').slice(1, -1)) {
    const key = part.replaceAll('~1', '/').replaceAll('~0', '~');
    if (Array.isArray(parent)) parent = (parent as readonly JsonValue[])[Number(key)];
    else parent = isJsonObject(parent) ? parent[key] : undefined;
  }
  return isJsonObject(parent) || Array.isArray(parent);
}

function operationOf(value: CelValue): JsonObject {
  if (!(value instanceof CelMap))
    throw new MutationProblem('type mismatch: JSONPatchType.expression should evaluate to array of JSONPatch');
  const text = (name: string): string => {
    const member = value.source.field(name);
    return typeof member === 'string' ? member : '';
  };
  const member = value.source.field('value');
  return {
    op: text('op'),
    path: text('path'),
    ...(text('from') === '' ? {} : { from: text('from') }),
    ...(member === undefined ? {} : { value: json(member as CelValue) }),
  };
}
