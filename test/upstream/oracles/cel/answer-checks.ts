/** What known-differences.ts requires of the two answers. A value has the form of `described` in answers.ts. */
import { isDeepStrictEqual } from 'node:util';
import { isJsonObject } from '../../../../pkg/base/json.ts';
import { compile } from '../../../../pkg/cel/compile.ts';
import type { Difference } from '../oracle.ts';
import { environmentOf, selfType, type Input } from './input.ts';

export const isError = (value: unknown): boolean => isDeepStrictEqual(value, { error: true });

export function valueKind(value: unknown): string {
  if (Array.isArray(value)) return 'list';
  if (isJsonObject(value)) return Object.keys(value).join();
  if (value === null) return 'null';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}

/** Where upstream fails, Coxswain's value has nothing to be compared with, but must have the expression's type. */
export function hasCheckedType(value: unknown, difference: Difference): boolean {
  const input = difference.input as Input;
  const { kind } = compile(input.expression, environmentOf(selfType(input))).resultType;
  return kind === 'dyn' || valueKind(value) === (kind === 'object' ? 'map' : kind);
}

/** Pairs of the kind of a Go value and of the CEL value that it stands for. */
const conversions = ['string timestamp', 'string duration', 'string bytes', 'string type', 'int double'];

/**
 * Reports whether upstream's value is Coxswain's without a schema's conversions and escaped names, or without a nested
 * optional. A member that upstream could not convert is an error.
 */
export function isUnconverted(upstream: unknown, coxswain: unknown): boolean {
  if (isDeepStrictEqual(upstream, coxswain)) return true;
  if (conversions.includes(`${valueKind(upstream)} ${valueKind(coxswain)}`)) return true;
  if (typeof upstream !== 'object' || typeof coxswain !== 'object' || upstream === null || coxswain === null)
    return false;
  const [wrapped] = (coxswain as { readonly optional?: readonly unknown[] }).optional ?? [];
  if (valueKind(wrapped) === 'optional' && isUnconverted(upstream, wrapped)) return true;
  const plainName = (name: string): string => name.replace(/__(dash|dot|slash|underscores)__|[\W_]/g, '');
  const members = Object.entries(coxswain);
  const hasCounterpart = ([name, value]: [string, unknown]): boolean =>
    members.some(
      ([otherName, other]) =>
        plainName(name) === plainName(otherName) && (isError(value) || isUnconverted(value, other)),
    );
  return Object.keys(upstream).length === members.length && Object.entries(upstream).every(hasCounterpart);
}

/** Reports whether upstream's list is Coxswain's with some items repeated. */
export function hasDuplicates(upstream: unknown, coxswain: unknown): boolean {
  if (!Array.isArray(upstream) || !Array.isArray(coxswain) || upstream.length <= coxswain.length) return false;
  const distinct = (items: readonly unknown[]): string =>
    [...new Set(items.map((item) => JSON.stringify(item)))].join();
  return distinct(upstream) === distinct(coxswain);
}
