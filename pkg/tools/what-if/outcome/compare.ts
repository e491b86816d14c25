import { controllerOf } from '../../../api/meta/accessors.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Event, Pod } from '../../../generated/types/core-v1.ts';
import { type ClusterView, groupByWorkload, workloadOf } from './cluster-view.ts';
import type { EndedPod, MovedPod, Outcome, PlacedPod, RefusedPods, Workload } from './outcome.ts';

/** Owner kinds whose built-in controllers run in the simulation. */
const ownControllers = new Set(['ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job', 'ReplicationController', 'Node']);

const nameOf = ({ metadata }: ApiObject): string => metadata.name ?? '';
const byName = (a: Pod, b: Pod): number => (nameOf(a) < nameOf(b) ? -1 : 1);

type Placements = Pick<Outcome, 'moved' | 'added' | 'ended'>;

/**
 * Pairs a workload's deleted pods with its new ones: first by name, for StatefulSets, and then in order. The other pods
 * are interchangeable.
 */
function pair(workload: Workload, gone: readonly Pod[], created: readonly Pod[]): Placements {
  const left = [...created].sort(byName);
  const moved: MovedPod[] = [];
  const ended: EndedPod[] = [];
  const names = new Set(created.map(nameOf));
  const ordered = [...gone].sort((a, b) => Number(names.has(nameOf(b))) - Number(names.has(nameOf(a))) || byName(a, b));
  for (const pod of ordered) {
    const same = left.findIndex((one) => nameOf(one) === nameOf(pod));
    const [next] = left.splice(Math.max(0, same), 1);
    const from = pod.spec.nodeName;
    if (next === undefined) {
      const { kind } = controllerOf(pod) ?? {};
      const isForeign = kind !== undefined && !ownControllers.has(kind);
      ended.push({
        workload,
        pod: nameOf(pod),
        ...(from !== undefined && { node: from }),
        ...(isForeign && { operator: kind }),
      });
      continue;
    }
    const to = next.spec.nodeName;
    moved.push({ workload, pod: nameOf(pod), from: from ?? '', newPod: nameOf(next), ...(to !== undefined && { to }) });
  }
  const added: readonly PlacedPod[] = left.map((pod) => ({
    workload,
    pod: nameOf(pod),
    ...(pod.spec.nodeName !== undefined && { node: pod.spec.nodeName }),
  }));
  return { moved, added, ended };
}

/** Returns the pods that were replaced, added or deleted. DaemonSet pods of deleted nodes are omitted. */
export function comparePods(before: ClusterView, after: ClusterView): Placements {
  const [old, now] = [before.pods, after.pods];
  const [oldUids, uids] = [old, now].map((pods) => new Set(pods.map(({ metadata }) => metadata.uid)));
  const nodes = new Set(after.list('nodes').map(nameOf));
  const isOfGoneNode = (pod: Pod): boolean =>
    controllerOf(pod)?.kind === 'DaemonSet' && !nodes.has(pod.spec.nodeName ?? '');
  const gone = old.filter((pod) => !uids?.has(pod.metadata.uid) && !isOfGoneNode(pod));
  const created = now.filter(({ metadata }) => !oldUids?.has(metadata.uid));
  const groups = groupByWorkload([...gone, ...created], (pod) => workloadOf(pod, [after, before])).map(
    ([workload, pods]) =>
      pair(
        workload,
        pods.filter((pod) => gone.includes(pod)),
        pods.filter((pod) => created.includes(pod)),
      ),
  );
  return {
    moved: groups.flatMap(({ moved }) => moved),
    added: groups.flatMap(({ added }) => added),
    ended: groups.flatMap(({ ended }) => ended),
  };
}

interface Sized extends ApiObject {
  readonly spec?: { readonly replicas?: number };
}

const sizedKinds = ['replicasets.apps', 'statefulsets.apps', 'replicationcontrollers'];

/** Returns the number of replicas that each controller has not created, by UID. */
function missingIn(view: ClusterView): ReadonlyMap<string, readonly [object: Sized, missing: number]> {
  const created = new Map<string, number>();
  for (const pod of view.pods) {
    const { uid = '' } = controllerOf(pod) ?? {};
    created.set(uid, (created.get(uid) ?? 0) + 1);
  }
  return new Map(
    sizedKinds
      .flatMap((resource) => view.list<Sized>(resource))
      .flatMap((object) => {
        const missing = (object.spec?.replicas ?? 1) - (created.get(object.metadata.uid ?? '') ?? 0);
        return missing > 0 ? [[object.metadata.uid ?? '', [object, missing] as const] as const] : [];
      }),
  );
}

/** Returns the workloads that can no longer create pods, with the latest reason, such as a quota or a policy. */
export function refusedPods(before: ClusterView, after: ClusterView, events: readonly Event[]): readonly RefusedPods[] {
  const earlier = missingIn(before);
  return [...missingIn(after)].flatMap(([uid, [object, missing]]) => {
    const isNew = missing > (earlier.get(uid)?.[1] ?? 0);
    const failures = events.filter(
      ({ reason, involvedObject }) => reason === 'FailedCreate' && involvedObject.uid === uid,
    );
    const reason = failures.at(-1)?.message;
    return isNew && reason !== undefined ? [{ workload: workloadOf(object, [after]), missing, reason }] : [];
  });
}
