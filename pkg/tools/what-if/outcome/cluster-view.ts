import { controllerOf } from '../../../api/meta/accessors.ts';
import { topController } from '../../../api/meta/top-controller.ts';
import { isMirrorPod, isPodActive, isPodScheduled, podCondition } from '../../../api/pod.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Snapshot } from '../../../libraries/embedded/core-types.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { WaitingPod, Workload } from './outcome.ts';
import { must } from '../../../base/assert.ts';

/** A read-only view of the objects in a snapshot. */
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

  /** Lists a resource by its qualified name, such as deployments.apps. */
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

  /** All pods except mirror pods and those that have terminated. */
  get pods(): readonly Pod[] {
    return this.list<Pod>('pods').filter((pod) => isPodActive(pod) && !isMirrorPod(pod));
  }
}

/** Returns an object's top-level controller. Searches all views, since an owner may exist only before or after. */
export function workloadOf(object: ApiObject, views: readonly ClusterView[]): Workload {
  const find = (uid: string | undefined): ApiObject | undefined =>
    uid === undefined ? undefined : views.map((view) => view.get(uid)).find((one) => one !== undefined);
  const top = topController(object, (one) => find(controllerOf(one)?.uid));
  const { namespace = '', name = '' } = top.metadata;
  const owner = controllerOf(top);
  return owner === undefined ? { kind: top.kind, namespace, name } : { kind: owner.kind, namespace, name: owner.name };
}

/** Groups items by workload, sorted by name. */
export function groupByWorkload<T>(
  items: readonly T[],
  ofItem: (item: T) => Workload,
): readonly (readonly [Workload, readonly T[]])[] {
  const groups = Map.groupBy(items, (item) => {
    const { kind, namespace, name } = ofItem(item);
    return `${kind} ${namespace}/${name}`;
  });
  return [...groups]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, group]) => [ofItem(must(group[0], 'a group has an item')), group]);
}

/** Returns the unscheduled pods that were not already unscheduled before the change. */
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
  const message = podCondition(pod, 'PodScheduled')?.message;
  if (message !== undefined && message !== '') return message;
  const { schedulerName = 'default-scheduler', resourceClaims = [] } = pod.spec;
  if (schedulerName === 'default-scheduler' && resourceClaims.length > 0) return 'waiting for its ResourceClaims';
  return schedulerName === 'default-scheduler'
    ? 'not yet processed by the scheduler'
    : `its scheduler, ${schedulerName}, is not simulated`;
}
