/**
 * Parses a decimal integer from a label or annotation like Go's strconv.ParseInt; undefined for invalid text and for
 * values that do not fit into `bits`.
 */
export function wholeNumber(text: string | undefined, bits: 32 | 64): bigint | undefined {
  if (text === undefined || !/^[+-]?\d{1,40}$/.test(text)) return undefined;
  const value = BigInt(text.replace(/^\+/, ''));
  return BigInt.asIntN(bits, value) === value ? value : undefined;
}

/** Like `wholeNumber`, for values that need at most 32 bits: replicas, indexes, costs. */
export function smallNumber(text: string | undefined): number | undefined {
  const value = wholeNumber(text, 32);
  return value === undefined ? undefined : Number(value);
}
