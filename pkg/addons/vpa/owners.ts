import { controllerOf, splitApiVersion, type MetaObject } from '../../api/meta/accessors.ts';
import { BoundedCache } from '../../base/collections/bounded-cache.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import type { ApiClient, RequestOptions } from '../../client/api-client.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { apiVersionOf, type Resource } from '../../client/resource.ts';
import {
  cronJobs,
  daemonSets,
  deployments,
  jobs,
  replicaSets,
  replicationControllers,
  statefulSets,
} from '../../client/resources.ts';
import type { OwnerReference } from '../../generated/types/meta-v1.ts';
import type { CrossVersionObjectReference } from '../../generated/types/autoscaling-v1.ts';
import type { VerticalPodAutoscaler } from './types.ts';

type Owner = Pick<OwnerReference, 'apiVersion' | 'kind' | 'name'>;

const workloads: readonly Resource[] = [
  deployments,
  statefulSets,
  daemonSets,
  replicaSets,
  replicationControllers,
  jobs,
  cronJobs,
] as readonly Resource[];
/** Kinds that resolve to their owner, if they have one: a ReplicaSet to its Deployment, a Job to its CronJob. */
const ownedKinds = new Set(['ReplicaSet', 'Job']);
const remembered = 10_000;

export function workloadOf({
  apiVersion = '',
  kind,
}: Pick<CrossVersionObjectReference, 'apiVersion' | 'kind'>): Resource | undefined {
  return workloads.find((row) => row.kind === kind && (apiVersion === '' || apiVersionOf(row) === apiVersion));
}

/** Finds a pod's top-level workload, and caches it for each of its owners. */
export class Owners {
  readonly #client: ApiClient;
  readonly #tops = new UntilRollback(() => new BoundedCache<string, Owner>(remembered));
  constructor(client: ApiClient) {
    this.#client = client;
  }

  /** Returns undefined for an object without a controller. */
  async topOf(object: MetaObject, namespace: string, options: RequestOptions): Promise<Owner | undefined> {
    const direct = controllerOf(object);
    if (direct === undefined) return undefined;
    const resource = ownedKinds.has(direct.kind) ? workloadOf(direct) : undefined;
    if (resource === undefined) return direct;
    const known = this.#tops.value.get(direct.uid);
    if (known !== undefined) return known;
    const owner = await readOrUndefined(this.#client.get(resource, { namespace, name: direct.name }, options));
    // If the controller is gone or its name was reused, the reference is all that is known.
    if (owner?.metadata.uid !== direct.uid) return direct;
    const top = controllerOf(owner) ?? direct;
    this.#tops.value.set(direct.uid, top);
    return top;
  }

  /** Returns upstream's message for why a target cannot have recommendations, or undefined. */
  async faultOf(
    { kind, name, apiVersion = '' }: CrossVersionObjectReference,
    namespace: string,
    options: RequestOptions,
  ): Promise<string | undefined> {
    const resource = workloadOf({ kind, apiVersion });
    // Other kinds cannot be checked directly, only through their pods.
    if (resource === undefined) return undefined;
    const found = await readOrUndefined(this.#client.get(resource, { namespace, name }, options));
    if (found === undefined) return `Cannot read targetRef. Reason: ${kind} ${namespace}/${name} does not exist`;
    return controllerOf(found) === undefined
      ? undefined
      : `The target ${kind} ${namespace}/${name} has a parent controller but it should point to a topmost well-known or scalable controller`;
  }
}

/** Returns the autoscaler of a workload: the oldest of those that name it. */
export function autoscalerOf(
  autoscalers: readonly VerticalPodAutoscaler[],
  owner: Owner | undefined,
): VerticalPodAutoscaler | undefined {
  if (owner === undefined) return undefined;
  const age = ({ metadata }: VerticalPodAutoscaler): string => `${metadata.creationTimestamp} ${metadata.name}`;
  return autoscalers
    .filter(({ spec: { targetRef } }) => targetRef !== undefined && isTarget(targetRef, owner))
    .reduce<VerticalPodAutoscaler | undefined>(
      (best, next) => (best === undefined || age(next) < age(best) ? next : best),
      undefined,
    );
}

export function isTarget({ apiVersion = '', kind, name }: CrossVersionObjectReference, owner: Owner): boolean {
  return (
    kind === owner.kind &&
    name === owner.name &&
    (apiVersion === '' || splitApiVersion(apiVersion).group === splitApiVersion(owner.apiVersion).group)
  );
}
