import type { ApiObject } from '../../../client/resource.ts';
import { objectsOf, type Model } from '../../diagnosis/model/model.ts';
import type { PodView } from '../../diagnosis/model/pod-view.ts';
import type { Workload } from '../../diagnosis/model/workloads.ts';
import type { Deployment } from '../../../generated/types/apps-v1.ts';
import { isOutdated } from '../model/pod-marks.ts';

/** The input of a lesson's check. */
export interface LessonState {
  readonly model: Model;
  readonly namespace: string;
  /** The lesson's node, or empty. */
  readonly node: string;
  /** The output of the lesson's queries. Empty until they have run. */
  readonly outputs: readonly string[];
}

/** Returns the objects of a resource, such as `deployments.apps`, in the lesson's namespace. */
export const lessonObjects = <T>({ model, namespace }: LessonState, resource: string): readonly (T & ApiObject)[] =>
  objectsOf<T>(model.cluster, resource)
    .map(([, object]) => object)
    .filter(({ metadata }) => metadata.namespace === namespace);

export const lessonWorkloads = ({ model, namespace }: LessonState): readonly Workload[] =>
  model.workloads.filter((workload) => workload.namespace === namespace);

const activePods = (workloads: readonly Workload[]): readonly PodView[] =>
  workloads.flatMap(({ pods }) => pods).filter(({ state }) => state !== 'stopping');

/** Returns the pods in the lesson's namespace that are not terminating. */
export const lessonPods = (state: LessonState): readonly PodView[] => activePods(lessonWorkloads(state));

/** Returns the pods of a workload that are not terminating. */
export const podsOf = (state: LessonState, name: string): readonly PodView[] =>
  activePods(lessonWorkloads(state).filter((workload) => workload.name === name));

/** Reports whether a workload's pods are those that its spec asks for, so that its controller will not replace them. */
function isRolledOut(workload: Workload): boolean {
  if (workload.kind === 'Pod') return true;
  const { metadata, spec, status } = workload.object as Deployment;
  const pods = activePods([workload]);
  // A paused Deployment counts no pod as updated once its template has changed.
  const isUpdated = workload.kind !== 'Deployment' || (status?.updatedReplicas ?? 0) === spec?.replicas;
  return (
    status?.observedGeneration === metadata?.generation &&
    isUpdated &&
    pods.length === workload.wanted &&
    !workload.pods.some((pod) => pod.state !== 'stopping' && isOutdated(workload, pod))
  );
}

/** Reports whether a workload has finished its rollout with at least `count` pods, all of which are ready. */
export function isReady(state: LessonState, name: string, count = 1): boolean {
  const workloads = lessonWorkloads(state).filter((workload) => workload.name === name);
  const pods = activePods(workloads);
  return pods.length >= count && pods.every((pod) => pod.state === 'ready') && workloads.every(isRolledOut);
}

/** Returns the arguments of each of a lesson's queries. */
export const queryArguments = (
  queries: readonly string[] = [],
  { namespace, node }: Pick<LessonState, 'namespace' | 'node'>,
): readonly (readonly string[])[] =>
  queries.map((query) => query.replaceAll('{namespace}', namespace).replaceAll('{node}', node).split(' ').slice(1));
