/** Decides which pods keep running through a rollback, which ones end, and which ones start again. */
import {
  isCriticalPod,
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
import type { NodeInspection } from '../contracts.ts';
import { collections, objectsIn, type ObjectStore, type StoreEntries } from './object-store.ts';
import { configuresItsNetwork, isAddOn, isLabeledToKeepRunning, isNodePlugin, isStatelessAddOn } from './pod-roles.ts';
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
  /** The pods that keep running, as they are now. */
  readonly survivors: PodsByUid;
  /** The pods that start again in their sandboxes, as they are until then. */
  readonly restarting: PodsByUid;
  /** The other pods of the checkpoint, as they will be created. Those that have a node come first. */
  readonly returning: PodsByUid;
  readonly podsToKill: readonly string[];
}

/** Leaves out mirror pods, which follow from the files of their nodes. */
export function podsByUid(entries: StoreEntries): PodsByUid {
  const pods = objectsIn<Persisted<Pod>>(entries, collections.pods).filter((pod) => !isMirrorPod(pod));
  return new Map(pods.map((pod) => [pod.metadata.uid, pod]));
}

/** Returns the pods that start again, in either way. */
export function startingPods({ restarting, returning }: PodPlan): PodsByUid {
  return new Map([...restarting, ...returning]);
}

/** Returns the IDs without the name of the runtime. */
function containerIds({ status }: Pod): readonly string[] {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = status ?? {};
  const statuses = [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
  return statuses.flatMap(({ containerID }) => containerID?.replace(/^.*:\/\//, '') ?? []);
}

/** The node can have a container that the status does not show yet. */
function hasNewContainers(saved: Pod, live: Persisted<Pod>, inspections: readonly NodeInspection[]): boolean {
  const { runningContainers = {} } = inspections.find(({ node }) => node === live.spec.nodeName) ?? {};
  const runningIds = Object.keys(runningContainers).filter((id) => runningContainers[id] === live.metadata.uid);
  const savedIds = containerIds(saved);
  return [...containerIds(live), ...runningIds].some((id) => !savedIds.includes(id));
}

/** An interrupted rollback may have killed them just now. */
function hasLostContainers(pod: Persisted<Pod>, inspections: readonly NodeInspection[]): boolean {
  const inspection = inspections.find(({ node }) => node === pod.spec.nodeName);
  return isPodReady(pod) && inspection?.runningPods.includes(pod.metadata.uid) === false;
}

/** Whether the processes of a pod that is otherwise unchanged have to be replaced. */
function needsNewProcesses(saved: Pod, live: Persisted<Pod>, input: PlanInput): boolean {
  if (!isPodScheduled(saved) || isStatelessAddOn(saved)) return false;
  if (input.restartPods && !isAddOn(saved) && !isLabeledToKeepRunning(saved, input.saved)) return true;
  if (isCriticalPod(saved) && isNodePlugin(saved)) return false;
  // A later process may have read a test's configuration, or have registered itself in objects that now go back.
  return hasNewContainers(saved, live, input.inspections);
}

function canSurvive(saved: Pod, live: Persisted<Pod>, input: PlanInput): boolean {
  const { inspections, previous } = input;
  if (previous?.restarting.has(live.metadata.uid) === true) return false;
  if (isPodTerminating(live) !== isPodTerminating(saved) || !sameTyped(saved.spec, live.spec)) return false;
  if (isPodTerminal(saved) || isPodTerminating(saved)) return true;
  if (isPodTerminal(live) || hasLostContainers(live, inspections)) return false;
  // In a later pass, a pod can be unready only because the rollback has killed a pod that it depends on.
  if (previous === undefined && isPodReady(saved) && !isPodReady(live)) return false;
  return !needsNewProcesses(saved, live, input);
}

/** Returns what a sandbox and its cgroup depend on, and a test can change. */
function sandboxSettings({ spec }: Pod): object {
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  return { node: spec.nodeName, pod: spec.resources, containers: containers.map(({ resources }) => resources) };
}

function canKeepSandbox(saved: Pod, live: Pod): boolean {
  if (![saved, live].every((pod) => isPodScheduled(pod) && isPodActive(pod))) return false;
  return sameTyped(sandboxSettings(saved), sandboxSettings(live)) && !configuresItsNetwork(live);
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
  const returning = new Map<string, Persisted<Pod>>();
  const keepsRunning = (saved: Pod, live: Persisted<Pod>): boolean => {
    if (!isPodTerminal(saved) && withChangedVolume.has(live.metadata.uid)) return false;
    // The scheduler would give a pending pod the place of one that is about to return.
    if (!isPodScheduled(saved) && returning.size > 0) return false;
    if (sparesPlugins && isWorkingPlugin(saved, live)) return true;
    return canSurvive(saved, live, input);
  };
  const savedPods = [...podsByUid(input.saved).values()].filter((pod) => !wasAboutToVanish(pod));
  for (const saved of [...savedPods.filter(isPodScheduled), ...savedPods.filter((pod) => !isPodScheduled(pod))]) {
    const { uid } = saved.metadata;
    const live = livePods.get(uid);
    if (live !== undefined && keepsRunning(saved, live)) {
      survivors.set(uid, live);
    } else if (live !== undefined && input.restartPods && canKeepSandbox(saved, live)) {
      restarting.set(uid, beforeRestart(saved, live));
    } else {
      returning.set(uid, beforeStart(saved));
    }
  }
  const present = new Set([...livePods.keys(), ...input.inspections.flatMap(({ presentPods }) => presentPods)]);
  const podsToKill = [...present].filter((uid) => !survivors.has(uid) && !restarting.has(uid));
  return { survivors, restarting, returning, podsToKill };
}

export function planPods(input: PlanInput): PodPlan {
  if (input.previous === undefined) {
    // The kubelet needs its plugins to remove pods.
    const plan = classifyPods(input, true);
    if (plan.podsToKill.length > 0) return plan;
  }
  return classifyPods(input, false);
}
