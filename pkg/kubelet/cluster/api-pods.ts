import { isMirrorPod, isStaticPod } from '../../api/pod.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import type { Informer } from '../../client/informer.ts';
import { pods } from '../../client/resources.ts';
import type { Pod, PodStatus } from '../../generated/types/core-v1.ts';
import { isMirrorOf, podKey, podName, podNamespace, podUid } from '../contracts/labels.ts';

/** This node's pods in the API server. Empty until `connect`, and always in standalone mode. */
export class ApiPods {
  readonly #isStandalone: boolean;
  /** Undefined until the kubelet has a certificate, and without an API server. */
  #client: ApiClient | undefined;
  #informer: Informer<Pod> | undefined;
  constructor({ isStandalone }: { readonly isStandalone: boolean }) {
    this.#isStandalone = isStandalone;
  }

  connect(client: ApiClient, informer: Informer<Pod>): void {
    this.#client = client;
    this.#informer = informer;
  }

  /** Undefined until the node has credentials. */
  get client(): ApiClient | undefined {
    return this.#client;
  }
  /**
   * Whether the pods have been listed, or there is no API server. Once true, pods that are not in the list are
   * unwanted.
   */
  get areKnown(): boolean {
    return this.#isStandalone || this.#informer?.synced === true;
  }

  /** Returns the pod's API object. For a static pod, this is the mirror pod of its current manifest. */
  copyOf(pod: Pod): Pod | undefined {
    const found = this.#informer?.get(podKey(pod));
    if (found === undefined) return undefined;
    const isCopy = isMirrorPod(found) ? isStaticPod(pod) && isMirrorOf(found, pod) : podUid(found) === podUid(pod);
    return isCopy ? found : undefined;
  }
  /** Returns the pod's status in the API, for information from before this kubelet started. */
  statusOf(pod: Pod): PodStatus | undefined {
    return this.copyOf(pod)?.status;
  }

  /** Deletes a terminated pod from the API server. Rejects if the API server is unreachable. */
  async deleteNow(pod: Pod): Promise<void> {
    await this.#client
      ?.delete(
        pods,
        { namespace: podNamespace(pod), name: podName(pod) },
        { gracePeriodSeconds: 0, preconditions: { uid: podUid(pod) } },
      )
      .catch(ignoreCodes('notFound', 'conflict'));
  }
}
