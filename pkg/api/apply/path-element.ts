/**
 * One step of a path, as FieldsV1 writes it: `f:replicas` is a field, `k:{"name":"c"}` the list item with that key,
 * `v:"a"` an item of a set, `i:3` a position. Two elements are equal when their texts are.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { readJson } from '../decode/json-text.ts';
import { quoteAsGo } from '../text.ts';
import type { ListShape } from './schema.ts';
import { spend } from '../../base/work.ts';

export type Path = readonly string[];

export function fieldElement(name: string): string {
  return `f:${name}`;
}

export function keyElement(entries: readonly (readonly [string, JsonValue])[]): string {
  return `k:{${entries.map(([name, value]) => `${JSON.stringify(name)}:${valueJson(value)}`).join(',')}}`;
}

export function valueElement(value: JsonValue): string {
  return `v:${valueJson(value)}`;
}

/**
 * Returns the element of a list item, or the reason why it has none. Absent key fields are left out unless they have a
 * default.
 */
export function itemElement(
  list: ListShape,
  item: JsonValue,
): { readonly element: string } | { readonly fault: string } {
  spend(8 + 4 * list.keys.length);
  if (list.keys.length === 0) {
    if (isJsonObject(item)) return { fault: "associative list without keys has an element that's a map type" };
    if (Array.isArray(item)) return { fault: 'not supported: associative list with lists as elements' };
    if (item === null) return { fault: "associative list without keys has an element that's an explicit null" };
    return { element: valueElement(item) };
  }
  if (item === null) return { fault: 'associative list with keys may not have a null element' };
  if (!isJsonObject(item)) return { fault: 'associative list with keys may not have non-map elements' };
  const entries: [string, JsonValue][] = [];
  for (const key of list.keys) {
    const own = Object.hasOwn(item, key.name) ? item[key.name] : undefined;
    const value = own === undefined ? key.default : own;
    if (value !== undefined) entries.push([key.name, value]);
  }
  if (entries.length > 0) return { element: keyElement(entries) };
  const names = list.keys.map(({ name }) => quoteAsGo(name)).join(' ');
  return {
    fault: `associative list with keys has an element that omits all key fields [${names}] (and doesn't have default values for any key fields)`,
  };
}

/** Formats an element for messages: .replicas, [name="c"], [="a"], [3]. */
export function elementText(element: string): string {
  spend(1 + element.length / 16);
  const rest = element.slice(2);
  switch (element.slice(0, 2)) {
    case 'f:':
      return `.${rest}`;
    case 'k:':
      return `[${Object.entries(readJson(rest) as JsonObject)
        .map(([name, value]) => `${name}=${valueText(value ?? null)}`)
        .join(',')}]`;
    case 'v:':
      return `[=${valueText(readJson(rest))}]`;
    default:
      return `[${rest}]`;
  }
}

export function pathText(path: Path): string {
  return path.map(elementText).join('');
}

function valueText(value: JsonValue): string {
  return typeof value === 'string' ? quoteAsGo(value) : jsonText(value);
}

/** Formats a value with sorted fields, so that equal values have the same string. */
function valueJson(value: JsonValue): string {
  if (Array.isArray(value)) return `[${(value as readonly JsonValue[]).map(valueJson).join(',')}]`;
  if (!isJsonObject(value)) return jsonText(value);
  return `{${Object.keys(value)
    .sort()
    .map((name) => `${JSON.stringify(name)}:${valueJson(value[name] ?? null)}`)
    .join(',')}}`;
}

/** A key of one field with a plain string, such as a name or a UID, has only one form. */
const simpleKey = /^k:\{"[A-Za-z]+":"[\w./:-]*"\}$/;

/** Returns the element in canonical form; undefined if the string is not a valid element. */
export function canonicalElement(text: string): string | undefined {
  if (text.startsWith('f:') || simpleKey.test(text)) return text;
  switch (text.slice(0, 2)) {
    case 'i:':
      return /^i:\d+$/.test(text) ? text : undefined;
    case 'k:':
    case 'v:':
      break;
    default:
      return undefined;
  }
  try {
    const value = readJson(text.slice(2));
    if (text.startsWith('v:')) return valueElement(value);
    return isJsonObject(value) ? `k:${valueJson(value)}` : undefined;
  } catch {
    return undefined;
  }
}

/** Elements escape <, >, & and the line separators, as Go's JSON does. Kubernetes 1.38 stores them unescaped. */
export function unescapedElement(element: string): string {
  if (element.startsWith('f:') || !element.includes('\\u')) return element;
  // Every escape sequence matches, so that an escaped backslash is skipped as a whole.
  return element.replace(/\\(?:u(003c|003e|0026|2028|2029)|.)/g, (sequence, code: string | undefined) =>
    code === undefined ? sequence : String.fromCharCode(Number.parseInt(code, 16)),
  );
}

const ranks: Readonly<Record<string, number>> = { f: 0, k: 1, v: 2, i: 3 };

/** Sorts fields first, then keys, values and positions, each by its text. */
export function compareElements(a: string, b: string): number {
  const rank = (ranks[a[0] ?? ''] ?? 4) - (ranks[b[0] ?? ''] ?? 4);
  return rank !== 0 ? rank : a < b ? -1 : a > b ? 1 : 0;
}
