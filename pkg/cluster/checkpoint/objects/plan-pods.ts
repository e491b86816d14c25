/** Decides which pods keep running through a rollback, which ones end, and which ones start again. */
import {
  isCriticalPod,
  isMirrorPod,
  isPodReady,
  isPodScheduled,
  isPodTerminal,
  isPodTerminating,
} from '../../../api/pod.ts';
import { sameTyped } from '../../../base/same-json.ts';
import type { Persisted } from '../../../client/resource.ts';
import type { ContainerStatus, Pod } from '../../../generated/types/core-v1.ts';
import { isKubeletCondition } from '../../../kubelet/pod/conditions.ts';
import type { NodeInspection } from '../contracts.ts';
import { collections, objectsIn, type StoreEntries } from './object-store.ts';
import { listVolumeDirectories } from './pod-volumes.ts';

export type PodsByUid = ReadonlyMap<string, Persisted<Pod>>;

export interface PlanInput {
  readonly saved: StoreEntries;
  readonly live: StoreEntries;
  /** They must be older than `live`, so that a pod without an object is known to have been deleted. */
  readonly inspections: readonly NodeInspection[];
  /** Later, a pod can be unready only because the rollback has killed a pod that it depends on. */
  readonly isFirstPass: boolean;
}

export interface PodPlan {
  /** The pods that keep running, as they are now. */
  readonly survivors: PodsByUid;
  /** The other pods of the checkpoint, as they will be created. */
  readonly returning: PodsByUid;
  readonly podsToKill: readonly string[];
}

/** Leaves out mirror pods, which follow from the files of their nodes. */
export function podsByUid(entries: StoreEntries): PodsByUid {
  const pods = objectsIn<Persisted<Pod>>(entries, collections.pods).filter((pod) => !isMirrorPod(pod));
  return new Map(pods.map((pod) => [pod.metadata.uid, pod]));
}

function countRestarts({ status }: Pod): number {
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  return statuses.reduce((sum, { restartCount }) => sum + restartCount, 0);
}

/** An interrupted rollback may have killed them just now. */
function hasLostContainers(pod: Persisted<Pod>, inspections: readonly NodeInspection[]): boolean {
  const inspection = inspections.find(({ node }) => node === pod.spec.nodeName);
  return isPodReady(pod) && inspection?.runningPods.includes(pod.metadata.uid) === false;
}

function canSurvive(saved: Pod, live: Persisted<Pod>, { inspections, isFirstPass }: PlanInput): boolean {
  if (isPodTerminating(live) !== isPodTerminating(saved) || !sameTyped(saved.spec, live.spec)) return false;
  if (isPodTerminal(saved) || isPodTerminating(saved)) return true;
  if (isPodTerminal(live) || hasLostContainers(live, inspections)) return false;
  if (!isFirstPass) return true;
  if (isPodReady(saved) && !isPodReady(live)) return false;
  // A restarted container may have read the test's configuration. Other pods need the critical ones in order to stop.
  return isCriticalPod(live) || countRestarts(live) <= countRestarts(saved);
}

function asWaiting({ name, image, restartCount }: ContainerStatus): ContainerStatus {
  const state = { waiting: { reason: 'ContainerCreating' } };
  return { name, image, imageID: '', restartCount, ready: false, started: false, state };
}

/** Returns a pod that has been scheduled, but whose containers have yet to start. */
function beforeStart(pod: Persisted<Pod>): Persisted<Pod> {
  const { status = {} } = pod;
  if (isPodTerminal(pod) || !isPodScheduled(pod)) return pod;
  return {
    ...pod,
    status: {
      phase: 'Pending',
      qosClass: status.qosClass,
      conditions: status.conditions?.filter(
        (condition) => condition.type === 'PodScheduled' || !isKubeletCondition(condition),
      ),
      initContainerStatuses: status.initContainerStatuses?.map(asWaiting),
      containerStatuses: status.containerStatuses?.map(asWaiting),
      resourceClaimStatuses: status.resourceClaimStatuses,
      extendedResourceClaimStatus: status.extendedResourceClaimStatus,
    },
  };
}

function findSurvivors(savedPods: PodsByUid, livePods: PodsByUid, input: PlanInput): PodsByUid {
  const changedPaths = new Set(input.inspections.flatMap(({ changedVolumes }) => changedVolumes));
  // A claim of the checkpoint may have got its volume only later.
  const volumes = [input.saved, input.live].flatMap(listVolumeDirectories);
  const withChangedVolume = new Set(volumes.filter(({ path }) => changedPaths.has(path)).flatMap(({ pods }) => pods));
  const survivors = [...livePods].filter(([uid, live]) => {
    const saved = savedPods.get(uid);
    if (saved === undefined || !canSurvive(saved, live, input)) return false;
    return isPodTerminal(saved) || !withChangedVolume.has(uid);
  });
  if (survivors.length === savedPods.size) return new Map(survivors);
  // The scheduler would give a pending pod the place of one that is about to return.
  return new Map(survivors.filter(([, pod]) => isPodScheduled(pod)));
}

/** Such a pod would be deleted again as soon as it was restored. */
function wasAboutToVanish(pod: Pod): boolean {
  return isPodTerminating(pod) && (pod.metadata.finalizers ?? []).length === 0;
}

export function planPods(input: PlanInput): PodPlan {
  const savedPods = new Map([...podsByUid(input.saved)].filter(([, pod]) => !wasAboutToVanish(pod)));
  const livePods = podsByUid(input.live);
  const survivors = findSurvivors(savedPods, livePods, input);
  const returning = [...savedPods].filter(([uid]) => !survivors.has(uid));
  const present = new Set([...livePods.keys(), ...input.inspections.flatMap(({ presentPods }) => presentPods)]);
  return {
    survivors,
    returning: new Map(returning.map(([uid, pod]) => [uid, beforeStart(pod)])),
    podsToKill: [...present].filter((uid) => !survivors.has(uid)),
  };
}
