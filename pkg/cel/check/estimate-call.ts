import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { listCost, patternFactor, selectorCost, textFactor } from '../evaluate/call-cost.ts';
import type { Expr } from '../syntax/ast.ts';
import type { CelType } from '../types.ts';
import { type Bounds, exactly, plus, scale, span, times, unbounded, unknownSize } from './bounds.ts';

/** The longest pattern and the longest name of all named formats. */
const namedFormatPatternMax = 128;
const namedFormatNameMax = 64;

/** The type and size of an operand. */
export interface CallNode {
  readonly expr: Expr;
  readonly type: CelType;
  readonly size: Bounds | undefined;
  /** The declared size of a list's elements. */
  readonly elementSize: Bounds | undefined;
}

export interface CallInput {
  readonly functionName: string;
  readonly overloadId: string;
  readonly target: CallNode | undefined;
  readonly args: readonly CallNode[];
  readonly argCosts: readonly Bounds[];
  readonly version: KubernetesVersion;
}

export interface CallEstimate {
  readonly cost: Bounds;
  readonly size?: Bounds | undefined;
  /** The size of the elements, if the result is a list. */
  readonly elementSize?: Bounds | undefined;
}

type Rule = (question: CallInput) => CallEstimate | undefined;

function sizeOf(node: CallNode | undefined): Bounds {
  return node?.size ?? unknownSize;
}

/** Estimates a call and its arguments; the caller adds the cost of the target. */
export function estimateCall(question: CallInput): CallEstimate {
  const rule =
    overloadRules[question.overloadId] ?? sortRule(question.overloadId) ?? functionRules[question.functionName];
  const response: StandardEstimate = rule?.(question) ?? standardCall(question);
  return response.includesArguments === true
    ? response
    : { ...response, cost: plus(response.cost, ...question.argCosts) };
}

const fixed =
  (units: number): Rule =>
  () => ({ cost: exactly(units) });

/** For functions that read a string `passes` times and return one that is no longer. */
const readTarget =
  (passes: number): Rule =>
  ({ target }) =>
    target === undefined ? undefined : { cost: scale(sizeOf(target), passes * textFactor), size: sizeOf(target) };

const readArgument =
  (passes: number): Rule =>
  ({ args }) => ({ cost: scale(sizeOf(args[0]), passes * textFactor) });

const matchRule: Rule = ({ target, args }) => {
  if (target === undefined || args.length === 0) return undefined;
  const text = scale(plus(sizeOf(target), exactly(1)), textFactor);
  return { cost: times(text, scale(sizeOf(args[0]), patternFactor)), size: { min: 0, max: sizeOf(target).max } };
};

const overElements: Rule = ({ target }) => {
  if (target === undefined) return undefined;
  if (target.type.kind !== 'list') return { cost: scale(sizeOf(target), textFactor) };
  const isText = target.type.element.kind === 'string' || target.type.element.kind === 'bytes';
  const each = isText ? plus(exactly(1), scale(target.elementSize ?? unknownSize, textFactor)) : exactly(1);
  return { cost: times(sizeOf(target), each) };
};

const replaceRule: Rule = ({ target, args }) => {
  if (target === undefined || args.length < 2) return undefined;
  const text = sizeOf(target);
  const [from, to] = [sizeOf(args[0]), sizeOf(args[1])];
  const size = {
    min: replacedSize(text.min, from.max, to.min, from.max <= to.min),
    max: replacedSize(text.max, from.min, to.max, to.max <= from.min),
  };
  return { cost: scale(text, 2 * textFactor), size };
};

/**
 * Returns the length after replacing every occurrence. `keeps`: replacements do not make the text longer (or shorter).
 */
function replacedSize(length: number, from: number, to: number, keeps: boolean): number {
  if (from === 0) return Math.min(unbounded, (length + 1) * to + length);
  return keeps ? length : Math.min(unbounded, Math.ceil(length / from) * to);
}

const splitRule: Rule = ({ target, args }) => {
  if (target === undefined) return undefined;
  const limit = args[1]?.expr;
  const max = limit?.kind === 'literal' && typeof limit.value === 'bigint' ? Number(limit.value) : sizeOf(target).max;
  return { cost: scale(sizeOf(target), 2 * textFactor), size: { min: 0, max: max < 0 ? unbounded : max } };
};

/** For functions that return parts of a string. Before 1.38, the length of a part is unknown. */
const withBoundedParts =
  (rule: Rule): Rule =>
  (call) => {
    const estimate = rule(call);
    if (estimate === undefined || !isAtLeast(call.version, '1.38')) return estimate;
    return { ...estimate, elementSize: { min: 0, max: sizeOf(call.target).max } };
  };

/** From 1.38, a part of a URL is at most `growth` times as long as the URL. Before, its length is unknown. */
const urlPart =
  (growth: number): Rule =>
  ({ target, version }) =>
    isAtLeast(version, '1.38') ? { cost: exactly(1), size: times(sizeOf(target), { min: 1, max: growth }) } : undefined;

