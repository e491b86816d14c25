import { isJsonNumber, isJsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { parseTemplate, type PathNode, PathSyntaxError } from './parse.ts';

/** A template that can be read but not filled with this object, such as one that wants the first item of none. */
export class PathError extends Error {
  override readonly name = 'PathError';
}

const rangeDepthMax = 100;

export type Results = readonly (readonly JsonValue[])[];

/** `{range .items[*]}{.metadata.name}{"\n"}{end}`, as kubectl's -o jsonpath takes it. A missing field gives nothing. */
export class JsonPathTemplate {
  readonly #actions: readonly (readonly PathNode[])[];
  readonly #allowsMissing: boolean;
  /** Throws PathSyntaxError. */
  constructor(text: string, { allowsMissing = true } = {}) {
    this.#allowsMissing = allowsMissing;
    this.#actions = parseTemplate(text);
  }

  /** The values of each action. Throws PathError. */
  find(value: JsonValue): Results {
    const found: (readonly JsonValue[])[] = [];
    this.#run(0, value, found, 0);
    return found;
  }

  text(value: JsonValue): string {
    return this.find(value)
      .map((results) => results.map(valueText).join(' '))
      .join('');
  }

  /** Runs up to the end of the template or of its range, and returns the place behind it. */
  #run(from: number, value: JsonValue | undefined, found: (readonly JsonValue[])[], depth: number): number {
    if (depth > rangeDepthMax) throw new PathError(`ranges are nested more than ${rangeDepthMax} levels deep`);
    for (let at = from; at < this.#actions.length; at++) {
      const [first, ...path] = this.#actions[at] ?? [];
      if (first?.kind === 'end') {
        if (depth === 0) throw new PathError('not in range, nothing to end');
        return at;
      }
      if (first?.kind === 'range') {
        const items = value === undefined ? [] : walk([value], path, this.#allowsMissing);
        let end = this.#actions.length;
        if (items.length === 0) end = this.#run(at + 1, undefined, [], depth + 1);
        for (const item of items) end = this.#run(at + 1, item, found, depth + 1);
        at = end;
      } else if (value !== undefined) found.push(walk([value], this.#actions[at] ?? [], this.#allowsMissing));
    }
    return this.#actions.length;
  }
}

function valueText(value: JsonValue): string {
  if (value === null) return '<nil>';
  return typeof value === 'object' ? jsonText(sorted(value)) : String(value);
}

/** With the keys of all objects in order. */
export function sorted(value: JsonValue | undefined): JsonValue | undefined {
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map((item) => sorted(item) ?? null);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((key) => [key, sorted(value[key])]),
  );
}

function walk(values: readonly JsonValue[], path: readonly PathNode[], allowsMissing = true): readonly JsonValue[] {
  return path.reduce((found, node) => {
    const next = step(found, node);
    if (!allowsMissing && node.kind === 'field' && found.length > 0 && next.length === 0)
      throw new PathError(`${node.name} is not found`);
    return next;
  }, values);
}

function step(values: readonly JsonValue[], node: PathNode): readonly JsonValue[] {
  switch (node.kind) {
    case 'text':
      return [node.text];
    case 'value':
      return values.map(() => node.value);
    case 'field':
      return values.flatMap((value) => {
        const member = isJsonObject(value) && Object.hasOwn(value, node.name) ? value[node.name] : undefined;
        return member === undefined ? [] : [member];
      });
    case 'slice':
      return values.flatMap((value) => (value === null ? [] : slice(value, node)));
    case 'wildcard':
      return values.flatMap(childrenOf);
    case 'recursive':
      return values.flatMap(withDescendants);
    case 'union':
      return node.branches.flatMap((branch) => walk(values, branch));
    case 'filter':
      return values.flatMap((value) => {
        if (!Array.isArray(value))
          throw new PathError(`${typeName(value)} is not array or slice and cannot be filtered`);
        return (value as readonly JsonValue[]).filter((item) => passes(item, node));
      });
    case 'range':
    case 'end':
      return values;
  }
}

function typeName(value: JsonValue): string {
  return isJsonObject(value) ? 'map[string]interface {}' : typeof value === 'string' ? 'string' : typeof value;
}

function slice(value: JsonValue, node: Extract<PathNode, { readonly kind: 'slice' }>): readonly JsonValue[] {
  if (!Array.isArray(value)) throw new PathError(`${typeName(value)} is not array or slice`);
  const items = value as readonly JsonValue[];
  const { length } = items;
  const fromEnd = (index: number): number => (index < 0 ? index + length : index);
  const from = fromEnd(node.from ?? 0);
  const to = node.single ? from + 1 : fromEnd(node.to ?? length);
  if (from === to) return [];
  const outside = (index: number): PathError =>
    new PathError(`array index out of bounds: index ${index}, length ${length}`);
  if (from >= length || from < 0) throw outside(from);
  if (to > length || to < 0) throw outside(to - 1);
  if (from > to) throw new PathError(`starting index ${from} is greater than ending index ${to}`);
  const every = node.step ?? 1;
  if (every <= 0) throw new PathError('step must be > 0');
  return items.slice(from, to).filter((_, index) => index % every === 0);
}

function childrenOf(value: JsonValue): readonly JsonValue[] {
  if (Array.isArray(value)) return value as readonly JsonValue[];
  if (!isJsonObject(value)) return [];
  return Object.keys(value)
    .sort()
    .flatMap((key) => value[key] ?? []);
}

function withDescendants(value: JsonValue): readonly JsonValue[] {
  const children = childrenOf(value);
  return children.length === 0 ? [] : [value, ...children.flatMap(withDescendants)];
}

function passes(item: JsonValue, { left, operator, right }: Extract<PathNode, { readonly kind: 'filter' }>): boolean {
  const lefts = walk([item], left);
  if (operator === 'exists') return lefts.length > 0;
  const rights = walk([item], right);
  if (lefts.length > 1 || rights.length > 1) throw new PathError('can only compare one element at a time');
  const [a] = lefts;
  const [b] = rights;
  if (a === undefined || b === undefined) return false;
  if (a === null || b === null || (typeof a !== typeof b && !(isJsonNumber(a) && isJsonNumber(b)))) {
    if (operator === '!=' || operator === '==') throw new PathError('incompatible types for comparison');
    return false;
  }
  switch (operator) {
    case '==':
      return a === b;
    case '!=':
      return a !== b;
    case '<':
      return a < b;
    case '<=':
      return a <= b;
    case '>':
      return a > b;
    case '>=':
      return a >= b;
    default:
      throw new PathError(`unrecognized filter operator ${operator}`);
  }
}

/** `metadata.name`, `.metadata.name` and `{.metadata.name}` mean the same in columns and for sorting. */
export function relaxedPath(text: string): JsonPathTemplate {
  const [, inBraces, plain] = /^\{\.?([^{}]+)\}$|^\.?([^{}]+)$/.exec(text) ?? [];
  const path = inBraces ?? plain;
  if (path === undefined)
    throw new PathSyntaxError(
      "unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or '{.name1.name2}'",
    );
  return new JsonPathTemplate(`{.${path}}`);
}
