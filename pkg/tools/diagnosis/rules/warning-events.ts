import { isPodReady, podCondition } from '../../../api/pod.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Event, Node, PersistentVolumeClaim, Pod, Service } from '../../../generated/types/core-v1.ts';
import { resourceName, type ObjectId } from '../../history/change.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import { conditionsOf } from '../model/conditions.ts';
import { lastSeen } from '../model/events-about.ts';
import { objectsOf } from '../model/model.ts';
import { ownersOf } from '../model/owners.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { isRecent, summary, text, timeOf, type Context, type Problem } from './problem.ts';

type StoredEvent = Event & ApiObject;

/** Events whose cause another rule reads from the current state, so that they are either duplicates or outdated. */
const covered = [
  /^(ReplicaSet|StatefulSet|DaemonSet|Job) FailedCreate$/,
  /^Job (BackoffLimitExceeded|DeadlineExceeded)$/,
  /^Ingress ((Service|Port|IngressClass)NotFound|DuplicatePath)$/,
  /^HorizontalPodAutoscaler Failed(Get|Compute)/,
];

/**
 * A probe can fail now and then, upstream's kubelet reports InvalidDiskCapacity on every start, and controllers retry
 * after a conflict.
 */
const isRoutine = ({ reason = '', message = '', series, count = series?.count ?? 1 }: Event): boolean =>
  (reason === 'Unhealthy' && count < 3) ||
  reason === 'InvalidDiskCapacity' ||
  reason.startsWith('FailedToUpdateEndpoint') ||
  message.includes('the object has been modified');

/** Reports whether an object's current state supersedes an event about it. */
function isSuperseded(object: ApiObject, event: StoredEvent): boolean {
  const { uid } = event.involvedObject;
  const at = timeOf(lastSeen(event)) ?? 0;
  if (object.metadata.deletionTimestamp !== undefined) return true;
  // The kubelet uses the node's name as its UID in events.
  if (object.kind !== 'Node' && uid !== undefined && uid !== object.metadata.uid) return true;
  switch (object.kind) {
    case 'Pod':
      // Other rules report a pod that is not ready, once it has had time to start.
      return (
        !isPodReady(object as Pod) || (timeOf(podCondition(object as Pod, 'Ready')?.lastTransitionTime) ?? 0) >= at
      );
    case 'Node':
      return (
        (object as Node).status?.conditions?.some(
          ({ type, lastTransitionTime }) => type === 'Ready' && (timeOf(lastTransitionTime) ?? 0) >= at,
        ) === true
      );
    case 'PersistentVolumeClaim':
      return (
        (object as PersistentVolumeClaim).status?.phase === 'Bound' && /Provision|Binding/.test(event.reason ?? '')
      );
    case 'Service':
      return (
        event.reason === 'SyncLoadBalancerFailed' &&
        ((object as Service).status?.loadBalancer?.ingress ?? []).length > 0
      );
    default:
      return (
        covered.some((pattern) => pattern.test(`${object.kind} ${event.reason}`)) ||
        conditionsOf(object).some(
          ({ type, status, lastTransitionTime }) =>
            type === 'Ready' && status === 'True' && (timeOf(lastTransitionTime) ?? 0) >= at,
        )
      );
  }
}

interface Subject {
  readonly id: ObjectId;
  /** True if the object would be in the cluster state if it existed. */
  readonly isListed: boolean;
}

function subjectOf({ involvedObject }: Event, { unlisted }: Context): Subject {
  const { kind = '', apiVersion, namespace = '', name = '' } = involvedObject;
  const group = /^(.+)\//.exec(apiVersion ?? '')?.[1] ?? '';
  const watched = watchedResources.find((one) => one.kind === kind && (!apiVersion || one.group === group));
  const plural = `${kind
    .toLowerCase()
    .replace(/([^aeiou])y$/, '$1ie')
    .replace(/s$/, 'se')}s`;
  const resource = resourceName(watched ?? { plural, group });
  return {
    id: `${resource}/${watched?.namespaced === false ? '' : namespace}/${name}`,
    isListed: watched !== undefined && !unlisted.has(resource),
  };
}

function eventProblem(event: StoredEvent, id: ObjectId, workload: ObjectId): Problem {
  const { involvedObject, metadata, message = '', series, count = series?.count ?? 1 } = event;
  const { kind = '', name = '', fieldPath = '' } = involvedObject;
  const reason = event.reason || 'Warning';
  const selector = `involvedObject.kind=${kind},involvedObject.name=${name}`;
  return {
    key: `event/${reason}/${workload}`,
    workload,
    ...(id.startsWith('pods/') && { pod: id, container: /\{(.+)\}$/.exec(fieldPath)?.[1] }),
    evidence: [id],
    ...summary(reason, `Warning event for ${kind} ${name}`, `${kind} ${name}의 Warning 이벤트`),
    severity: 'warning',
    reasoning: text(
      `It was last reported within ten minutes. Occurrences: ${count}.`,
      `최근 10분 안에 보고되었습니다. 발생 횟수: ${count}.`,
    ),
    nextStep: kubectlCommand({
      verb: 'get events',
      operands: [],
      flags: { 'field-selector': selector },
      namespace: metadata.namespace,
    }),
    message,
    since: timeOf(event.firstTimestamp ?? event.eventTime),
  };
}

/** The general rule for all objects: reports each recent Warning event that none of the `known` problems explains. */
export function warningEvents(context: Context, known: readonly Problem[]): readonly Problem[] {
  const { cluster } = context;
  const explained = new Set(known.flatMap(({ workload, evidence }) => [workload, ...evidence]));
  const { places } = ownersOf(cluster);
  const problems = new Map<string, Problem>();
  const events = objectsOf<Event>(cluster, 'events')
    .map(([, event]) => event)
    .filter((event) => event.type === 'Warning' && isRecent(context, timeOf(lastSeen(event))) && !isRoutine(event))
    .sort((a, b) => lastSeen(a).localeCompare(lastSeen(b)));
  for (const event of events) {
    const { id, isListed } = subjectOf(event, context);
    const object = cluster.get(id);
    if (object === undefined ? isListed : isSuperseded(object, event)) continue;
    const owner = object?.metadata.ownerReferences?.find(({ controller }) => controller === true);
    const workload = places.get(owner?.uid ?? '')?.top ?? id;
    if (explained.has(id) || explained.has(workload)) continue;
    const problem = eventProblem(event, id, workload);
    problems.set(problem.key, problem);
  }
  return [...problems.values()];
}
