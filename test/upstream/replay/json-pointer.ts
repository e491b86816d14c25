import { isJsonObject, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';

/** Replaces an ignored list element, so that the other elements keep their indexes. */
const ignored = '<ignored>';

/** RFC 6901. */
function segmentsOf(pointer: string): readonly string[] {
  return pointer
    .split('/')
    .slice(1)
    .map((segment) => segment.replaceAll('~1', '/').replaceAll('~0', '~'));
}

/** In a list, the segment `type=Ready` is the element whose `type` is `Ready`, and `-1` the last one. */
export function valueAt(value: JsonValue | undefined, pointer: string): JsonValue | undefined {
  return segmentsOf(pointer).reduce<JsonValue | undefined>((parent, segment) => {
    if (Array.isArray(parent)) return elementAt(parent as readonly JsonValue[], segment);
    return isJsonObject(parent) ? parent[segment] : undefined;
  }, value);
}

function elementAt(list: readonly JsonValue[], segment: string): JsonValue | undefined {
  const [key = '', wanted] = segment.split('=');
  if (wanted !== undefined) return list.find((element) => isJsonObject(element) && element[key] === wanted);
  return segment === '-1' ? list.at(-1) : list[Number(segment)];
}

/** Returns a copy without the values at these pointers; `*` is every element or field, `**` any number of levels. */
export function without<T extends JsonValue | undefined>(value: T, pointers: readonly string[] = []): T {
  return changedAt(value, pointers, (_, inList) => (inList ? ignored : undefined));
}

/** Returns a copy in which the lists at these pointers are sorted. */
export function withSorted<T extends JsonValue | undefined>(value: T, pointers: readonly string[] = []): T {
  const textOf = (element: JsonValue): string => JSON.stringify(element);
  return changedAt(value, pointers, (list) =>
    Array.isArray(list) ? [...(list as readonly JsonValue[])].sort((a, b) => textOf(a).localeCompare(textOf(b))) : list,
  );
}

/** Returns the new value; undefined removes a field. */
type Change = (value: JsonValue | undefined, inList: boolean) => JsonValue | undefined;

function changedAt<T extends JsonValue | undefined>(value: T, pointers: readonly string[], change: Change): T {
  return pointers.reduce<JsonValue | undefined>(
    (rest, pointer) => changed(rest, segmentsOf(pointer), change),
    value,
  ) as T;
}

function changed(value: JsonValue | undefined, segments: readonly string[], change: Change): JsonValue | undefined {
  const [segment, ...inner] = segments;
  if (segment === undefined || typeof value !== 'object' || value === null) return value;
  if (segment === '**')
    return changed(
      mapChildren(value, (child) => changed(child, segments, change)),
      inner,
      change,
    );
  return mapChildren(value, (child, key) => {
    if (segment !== '*' && segment !== key) return child;
    return inner.length > 0 ? changed(child, inner, change) : change(child, Array.isArray(value));
  });
}

/** A field that becomes undefined is left out. */
function mapChildren(
  value: JsonObject | readonly JsonValue[],
  change: (child: JsonValue | undefined, key: string) => JsonValue | undefined,
): JsonValue {
  if (Array.isArray(value))
    return (value as readonly JsonValue[]).map((child, index) => change(child, String(index)) ?? null);
  return Object.fromEntries(
    Object.entries(value)
      .map(([key, child]) => [key, change(child, key)] as const)
      .filter(([, child]) => child !== undefined),
  );
}