const joinRule: Rule = ({ target, args }) => {
  if (target === undefined) return undefined;
  const count = sizeOf(target);
  let size = target.type.kind === 'list' ? times(count, target.elementSize ?? unknownSize) : exactly(0);
  if (args.length > 0)
    size = plus(size, times(sizeOf(args[0]), { min: Math.max(0, count.min - 1), max: Math.max(0, count.max - 1) }));
  return { cost: scale(size, textFactor), size };
};

const addressBytes: Bounds = { min: 4, max: 16 };

const containsRule =
  (parsed: string, network: boolean): Rule =>
  ({ overloadId, target, args }) => {
    if (target === undefined) return undefined;
    const compared = scale(plus(addressBytes, addressBytes), textFactor);
    const masked = network ? plus(scale(addressBytes, textFactor), exactly(1)) : exactly(0);
    return { cost: plus(compared, masked, overloadId === parsed ? scale(sizeOf(args[0]), textFactor) : exactly(0)) };
  };

const ipRule: Rule = ({ args }) => ({ cost: args.length === 0 ? exactly(1) : scale(sizeOf(args[0]), textFactor) });

const validateRule: Rule = ({ args }) => ({
  cost: scale(scale(sizeOf(args[0]), textFactor), namedFormatPatternMax * patternFactor),
});

const selectorRule: Rule = ({ args }) => ({
  cost: { min: selectorCost(sizeOf(args[0]).min), max: Math.min(unbounded, selectorCost(sizeOf(args[0]).max)) },
});

const oneUnitTypes = new Set([
  'net.IP',
  'net.CIDR',
  'kubernetes.Quantity',
  'kubernetes.Semver',
  'kubernetes.authorization.Authorizer',
  'kubernetes.authorization.PathCheck',
  'kubernetes.authorization.GroupCheck',
  'kubernetes.authorization.ResourceCheck',
  'kubernetes.authorization.Decision',
]);

/** For equality of library values; undefined leaves it to the standard rule. */
const equalsRule: Rule = ({ args: [left, right] }) => {
  if (left?.type.kind !== 'opaque' || right?.type.kind !== 'opaque' || left.type.name !== right.type.name)
    return undefined;
  if (oneUnitTypes.has(left.type.name)) return { cost: exactly(1) };
  if (left.type.name === 'kubernetes.NamedFormat')
    return { cost: scale({ min: 1, max: namedFormatNameMax }, textFactor) };
  if (left.type.name !== 'kubernetes.URL') return undefined;
  return { cost: scale({ min: 1, max: right.size?.max ?? 1 }, textFactor) };
};

function allocate(factor: number, size: Bounds): CallEstimate {
  return { cost: plus(scale(size, factor), exactly(1), exactly(listCost)), size };
}

function literalInt(node: CallNode | undefined, otherwise: number): number {
  return node?.expr.kind === 'literal' && typeof node.expr.value === 'bigint'
    ? Math.max(0, Number(node.expr.value))
    : otherwise;
}

const setsRule =
  (factor: number): Rule =>
  ({ args }) => ({ cost: plus(scale(times(sizeOf(args[0]), sizeOf(args[1])), factor), exactly(1)) });

const overloadRules: Readonly<Record<string, Rule | undefined>> = Object.assign(Object.create(null) as object, {
  list_slice: ({ target, args }) => {
    const size = literalInt(args[1], sizeOf(target).max) - literalInt(args[0], 0);
    // Upstream subtracts unsigned numbers.
    return allocate(1, exactly(size < 0 ? unbounded : size));
  },
  lists_range: ({ args }) => allocate(1, exactly(literalInt(args[0], unbounded))),
  list_reverse: ({ target }) => allocate(1, sizeOf(target)),
  list_flatten: ({ target }) => allocate(1, sizeOf(target)),
  list_flatten_int: ({ target, args }) => allocate(literalInt(args[0], unbounded), sizeOf(target)),
  list_distinct: ({ target }) => allocate(2, times(sizeOf(target), sizeOf(target))),
  list_sets_contains_list: setsRule(1),
  list_sets_intersects_list: setsRule(1),
  list_sets_equivalent_list: setsRule(2),
} satisfies Record<string, Rule>);

function sortRule(overloadId: string): Rule | undefined {
  const match = /^list_(\w+)_(sort|sortByAssociatedKeys)$/.exec(overloadId);
  if (match === null) return undefined;
  const factor = match[1] === 'string' || match[1] === 'bytes' ? 2 + textFactor : 2;
  return ({ target, args }) => {
    const size = sizeOf(match[2] === 'sort' ? target : args[0]);
    return allocate(factor, times(size, size));
  };
}

