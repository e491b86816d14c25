import { assertWithinLimit, LimitError } from '../../../../libraries/simulator/limits.ts';
import { CommandError } from '../../../../libraries/simulator/command-error.ts';
import { deletePaths, valueFunctions } from './functions.ts';
import type { Definition, Filter } from './parse.ts';
import {
  asNumber,
  asString,
  entriesOf,
  FilterError,
  index,
  isTruthy,
  operators,
  type Path,
  setPath,
  type Value,
} from './values.ts';

/** A filter's input or output. The path is tracked only inside `path(f)` and on the left of an assignment. */
interface Item {
  readonly value: Value;
  readonly path?: Path | undefined;
}

type Callable = (input: Item, args: readonly Filter[], caller: Scope) => Iterable<Item>;
type FilterOf<Kind extends Filter['kind']> = Extract<Filter, { readonly kind: Kind }>;

/** A linked list of the visible functions and variables. */
interface Scope {
  readonly name: string;
  readonly callable: Callable;
  readonly parent?: Scope;
  readonly budget: { steps: number };
}

/** Filters run synchronously, so the work per input is limited. */
const stepsMax = 5_000_000;

const extend = (parent: Scope, name: string, callable: Callable): Scope => ({ ...parent, name, callable, parent });
const bind = (scope: Scope, name: string, value: Value): Scope => extend(scope, `${name}/0`, () => [{ value }]);

function* valuesOf(filter: Filter, value: Value, scope: Scope): Generator<Value> {
  for (const item of evaluate(filter, { value }, scope)) yield item.value;
}

function pathsOf(filter: Filter, value: Value, scope: Scope): readonly Path[] {
  return Array.from(evaluate(filter, { value, path: [] }, scope), ({ path }) => {
    if (path === undefined) throw new FilterError('Invalid path expression');
    return path;
  });
}

/** Yields every combination of the outputs of several filters. */
function* combinations([first, ...rest]: readonly Filter[], input: Value, scope: Scope): Generator<readonly Value[]> {
  if (first === undefined) yield [];
  else
    for (const value of valuesOf(first, input, scope))
      for (const others of combinations(rest, input, scope)) yield [value, ...others];
}

function* evaluate(filter: Filter, input: Item, scope: Scope): Generator<Item> {
  if (++scope.budget.steps > stepsMax) throw new LimitError(`error: a filter is limited to ${stepsMax} steps`, 5);
  switch (filter.kind) {
    case 'identity':
      return yield input;
    case 'literal':
      return yield { value: filter.value };
    case 'index':
      for (const { value, path } of evaluate(filter.target, input, scope))
        for (const key of valuesOf(filter.key, input.value, scope))
          yield { value: index(value, key), path: path && [...path, key] };
      return;
    case 'iterate':
      for (const { value: container, path } of evaluate(filter.target, input, scope))
        for (const [key, value] of entriesOf(container)) yield { value, path: path && [...path, key] };
      return;
    case 'array':
      return yield { value: [...valuesOf(filter.items, input.value, scope)] };
    case 'object':
      for (const flat of combinations(filter.entries.flat(), input.value, scope)) {
        const entries = filter.entries.map(
          (_, at) => [asString(index(flat, 2 * at)), index(flat, 2 * at + 1)] as const,
        );
        yield { value: Object.fromEntries(entries) };
      }
      return;
    case 'binary':
      return yield* evaluateBinary(filter, input, scope);
    case 'if':
      for (const condition of valuesOf(filter.condition, input.value, scope))
        yield* evaluate(isTruthy(condition) ? filter.consequent : filter.alternative, input, scope);
      return;
    case 'try':
      return yield* evaluateTry(filter, input, scope);
    case 'bind':
      for (const value of valuesOf(filter.source, input.value, scope))
        yield* evaluate(filter.body, input, bind(scope, filter.name, value));
      return;
    case 'reduce':
      return yield* evaluateReduce(filter, input.value, scope);
    case 'define':
      return yield* evaluate(filter.body, input, define(filter.definition, scope));
    case 'call':
      return yield* lookUp(`${filter.name}/${filter.args.length}`, scope)(input, filter.args, scope);
  }
}

function* evaluateTry({ body, handler }: FilterOf<'try'>, input: Item, scope: Scope): Generator<Item> {
  try {
    yield* evaluate(body, input, scope);
  } catch (err) {
    if (!(err instanceof FilterError)) throw err;
    yield* evaluate(handler, { value: err.value }, scope);
  }
}

function* evaluateReduce({ source, name, args }: FilterOf<'reduce'>, input: Value, scope: Scope): Generator<Item> {
  const [initial, update] = args;
  if (initial === undefined || update === undefined) throw new CommandError('error: reduce takes two arguments', 3);
  for (let value of valuesOf(initial, input, scope)) {
    for (const item of valuesOf(source, input, scope))
      value = [...valuesOf(update, value, bind(scope, name, item))].at(-1) ?? null;
    yield { value };
  }
}

