import { CodedError } from '../../base/errors.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import { checkLabelKey, checkLabelValue } from '../names.ts';
import { compareUtf8 } from '../../base/bytes.ts';
import { quoteAsGo } from '../text.ts';
import { isListed } from '../list-search.ts';

export type LabelOperator = 'in' | 'notin' | '=' | '==' | '!=' | 'exists' | '!' | 'gt' | 'lt';

/** One term of a selector. A selector matches when all its terms do. */
export interface Requirement {
  readonly key: string;
  readonly operator: LabelOperator;
  readonly values: readonly string[];
}

export type Labels = Readonly<Record<string, string>>;

export type SelectorErrorCode = 'syntax' | 'requirement' | 'operator';

/** An invalid selector. The message is upstream's; the API server sends it with status 400. */
export class SelectorError extends CodedError<SelectorErrorCode> {
  override readonly name = 'SelectorError';
}

const emptyLabels: Labels = Object.freeze({});

function labelOf(labels: Labels, key: string): string | undefined {
  return Object.hasOwn(labels, key) ? labels[key] : undefined;
}

function matchesRequirement({ key, operator, values }: Requirement, labels: Labels): boolean {
  const value = labelOf(labels, key);
  switch (operator) {
    case 'in':
    case '=':
    case '==':
      return value !== undefined && isListed(values, value);
    case 'notin':
    case '!=':
      return value === undefined || !isListed(values, value);
    case 'exists':
      return value !== undefined;
    case '!':
      return value === undefined;
    case 'gt':
    case 'lt': {
      const bound = values[0];
      if (value === undefined || bound === undefined || !isInt64(value) || !isInt64(bound)) return false;
      return operator === 'gt' ? BigInt(value) > BigInt(bound) : BigInt(value) < BigInt(bound);
    }
  }
}

/** Reports whether the string is a decimal integer of 64 bits. */
export function isInt64(text: string): boolean {
  return /^[+-]?0*[0-9]{1,19}$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text);
}

/** Reports whether all terms match. Without terms everything matches. */
export function matchesLabels(requirements: readonly Requirement[], labels: Labels | undefined): boolean {
  const own = labels ?? emptyLabels;
  return requirements.every((requirement) => matchesRequirement(requirement, own));
}

/** Converts a map of labels, such as the selector of a Service or a ReplicationController. */
export function requirementsOfMap(map: Labels): readonly Requirement[] {
  return Object.keys(map)
    .sort(compareUtf8)
    .map((key) => ({ key, operator: '=', values: [map[key] ?? ''] }));
}

const objectOperators: Readonly<Record<string, LabelOperator>> = {
  In: 'in',
  NotIn: 'notin',
  Exists: 'exists',
  DoesNotExist: '!',
};

/**
 * Converts a LabelSelector. An absent one gives undefined and matches nothing; an empty one gives no terms and matches
 * everything. Throws SelectorError.
 */
export function requirementsOfSelector(selector: LabelSelector | undefined): readonly Requirement[] | undefined {
  if (selector === undefined || selector === null) return undefined;
  const requirements: Requirement[] = [];
  for (const [key, value] of Object.entries(selector.matchLabels ?? {}))
    requirements.push(checkedRequirement(key, '=', [value]));
  for (const expression of selector.matchExpressions ?? []) {
    const operator = Object.hasOwn(objectOperators, expression.operator)
      ? objectOperators[expression.operator]
      : undefined;
    if (operator === undefined)
      throw new SelectorError('operator', `${quoteAsGo(expression.operator)} is not a valid label selector operator`);
    requirements.push(checkedRequirement(expression.key, operator, expression.values ?? []));
  }
  return requirements.sort((left, right) => compareUtf8(left.key, right.key));
}

/**
 * Caches the selectors of stored objects, which are immutable. Each is matched repeatedly against all pods in its
 * namespace.
 */
const knownRequirements = new WeakMap<LabelSelector, readonly Requirement[]>();

