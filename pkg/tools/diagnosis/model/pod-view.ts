import { quantityToNumber } from '../../../api/quantity.ts';
import { podRequests } from '../../../api/resources.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { ObjectId } from '../../history/change.ts';

export type PodState = 'ready' | 'starting' | 'stopping' | 'done' | 'failing';

export interface PodView {
  readonly id: ObjectId;
  readonly name: string;
  readonly pod: Pod & ApiObject;
  readonly state: PodState;
  /** Empty until the pod is scheduled. */
  readonly nodeName: string;
  /** The CPU request, in cores. */
  readonly requestedCpu: number;
  /** The UID of the controller, or empty if there is none. */
  readonly owner: string;
}

/** Waiting reasons that are part of a normal start. */
const startingReasons = new Set(['ContainerCreating', 'PodInitializing']);

const isTrue = (pod: Pod, type: string): boolean =>
  pod.status?.conditions?.some((condition) => condition.type === type && condition.status === 'True') === true;

/** Classifies a pod. `failing` means that waiting will not help. */
export function podState(pod: Pod): PodState {
  const { status } = pod;
  if (pod.metadata?.deletionTimestamp !== undefined) return 'stopping';
  if (status?.phase === 'Succeeded') return 'done';
  if (status?.phase === 'Failed') return 'failing';
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const waits = containers.flatMap(({ state }) => state?.waiting?.reason ?? []);
  if (waits.some((reason) => !startingReasons.has(reason))) return 'failing';
  const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
  if (scheduled?.status === 'False' && scheduled.reason === 'Unschedulable') return 'failing';
  return isTrue(pod, 'Ready') ? 'ready' : 'starting';
}

/** Objects are immutable, and most pods do not change between two revisions. */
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
