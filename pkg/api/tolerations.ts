import type { Taint, Toleration } from '../generated/types/core-v1.ts';

/**
 * Reports whether a toleration matches a taint: the effect is the same or not given, the key is the same or (with
 * Exists) not given, and the operator accepts the value.
 */
export function toleratesTaint(toleration: Toleration, taint: Taint): boolean {
  const { effect = '', key = '', operator = 'Equal', value = '' } = toleration;
  if (effect !== '' && effect !== taint.effect) return false;
  if (key !== '' && key !== taint.key) return false;
  const taintValue = taint.value ?? '';
  if (operator === 'Exists') return true;
  if (operator === 'Lt' || operator === 'Gt') return compareIntegers(operator, taintValue, value);
  // An empty operator means Equal. Validation rejects an empty key with Equal.
  return (operator === 'Equal' || (operator as string) === '') && value === taintValue;
}

function compareIntegers(operator: 'Lt' | 'Gt', taintValue: string, value: string): boolean {
  const integer = /^-?[0-9]+$/;
  if (!integer.test(taintValue) || !integer.test(value)) return false;
  const difference = BigInt(taintValue) - BigInt(value);
  return operator === 'Lt' ? difference < 0n : difference > 0n;
}

/** Finds the first toleration that matches the taint. */
export function findToleration(tolerations: readonly Toleration[] | undefined, taint: Taint): Toleration | undefined {
  return tolerations?.find((toleration) => toleratesTaint(toleration, taint));
}

/** Finds the first taint with one of these effects that no toleration matches; undefined when the pod may run there. */
export function findUntoleratedTaint(
  taints: readonly Taint[] | undefined,
  tolerations: readonly Toleration[] | undefined,
  effects: readonly string[] = ['NoSchedule', 'NoExecute'],
): Taint | undefined {
  return taints?.find((taint) => effects.includes(taint.effect) && findToleration(tolerations, taint) === undefined);
}

/** Reports whether two taints have the same key and effect, which identify a taint on a node. */
export function sameTaint(left: Taint, right: Taint): boolean {
  return left.key === right.key && left.effect === right.effect;
}
