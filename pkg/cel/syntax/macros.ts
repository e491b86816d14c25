import { type CallExpr, type Expr, accumulatorName } from './ast.ts';
import type { Problems } from './problems.ts';

/** The macros that an environment must opt in to. */
export interface MacroSet {
  /** Enables `cel.bind`. */
  readonly bindings: boolean;
}

/** The variable of a comprehension over an empty list. */
const unusedVariable = '#unused';
const sortByVariable = '@__sortBy_input__';

interface Scope {
  readonly position: number;
  readonly problems: Problems;
}

/** Returns the expansion of a macro; undefined when the call is no macro. */
export function expandMacro(
  call: CallExpr,
  macros: MacroSet,
  targetName: string | undefined,
  problems: Problems,
): Expr | undefined {
  const scope: Scope = { position: call.position, problems };
  const { target, args } = call;
  if (target === undefined)
    return call.function === 'has' && args.length === 1 ? expandHas(scope, args[0] as Expr) : undefined;
  if (targetName === 'cel' && macros.bindings && call.function === 'bind' && args.length === 3)
    return expandBind(scope, args);
  const one = oneVariable[call.function];
  if (one !== undefined && one.arities.includes(args.length)) return one.expand(scope, target, args);
  const two = twoVariables[call.function];
  if (two !== undefined && two.arities.includes(args.length)) return two.expand(scope, target, args);
  if (args.length === 2 && call.function === 'optMap') return expandOptMap(scope, target, args, true);
  if (args.length === 2 && call.function === 'optFlatMap') return expandOptMap(scope, target, args, false);
  return undefined;
}

interface Macro {
  readonly arities: readonly number[];
  readonly expand: (scope: Scope, target: Expr, args: readonly Expr[]) => Expr | undefined;
}

const oneVariable: Readonly<Record<string, Macro | undefined>> = Object.assign(Object.create(null) as object, {
  all: { arities: [2], expand: (scope, target, args) => quantifier(scope, target, args, 1, 'all') },
  exists: { arities: [2], expand: (scope, target, args) => quantifier(scope, target, args, 1, 'exists') },
  exists_one: { arities: [2], expand: (scope, target, args) => quantifier(scope, target, args, 1, 'one') },
  existsOne: { arities: [2], expand: (scope, target, args) => quantifier(scope, target, args, 1, 'one') },
  map: { arities: [2, 3], expand: (scope, target, args) => toList(scope, target, args, 1) },
  filter: { arities: [2], expand: expandFilter },
  sortBy: { arities: [2], expand: expandSortBy },
} satisfies Record<string, Macro>);

const twoVariables: Readonly<Record<string, Macro | undefined>> = Object.assign(Object.create(null) as object, {
  all: { arities: [3], expand: (scope, target, args) => quantifier(scope, target, args, 2, 'all') },
  exists: { arities: [3], expand: (scope, target, args) => quantifier(scope, target, args, 2, 'exists') },
  exists_one: { arities: [3], expand: (scope, target, args) => quantifier(scope, target, args, 2, 'one') },
  existsOne: { arities: [3], expand: (scope, target, args) => quantifier(scope, target, args, 2, 'one') },
  transformList: { arities: [3, 4], expand: (scope, target, args) => toList(scope, target, args, 2) },
  transformMap: { arities: [3, 4], expand: (scope, target, args) => toMap(scope, target, args, true) },
  transformMapEntry: { arities: [3, 4], expand: (scope, target, args) => toMap(scope, target, args, false) },
} satisfies Record<string, Macro>);

function expandHas(scope: Scope, argument: Expr): Expr | undefined {
  if (argument.kind === 'select' && !argument.testOnly)
    return { ...argument, position: scope.position, testOnly: true };
  return reject(scope, argument, 'invalid argument to has() macro');
}

function expandBind(scope: Scope, args: readonly Expr[]): Expr | undefined {
  const [variable, init, body] = args as [Expr, Expr, Expr];
  if (variable.kind !== 'ident' || variable.name.startsWith('.')) {
    return reject(scope, variable, `cel.bind() variable names must be simple identifiers`);
  }
  return bind(scope, variable.name, init, body);
}

function expandOptMap(scope: Scope, target: Expr, args: readonly Expr[], wrap: boolean): Expr | undefined {
  const [variable, body] = args as [Expr, Expr];
  if (variable.kind !== 'ident' || variable.name.startsWith('.')) {
    return reject(scope, variable, `${wrap ? 'optMap' : 'optFlatMap'}() variable name must be a simple identifier`);
  }
  const mapped = bind(scope, variable.name, member(scope, target, 'value'), body);
  return global(
    scope,
    '_?_:_',
    member(scope, target, 'hasValue'),
    wrap ? global(scope, 'optional.of', mapped) : mapped,
    global(scope, 'optional.none'),
  );
}

type Quantifier = 'all' | 'exists' | 'one';

function quantifier(
  scope: Scope,
  target: Expr,
  args: readonly Expr[],
  variables: 1 | 2,
  kind: Quantifier,
): Expr | undefined {
  const names = variableNames(scope, args.slice(0, variables), 'argument must be a simple name');
  if (names === undefined) return undefined;
  const predicate = args[variables] as Expr;
  if (kind === 'one') {
    const one = (): Expr => literal(scope, 1n);
    const step = global(scope, '_?_:_', predicate, global(scope, '_+_', accumulated(scope), one()), accumulated(scope));
    return loop(
      scope,
      target,
      names,
      literal(scope, 0n),
      literal(scope, true),
      step,
      global(scope, '_==_', accumulated(scope), one()),
    );
  }
  const all = kind === 'all';
  const goOn = global(scope, '@not_strictly_false', all ? accumulated(scope) : global(scope, '!_', accumulated(scope)));
  const step = global(scope, all ? '_&&_' : '_||_', accumulated(scope), predicate);
  return loop(scope, target, names, literal(scope, all), goOn, step, accumulated(scope));
}

