import { quantityToNumber } from '../../api/quantity.ts';
import { podRequests } from '../../api/resources.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ObjectId } from '../../recording/history/change.ts';

export type PodState = 'ready' | 'starting' | 'stopping' | 'done' | 'failing';

export interface PodView {
  readonly id: ObjectId;
  readonly name: string;
  readonly pod: Pod & ApiObject;
  readonly state: PodState;
  /** Empty until it has a machine. */
  readonly nodeName: string;
  /** What it asks for. */
  readonly requestedCpu: number;
  /** The uid of the object that made it. Empty if nobody did. */
  readonly owner: string;
}

/** Reasons of a waiting container that go away by themselves. */
const onTheWay = new Set(['ContainerCreating', 'PodInitializing']);

const isTrue = (pod: Pod, type: string): boolean =>
  pod.status?.conditions?.some((condition) => condition.type === type && condition.status === 'True') === true;

/** What a person should know of a pod at a glance. `trouble` means that it does not get better by waiting. */
export function podState(pod: Pod): PodState {
  const { status } = pod;
  if (pod.metadata?.deletionTimestamp !== undefined) return 'stopping';
  if (status?.phase === 'Succeeded') return 'done';
  if (status?.phase === 'Failed') return 'failing';
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const waits = containers.flatMap(({ state }) => state?.waiting?.reason ?? []);
  if (waits.some((reason) => !onTheWay.has(reason))) return 'failing';
  const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
  if (scheduled?.status === 'False' && scheduled.reason === 'Unschedulable') return 'failing';
  return isTrue(pod, 'Ready') ? 'ready' : 'starting';
}

/** Objects are never changed, and most pods stay as they are from one moment to the next. */
const known = new WeakMap<Pod, PodView>();

export function podView(id: ObjectId, pod: Pod & ApiObject): PodView {
  const before = known.get(pod);
  if (before !== undefined) return before;
  const cpu = podRequests(pod)['cpu'];
  const seen: PodView = {
    id,
    name: pod.metadata.name ?? '',
    pod,
    state: podState(pod),
    nodeName: pod.spec?.nodeName ?? '',
    requestedCpu: cpu === undefined ? 0 : quantityToNumber(cpu),
    owner: pod.metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid ?? '',
  };
  known.set(pod, seen);
  return seen;
}