function calculate(operator: string, a: Value, b: Value): Value {
  const result = operator === '' ? b : (operators[operator]?.(a, b) ?? null);
  if (typeof result === 'string') assertWithinLimit(result);
  if (Array.isArray(result) && result.length > stepsMax) throw new LimitError('error: out of memory', 5);
  return result;
}

function* evaluateBinary({ operator, left, right }: FilterOf<'binary'>, input: Item, scope: Scope): Generator<Item> {
  switch (operator) {
    case '|':
      for (const item of evaluate(left, input, scope)) yield* evaluate(right, item, scope);
      return;
    case ',':
      yield* evaluate(left, input, scope);
      return yield* evaluate(right, input, scope);
    case 'and':
    case 'or':
      for (const first of valuesOf(left, input.value, scope))
        if (isTruthy(first) === (operator === 'or')) yield { value: isTruthy(first) };
        else for (const second of valuesOf(right, input.value, scope)) yield { value: isTruthy(second) };
      return;
    case '//': {
      const found = [...evaluate(left, input, scope)].filter(({ value }) => isTruthy(value));
      return yield* found.length > 0 ? found : evaluate(right, input, scope);
    }
    case '|=':
      return yield { value: updatePaths(left, input.value, scope, (old) => valuesOf(right, old, scope).next().value) };
    default:
      for (const b of valuesOf(right, input.value, scope))
        if (Object.hasOwn(operators, operator))
          for (const a of valuesOf(left, input.value, scope)) yield { value: calculate(operator, a, b) };
        else yield { value: updatePaths(left, input.value, scope, (old) => calculate(operator.slice(0, -1), old, b)) };
  }
}

/** Replaces the value at each path of `target`. A path for which `update` returns undefined is deleted. */
function updatePaths(target: Filter, root: Value, scope: Scope, update: (old: Value) => Value | undefined): Value {
  let result = root;
  const deleted: Path[] = [];
  for (const path of pathsOf(target, root, scope)) {
    const value = update(path.reduce(index, result));
    if (value === undefined) deleted.push(path);
    else result = setPath(result, path, value);
  }
  return deletePaths(result, deleted);
}

function define({ name, params, body }: Definition, outer: Scope): Scope {
  const scope = extend(outer, `${name}/${params.length}`, function* (input, args, caller) {
    let inner = scope;
    for (const [at, arg] of args.entries()) {
      const param = params[at] ?? '';
      inner = extend(inner, `${param}/0`, (item) => evaluate(arg, param.startsWith('$') ? input : item, caller));
    }
    yield* evaluate(body, input, inner);
  });
  return scope;
}

/** The functions that yield any number of outputs, or that evaluate their arguments lazily. */
const generators: Readonly<Record<string, Callable>> = {
  'empty/0': () => [],
  'path/1': ({ value }, args, scope) =>
    args.flatMap((arg) => pathsOf(arg, value, scope).map((path) => ({ value: path }))),
  *'limit/2'(input, [count, filter], scope) {
    let remaining = count === undefined ? 0 : asNumber(valuesOf(count, input.value, scope).next().value ?? 0);
    for (const item of filter === undefined || remaining <= 0 ? [] : evaluate(filter, input, scope)) {
      yield item;
      if (--remaining <= 0) return;
    }
  },
  *'range/2'(input, args, scope) {
    for (const [from = 0, to = 0] of combinations(args, input.value, scope))
      for (let value = asNumber(from); value < asNumber(to); value++)
        yield* evaluate({ kind: 'literal', value }, input, scope);
  },
};

function lookUp(name: string, scope: Scope): Callable {
  for (let entry: Scope | undefined = scope; entry !== undefined; entry = entry.parent)
    if (entry.name === name) return entry.callable;
  const [generator, apply] = [generators[name], valueFunctions[name]];
  if (generator !== undefined) return generator;
  if (apply === undefined) throw new CommandError(`error: ${name} is not defined, or not supported by this jq`, 3);
  return function* ({ value }, args, caller) {
    for (const [first = null, second = null] of combinations(args, value, caller))
      yield { value: apply(value, first, second) };
  };
}

/** Runs a filter on one input. Throws FilterError, or CommandError for an unknown function. */
export function runFilter(filter: Filter, input: Value, variables: ReadonlyMap<string, Value>): Iterable<Value> {
  let scope: Scope = { name: '', callable: () => [], budget: { steps: 0 } };
  for (const [name, value] of variables) scope = bind(scope, `$${name}`, value);
  return valuesOf(filter, input, scope);
}