/** Reports whether a LabelSelector matches. An absent one matches nothing. Throws SelectorError. */
export function selectorMatches(selector: LabelSelector | undefined, labels: Labels | undefined): boolean {
  if (selector === undefined || selector === null) return false;
  let requirements = knownRequirements.get(selector);
  if (requirements === undefined) {
    requirements = requirementsOfSelector(selector) ?? [];
    knownRequirements.set(selector, requirements);
  }
  return matchesLabels(requirements, labels);
}

export function isEmptySelector(selector: LabelSelector | undefined): boolean {
  return Object.keys(selector?.matchLabels ?? {}).length === 0 && (selector?.matchExpressions ?? []).length === 0;
}

function problem(field: string, value: string, messages: readonly string[]): readonly string[] {
  return messages.length === 0 ? [] : [`${field}: Invalid value: ${quoteAsGo(value)}: ${messages.join('; ')}`];
}

/** Returns the first error of a label key; `field` is the path shown in the message. */
export function keyProblem(field: string, key: string): string | undefined {
  return problem(field, key, checkLabelKey(key))[0];
}

/**
 * Makes a term after checking its key, its values and their number. Throws SelectorError with upstream's field path.
 */
export function checkedRequirement(key: string, operator: LabelOperator, values: readonly string[]): Requirement {
  const errors = [
    ...problem('key', key, checkLabelKey(key)),
    ...countErrors(operator, values),
    ...values.flatMap((value, index) => problem(`values[${String(index)}][${key}]`, value, checkLabelValue(value))),
  ];
  if (errors.length === 1) throw new SelectorError('requirement', errors[0] ?? '');
  if (errors.length > 1) throw new SelectorError('requirement', `[${errors.join(', ')}]`);
  return { key, operator, values };
}

function countErrors(operator: LabelOperator, values: readonly string[]): readonly string[] {
  const shown = `[${values.map((value) => quoteAsGo(value)).join(',')}]`;
  switch (operator) {
    case 'in':
    case 'notin':
      return values.length === 0
        ? [`values: Invalid value: ${shown}: for 'in', 'notin' operators, values set can't be empty`]
        : [];
    case '=':
    case '==':
    case '!=':
      return values.length === 1
        ? []
        : [`values: Invalid value: ${shown}: exact-match compatibility requires one single value`];
    case 'exists':
    case '!':
      return values.length === 0
        ? []
        : [`values: Invalid value: ${shown}: values set must be empty for exists and does not exist`];
    case 'gt':
    case 'lt': {
      if (values.length !== 1)
        return [`values: Invalid value: ${shown}: for 'Gt', 'Lt' operators, exactly one value is required`];
      return values.flatMap((value, index) =>
        isInt64(value)
          ? []
          : [
              `values[${String(index)}]: Invalid value: ${quoteAsGo(value)}: for 'Gt', 'Lt' operators, the value must be an integer`,
            ],
      );
    }
  }
}

/** Formats a selector: key=value,key in (a,b),key,!key. */
export function formatSelector(requirements: readonly Requirement[]): string {
  return requirements
    .map(({ key, operator, values }) => {
      switch (operator) {
        case 'in':
          return `${key} in (${[...values].sort(compareUtf8).join(',')})`;
        case 'notin':
          return `${key} notin (${[...values].sort(compareUtf8).join(',')})`;
        case '=':
        case '==':
        case '!=':
          return `${key}${operator}${values[0] ?? ''}`;
        case 'exists':
          return key;
        case '!':
          return `!${key}`;
        case 'gt':
          return `${key}>${values[0] ?? ''}`;
        case 'lt':
          return `${key}<${values[0] ?? ''}`;
      }
    })
    .join(',');
}

/** Formats a LabelSelector for tables; <none> for an absent or empty one. */
export function formatLabelSelector(selector: LabelSelector | undefined): string {
  if (selector === undefined || selector === null) return '<none>';
  const text = formatSelector(requirementsOfSelector(selector) ?? []);
  return text === '' ? '<none>' : text;
}

/** Formats a map of labels for tables; <none> when it is empty. */
export function formatLabels(labels: Labels | undefined): string {
  const text = Object.keys(labels ?? {})
    .sort(compareUtf8)
    .map((key) => `${key}=${labels?.[key] ?? ''}`)
    .join(',');
  return text === '' ? '<none>' : text;
}
