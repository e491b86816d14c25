import { controllerOf } from '../../api/meta/accessors.ts';
import { topController } from '../../api/meta/top-controller.ts';
import { isMirrorPod, isPodActive, isPodScheduled, podCondition } from '../../api/pod.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { Snapshot } from '../../embedded/core-types.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { groupBy } from './group.ts';
import type { WaitingPod, Workload } from './outcome.ts';

/** The objects of one moment. */
export class ClusterView {
  readonly #snapshot: Snapshot;
  readonly #byUid = new Map<string, ApiObject>();
  constructor(snapshot: Snapshot) {
    this.#snapshot = snapshot;
    for (const { items } of snapshot.values())
      for (const { object } of items.values()) {
        const found = object as unknown as ApiObject;
        this.#byUid.set(found.metadata.uid ?? '', found);
      }
  }

  /** `resource` as in "deployments.apps". */
  list<T extends ApiObject>(resource: string): readonly T[] {
    const found = [...this.#snapshot.values()].find((row) => row.resource.name === resource);
    return [...(found?.items.values() ?? [])].map(({ object }) => object as unknown as T);
  }

  get objects(): readonly ApiObject[] {
    return [...this.#byUid.values()];
  }

  get(uid: string): ApiObject | undefined {
    return this.#byUid.get(uid);
  }

  /** Pods that a scheduler places: neither static ones nor those that have ended. */
  get pods(): readonly Pod[] {
    return this.list<Pod>('pods').filter((pod) => isPodActive(pod) && !isMirrorPod(pod));
  }
}

/** Looks for owners in all views: some are there only before, some only after a change. */
export function workloadOf(object: ApiObject, views: readonly ClusterView[]): Workload {
  const find = (uid: string | undefined): ApiObject | undefined =>
    uid === undefined ? undefined : views.map((view) => view.get(uid)).find((one) => one !== undefined);
  const top = topController(object, (one) => find(controllerOf(one)?.uid));
  const { namespace = '', name = '' } = top.metadata;
  const owner = controllerOf(top);
  return owner === undefined ? { kind: top.kind, namespace, name } : { kind: owner.kind, namespace, name: owner.name };
}

/** By workload, in the order of their names. */
export function groupByWorkload<T>(
  items: readonly T[],
  ofItem: (item: T) => Workload,
): readonly (readonly [Workload, readonly T[]])[] {
  const groups = groupBy(items, (item) => {
    const { kind, namespace, name } = ofItem(item);
    return `${kind} ${namespace}/${name}`;
  });
  return [...groups].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, group]) => [ofItem(group[0]), group]);
}

/** Pods without a machine that had one, or were not there, before. */
export function newlyWaiting(before: ClusterView, after: ClusterView): readonly WaitingPod[] {
  const waited = new Set(before.pods.filter((pod) => !isPodScheduled(pod)).map(({ metadata }) => metadata.uid));
  return after.pods
    .filter((pod) => !isPodScheduled(pod) && !waited.has(pod.metadata.uid))
    .map((pod) => ({
      workload: workloadOf(pod, [after, before]),
      pod: pod.metadata.name ?? '',
      reason: waitingReason(pod),
    }));
}

function waitingReason(pod: Pod): string {
  const said = podCondition(pod, 'PodScheduled')?.message;
  if (said !== undefined && said !== '') return said;
  const { schedulerName = 'default-scheduler' } = pod.spec;
  return schedulerName === 'default-scheduler'
    ? 'the scheduler has not looked at it'
    : `its scheduler, ${schedulerName}, is not part of this`;
}