/** Expands `map` and `transformList`: an optional filter, then the expression for each element. */
function toList(scope: Scope, target: Expr, args: readonly Expr[], variables: 1 | 2): Expr | undefined {
  const names = variableNames(
    scope,
    args.slice(0, variables),
    variables === 1 ? 'argument is not an identifier' : 'argument must be a simple name',
  );
  if (names === undefined) return undefined;
  const transform = args.at(-1) as Expr;
  const appended = global(scope, '_+_', accumulated(scope), list(scope, [transform]));
  return loop(
    scope,
    target,
    names,
    list(scope, []),
    literal(scope, true),
    filtered(scope, args, variables, appended),
    accumulated(scope),
  );
}

function expandFilter(scope: Scope, target: Expr, args: readonly Expr[]): Expr | undefined {
  const names = variableNames(scope, args.slice(0, 1), 'argument is not an identifier');
  if (names === undefined) return undefined;
  const appended = global(scope, '_+_', accumulated(scope), list(scope, [args[0] as Expr]));
  const step = global(scope, '_?_:_', args[1] as Expr, appended, accumulated(scope));
  return loop(scope, target, names, list(scope, []), literal(scope, true), step, accumulated(scope));
}

/** Expands `list.sortBy(e, key)`, which sorts a list by the list of its keys. */
function expandSortBy(scope: Scope, target: Expr, args: readonly Expr[]): Expr | undefined {
  const input: Expr = { kind: 'ident', position: scope.position, name: sortByVariable };
  const keys = toList(scope, input, args, 1);
  if (keys === undefined) return undefined;
  const sorted: Expr = {
    kind: 'call',
    position: scope.position,
    function: '@sortByAssociatedKeys',
    target: { ...input },
    args: [keys],
  };
  return bind(scope, sortByVariable, target, sorted);
}

/** Expands `transformMap`, which keeps the keys, and `transformMapEntry`, which replaces whole entries. */
function toMap(scope: Scope, target: Expr, args: readonly Expr[], keepKey: boolean): Expr | undefined {
  const names = variableNames(scope, args.slice(0, 2), 'argument must be a simple name');
  if (names === undefined) return undefined;
  const transform = args.at(-1) as Expr;
  const key: Expr = { kind: 'ident', position: scope.position, name: names[0] as string };
  const inserted = keepKey
    ? global(scope, 'cel.@mapInsert', accumulated(scope), key, transform)
    : global(scope, 'cel.@mapInsert', accumulated(scope), transform);
  const init: Expr = { kind: 'map', position: scope.position, entries: [] };
  return loop(scope, target, names, init, literal(scope, true), filtered(scope, args, 2, inserted), accumulated(scope));
}

function filtered(scope: Scope, args: readonly Expr[], variables: number, step: Expr): Expr {
  if (args.length === variables + 1) return step;
  return global(scope, '_?_:_', args[variables] as Expr, step, accumulated(scope));
}

function variableNames(scope: Scope, args: readonly Expr[], message: string): string[] | undefined {
  const names: string[] = [];
  for (const argument of args) {
    if (argument.kind !== 'ident' || argument.name.startsWith('.')) return reject(scope, argument, message);
    if (names.includes(argument.name)) return reject(scope, argument, `duplicate variable name: ${argument.name}`);
    names.push(argument.name);
  }
  return names;
}

function reject(scope: Scope, argument: Expr, message: string): undefined {
  scope.problems.report(argument.position, message);
  return undefined;
}

function accumulated(scope: Scope): Expr {
  return { kind: 'ident', position: scope.position, name: accumulatorName };
}

function literal(scope: Scope, value: boolean | bigint): Expr {
  return { kind: 'literal', position: scope.position, value };
}

function list(scope: Scope, elements: readonly Expr[]): Expr {
  return { kind: 'list', position: scope.position, elements, optionals: new Set() };
}

function global(scope: Scope, name: string, ...args: Expr[]): Expr {
  return { kind: 'call', position: scope.position, function: name, target: undefined, args };
}

function member(scope: Scope, target: Expr, name: string): Expr {
  return { kind: 'call', position: scope.position, function: name, target, args: [] };
}

function bind(scope: Scope, variable: string, init: Expr, body: Expr): Expr {
  return {
    kind: 'comprehension',
    position: scope.position,
    range: list(scope, []),
    variable: unusedVariable,
    variable2: undefined,
    accumulator: variable,
    init,
    condition: literal(scope, false),
    step: { kind: 'ident', position: scope.position, name: variable },
    result: body,
  };
}

function loop(
  scope: Scope,
  range: Expr,
  names: readonly string[],
  init: Expr,
  condition: Expr,
  step: Expr,
  result: Expr,
): Expr {
  const [variable, variable2] = names;
  return {
    kind: 'comprehension',
    position: scope.position,
    range,
    variable: variable ?? unusedVariable,
    variable2,
    accumulator: accumulatorName,
    init,
    condition,
    step,
    result,
  };
}