const nominal = fixed(1);
const functionRules: Readonly<Record<string, Rule | undefined>> = Object.assign(Object.create(null) as object, {
  check: fixed(350_000),
  fieldSelector: selectorRule,
  labelSelector: selectorRule,
  isSorted: overElements,
  sum: overElements,
  max: overElements,
  min: overElements,
  indexOf: overElements,
  // A target of type dyn can be a list.
  includes: (call) =>
    call.target === undefined || call.target.type.kind === 'list' ? overElements(call) : { cost: sizeOf(call.target) },
  lastIndexOf: overElements,
  url: ({ args }) => ({ cost: scale(sizeOf(args[0]), textFactor), size: sizeOf(args[0]) }),
  getScheme: urlPart(1),
  getHost: urlPart(1),
  getHostname: urlPart(1),
  getPort: urlPart(1),
  // Each byte can become an escape sequence, such as %20.
  getEscapedPath: urlPart(3),
  getQuery: urlPart(1),
  'jsonpatch.escapeKey': ({ args }) => ({ cost: scale(sizeOf(args[0]), textFactor), size: sizeOf(args[0]) }),
  lowerAscii: readTarget(1),
  upperAscii: readTarget(1),
  substring: readTarget(1),
  trim: readTarget(1),
  replace: replaceRule,
  split: withBoundedParts(splitRule),
  join: joinRule,
  find: matchRule,
  findAll: withBoundedParts(matchRule),
  cidr: readArgument(1),
  isIP: readArgument(1),
  isCIDR: readArgument(1),
  ip: ipRule,
  'ip.isCanonical': readArgument(2),
  quantity: readArgument(1),
  isQuantity: readArgument(1),
  semver: readArgument(1),
  isSemver: readArgument(1),
  containsIP: containsRule('cidr_contains_ip_string', false),
  containsCIDR: containsRule('cidr_contains_cidr_string', true),
  validate: validateRule,
  'format.named': nominal,
  '_==_': equalsRule,
} satisfies Record<string, Rule>);

interface StandardEstimate extends CallEstimate {
  /** The cost includes that of the arguments. */
  readonly includesArguments?: true;
}

/** Estimates calls of the language's own functions, which have no entry in the tables above. */
function standardCall({ overloadId, target, args, argCosts }: CallInput): StandardEstimate {
  const [first, second] = args;
  const [firstCost = exactly(0), secondCost = exactly(0), thirdCost = exactly(0)] = argCosts;
  switch (overloadId) {
    case 'string_to_bytes':
      return {
        cost: scale(sizeOf(first), textFactor),
        size: { min: sizeOf(first).min, max: Math.min(unbounded, sizeOf(first).max * 4) },
      };
    case 'bytes_to_string':
      return {
        cost: scale(sizeOf(first), textFactor),
        size: { min: Math.floor(sizeOf(first).min / 4), max: sizeOf(first).max },
      };
    case 'string_format':
      return { cost: scale(sizeOf(target), textFactor) };
    case 'strings_quote':
      return {
        cost: scale(sizeOf(first), textFactor),
        size: { min: sizeOf(first).min + 2, max: Math.min(unbounded, sizeOf(first).max * 2 + 2) },
      };
    case 'starts_with_string':
    case 'ends_with_string':
      return { cost: scale(sizeOf(first), textFactor) };
    case 'in_list':
      return { cost: sizeOf(second) };
    case 'matches_string':
      return { cost: times(scale(plus(sizeOf(target), exactly(1)), textFactor), scale(sizeOf(first), patternFactor)) };
    case 'contains_string':
      return { cost: times(scale(sizeOf(target), textFactor), scale(sizeOf(first), textFactor)) };
    case 'logical_or':
    case 'logical_and':
      return { includesArguments: true, cost: { min: firstCost.min, max: plus(firstCost, secondCost).max } };
    case 'conditional':
      return {
        includesArguments: true,
        cost: plus(firstCost, span(secondCost, thirdCost)),
        size: span(sizeOf(second), sizeOf(args[2])),
      };
    case 'add_list':
      return { cost: exactly(1), size: plus(sizeOf(first), sizeOf(second)) };
    case 'add_string':
    case 'add_bytes':
      return {
        cost: scale(plus(sizeOf(first), sizeOf(second)), textFactor),
        size: plus(sizeOf(first), sizeOf(second)),
      };
    default:
      return { cost: isComparison(overloadId) ? comparisonCost(first, second) : exactly(1) };
  }
}

function isComparison(overloadId: string): boolean {
  return (
    overloadId === 'equals' ||
    overloadId === 'not_equals' ||
    /^(less|greater)(_equals)?_(string|bytes)$/.test(overloadId)
  );
}

function comparisonCost(left: CallNode | undefined, right: CallNode | undefined): Bounds {
  const max = Math.min(sizeOf(left).max, sizeOf(right).max);
  return scale({ min: max > 0 ? 1 : 0, max }, textFactor);
}
