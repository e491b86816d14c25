/** The parts of known-differences.ts that a pattern cannot express. */
import { quantityToMilli } from '../../../../pkg/api/quantity.ts';
import { lastOf, type ObservedDifference } from '../difference-patterns.ts';

/** A status omits some counts that are zero. */
const countIn = (answer: string): number => (answer === 'nothing' ? 0 : Number(answer));

const countSteps = (steps: readonly string[], pattern: RegExp): number =>
  steps.filter((step) => pattern.test(step)).length;

/** Returns the largest value that the steps give a field whose default is 1. */
function largestValue(steps: readonly string[], field: string): number {
  const values = steps.join().match(new RegExp(`(?<="${field}":)\\d+`, 'g')) ?? [];
  return Math.max(1, ...values.map(Number));
}

/** Reports whether both answers count existing nodes, and differ by no more than the nodes that had the taint. */
export function differsByTaintedNodes({ upstream, coxswain, steps }: ObservedDifference): boolean {
  const nodes = countSteps(steps, /"do":"create","kind":"Node"/);
  const distance = Math.abs(countIn(upstream) - countIn(coxswain));
  return Math.max(countIn(upstream), countIn(coxswain)) <= nodes && distance <= countSteps(steps, /"taints":\[\{/);
}

/** Reports whether Coxswain's budget has lost a pod, or with its last pod the replicas of a workload. */
export function hasLostPods({ upstream, coxswain, steps }: ObservedDifference): boolean {
  const lost = Number(upstream) - Number(coxswain);
  return lost > 0 && lost <= largestValue(steps, 'replicas');
}

export function isWithinParallelism({ coxswain, steps }: ObservedDifference): boolean {
  return Number(coxswain) <= largestValue(steps, 'parallelism');
}

export function isLowerInCoxswain({ upstream, coxswain }: ObservedDifference): boolean {
  return quantityToMilli(JSON.parse(coxswain) as string) < quantityToMilli(JSON.parse(upstream) as string);
}

/**
 * A foreground deletion checks the dependents of all levels concurrently. So whether an object with several owners sees
 * one of them waiting is a matter of timing, unless it blocks the very object that was deleted.
 */
export function isRaceOfForegroundDeletion({ upstream, coxswain, steps }: ObservedDifference): boolean {
  const target = /"do":"delete".*"target":"([^"]+)".*"Foreground"/.exec(lastOf(steps))?.[1];
  if (target === undefined) return false;
  const blocksTarget = new RegExp(`"blockOwnerDeletion":true[^}]*"name":"${target.replace('$ns', 'NS')}"`);
  return blocksTarget.test(upstream) === blocksTarget.test(coxswain);
}

/** Compares the sides' numbers of changes with each other, because the numbers depend on the speed of the host. */
export function isOnlyUpstreamRestless({ upstream, coxswain }: ObservedDifference): boolean {
  return Number(upstream) > 5 * Number(coxswain);
}

/** Reports whether the last step scaled a workload, and Coxswain's value is the new number of replicas. */
export function hasNewScale({ coxswain, steps }: ObservedDifference): boolean {
  return coxswain === /"body":\{"spec":\{"replicas":(\d+)\}/.exec(lastOf(steps))?.[1];
}

/** Reports whether Coxswain's claim has the owner that the last step, a scale-up or a new policy, asks for. */
export function followsLatestRetentionChange({ difference, upstream, coxswain, steps }: ObservedDifference): boolean {
  const step = lastOf(steps);
  const whenDeleted = /"do":"patch".*"whenDeleted":"(\w+)"/.exec(step)?.[1];
  if (whenDeleted !== undefined) {
    const isOwnedBySet = (owners: string): boolean => owners.includes('"kind":"StatefulSet"');
    return isOwnedBySet(coxswain) === (whenDeleted === 'Delete') && isOwnedBySet(upstream) !== isOwnedBySet(coxswain);
  }
  const ordinal = Number(/data-web-(\d+)/.exec(difference)?.[1]);
  const replicas = Number(/"body":\{"spec":\{"replicas":(\d+)/.exec(step)?.[1]);
  return ordinal < replicas && upstream.includes('"kind":"Pod"') && !coxswain.includes('"kind":"Pod"');
}

/** Reports whether the driver has not acted since the creation of the pod that a Multi-Attach error names. */
export function isStillAttaching({ coxswain, steps }: ObservedDifference): boolean {
  const name = /already used by pod\(s\) (\w+)/.exec(coxswain)?.[1];
  const createdAt = steps.findLastIndex((step) => step.includes(`"do":"create","kind":"Pod","name":"${name}"`));
  return createdAt > steps.findLastIndex((step) => step.includes('"do":"drive"'));
}

export function hasFewerPodsInCoxswain({ upstream, coxswain }: ObservedDifference): boolean {
  const coxswainPods = coxswain.match(/"targetRef":\{[^}]*\}/g) ?? [];
  const upstreamCount = upstream.split('"targetRef"').length - 1;
  return coxswainPods.length < upstreamCount && coxswainPods.every((pod) => upstream.includes(pod));
}
