import { formatTime } from '../../api/meta/time.ts';
import { errorMessage } from '../../base/errors.ts';
import { type Runnable as Service, runServices } from '../../base/lifecycle.ts';
import { sleep } from '../../base/clock.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { Informer } from '../../client/informer.ts';
import { leases, nodes, pods } from '../../client/resources.ts';
import type { Container, ContainerStatus, Node, Pod, PodStatus } from '../../generated/types/core-v1.ts';
import { fakeNodeLabel, fakeNode } from './fake-node.ts';

const heartbeatMs = 10_000;

/**
 * Nodes without a machine. They are Ready and renew their Leases; a pod that is bound to one runs at once, and one that
 * is not to be restarted for ever succeeds at once. No container exists: logs and exec fail.
 */
export class FakeKubelet implements Service {
  readonly name = 'made-up nodes';
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #names: readonly string[];
  readonly #followsLabel: boolean;
  readonly #labelled = new Set<string>();
  #addresses: number;
  #isTaken: (address: string) => boolean = () => false;
  /** So many, or those that others create with the label `fakeNodeLabel`. */
  constructor(client: ApiClient, which: number | 'labelled', deps: ClientDependencies) {
    this.#client = client;
    this.#deps = deps;
    this.#followsLabel = which === 'labelled';
    // Both kinds may be there, and their pods have different addresses.
    this.#addresses = this.#followsLabel ? 0x8000 : 0;
    const count = which === 'labelled' ? 0 : which;
    this.#names = Array.from({ length: count }, (_, index) => `node-${String(index + 1)}`);
  }

  async run(signal: AbortSignal): Promise<void> {
    const informer = new Informer(
      this.#client,
      pods,
      { fieldSelector: 'spec.nodeName!=', indexes: { address: ({ status }) => [status?.podIP ?? ''] } },
      this.#deps,
    );
    // A restored state has pods that were given theirs before.
    this.#isTaken = (address) => informer.byIndex('address', address).length > 0;
    informer.onChange((event) => {
      if (event.kind !== 'deleted' && this.#has(event.object.spec.nodeName ?? ''))
        void this.#settle(event.object, signal);
    });
    await Promise.all(this.#names.map((name, index) => this.#register(name, index)));
    const heartbeats = { name: 'heartbeats', run: (stop: AbortSignal) => this.#renew(stop) };
    const labelled = this.#followsLabel ? [this.#follow(informer, signal)] : [];
    await runServices([informer, ...labelled, heartbeats], signal);
  }

  #has(name: string): boolean {
    return this.#names.includes(name) || this.#labelled.has(name);
  }

  async #register(name: string, index: number): Promise<void> {
    const node = fakeNode(name, index, this.#deps.clock.nowMs());
    await this.#exists(() => this.#client.raw('POST', '/api/v1/nodes', node));
  }

  /** Nodes that others create live from their first event on, and pods that were bound to them before. */
  #follow(bound: Informer<Pod>, signal: AbortSignal): Informer<Node> {
    const informer = new Informer(this.#client, nodes, { labelSelector: fakeNodeLabel }, this.#deps);
    informer.onChange(({ kind, object }) => {
      const name = object.metadata.name ?? '';
      if (kind === 'deleted') this.#labelled.delete(name);
      if (kind !== 'added') return;
      this.#labelled.add(name);
      for (const pod of bound.list()) if (pod.spec.nodeName === name) void this.#settle(pod, signal);
    });
    return informer;
  }

  async #renew(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const renewTime = `${new Date(this.#deps.clock.nowMs()).toISOString().slice(0, -1)}000Z`;
      await Promise.all(
        [...this.#names, ...this.#labelled].map((name) =>
          this.#client
            .patch(
              leases,
              { namespace: 'kube-node-lease', name },
              {
                type: 'apply',
                fieldManager: 'made-up-nodes',
                force: true,
                body: {
                  apiVersion: 'coordination.k8s.io/v1',
                  kind: 'Lease',
                  metadata: { name, namespace: 'kube-node-lease' },
                  spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime },
                },
              },
              { signal },
            )
            .catch((err: unknown) => this.#failed(err, signal)),
        ),
      );
      await sleep(this.#deps.clock, heartbeatMs, { signal }).catch(() => undefined);
    }
  }

  /** Brings the pod's status to where a kubelet would have it in the end. */
  async #settle(pod: Pod, signal: AbortSignal): Promise<void> {
    const key = { namespace: pod.metadata.namespace, name: pod.metadata.name ?? '' };
    const { uid } = pod.metadata;
    try {
      if (pod.metadata.deletionTimestamp !== undefined) {
        await this.#client.delete(pods, key, { gracePeriodSeconds: 0, preconditions: { uid } }, { signal });
        return;
      }
      if (pod.status?.phase !== undefined && pod.status.phase !== 'Pending') return;
      await this.#client.patch(
        pods,
        key,
        { type: 'merge', subresource: 'status', body: { metadata: { uid }, status: this.#status(pod) } },
        { signal },
      );
    } catch (err) {
      this.#failed(err, signal);
    }
  }

  #freeAddress(): string {
    for (let tries = 0; ; tries++) {
      const number = this.#addresses++;
      const address = `198.19.${String((number >> 8) & 255)}.${String(number & 255)}`;
      if (!this.#isTaken(address) || tries > 0xffff) return address;
    }
  }

  #status(pod: Pod): PodStatus {
    const now = formatTime(this.#deps.clock.nowMs());
    const ends = pod.spec.restartPolicy !== 'Always';
    const statusOf = ({ name, image = '' }: Container): ContainerStatus => ({
      name,
      image,
      imageID: image,
      containerID: `none://${pod.metadata.uid ?? ''}/${name}`,
      restartCount: 0,
      started: !ends,
      ready: !ends,
      state: ends
        ? { terminated: { exitCode: 0, reason: 'Completed', startedAt: now, finishedAt: now } }
        : { running: { startedAt: now } },
    });
    const podIP = this.#freeAddress();
    const condition = (type: string, status: string): NonNullable<PodStatus['conditions']>[number] => ({
      type,
      status,
      lastTransitionTime: now,
      ...(status === 'True' ? {} : { reason: 'PodCompleted' }),
    });
    return {
      phase: ends ? 'Succeeded' : 'Running',
      startTime: now,
      podIP,
      podIPs: [{ ip: podIP }],
      containerStatuses: pod.spec.containers.map(statusOf),
      conditions: [
        condition('PodScheduled', 'True'),
        condition('Initialized', 'True'),
        condition('ContainersReady', ends ? 'False' : 'True'),
        condition('Ready', ends ? 'False' : 'True'),
      ],
    };
  }

  /** A node that was there before this start is used as it is. */
  async #exists(create: () => Promise<unknown>): Promise<void> {
    await create().catch((err: unknown) => {
      if ((err as { readonly status?: number }).status !== 409) throw err;
    });
  }

  /** The informer reports the pod again with its next change; one that is gone needs nothing. */
  #failed(err: unknown, signal: AbortSignal): void {
    if (!signal.aborted) this.#deps.logger.debug({ cause: errorMessage(err) }, 'a made-up node could not write');
  }
}
