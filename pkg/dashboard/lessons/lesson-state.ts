import type { ApiObject } from '../../client/resource.ts';
import { objectsOf, type Model } from '../../diagnosis/model/model.ts';
import type { PodView } from '../../diagnosis/model/pod-view.ts';
import type { Workload } from '../../diagnosis/model/workloads.ts';

/** What a check looks at: the cluster as the page shows it, and where the lesson takes place. */
export interface Seen {
  readonly model: Model;
  readonly namespace: string;
  /** The node of the lesson, if it has one. */
  readonly node: string;
  /** What the lesson's `look` printed; empty before it was asked. */
  readonly said: string;
}

/** The objects of the lesson's namespace, by the resource's name: `deployments.apps`. */
export const ownObjects = <T>({ model, namespace }: Seen, resource: string): readonly (T & ApiObject)[] =>
  objectsOf<T>(model.cluster, resource)
    .map(([, object]) => object)
    .filter(({ metadata }) => metadata.namespace === namespace);

export const ownWorkloads = ({ model, namespace }: Seen): readonly Workload[] =>
  model.workloads.filter((workload) => workload.namespace === namespace);

/** The pods of the lesson's namespace, but for those that are on their way out. */
export const ownPods = (seen: Seen): readonly PodView[] =>
  ownWorkloads(seen)
    .flatMap(({ pods }) => pods)
    .filter(({ state }) => state !== 'stopping');

export const podImages = ({ pod }: PodView): readonly string[] =>
  (pod.spec?.containers ?? []).map(({ image }) => image ?? '');

/** Whether a workload has at least so many pods, all of them ready. */
export function runs(seen: Seen, name: string, atLeast = 1): boolean {
  const pods = ownWorkloads(seen)
    .filter((workload) => workload.name === name)
    .flatMap((workload) => workload.pods)
    .filter(({ state }) => state !== 'stopping');
  return pods.length >= atLeast && pods.every(({ state }) => state === 'ready');
}

/** The words of a lesson's `look`, which stands there as one types it. */
export const lookAt = (look: string, { namespace, node }: Pick<Seen, 'namespace' | 'node'>): readonly string[] =>
  look.replaceAll('{namespace}', namespace).replaceAll('{node}', node).split(' ').slice(1);
