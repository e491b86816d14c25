import { controllerOf } from '../../api/meta/accessors.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import type { AnyInformer } from '../../client/informer.ts';
import type { ApiObject } from '../../client/resource.ts';
import { deployments, replicaSets, replicationControllers, statefulSets } from '../../client/resources.ts';
import type { Scale } from '../../generated/types/autoscaling-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { OwnerReference } from '../../generated/types/meta-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import { scalePath, servedKind } from '../served-kind.ts';

/** A workload controller with a replica count. */
export interface Scaled extends ApiObject {
  readonly spec?: { readonly replicas?: number };
}

interface ScaleOfOwner {
  readonly uid: string | undefined;
  readonly replicas: number;
}

/** Computes the total desired replicas of the controllers that own a set of pods. */
export class ExpectedScale {
  readonly #client: ApiClient;
  readonly #byKind: Readonly<Record<string, AnyInformer>>;
  /** Informers of the built-in controllers. For other kinds, the scale subresource is read each time. */
  readonly informers: readonly AnyInformer[];
  constructor({ client, informers }: ControllerContext) {
    this.#client = client;
    this.#byKind = {
      'apps ReplicaSet': informers.informer(replicaSets),
      'apps Deployment': informers.informer(deployments),
      'apps StatefulSet': informers.informer(statefulSets),
      ' ReplicationController': informers.informer(replicationControllers),
    };
    this.informers = Object.values(this.#byKind);
  }

  /** Returns the sum for all controllers of these pods. Throws when one of them is unknown. */
  async of(pods: readonly Pod[], signal: AbortSignal): Promise<number> {
    const scales = new Map<string | undefined, number>();
    for (const pod of pods) {
      const reference = controllerOf(pod);
      if (reference === undefined || scales.has(reference.uid)) continue;
      const namespace = pod.metadata.namespace ?? '';
      const found = this.#known(reference, namespace) ?? (await this.#served(reference, namespace, signal));
      if (found === undefined) throw new Error(`found no controllers for pod "${pod.metadata.name ?? ''}"`);
      scales.set(found.uid, found.replicas);
    }
    return [...scales.values()].reduce((sum, replicas) => sum + replicas, 0);
  }

  /** A ReplicaSet of a Deployment counts as the Deployment, which may have other ReplicaSets. */
  #known(reference: OwnerReference, namespace: string): ScaleOfOwner | undefined {
    const owner = this.#find(reference, namespace);
    const above = owner === undefined || reference.kind !== 'ReplicaSet' ? undefined : controllerOf(owner);
    const top = above?.kind === 'Deployment' ? this.#find(above, namespace) : owner;
    return top === undefined ? undefined : { uid: top.metadata.uid, replicas: top.spec?.replicas ?? 1 };
  }

  #find({ apiVersion, kind, name, uid }: OwnerReference, namespace: string): Scaled | undefined {
    const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
    const found = this.#byKind[`${group} ${kind}`]?.get(`${namespace}/${name}`);
    return found?.metadata.uid === uid ? found : undefined;
  }

  /** Reads the scale subresource of a custom resource. */
  async #served(reference: OwnerReference, namespace: string, signal: AbortSignal): Promise<ScaleOfOwner | undefined> {
    const { apiVersion, kind, name, uid } = reference;
    const served = await servedKind(this.#client, reference, signal);
    if (served === undefined) throw new Error(`no matches for kind "${kind}" in version "${apiVersion}"`);
    if (!served.scales) throw new Error(`${served.resource} does not implement the scale subresource`);
    const path = scalePath(served, namespace, name);
    const scale = await this.#client.raw<Scale>('GET', path, undefined, { signal }).catch(ignoreCodes('notFound'));
    return scale?.metadata?.uid === uid ? { uid, replicas: scale.spec.replicas ?? 0 } : undefined;
  }
}
