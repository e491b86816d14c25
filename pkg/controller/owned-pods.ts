import type { WorkQueue } from '../base/workqueue.ts';
import { controllerOf } from '../api/meta/accessors.ts';
import { matchesLabels, type Requirement } from '../api/selectors/label-selector.ts';
import type { Informer } from '../client/informer.ts';
import { keyOf, type ApiObject } from '../client/resource.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import type { Expectations } from './expectations.ts';

export interface PodOwners<T extends ApiObject> {
  readonly pods: Informer<Pod>;
  readonly owners: Informer<T>;
  readonly queue: WorkQueue;
  readonly expectations: Expectations;
  readonly selectorOf: (owner: T) => readonly Requirement[];
}

/** Returns the key of the existing object in `owners` that controls the pod; undefined when there is none. */
export function ownerKey<T extends ApiObject>(owners: Informer<T>, pod: Pod): string | undefined {
  const owner = controllerOf(pod);
  if (owner === undefined || owner.kind !== owners.resource.kind) return undefined;
  const key = `${pod.metadata.namespace ?? ''}/${owner.name}`;
  return owners.get(key)?.metadata.uid === owner.uid ? key : undefined;
}

/**
 * Enqueues every owner that is affected by a pod change: the present controller, the previous one, and, for a pod
 * without a controller, all owners that could adopt it. Creations and deletions are reported only to the expectations
 * of the present controller: no controller waits for an orphan.
 */
export function followPods<T extends ApiObject>({ pods, owners, queue, expectations, selectorOf }: PodOwners<T>): void {
  pods.onChange(({ kind, object, previous }) => {
    const key = ownerKey(owners, object);
    const before = previous === undefined ? undefined : ownerKey(owners, previous);
    if (before !== undefined && before !== key) queue.add(before);
    if (key !== undefined) {
      const leaving = object.metadata.deletionTimestamp !== undefined;
      if (kind === 'added' && !leaving) expectations.creationObserved(key);
      if (kind === 'deleted' || leaving) expectations.deletionObserved(key, object.metadata.uid);
      queue.add(key);
    } else if (controllerOf(object) === undefined && kind !== 'deleted') {
      for (const owner of owners.list(object.metadata.namespace)) {
        const selector = selectorOf(owner);
        if (selector.length > 0 && matchesLabels(selector, object.metadata.labels)) queue.add(keyOf(owner));
      }
    }
  });
}
