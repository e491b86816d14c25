import { sleep } from '../../base/clock.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { aborted } from '../../base/signals.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { hasCode } from '../../client/client-error.ts';
import type { Informer } from '../../client/informer.ts';
import { pods } from '../../client/resources.ts';
import type { Node, Pod } from '../../generated/types/core-v1.ts';
import { isStarting, runningStatus } from '../../embedded/fake-nodes/pod-status.ts';

/** How long a new pod is not ready: longer than a step of the simulation's time, so that what is missing meanwhile is seen. */
const startMs = 8_000;
const stopMs = 1_000;

const isReady = ({ status }: Node): boolean =>
  status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True') ?? false;

/**
 * Does what the kubelets of the cluster would do with pods that change: new ones run, and deleted ones end. Pods that the
 * copy brought along stay as they are; so does everything on a node that is not Ready.
 */
export class StandInKubelets implements Runnable {
  readonly name = 'stand-in kubelets';
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #nodes: Informer<Node>;
  readonly #pods: Informer<Pod>;
  readonly #busy = new Set<string>();
  #addresses = 0;
  /** Others run the informers. */
  constructor(
    client: ApiClient,
    observed: { readonly nodes: Informer<Node>; readonly pods: Informer<Pod> },
    deps: ClientDependencies,
  ) {
    this.#client = client;
    this.#deps = deps;
    this.#nodes = observed.nodes;
    this.#pods = observed.pods;
  }

  async run(signal: AbortSignal): Promise<void> {
    const look = (pod: Pod): void => void this.#look(pod, signal);
    this.#pods.onChange(({ kind, object }) => {
      if (kind !== 'deleted') look(object);
    });
    // Pods that came before their nodes were known.
    void this.#nodes.waitForSync({ signal }).then(
      () => this.#pods.list().forEach(look),
      () => undefined,
    );
    await aborted(signal);
  }

  /** Rejects never: the next change of the pod brings it here again. */
  async #look(pod: Pod, signal: AbortSignal): Promise<void> {
    const node = this.#nodes.get(pod.spec.nodeName ?? '');
    const { uid = '', deletionTimestamp } = pod.metadata;
    const ends = deletionTimestamp !== undefined;
    const task = `${uid} ${ends ? 'ends' : 'starts'}`;
    if (node === undefined || !isReady(node) || !(ends || isStarting(pod)) || this.#busy.has(task)) return;
    this.#busy.add(task);
    try {
      await sleep(this.#deps.clock, ends ? stopMs : startMs, { signal });
      await (ends ? this.#end(pod, signal) : this.#start(pod, signal));
    } catch (err) {
      if (!signal.aborted && !hasCode(err, 'notFound') && !hasCode(err, 'conflict'))
        this.#deps.logger.warn({ err, pod: pod.metadata.name }, 'a pod could not be changed');
    } finally {
      this.#busy.delete(task);
    }
  }

  async #end({ metadata }: Pod, signal: AbortSignal): Promise<void> {
    const key = { namespace: metadata.namespace, name: metadata.name ?? '' };
    const preconditions = { uid: metadata.uid };
    await this.#client.delete(pods, key, { gracePeriodSeconds: 0, preconditions }, { signal });
  }

  async #start(pod: Pod, signal: AbortSignal): Promise<void> {
    const { namespace, name = '', uid } = pod.metadata;
    const number = ++this.#addresses;
    // A range for measurements (RFC 2544), in which no cluster has its pods.
    const address = `198.${18 + (number >> 16)}.${(number >> 8) & 255}.${number & 255}`;
    const status = runningStatus(pod, address, this.#deps.clock.nowMs());
    const body = { metadata: { uid }, status };
    await this.#client.patch(pods, { namespace, name }, { type: 'merge', subresource: 'status', body }, { signal });
  }
}
