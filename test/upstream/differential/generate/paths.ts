import { at } from '../../../../pkg/api/behavior.ts';
import { withMembers } from '../../../../pkg/api/strategy.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../../pkg/base/json.ts';

export type Path = readonly (string | number)[];

/** Returns a copy with the value at the path replaced, or removed if it is undefined. */
export function withValueAt(parent: JsonValue | undefined, path: Path, value: JsonValue | undefined): JsonObject {
  return replaced(parent, path, value) as JsonObject;
}

function replaced(
  parent: JsonValue | undefined,
  [key, ...rest]: Path,
  value: JsonValue | undefined,
): JsonValue | undefined {
  if (key === undefined) return value;
  const child = replaced(at(parent, key), rest, value);
  if (!Array.isArray(parent)) return withMembers(isJsonObject(parent) ? parent : {}, { [key]: child });
  const items = [...(parent as readonly JsonValue[])];
  items.splice(Number(key), 1, ...(child === undefined ? [] : [child]));
  return items;
}

export function pointerOf(path: Path): string {
  return path.map((key) => `/${String(key).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}
