import type { JsonValue } from '../../base/json.ts';
import { isJsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { typeNames } from '../../generated/schema.ts';
import { FakeStatusError } from './fake-store.ts';

/** RFC 6902: add, replace, remove, test. */
export function jsonPatch(
  target: JsonValue,
  operations: readonly { readonly op: string; readonly path: string; readonly value?: JsonValue }[],
): JsonValue {
  let root = structuredClone(target);
  for (const { op, path, value } of operations) {
    const steps = path
      .split('/')
      .slice(1)
      .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
    const last = steps.pop();
    if (last === undefined) {
      root = value ?? null;
      continue;
    }
    const parent = steps.reduce<unknown>(
      (current, step) => (current as Record<string, unknown> | undefined)?.[step],
      root,
    ) as Record<string, JsonValue> | JsonValue[] | undefined;
    if (parent === undefined)
      throw new FakeStatusError(
        422,
        'Invalid',
        `the server rejected our request due to an error in our request: no ${path}`,
      );
    applyOperation(parent, op, last, value, path);
  }
  return root;
}

function applyOperation(
  parent: Record<string, JsonValue> | JsonValue[],
  op: string,
  last: string,
  value: JsonValue | undefined,
  path: string,
): void {
  const list = Array.isArray(parent);
  const present = list ? Number(last) < parent.length : Object.hasOwn(parent, last);
  if (op === 'test') {
    const actual = (parent as Record<string, JsonValue>)[last];
    if (jsonText(actual) !== jsonText(value)) throw new FakeStatusError(422, 'Invalid', `testing value ${path} failed`);
  } else if (op === 'add' && list) {
    parent.splice(last === '-' ? parent.length : Number(last), 0, value as JsonValue);
  } else if (op === 'add' || (op === 'replace' && present)) {
    (parent as Record<string, JsonValue>)[last] = value as JsonValue;
  } else if (op === 'remove' && present) {
    if (list) parent.splice(Number(last), 1);
    else delete parent[last];
  } else {
    throw new FakeStatusError(422, 'Invalid', `${op} ${path}: nothing there`);
  }
}

/** RFC 7386. */
export function mergePatch(target: JsonValue | undefined, patch: JsonValue): JsonValue {
  if (!isJsonObject(patch)) return patch;
  const result: Record<string, JsonValue | undefined> = isJsonObject(target) ? { ...target } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete result[name];
    else if (value !== undefined) result[name] = mergePatch(result[name], value);
  }
  return result;
}

/** The schema type of a kind. */
export function typeOfKind(group: string, version: string, kind: string): string | undefined {
  return typeNames[`${group}/${version}/${kind}`];
}
