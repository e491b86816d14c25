import { scaledValue } from '../../api/intstr.ts';
import { isPodAvailable, isPodReady, isPodScheduled, isPodTerminal, isPodTerminating } from '../../api/pod.ts';
import type { EventText } from '../../client/event-recorder.ts';
import type { DaemonSet, DaemonSetStatus } from '../../generated/types/apps-v1.ts';
import type { Node, Pod } from '../../generated/types/core-v1.ts';
import { byCreation } from '../by-creation.ts';
import { revisionHashLabel } from '../history/revisions.ts';
import { isUpdated, nodeOfDaemonPod, placement } from './daemon-pods.ts';

/** The observed state that all decisions about one DaemonSet are based on. */
export interface DaemonView {
  readonly set: DaemonSet;
  readonly nodes: readonly Node[];
  /** Claimed pods, including those that are being deleted. */
  readonly pods: readonly Pod[];
  readonly hash: string;
  readonly nowMs: number;
}

export interface DaemonPlan {
  /** Names of nodes that need a pod. */
  readonly create: readonly string[];
  readonly remove: readonly Pod[];
  /** The finished pods in `remove`: each gets an event, and its replacement is subject to back-off. */
  readonly finished: readonly Pod[];
}

/** Excludes finished pods that are being deleted, which other controllers handle. */
export function podsByNode(pods: readonly Pod[]): ReadonlyMap<string, readonly Pod[]> {
  const result = new Map<string, Pod[]>();
  for (const pod of pods)
    if (!(isPodTerminal(pod) && isPodTerminating(pod)))
      result.set(nodeOfDaemonPod(pod), [...(result.get(nodeOfDaemonPod(pod)) ?? []), pod]);
  return result;
}

function available(view: DaemonView, pod: Pod): boolean {
  return isPodAvailable(pod, view.set.spec.minReadySeconds ?? 0, view.nowMs);
}

/** Orders the pods of one node: the first one stays. */
function scheduledThenOldest(a: Pod, b: Pod): number {
  return Number(isPodScheduled(b)) - Number(isPodScheduled(a)) || byCreation(a, b);
}

/** Plans one pod on every eligible node and none on the others. Updates are planned by `rollingPlan`. */
export function placementPlan(view: DaemonView): DaemonPlan {
  const byNode = podsByNode(view.pods);
  const create: string[] = [];
  const remove: Pod[] = [];
  const finished: Pod[] = [];
  const known = new Set(view.nodes.map((node) => node.metadata.name ?? ''));
  const surging = surgeCount(view.set, 1) > 0;
  for (const node of view.nodes) {
    const name = node.metadata.name ?? '';
    const present = byNode.get(name) ?? [];
    const alive = present.filter((pod) => !isPodTerminating(pod));
    const { run, stay } = placement(view.set, node);
    if (run && present.length === 0) create.push(name);
    else if (!stay) remove.push(...alive);
    else {
      const running = alive.filter((pod) => !isPodTerminal(pod)).sort(scheduledThenOldest);
      finished.push(...alive.filter(isPodTerminal));
      remove.push(...(surging ? surplusOfSurge(view, running) : running.slice(1)));
      // With maxSurge, the new pod does not wait for the old one to terminate.
      if (surging && run && running.length === 0) create.push(name);
    }
  }
  for (const [name, stranded] of byNode)
    if (!known.has(name)) remove.push(...stranded.filter((pod) => !isPodTerminating(pod) && !isPodScheduled(pod)));
  return { create, remove: [...remove, ...finished], finished };
}

/** Returns the event for a daemon pod that has terminated and is being replaced. */
export function finishedEvent(pod: Pod): EventText {
  const where = `daemon pod ${pod.metadata.namespace ?? ''}/${pod.metadata.name ?? ''} on node ${nodeOfDaemonPod(pod)}`;
  return pod.status?.phase === 'Failed'
    ? { type: 'Warning', reason: 'FailedDaemonPod', message: `Found failed ${where}, will try to kill it` }
    : { type: 'Normal', reason: 'SucceededDaemonPod', message: `Found succeeded ${where}, will try to delete it` };
}

/** Two pods may coexist: a ready old one, and a new one until it is available. */
function surplusOfSurge(view: DaemonView, running: readonly Pod[]): readonly Pod[] {
  const isNew = (pod: Pod): boolean => pod.metadata.labels?.[revisionHashLabel] === view.hash;
  const [updated, ...moreUpdated] = running.filter(isNew);
  const [old, ...moreOld] = running.filter((pod) => !isNew(pod));
  const replaced = updated !== undefined && old !== undefined && (!isPodReady(old) || available(view, updated));
  return [...moreUpdated, ...moreOld, ...(replaced ? [old] : [])];
}

function surgeCount({ spec }: DaemonSet, nodes: number): number {
  const { type = 'RollingUpdate', rollingUpdate } = spec.updateStrategy ?? {};
  return type === 'RollingUpdate' ? (scaledValue(rollingUpdate?.maxSurge ?? 0, nodes, 'up') ?? 0) : 0;
}

