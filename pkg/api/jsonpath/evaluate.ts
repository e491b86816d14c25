import { isJsonNumber, isJsonObject, type JsonValue } from '../../base/json.ts';
import type { PathNode } from './parse.ts';
import { goValue } from './go-values.ts';

/** A valid path cannot be evaluated against this value, for example because an index is out of bounds. */
export class JsonPathError extends Error {
  override readonly name = 'JsonPathError';
}

/** The number of values that evaluation may still visit. Repeated `..` and unions multiply them. */
export interface StepBudget {
  left: number;
}

export interface EvaluationOptions {
  /** Whether a missing field yields no result instead of an error. */
  readonly allowsMissing: boolean;
  readonly budget: StepBudget;
}

function spend(budget: StepBudget, steps: number): void {
  budget.left -= steps;
  if (budget.left < 0) throw new JsonPathError('the path visits too many values');
}

/** Returns the values that the path matches. Throws JsonPathError. */
export function evaluate(
  values: readonly JsonValue[],
  path: readonly PathNode[],
  { allowsMissing, budget }: EvaluationOptions,
): readonly JsonValue[] {
  return path.reduce((found, node) => {
    spend(budget, 1);
    const next = step(found, node, budget);
    if (!allowsMissing && node.kind === 'field' && found.length > 0 && next.length === 0)
      throw new JsonPathError(`${node.name} is not found`);
    return next;
  }, values);
}

function step(values: readonly JsonValue[], node: PathNode, budget: StepBudget): readonly JsonValue[] {
  const expand = (matches: (value: JsonValue) => readonly JsonValue[]): readonly JsonValue[] =>
    values.flatMap((value) => {
      const found = matches(value);
      spend(budget, 1 + found.length);
      return found;
    });
  switch (node.kind) {
    case 'text':
      return [node.text];
    case 'value':
      return expand(() => [node.value]);
    case 'field':
      return expand((value) => {
        const field = isJsonObject(value) && Object.hasOwn(value, node.name) ? value[node.name] : undefined;
        return field === undefined ? [] : [field];
      });
    case 'slice':
      return expand((value) => (value === null ? [] : slice(value, node)));
    case 'wildcard':
      return expand(childrenOf);
    case 'recursive':
      return expand((value) => withDescendants(value, budget, []));
    case 'union':
      return node.branches.flatMap((branch) => evaluate(values, branch, { allowsMissing: true, budget }));
    case 'filter':
      return expand((value) => {
        if (!Array.isArray(value)) {
          // The message holds the whole value, so its size counts against the budget.
          const shown = goValue(value);
          spend(budget, shown.length);
          throw new JsonPathError(`${shown} is not array or slice and cannot be filtered`);
        }
        spend(budget, value.length);
        return (value as readonly JsonValue[]).filter((item) => passes(item, node, budget));
      });
    case 'identifier':
      throw new JsonPathError(`unrecognized identifier ${node.name}`);
    case 'range':
    case 'end':
      return values;
  }
}

function typeName(value: JsonValue): string {
  if (isJsonNumber(value)) return typeof value === 'bigint' || Number.isInteger(value) ? 'int64' : 'float64';
  return isJsonObject(value) ? 'map[string]interface {}' : typeof value === 'boolean' ? 'bool' : 'string';
}

function slice(value: JsonValue, node: Extract<PathNode, { readonly kind: 'slice' }>): readonly JsonValue[] {
  if (!Array.isArray(value)) throw new JsonPathError(`${typeName(value)} is not array or slice`);
  const items = value as readonly JsonValue[];
  const { length } = items;
  const fromEnd = (index: number): number => (index < 0 ? index + length : index);
  const from = fromEnd(node.from ?? 0);
  const to = node.single ? from + 1 : fromEnd(node.to ?? length);
  if (from === to) return [];
  const outside = (index: number): JsonPathError =>
    new JsonPathError(`array index out of bounds: index ${index}, length ${length}`);
  if (from >= length || from < 0) throw outside(from);
  if (to > length || to < 0) throw outside(to - 1);
  if (from > to) throw new JsonPathError(`starting index ${from} is greater than ending index ${to}`);
  const every = node.step ?? 1;
  if (every <= 0) throw new JsonPathError('step must be > 0');
  return Array.from({ length: Math.ceil((to - from) / every) }, (_, index) => items[from + index * every] ?? null);
}

function childrenOf(value: JsonValue): readonly JsonValue[] {
  if (Array.isArray(value)) return value as readonly JsonValue[];
  if (!isJsonObject(value)) return [];
  return Object.keys(value)
    .sort()
    .map((key) => value[key])
    .filter((field) => field !== undefined);
}

/** Appends the value and its descendants to `found`. As in upstream, values without children are left out. */
function withDescendants(value: JsonValue, budget: StepBudget, found: JsonValue[]): readonly JsonValue[] {
  const children = childrenOf(value);
  spend(budget, children.length);
  if (children.length > 0) found.push(value);
  for (const child of children) withDescendants(child, budget, found);
  return found;
}

function passes(
  item: JsonValue,
  { left, operator, right }: Extract<PathNode, { readonly kind: 'filter' }>,
  budget: StepBudget,
): boolean {
  const options = { allowsMissing: true, budget };
  const lefts = evaluate([item], left, options);
  if (operator === 'exists') return lefts.length > 0;
  const permissions = evaluate([item], right, options);
  if (lefts.length > 1 || permissions.length > 1) throw new JsonPathError('can only compare one element at a time');
  const [a] = lefts;
  const [b] = permissions;
  if (a === undefined || b === undefined) return false;
  if (a === null || b === null || (typeof a !== typeof b && !(isJsonNumber(a) && isJsonNumber(b)))) {
    if (operator === '!=' || operator === '==') throw new JsonPathError('incompatible types for comparison');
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
      throw new JsonPathError(`unrecognized filter operator ${operator}`);
  }
}
