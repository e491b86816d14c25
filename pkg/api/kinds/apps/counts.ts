/** Validation of fields that are a number of pods or a percentage. */
import type { IntOrString } from '../../../generated/types/intstr.ts';
import type { FieldError } from '../../behavior.ts';
import { invalid, invalidAll } from '../../field-errors.ts';
import { integerValue, scaledValue } from '../../intstr.ts';
import { checkPercent } from '../../names.ts';

export function countErrors(value: IntOrString, field: string): FieldError[] {
  if (typeof value === 'string') return [...invalidAll(field, value, checkPercent(value))];
  return value < 0 ? [invalid(field, value, 'must be greater than or equal to 0')] : [];
}

/** Reports whether a count is zero. A string that is neither a number nor a percentage counts as zero. */
export function isZeroCount(value: IntOrString | undefined): boolean {
  return value === undefined || (scaledValue(value, 100, 'up') ?? integerValue(value) ?? 0) === 0;
}

export function notOver100Percent(value: IntOrString | undefined, field: string): readonly FieldError[] {
  if (typeof value !== 'string') return [];
  const percent = scaledValue(value, 100, 'down');
  return percent !== undefined && percent > 100 ? [invalid(field, value, 'must not be greater than 100%')] : [];
}

/** Formats a rolling update for messages about an unsupported strategy. */
export function displayRollingUpdate(
  given: { readonly maxUnavailable?: IntOrString | undefined; readonly maxSurge?: IntOrString | undefined } | undefined,
): object | null {
  return given === undefined ? null : { MaxUnavailable: given.maxUnavailable ?? 0, MaxSurge: given.maxSurge ?? 0 };
}