/**
 * Plans the next step of an update: old pods that may be deleted now or, with a surge, nodes that get a new pod
 * alongside the old one.
 */
export function rollingPlan(view: DaemonView): DaemonPlan {
  const eligible = new Set(
    view.nodes.filter((node) => placement(view.set, node).run).map((node) => node.metadata.name ?? ''),
  );
  const byNode = podsByNode(view.pods);
  const rows: NodeRow[] = [];
  let crowded = 0;
  for (const name of new Set([...eligible, ...byNode.keys()])) {
    const pods = (byNode.get(name) ?? []).filter((pod) => !isPodTerminating(pod));
    const updated = pods.filter((pod) => isUpdated(view.set, pod, view.hash));
    const old = pods.filter((pod) => !updated.includes(pod));
    // `placementPlan` removes surplus pods first. Until then, the node counts as being updated.
    if (updated.length > 1 || old.length > 1) crowded++;
    else rows.push({ name, eligible: eligible.has(name), updated: updated[0], old: old[0] });
  }
  const surge = surgeCount(view.set, eligible.size);
  if (surge > 0) return surgePlan(view, rows, surge - crowded, eligible.size);
  const share = view.set.spec.updateStrategy?.rollingUpdate?.maxUnavailable ?? 1;
  const unavailable = scaledValue(share, eligible.size, 'up') ?? 1;
  return replacePlan(view, rows, (unavailable === 0 && eligible.size > 0 ? 1 : unavailable) - crowded);
}

interface NodeRow {
  readonly name: string;
  /** The node should run a pod. */
  readonly eligible: boolean;
  readonly updated: Pod | undefined;
  readonly old: Pod | undefined;
}

function replacePlan(view: DaemonView, rows: readonly NodeRow[], unavailableMax: number): DaemonPlan {
  let unavailable = 0;
  const broken: Pod[] = [];
  const candidates: Pod[] = [];
  for (const { updated, old } of rows) {
    if (old === undefined || updated !== undefined) {
      if (updated === undefined || old !== undefined || !available(view, updated)) unavailable++;
    } else if (!available(view, old)) {
      broken.push(old);
      unavailable++;
    } else {
      candidates.push(old);
    }
  }
  return {
    create: [],
    remove: [...broken, ...candidates.slice(0, Math.max(0, unavailableMax - unavailable))],
    finished: [],
  };
}

/**
 * Plans a rolling update with maxSurge:
 *
 *   old available, new missing      create the new pod, up to maxSurge
 *   old unavailable, new missing    create the new pod, regardless of maxSurge
 *   old present, new available      delete the old pod
 *   old on an ineligible node       delete it once enough other pods are available
 */
function surgePlan(view: DaemonView, rows: readonly NodeRow[], surgeMax: number, desired: number): DaemonPlan {
  let [surging, availableCount] = [0, 0];
  const urgent: string[] = [];
  const candidates: string[] = [];
  const remove: Pod[] = [];
  const misplaced: Pod[] = [];
  for (const { name, eligible, updated, old } of rows) {
    const first = old ?? updated;
    const works = first !== undefined && available(view, first);
    if (works) availableCount++;
    if (old === undefined) continue;
    if (updated !== undefined) {
      if (available(view, updated)) remove.push(old);
      else surging++;
    } else if (eligible) (works ? candidates : urgent).push(name);
    else (works ? misplaced : remove).push(old);
  }
  return {
    create: [...urgent, ...candidates.slice(0, Math.max(0, surgeMax - surging))],
    remove: [...remove, ...misplaced.slice(0, Math.max(0, availableCount - desired))],
    finished: [],
  };
}

export function daemonStatus(view: DaemonView): DaemonSetStatus {
  const byNode = podsByNode(view.pods);
  let [desired, current, misscheduled, ready, updated, availableCount] = [0, 0, 0, 0, 0, 0];
  for (const node of view.nodes) {
    const [pod] = [...(byNode.get(node.metadata.name ?? '') ?? [])].sort(scheduledThenOldest);
    if (!placement(view.set, node).run) {
      if (pod !== undefined) misscheduled++;
      continue;
    }
    desired++;
    if (pod === undefined) continue;
    current++;
    if (isPodReady(pod)) ready++;
    if (available(view, pod)) availableCount++;
    if (isUpdated(view.set, pod, view.hash)) updated++;
  }
  const { conditions, collisionCount } = view.set.status ?? {};
  return {
    ...(conditions === undefined ? {} : { conditions }),
    ...(collisionCount === undefined ? {} : { collisionCount }),
    currentNumberScheduled: current,
    numberMisscheduled: misscheduled,
    desiredNumberScheduled: desired,
    numberReady: ready,
    observedGeneration: view.set.metadata.generation,
    updatedNumberScheduled: updated,
    numberAvailable: availableCount,
    numberUnavailable: desired - availableCount,
  };
}
