/** Decides how each pod returns to the checkpoint. */
import {
  isMirrorPod,
  isPodActive,
  isPodReady,
  isPodScheduled,
  isPodTerminal,
  isPodTerminating,
} from '../../../api/pod.ts';
import { sameTyped } from '../../../base/same-json.ts';
import type { Persisted } from '../../../client/resource.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { isKubeletCondition } from '../../../kubelet/pod/conditions.ts';
import { statusBeforeStart } from '../../../kubelet/pod/container-status.ts';
import type { NodeInspection } from '../../../cluster/checkpoint/contracts.ts';
import {
  collections,
  objectsIn,
  type ObjectStore,
  type StoreEntries,
} from '../../../cluster/checkpoint/stored/object-store.ts';
import { configuresItsNetwork, isNodePlugin, keepsRunning } from './pod-roles.ts';
import { findPodsUsing } from './pod-volumes.ts';

export type PodsByUid = ReadonlyMap<string, Persisted<Pod>>;

export interface PlanInput {
  readonly saved: StoreEntries;
  readonly live: StoreEntries;
  /** They must be older than `live`, so that a pod without an object is known to have been deleted. */
  readonly inspections: readonly NodeInspection[];
  readonly store: Pick<ObjectStore, 'decrypt'>;
  readonly restartPods: boolean;
  /** The plan of the previous pass. */
  readonly previous: PodPlan | undefined;
}

export interface PodPlan {
  /** The pods that keep running or have no processes, as they are now. */
  readonly survivors: PodsByUid;
  /** The pods that start again without being deleted, as they are until then. */
  readonly restarting: PodsByUid;
  /** The UIDs of those of them that get new sandboxes. */
  readonly losingSandbox: readonly string[];
  /** The other pods of the checkpoint, as they will be created. Those that have a node come first. */
  readonly returning: PodsByUid;
  readonly podsToKill: readonly string[];
}

/** Leaves out mirror pods, which follow from the files of their nodes. */
export function podsByUid(entries: StoreEntries): PodsByUid {
  const pods = objectsIn<Persisted<Pod>>(entries, collections.pods).filter((pod) => !isMirrorPod(pod));
  return new Map(pods.map((pod) => [pod.metadata.uid, pod]));
}

export function uidsOf(pods: readonly Persisted<Pod>[]): readonly string[] {
  return pods.map(({ metadata }) => metadata.uid);
}

/** Returns the pods that start again, in either way. */
export function startingPods({ restarting, returning }: PodPlan): PodsByUid {
  return new Map([...restarting, ...returning]);
}

/** Whether a test has left the pod as it was, apart from the memory and the files of its containers. */
function isUndisturbed(saved: Pod, live: Persisted<Pod>, { previous }: PlanInput): boolean {
  if (previous?.restarting.has(live.metadata.uid) === true) return false;
  if (isPodTerminating(live) !== isPodTerminating(saved) || !sameTyped(saved.spec, live.spec)) return false;
  if (!isPodActive(saved)) return true;
  // In a later pass, a pod can be unready only because the rollback has killed a pod that it depends on.
  const hasBecomeUnready = previous === undefined && isPodReady(saved) && !isPodReady(live);
  return !isPodTerminal(live) && !hasBecomeUnready;
}

/** Whether a checkpoint shuts the pod down, and each rollback starts it again. */
export function isRestarted(pod: Pod, entries: StoreEntries, restartPods: boolean): boolean {
  return isPodScheduled(pod) && isPodActive(pod) && !keepsRunning(pod, entries, restartPods);
}

/** Returns what a sandbox and its cgroup depend on, and a test can change. */
function sandboxSettings({ spec }: Pod): object {
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  return { node: spec.nodeName, pod: spec.resources, containers: containers.map(({ resources }) => resources) };
}

function canKeepSandbox(live: Persisted<Pod>, { inspections }: PlanInput): boolean {
  const isUnchanged = inspections.some(({ unchangedSandboxes }) => unchangedSandboxes.includes(live.metadata.uid));
  return isUnchanged && !configuresItsNetwork(live);
}

