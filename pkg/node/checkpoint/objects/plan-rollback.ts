/** Computes the writes of one pass of a rollback. It does no I/O. */
import { must } from '../../../base/assert.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { ApiObject } from '../../../client/resource.ts';
import {
  collections,
  type StoreChange,
  type StoreEntries,
  type StoreEntry,
} from '../../../cluster/checkpoint/stored/object-store.ts';
import { planPods, type PlanInput, type PodPlan } from './plan-pods.ts';
import { WantedObjects } from './wanted-objects.ts';

export interface RollbackPlan extends PodPlan {
  readonly changes: readonly StoreChange[];
  /** Creates the pods that start again. It must follow the removal of their containers. */
  readonly podCreations: readonly StoreChange[];
}

/** No watch of a real cluster sees an update that changes the UID, or that takes a deletion back. */
function needsRecreation(wanted: StoreEntry, live: StoreEntry, { store }: PlanInput): boolean {
  const read = (entry: StoreEntry): ApiObject | undefined =>
    (entry.object ?? store.decrypt?.(entry)) as ApiObject | undefined;
  const wantedMetadata = read(wanted)?.metadata;
  const liveMetadata = read(live)?.metadata;
  // An object that cannot be read may have been replaced.
  if (wantedMetadata === undefined || liveMetadata === undefined) return true;
  return wantedMetadata.uid !== liveMetadata.uid || wantedMetadata.deletionTimestamp !== liveMetadata.deletionTimestamp;
}

/**
 * Objects are created in the order of their ranks, and deleted in the reverse order. An operator therefore finds the
 * built-in objects of a custom resource for as long as it exists, and no object lacks its namespace or its CRD.
 */
function rank({ key }: StoreEntry): number {
  if (key.startsWith(collections.namespaces) || key.startsWith(collections.definitions)) return 0;
  // The key of a custom resource starts with its group, which has a dot.
  return /^[^/]*\./.test(key) ? 2 : 1;
}

/** Returns the update that precedes the deletion of a pod with "--force --grace-period=0". */
function withoutGracePeriod(entry: StoreEntry, nowMs: number): StoreChange {
  const pod = must(entry.object, 'pods are not encrypted');
  const deletionTimestamp = new Date(nowMs).toISOString().replace(/\.\d+Z$/, 'Z');
  const metadata = { ...(pod['metadata'] as JsonObject), deletionTimestamp, deletionGracePeriodSeconds: 0 };
  return { type: 'put', entry: entry.withObject({ ...pod, metadata }) };
}

function planChanges(input: PlanInput, pods: PodPlan, nowMs: number): readonly StoreChange[] {
  const wantedObjects = new WantedObjects(input, pods, nowMs);
  const deletions: StoreEntry[] = [];
  const writes: StoreEntry[] = [];
  for (const key of new Set([...input.live.keys(), ...input.saved.keys()])) {
    const live = input.live.get(key);
    const wanted = wantedObjects.get(key);
    if (live !== undefined && wanted?.equals(live) === true) continue;
    if (live !== undefined && (wanted === undefined || needsRecreation(wanted, live, input))) deletions.push(live);
    if (wanted !== undefined) writes.push(wanted);
  }
  deletions.sort((left, right) => rank(right) - rank(left));
  writes.sort((left, right) => rank(left) - rank(right));
  const deletedPods = deletions.filter(({ key }) => key.startsWith(collections.pods));
  return [
    ...deletedPods.map((entry) => withoutGracePeriod(entry, nowMs)),
    ...deletions.map((entry): StoreChange => ({ type: 'delete', entry })),
    ...writes.map((entry): StoreChange => ({ type: 'put', entry })),
  ];
}

/** Pods that have a node come first, so that the scheduler knows of them when it sees the others. */
function planPodCreations(saved: StoreEntries, { returning }: PodPlan): readonly StoreChange[] {
  return [...returning.values()].map((pod) => {
    const { namespace, name } = pod.metadata;
    const entry = must(saved.get(`${collections.pods}${namespace}/${name}`), 'a returning pod is in the checkpoint');
    return { type: 'put', entry: entry.withObject(pod as JsonObject) };
  });
}

export function planRollback(input: PlanInput, nowMs: number): RollbackPlan {
  const pods = planPods(input);
  return { ...pods, changes: planChanges(input, pods, nowMs), podCreations: planPodCreations(input.saved, pods) };
}
