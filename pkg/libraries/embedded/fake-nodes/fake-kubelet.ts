import { removalAnnotation, removalsOf } from '../../../api/claim-directories.ts';
import { sleep } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { type Runnable, runServices } from '../../../base/lifecycle.ts';
import { aborted } from '../../../base/signals.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { ignoreCodes } from '../../../client/client-error.ts';
import { Informer } from '../../../client/informer.ts';
import { microTime } from '../../../client/leader-election.ts';
import { leases, nodes, pods } from '../../../client/resources.ts';
import type { Lease } from '../../../generated/types/coordination-v1.ts';
import type { Node, Pod, PodStatus } from '../../../generated/types/core-v1.ts';
import { followCapacity } from '../../simulator/allocatable.ts';
import { fakeNode, fakeNodeAddress, fakePodAddress } from './fake-node.ts';
import { fakePodStatus } from './pod-status.ts';
import { runningPodUpdate } from './pod-updates.ts';

const heartbeatMs = 10_000;

export interface FakeKubeletOptions {
  /** Nodes to register, by name, with the index that determines each one's address. */
  readonly register?: ReadonlyMap<string, number>;
  /** The version that registered nodes report. */
  readonly version: KubernetesVersion;
  /** Selects existing nodes to serve as well. */
  readonly adopt?: (node: Node) => boolean;
  /** The index of the first pod address. Kubelets of one cluster need different ranges. Default: 0. */
  readonly firstPodAddress?: number;
  /** The time until the first Lease renewal. Infinity disables Leases. Default: 0. */
  readonly heartbeatDelayMs?: number;
  /** Returns the time between two renewals, given their nominal interval. Default: that interval. */
  readonly jitter?: (intervalMs: number) => number;
  /** The time that a pod takes to become ready. Default: 0. */
  readonly startDelayMs?: number;
  /** The time that a pod takes to terminate. Default: 0. */
  readonly stopDelayMs?: number;
  /** Selects the Pending pods that can start. Default: all. */
  readonly canStart?: (pod: Pod) => boolean;
  /** Reports ContainerCreating before Running, to produce the API load of a real kubelet. */
  readonly reportsCreating?: boolean;
  /** Treats every pod as a healthy server: it passes its readiness gates and never completes. */
  readonly keepsPodsReady?: boolean;
  /** Informers that the caller runs. By default, the kubelet runs its own. */
  readonly informers?: { readonly nodes: Informer<Node>; readonly pods: Informer<Pod> };
}

/**
 * A kubelet without containers, for any number of nodes. It renews node Leases, reports bound pods as Running, and
 * removes deleted ones. A pod whose restart policy is not Always succeeds immediately.
 */
