import type { Runnable } from '../../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { InformerSet } from '../../client/informer-set.ts';
import type { Informer } from '../../client/informer.ts';
import { limitRanges, pods } from '../../client/resources.ts';
import type { LimitRange, Pod } from '../../generated/types/core-v1.ts';
import { containerBounds, type ContainerBounds } from './pod-resources.ts';
import { verticalPodAutoscalers, type VerticalPodAutoscaler } from './types.ts';

/** Keeps only the pod fields that are read here, which are a small part. */
function slim(pod: Pod): Pod {
  const { name, namespace, uid, resourceVersion, ownerReferences, deletionTimestamp } = pod.metadata;
  const { phase, startTime, conditions, containerStatuses } = pod.status;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, uid, resourceVersion, ownerReferences, deletionTimestamp },
    spec: { containers: pod.spec.containers.map(({ name: of, resources }) => ({ name: of, resources })) },
    status: { phase, startTime, conditions, containerStatuses },
  } as Pod;
}

/** The autoscalers, pods and LimitRanges of all namespaces, kept current by one watch each. */
export class ClusterView implements Runnable {
  readonly name = 'cluster view';
  readonly autoscalers: Informer<VerticalPodAutoscaler>;
  readonly #informers: InformerSet;
  readonly #pods: Informer<Pod>;
  readonly #ranges: Informer<LimitRange>;
  constructor(client: ApiClient, deps: ClientDependencies) {
    this.#informers = new InformerSet(client, deps);
    this.autoscalers = this.#informers.informer(verticalPodAutoscalers);
    this.#pods = this.#informers.informer(pods, { transform: slim });
    this.#ranges = this.#informers.informer(limitRanges);
  }

  get synced(): boolean {
    return this.#informers.synced;
  }

  waitForSync(signal: AbortSignal): Promise<void> {
    return this.#informers.waitForSync({ signal });
  }

  run(signal: AbortSignal): Promise<void> {
    return this.#informers.run(signal);
  }

  podsIn(namespace: string): readonly Pod[] {
    return this.#pods.list(namespace);
  }

  boundsIn(namespace: string): ContainerBounds {
    return containerBounds(this.#ranges.list(namespace));
  }
}
