/** Checks an applied configuration against its type, with the messages of the library that upstream checks with. */
import { isJsonNumber, isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { elementText, fieldElement, itemElement } from './path-element.ts';
import { shapeFor, type ListShape, type MapShape, type ScalarShape, type Shape } from './schema.ts';
import { keysOf } from './values.ts';
import { spend } from '../../base/work.ts';

/** Returns undefined when the configuration is valid, else every error, one to a line when there are several. */
export function appliedProblem(shape: Shape, object: JsonObject): string | undefined {
  const problems: string[] = [];
  check(problems, '', shape, object);
  for (const problem of problems) spend(20 + problem.length / 4);
  if (problems.length <= 1) return problems[0];
  return ['errors:', ...problems.map((problem) => `  ${problem}`)].join('\n');
}

const duplicateText = 'duplicate entries for key';

/** Reports whether the fields of an update can be tracked. It may have duplicates in keyed lists. */
export function hasShape(shape: Shape, object: JsonObject): boolean {
  return shapeMismatch(shape, object) === undefined;
}

/** Returns why an object does not have the shape, or undefined if it has. */
export function shapeMismatch(shape: Shape, object: JsonObject): string | undefined {
  const problems: string[] = [];
  check(problems, '', shape, object);
  return problems.find((problem) => !problem.includes(duplicateText));
}

function check(problems: string[], path: string, open: Shape, value: JsonValue): void {
  const shape = shapeFor(open, value);
  const report = (text: string): void => void problems.push(path === '' ? text : `${path}: ${text}`);
  if (value === null) return;
  if (shape.map !== undefined) {
    if (!isJsonObject(value)) report(`expected map, got &{${goText(value)}}`);
    else checkMembers(problems, path, shape.map, value);
  } else if (shape.scalar !== undefined) {
    const problem = scalarProblem(shape.scalar, value);
    if (problem !== undefined) report(problem);
  } else if (shape.list !== undefined) {
    if (!Array.isArray(value)) report(`expected list, got &{${goText(value)}}`);
    else checkItems(problems, path, shape.list, value as readonly JsonValue[]);
  }
}

function scalarProblem(scalar: ScalarShape, value: JsonValue): string | undefined {
  switch (scalar) {
    case 'string':
      return typeof value === 'string'
        ? undefined
        : `expected string, got &value.valueUnstructured{Value:${goSyntax(value)}}`;
    case 'number':
      return isJsonNumber(value) ? undefined : `expected numeric (int or float), got ${goType(value)}`;
    case 'boolean':
      return typeof value === 'boolean' ? undefined : `expected boolean, got &{${goText(value)}}`;
    case 'any':
      return typeof value === 'object' ? `expected any scalar, got &{${goText(value)}}` : undefined;
  }
}

/** Stops at the first field that the type does not have, as upstream does. */
function checkMembers(problems: string[], path: string, map: MapShape, value: JsonObject): void {
  for (const key of keysOf(value)) {
    const below = `${path}${elementText(fieldElement(key))}`;
    const shape = map.field(key) ?? map.element;
    if (shape === undefined) {
      problems.push(`${below}: field not declared in schema`);
      return;
    }
    check(problems, below, shape, value[key] as JsonValue);
  }
}

function checkItems(problems: string[], path: string, list: ListShape, items: readonly JsonValue[]): void {
  const seen = new Set<string>();
  for (const [position, item] of items.entries()) {
    if (list.atomic) {
      check(problems, `${path}[${String(position)}]`, list.item(), item);
      continue;
    }
    const made = itemElement(list, item);
    if ('fault' in made) {
      problems.push(`${path}: element ${String(position)}: ${made.fault}`);
      return;
    }
    const text = elementText(made.element);
    if (seen.has(made.element)) problems.push(`${path}: ${duplicateText} ${text}`);
    seen.add(made.element);
    check(problems, `${path}${text}`, list.item(), item);
  }
}

/** The next three functions print a value as Go does: with %v, with %#v, and its type. */
function goText(value: JsonValue): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return `[${(value as readonly JsonValue[]).map(goText).join(' ')}]`;
  if (isJsonObject(value))
    return `map[${[...keysOf(value)]
      .sort()
      .map((key) => `${key}:${goText(value[key] ?? null)}`)
      .join(' ')}]`;
  return String(value);
}

function goSyntax(value: JsonValue): string {
  if (value === null) return '<nil>';
  if (typeof value === 'string') return JSON.stringify(value);
  if (Array.isArray(value)) return `[]interface {}{${(value as readonly JsonValue[]).map(goSyntax).join(', ')}}`;
  if (isJsonObject(value))
    return `map[string]interface {}{${[...keysOf(value)]
      .sort()
      .map((key) => `${JSON.stringify(key)}:${goSyntax(value[key] ?? null)}`)
      .join(', ')}}`;
  return String(value);
}

function goType(value: JsonValue): string {
  if (typeof value === 'boolean') return 'bool';
  if (Array.isArray(value)) return '[]interface {}';
  return isJsonObject(value) ? 'map[string]interface {}' : 'string';
}
