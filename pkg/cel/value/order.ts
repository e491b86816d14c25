import { CelDuration, CelTimestamp, CelUint, type CelValue, Failure } from '../values.ts';
import { compareBytes, compareUtf8 } from '../../base/bytes.ts';

/** Compares two values: negative, zero or positive; undefined when they have no order; a Failure for NaN. */
export function order(left: CelValue, right: CelValue): number | undefined | Failure {
  if (typeof left === 'string') return typeof right === 'string' ? compareUtf8(left, right) : undefined;
  const a = numberOf(left);
  if (a !== undefined) {
    const b = numberOf(right);
    return b === undefined ? undefined : orderNumbers(a, b);
  }
  if (typeof left === 'boolean') return typeof right === 'boolean' ? Number(left) - Number(right) : undefined;
  if (left instanceof CelTimestamp)
    return right instanceof CelTimestamp ? orderNumbers(left.nanos, right.nanos) : undefined;
  if (left instanceof CelDuration)
    return right instanceof CelDuration ? orderNumbers(left.nanos, right.nanos) : undefined;
  if (left instanceof Uint8Array) return right instanceof Uint8Array ? compareBytes(left, right) : undefined;
  return undefined;
}

function numberOf(value: CelValue): bigint | number | undefined {
  if (typeof value === 'bigint' || typeof value === 'number') return value;
  return value instanceof CelUint ? value.value : undefined;
}

/** As in cel-go, an integer is rounded to a double before it is compared with one. */
function orderNumbers(left: bigint | number, right: bigint | number): number | Failure {
  if (typeof left !== typeof right) return orderNumbers(Number(left), Number(right));
  if (left < right) return -1;
  if (left > right) return 1;
  return Number.isNaN(left) || Number.isNaN(right) ? new Failure('NaN values cannot be ordered') : 0;
}
