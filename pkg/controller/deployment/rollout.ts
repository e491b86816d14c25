import type { Deployment, ReplicaSet } from '../../generated/types/apps-v1.ts';
import { byCreation } from '../by-creation.ts';
import { smallNumber } from '../integers.ts';
import { desiredAnnotation, maxAnnotation } from './revisions.ts';
import { active, availableOf, desiredReplicas, isRolling, maxSurge, maxUnavailable, replicasOf, sum } from './sizes.ts';

/** The new size of one ReplicaSet. */
export interface Resize {
  readonly set: ReplicaSet;
  readonly to: number;
}

/**
 * Returns the size that the new ReplicaSet may have now: as many replicas as it needs, as long as old and new together
 * do not exceed the desired number plus maxSurge.
 */
export function sizeOfNew(deployment: Deployment, sets: readonly ReplicaSet[], current: number): number {
  const desired = desiredReplicas(deployment);
  if (!isRolling(deployment)) return desired;
  const room = desired + maxSurge(deployment) - sum(sets, replicasOf);
  return room <= 0 ? current : current + Math.min(room, desired - current);
}

/**
 * Plans the next step of a rolling update. Scaling up the new ReplicaSet and scaling down old ones are separate steps,
 * because each depends on the result of the previous one.
 */
export function rollingStep(deployment: Deployment, newSet: ReplicaSet, old: readonly ReplicaSet[]): readonly Resize[] {
  const desired = desiredReplicas(deployment);
  const all = [...old, newSet];
  const size = replicasOf(newSet);
  const target = size > desired ? desired : size === desired ? size : sizeOfNew(deployment, all, size);
  if (target !== size) return [{ set: newSet, to: target }];
  return shrinkOld(deployment, newSet, old);
}

/**
 * Scales down old ReplicaSets: first their unavailable replicas, then available ones as far as maxUnavailable allows,
 * so one set may be resized twice.
 *
 *   desired 10, maxUnavailable 2, maxSurge 3; new 3 (none available yet), old 10 (all available)
 *   13 pods - 8 needed - 3 not yet available = 2 may go  ->  old 8
 */
function shrinkOld(deployment: Deployment, newSet: ReplicaSet, old: readonly ReplicaSet[]): readonly Resize[] {
  if (sum(old, replicasOf) === 0) return [];
  const needed = desiredReplicas(deployment) - maxUnavailable(deployment);
  const pending = replicasOf(newSet) - availableOf(newSet);
  let spare = sum([...old, newSet], replicasOf) - needed - pending;
  if (spare <= 0) return [];
  const sizes = new Map(old.map((set) => [set, replicasOf(set)]));
  const oldest = [...old].sort(byCreation);
  const steps: Resize[] = [];
  const take = (set: ReplicaSet, count: number): void => {
    if (count <= 0) return;
    const to = (sizes.get(set) ?? 0) - count;
    sizes.set(set, to);
    steps.push({ set, to });
  };
  for (const set of oldest) {
    const unhealthy = Math.min(spare, Math.max(0, replicasOf(set) - availableOf(set)));
    take(set, unhealthy);
    spare -= unhealthy;
  }
  let spareAvailable = Math.max(0, sum([...old, newSet], availableOf) - needed);
  for (const set of oldest) {
    const count = Math.min(spareAvailable, sizes.get(set) ?? 0);
    take(set, count);
    spareAvailable -= count;
  }
  return steps;
}

/**
 * Distributes a change of the desired size over the existing ReplicaSets in proportion, without advancing the rollout.
 * Used when a Deployment was scaled during a rollout or is paused.
 */