export class FakeKubelet implements Runnable {
  readonly name = 'fake kubelet';
  readonly #client: ApiClient;
  readonly #options: FakeKubeletOptions;
  readonly #deps: ClientDependencies;
  readonly #pods: Informer<Pod>;
  readonly #nodes: Informer<Node>;
  readonly #served: Set<string>;
  /** The starts and stops in progress. */
  readonly #tasks = new Set<string>();
  readonly #leases = new Map<string, Lease>();
  #nextAddress: number;
  constructor(client: ApiClient, options: FakeKubeletOptions, deps: ClientDependencies) {
    this.#client = client;
    this.#options = options;
    this.#deps = deps;
    this.#served = new Set(options.register?.keys());
    this.#nextAddress = options.firstPodAddress ?? 0;
    // A kubelet for one node watches only that node and its pods, as a real one does.
    const [only] = options.adopt === undefined && this.#served.size === 1 ? this.#served : [];
    const podSelector = only === undefined ? 'spec.nodeName!=' : `spec.nodeName=${only}`;
    const nodeQuery = only === undefined ? {} : { fieldSelector: `metadata.name=${only}` };
    this.#pods = options.informers?.pods ?? new Informer(client, pods, { fieldSelector: podSelector }, deps);
    this.#nodes = options.informers?.nodes ?? new Informer(client, nodes, nodeQuery, deps);
    this.#pods.addIndexes({
      podIP: ({ status }) => [status?.podIP ?? ''],
      nodeName: ({ spec }) => [spec.nodeName ?? ''],
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const { register = [], informers } = this.#options;
    this.#pods.onChange(({ kind, object }) => void (kind === 'deleted' || this.#syncPod(object, signal)));
    this.#nodes.onChange(({ kind, object }) => this.#syncNode(object, kind === 'deleted', signal));
    followCapacity(this.#nodes, (name) => this.#served.has(name), { ...this.#deps, client: this.#client }, signal);
    await Promise.all([...register].map(([name, index]) => this.#register(name, index)));
    const heartbeats = { name: 'heartbeats', run: (stop: AbortSignal) => this.#renewLeases(stop) };
    await runServices([...(informers === undefined ? [this.#pods, this.#nodes] : []), heartbeats], signal);
  }

  /** Keeps a node that already exists, such as one from a restored state. */
  async #register(name: string, index: number): Promise<void> {
    const node = fakeNode(name, index, this.#deps.clock.nowMs(), this.#options.version);
    await this.#client.create(nodes, node).catch(ignoreCodes('alreadyExists'));
  }

  #syncNode(node: Node, isDeleted: boolean, signal: AbortSignal): void {
    const { register, adopt } = this.#options;
    const name = node.metadata.name ?? '';
    if (register?.has(name) !== true && (isDeleted || adopt?.(node) !== true)) {
      this.#served.delete(name);
      this.#leases.delete(name);
      return;
    }
    if (!this.#served.has(name)) {
      this.#served.add(name);
      for (const pod of this.#pods.byIndex('nodeName', name)) void this.#syncPod(pod, signal);
    }
    // The provisioner deletes a volume only after the kubelet confirms that its directory is gone.
    for (const [volume, state] of removalsOf(node.metadata.annotations)) {
      if (state.kind !== 'requested') continue;
      const body = { metadata: { annotations: { [removalAnnotation(volume)]: 'done' } } };
      this.#client.patch(nodes, { name }, { type: 'merge', body }, { signal }).catch(this.#logFailure(signal));
    }
  }

  async #renewLeases(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const { heartbeatDelayMs = 0, jitter } = this.#options;
    const pause = (ms: number): Promise<void> => sleep(clock, ms, { signal }).catch(() => undefined);
    if (heartbeatDelayMs === Infinity) await aborted(signal);
    else if (heartbeatDelayMs > 0) await pause(heartbeatDelayMs);
    while (!signal.aborted) {
      await Promise.all([...this.#served].map((name) => this.#renewLease(name, signal)));
      await pause(jitter?.(heartbeatMs) ?? heartbeatMs);
    }
  }

  /** Updates the Lease that it wrote last, as a real kubelet does. Otherwise, it applies the Lease, which costs more. */
  async #renewLease(name: string, signal: AbortSignal): Promise<void> {
    const metadata = { namespace: 'kube-node-lease', name };
    const spec = { holderIdentity: name, leaseDurationSeconds: 40, renewTime: microTime(this.#deps.clock.nowMs()) };
    const body = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata, spec };
    const apply = (): Promise<Lease> =>
      this.#client.patch(
        leases,
        metadata,
        { type: 'apply', fieldManager: 'fake-kubelet', force: true, body },
        { signal },
      );
    const last = this.#leases.get(name);
    const renewal =
      last === undefined ? apply() : this.#client.update(leases, { ...last, spec }, { signal }).catch(apply);
    await renewal.then((lease) => void this.#leases.set(name, lease), this.#logFailure(signal));
  }

  /** Never rejects. After a failed write, the pod's next change triggers another attempt. */
  async #syncPod(pod: Pod, signal: AbortSignal): Promise<void> {
    const { startDelayMs = 0, stopDelayMs = 0, canStart } = this.#options;
    const { namespace, name = '', uid, deletionTimestamp } = pod.metadata;
    const isStopping = deletionTimestamp !== undefined;
    const isStarting = (pod.status?.phase ?? 'Pending') === 'Pending' && canStart?.(pod) !== false;
    const task = `${uid} ${isStopping ? 'stop' : 'start'}`;
    if (!this.#served.has(pod.spec.nodeName ?? '')) return;
    if (!isStopping && pod.status?.phase === 'Running') this.#update(pod, signal);
    if (!(isStopping || isStarting) || this.#tasks.has(task)) return;
    this.#tasks.add(task);
    try {
      const delayMs = isStopping ? stopDelayMs : startDelayMs;
      if (delayMs > 0) await sleep(this.#deps.clock, delayMs, { signal });
      const immediately = { gracePeriodSeconds: 0, preconditions: { uid } };
      await (isStopping
        ? this.#client.delete(pods, { namespace, name }, immediately, { signal })
        : this.#start(pod, signal));
    } catch (err) {
      this.#logFailure(signal)(err);
    } finally {
      this.#tasks.delete(task);
    }
  }

  async #start(pod: Pod, signal: AbortSignal): Promise<void> {
    const { reportsCreating = false, keepsPodsReady = false } = this.#options;
    const { namespace, name = '', uid } = pod.metadata;
    const report = (status: object): Promise<unknown> => {
      const body = { metadata: { uid }, status };
      return this.#client.patch(pods, { namespace, name }, { type: 'merge', subresource: 'status', body }, { signal });
    };
    const nowMs = this.#deps.clock.nowMs();
    // The event for the first report may arrive after the second one was sent.
    if (reportsCreating && pod.status?.startTime !== undefined) return;
    if (reportsCreating) await report(fakePodStatus(pod, 'Pending', nowMs));
    const phase = keepsPodsReady || pod.spec.restartPolicy === 'Always' ? 'Running' : 'Succeeded';
    const gates = keepsPodsReady ? pod.spec.readinessGates?.map(({ conditionType }) => conditionType) : [];
    await report({ ...fakePodStatus(pod, phase, nowMs, gates), ...this.#assignAddresses(pod) });
  }

  /** A conflict means that a newer version of the pod is about to arrive. */
  #update(pod: Pod, signal: AbortSignal): void {
    const status = runningPodUpdate(pod, this.#deps.clock.nowMs());
    if (status === undefined) return;
    const { namespace, name = '', resourceVersion } = pod.metadata;
    const patch = { type: 'merge', subresource: 'status', body: { metadata: { resourceVersion }, status } } as const;
    this.#client.patch(pods, { namespace, name }, patch, { signal }).catch(this.#logFailure(signal));
  }

  #assignAddresses({ spec: { nodeName = '', hostNetwork } }: Pod): PodStatus {
    const hostIP = this.#nodeAddress(nodeName);
    const podIP = hostNetwork === true && hostIP !== undefined ? hostIP : this.#freeAddress();
    return { podIP, podIPs: [{ ip: podIP }], ...(hostIP !== undefined && { hostIP, hostIPs: [{ ip: hostIP }] }) };
  }

  /** A pod can arrive before the node that this kubelet has just registered. */
  #nodeAddress(name: string): string | undefined {
    const node = this.#nodes.get(name);
    const index = this.#options.register?.get(name);
    if (node === undefined && index !== undefined) return fakeNodeAddress(index);
    return node?.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
  }

  /** Skips addresses that are in use, since a restored state has pods that got theirs earlier. */
  #freeAddress(): string {
    for (let attempts = 0; ; attempts++) {
      const address = fakePodAddress(this.#nextAddress++);
      if (this.#pods.byIndex('podIP', address).length === 0 || attempts > 0xffff) return address;
    }
  }

  #logFailure(signal: AbortSignal): (err: unknown) => void {
    return (err) => {
      if (!signal.aborted) this.#deps.logger.debug({ cause: errorMessage(err) }, 'fake kubelet write failed');
    };
  }
}

/** Returns node-1 to node-N, for the `register` option. */
export const numberedNodes = (count: number): ReadonlyMap<string, number> =>
  new Map(Array.from({ length: count }, (_, index) => [`node-${String(index + 1)}`, index]));