function canRestartInPlace(saved: Pod, live: Pod): boolean {
  if (![saved, live].every((pod) => isPodScheduled(pod) && isPodActive(pod))) return false;
  return sameTyped(sandboxSettings(saved), sandboxSettings(live));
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
      initContainerStatuses: status.initContainerStatuses?.map(statusBeforeStart),
      containerStatuses: status.containerStatuses?.map(statusBeforeStart),
      resourceClaimStatuses: status.resourceClaimStatuses,
      extendedResourceClaimStatus: status.extendedResourceClaimStatus,
    },
  };
}

function beforeRestart(saved: Persisted<Pod>, live: Pod): Persisted<Pod> {
  const { hostIP, hostIPs, podIP, podIPs } = live.status ?? {};
  return { ...saved, status: { ...beforeStart(saved).status, hostIP, hostIPs, podIP, podIPs } };
}

function findPodsWithChangedVolumes(input: PlanInput): ReadonlySet<string> {
  const changedPaths = input.inspections.flatMap(({ changedVolumes }) => changedVolumes);
  // A claim of the checkpoint may have got its volume only later.
  return new Set([input.saved, input.live].flatMap((entries) => findPodsUsing(changedPaths, entries)));
}

/** Such a pod would be deleted again as soon as it was restored. */
function wasAboutToVanish(pod: Pod): boolean {
  return isPodTerminating(pod) && (pod.metadata.finalizers ?? []).length === 0;
}

function isWorkingPlugin(saved: Pod, live: Pod): boolean {
  return isNodePlugin(live) && isPodActive(live) && isPodReady(live) && sameTyped(saved.spec, live.spec);
}

/** `sparesPlugins` leaves the restart of the node's plugins to the next pass. */
function classifyPods(input: PlanInput, sparesPlugins: boolean): PodPlan {
  const livePods = podsByUid(input.live);
  const withChangedVolume = findPodsWithChangedVolumes(input);
  const survivors = new Map<string, Persisted<Pod>>();
  const restarting = new Map<string, Persisted<Pod>>();
  const losingSandbox: string[] = [];
  const returning = new Map<string, Persisted<Pod>>();
  const survives = (saved: Pod, live: Persisted<Pod>): boolean => {
    if (!isPodTerminal(saved) && withChangedVolume.has(live.metadata.uid)) return false;
    // The scheduler would give a pending pod the place of one that is about to return.
    if (!isPodScheduled(saved) && returning.size > 0) return false;
    if (sparesPlugins && isWorkingPlugin(saved, live)) return true;
    return !isRestarted(saved, input.saved, input.restartPods) && isUndisturbed(saved, live, input);
  };
  const savedPods = [...podsByUid(input.saved).values()].filter((pod) => !wasAboutToVanish(pod));
  for (const saved of [...savedPods.filter(isPodScheduled), ...savedPods.filter((pod) => !isPodScheduled(pod))]) {
    const { uid } = saved.metadata;
    const live = livePods.get(uid);
    if (live !== undefined && survives(saved, live)) {
      survivors.set(uid, live);
    } else if (live === undefined || !canRestartInPlace(saved, live)) {
      returning.set(uid, beforeStart(saved));
    } else if (canKeepSandbox(live, input)) {
      restarting.set(uid, beforeRestart(saved, live));
    } else if (isRestarted(saved, input.saved, input.restartPods)) {
      // A deleted pod loses its emptyDir volumes, and would not get them back if its checkpoint were then interrupted.
      restarting.set(uid, beforeStart(saved));
      losingSandbox.push(uid);
    } else {
      returning.set(uid, beforeStart(saved));
    }
  }
  const present = new Set([...livePods.keys(), ...input.inspections.flatMap(({ presentPods }) => presentPods)]);
  const podsToKill = [...present].filter((uid) => !survivors.has(uid) && !restarting.has(uid));
  return { survivors, restarting, losingSandbox, returning, podsToKill };
}

export function planPods(input: PlanInput): PodPlan {
  if (input.previous === undefined) {
    // The kubelet needs its plugins to remove pods and sandboxes.
    const plan = classifyPods(input, true);
    if (plan.podsToKill.length > 0 || plan.losingSandbox.length > 0) return plan;
  }
  return classifyPods(input, false);
}