export function scaleProportionally(
  deployment: Deployment,
  newSet: ReplicaSet | undefined,
  old: readonly ReplicaSet[],
): readonly Resize[] {
  const desired = desiredReplicas(deployment);
  const only = activeOrLatest(newSet, old);
  if (only !== undefined) return replicasOf(only) === desired ? [] : [{ set: only, to: desired }];
  if (isSaturated(deployment, newSet))
    return [...active(old)].sort((a, b) => byCreation(b, a)).map((set) => ({ set, to: 0 }));
  if (!isRolling(deployment)) return [];
  const sets = active([...old, ...(newSet === undefined ? [] : [newSet])]);
  const toAdd = (desired > 0 ? desired + maxSurge(deployment) : 0) - sum(sets, replicasOf);
  const growing = toAdd > 0;
  const sorted = [...sets].sort(
    (a, b) => replicasOf(b) - replicasOf(a) || (growing ? byCreation(b, a) : byCreation(a, b)),
  );
  let added = 0;
  const sizes = sorted.map((set) => {
    const share = toAdd === 0 ? 0 : proportion(set, deployment, toAdd, added);
    added += share;
    return { set, to: replicasOf(set) + share };
  });
  // The largest ReplicaSet takes the remainder that rounding leaves.
  return sizes.map(({ set, to }, index) => ({ set, to: Math.max(0, index === 0 ? to + toAdd - added : to) }));
}

function proportion(set: ReplicaSet, deployment: Deployment, toAdd: number, added: number): number {
  if (replicasOf(set) === 0 || toAdd === added) return 0;
  const fraction = shareOf(set, deployment);
  const left = toAdd - added;
  return toAdd > 0 ? Math.min(fraction, left) : Math.max(fraction, left);
}

function shareOf(set: ReplicaSet, deployment: Deployment): number {
  const desired = desiredReplicas(deployment);
  if (desired === 0) return -replicasOf(set);
  const annotated = smallNumber(set.metadata.annotations?.[maxAnnotation]) ?? 0;
  const before = annotated > 0 ? annotated : (deployment.status?.replicas ?? 0);
  if (before === 0) return 0;
  return Math.round((replicasOf(set) * (desired + maxSurge(deployment))) / before) - replicasOf(set);
}

/**
 * Returns the only ReplicaSet with replicas. When none has replicas, returns the new one or else the newest old one.
 */
function activeOrLatest(newSet: ReplicaSet | undefined, old: readonly ReplicaSet[]): ReplicaSet | undefined {
  const working = active([...old, ...(newSet === undefined ? [] : [newSet])]);
  if (working.length > 1) return undefined;
  return working[0] ?? newSet ?? [...old].sort(byCreation).at(-1);
}

function isSaturated(deployment: Deployment, newSet: ReplicaSet | undefined): boolean {
  if (newSet === undefined) return false;
  const desired = desiredReplicas(deployment);
  return (
    replicasOf(newSet) === desired &&
    smallNumber(newSet.metadata.annotations?.[desiredAnnotation]) === desired &&
    availableOf(newSet) === desired
  );
}

/** Returns whether a ReplicaSet was sized for another number of replicas than the Deployment now wants. */
export function isScalingEvent(deployment: Deployment, sets: readonly ReplicaSet[]): boolean {
  return active(sets).some((set) => {
    const before = smallNumber(set.metadata.annotations?.[desiredAnnotation]);
    return before !== undefined && before !== desiredReplicas(deployment);
  });
}

/** Returns old ReplicaSets beyond the history limit that have no pods left, lowest revision first. */
export function expiredHistory(
  deployment: Deployment,
  old: readonly ReplicaSet[],
  revisionOf: (set: ReplicaSet) => bigint,
): readonly ReplicaSet[] {
  const limit = deployment.spec.revisionHistoryLimit;
  if (limit === undefined || limit === 2 ** 31 - 1) return [];
  const kept = old.filter((set) => set.metadata.deletionTimestamp === undefined);
  const surplus = kept.length - limit;
  if (surplus <= 0) return [];
  return [...kept]
    .sort((a, b) => Number(revisionOf(a) > revisionOf(b)) - Number(revisionOf(a) < revisionOf(b)) || byCreation(a, b))
    .slice(0, surplus)
    .filter(
      (set) =>
        (set.status?.replicas ?? 0) === 0 &&
        replicasOf(set) === 0 &&
        (set.metadata.generation ?? 0) <= (set.status?.observedGeneration ?? 0),
    );
}
