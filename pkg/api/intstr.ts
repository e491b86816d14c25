import type { IntOrString } from '../generated/types/intstr.ts';

const percentPattern = /^([0-9]+)%$/;

/**
 * Returns the number itself, or that percentage of `total` with the given rounding; undefined for a string that is not
 * a percentage. Upstream rejects such a string and never stores one.
 */
export function scaledValue(value: IntOrString, total: number, rounding: 'up' | 'down'): number | undefined {
  if (typeof value === 'number') return value;
  const match = percentPattern.exec(value);
  if (match === null) return undefined;
  const share = (Number(match[1]) * total) / 100;
  return rounding === 'up' ? Math.ceil(share) : Math.floor(share);
}

/** Returns an integer, or the integer that a string spells; undefined for any other string, which names a port. */
export function integerValue(value: IntOrString): number | undefined {
  if (typeof value === 'number') return value;
  return /^-?[0-9]+$/.test(value) ? Number(value) : undefined;
}
