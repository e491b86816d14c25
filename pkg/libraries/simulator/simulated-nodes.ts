import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { EventRecorder } from '../../client/event-recorder.ts';
import { Informer } from '../../client/informer.ts';
import { endpointSlices, leases, namespaces, networkPolicies, nodes, pods, services } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { CertificateSources } from '../../kubelet/certificates/certificate-sources.ts';
import { ClusterObjects } from '../../kubelet/cluster/cluster-objects.ts';
import { StatusWriter } from '../../kubelet/cluster/status-writer.ts';
import { PodEvents } from '../../kubelet/contracts/events.ts';
import { podKey, podUid } from '../../kubelet/contracts/labels.ts';
import { ImagePuller } from '../../kubelet/images/image-puller.ts';
import { Prober } from '../../kubelet/probes/prober.ts';
import { followCapacity } from './allocatable.ts';
import { serviceBackend, type ClusterView, nameServer, podNetwork } from './cluster-network.ts';
import type { Volume } from './files.ts';
import { type Endpoint, isConnectionAllowed } from './network-policy.ts';
import type { NodeContext } from './node-context.ts';
import { type MeasuredCluster, metricsObjects } from './resource-metrics.ts';
import { nodeAllocatable, type NodeIdentity, nodeIdentities, readyNodeStatus } from './node-status.ts';
import { SimulatedPod } from './simulated-pod.ts';
import { createImageRegistry } from './image-registry.ts';
import { simulateListeners, simulateProbe } from './run-probe.ts';
import type { HttpHandler } from './http.ts';

const heartbeatMs = 10_000;
/** A terminating pod blocks its worker for the grace period, so there must be enough workers for all pods. */
const stepsMax = 1_000;
const pullsMax = 5;

export interface SimulatedNodesOptions {
  readonly count: number;
  readonly version: KubernetesVersion;
  /** Whether unknown images fail to pull. */
  readonly onlyKnownImages: boolean;
  /** The clock for containers and probes. Heartbeats and API writes use the clock in the dependencies. */
  readonly clock: Clock;
  /** Without it, clusterTrustBundle and podCertificate sources have no files. It needs Node's key generation. */
  readonly certificateSources?: typeof CertificateSources | undefined;
}

/** Simulates the kubelets of a set of nodes, including pod statuses, events and Leases. */
export class SimulatedNodes implements Runnable {
  readonly name = 'simulated nodes';
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #options: SimulatedNodesOptions;
  readonly #nodes: readonly NodeIdentity[];
  readonly #pods = new Map<string, SimulatedPod>();
  readonly #contexts = new Map<string, NodeContext>();
  readonly #nodeUids = new Map<string, string>();
  readonly #queue: WorkQueue;
  readonly #statuses: StatusWriter;
  readonly #objects: ClusterObjects;
  readonly #persistent = new Map<string, Volume>();
  readonly #informers;
  readonly #view: ClusterView = {
    services: () => this.#informers.services.list(),
    slices: () => this.#informers.slices.list(),
    handlerAt: (ip, port) => this.handlerAt(ip, port),
    isAllowed: (from, to, port) => this.#isAllowed(from, to, port),
    random: () => this.#deps.random.next(),
  };
  #addresses = 0;
  constructor(client: ApiClient, options: SimulatedNodesOptions, deps: ClientDependencies) {
    this.#client = client;
    this.#deps = deps;
    this.#options = options;
    this.#nodes = nodeIdentities(options.count);
    const { logger } = deps;
    const { clock } = options;
    this.#queue = new WorkQueue({ name: 'simulated pods', clock, logger, workers: stepsMax });
    this.#statuses = new StatusWriter(deps);
    this.#objects = new ClusterObjects(clock);
    this.#informers = {
      pods: new Informer(client, pods, { fieldSelector: 'spec.nodeName!=' }, deps),
      nodes: new Informer(client, nodes, {}, deps),
      services: new Informer(client, services, {}, deps),
      slices: new Informer(client, endpointSlices, {}, deps),
      policies: new Informer(client, networkPolicies, {}, deps),
      namespaces: new Informer(client, namespaces, {}, deps),
    };
    for (const node of this.#nodes) this.#contexts.set(node.name, this.#createContext(node));
  }

  async run(signal: AbortSignal): Promise<void> {
    const { pods: known, services: all } = this.#informers;
    this.#objects.connect(this.#client, () => all.list());
    this.#statuses.connect(this.#client, (pod) => {
      const copy = known.get(podKey(pod));
      return copy !== undefined && podUid(copy) === podUid(pod) ? copy : undefined;
    });
    known.onChange(({ kind, object }) => (kind === 'deleted' ? this.#forget(object) : this.#addOrUpdate(object)));
    const isSimulated = (name: string): boolean => this.#contexts.has(name);
    followCapacity(this.#informers.nodes, isSimulated, { ...this.#deps, client: this.#client }, signal);
    await Promise.all(this.#nodes.map((node) => this.#register(node)));
    for (const [path, object] of metricsObjects(this.#options.version)) await this.#createIfMissing(path, object);
    signal.addEventListener('abort', () => this.#stop(), { once: true });
    const steps = { name: 'steps', run: (stop: AbortSignal) => this.#queue.run((uid) => this.#step(uid), stop) };
    const heartbeats = { name: 'heartbeats', run: (stop: AbortSignal) => this.#renewLeases(stop) };
    const sources = [...this.#contexts.values()].flatMap(
      ({ certificates }) => certificates?.services(this.#client) ?? [],
    );
    await runServices([...sources, ...Object.values(this.#informers), this.#statuses, steps, heartbeats], signal);
  }

  /** Resolves when the containers of a restored snapshot have been adopted. Until then, lookups find none of them. */
  async adopted(): Promise<void> {
    await this.#informers.pods.waitForSync();
    await Promise.all([...this.#pods.values()].map(({ firstStep }) => firstStep));
  }

  /** Finds a pod by name. */
  find(namespace: string, name: string): SimulatedPod | undefined {
    return [...this.#pods.values()].findLast(
      ({ pod }) => pod.metadata.namespace === namespace && pod.metadata.name === name,
    );
  }

  /** Returns the input for resource metrics. */
  measured(nowMs: number): MeasuredCluster {
    const nodes = this.#nodes.map((node) => ({
      apiVersion: 'v1' as const,
      kind: 'Node' as const,
      metadata: { name: node.name },
      spec: {},
      status: readyNodeStatus(node, nowMs, this.#options.version),
    }));
    return { nodes, nowMs, pods: [...this.#pods.values()] };
  }

  /** Returns the pods on the node with this IP, or undefined if there is no such node. */
  podsAt(nodeIp: string): readonly SimulatedPod[] | undefined {
    const node = this.#nodes.find(({ ip }) => ip === nodeIp);
    return node && [...this.#pods.values()].filter(({ pod }) => pod.spec.nodeName === node.name);
  }

  /** Returns the handler at a pod IP and port, or undefined if no pod has the IP. */
  handlerAt(ip: string, port: number): HttpHandler | 'none' | undefined {
    const found = [...this.#pods.values()].find(({ containers, hasEnded }) => containers.ip === ip && !hasEnded);
    return found === undefined ? undefined : (found.containers.handler(port) ?? 'none');
  }

  /** Like `handlerAt`, but also routes ClusterIPs. */
  reach(ip: string, port: number): HttpHandler | 'none' | undefined {
    return this.handlerAt(ip, port) ?? serviceBackend(this.#view, ip, port);
  }

  #isAllowed(fromIp: string, toIp: string, port: number): boolean {
    const policies = this.#informers.policies.list();
    if (policies.length === 0) return true;
    const [from, to] = [this.#endpointAt(fromIp), this.#endpointAt(toIp)];
    if (from === undefined || to === undefined) return true;
    return isConnectionAllowed(policies, { from, to, port, protocol: toIp === nameServer ? 'UDP' : 'TCP' });
  }

  /** Returns the pod with an IP as NetworkPolicies see it. The name server counts as a CoreDNS pod. */
  #endpointAt(ip: string): Endpoint | undefined {
    const pod = [...this.#pods.values()].find(({ containers, hasEnded }) => containers.ip === ip && !hasEnded)?.pod;
    if (pod === undefined ? ip !== nameServer : pod.spec.hostNetwork === true) return undefined;
    const { namespace = '', labels } = pod?.metadata ?? { namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } };
    const namespaceLabels = this.#informers.namespaces.get(namespace)?.metadata?.labels;
    const ports = pod?.spec.containers.flatMap((container) => container.ports ?? []) ?? [];
    return { ip, namespace, labels, namespaceLabels, ports };
  }

  #createContext({ name, ip }: NodeIdentity): NodeContext {
    const { random } = this.#deps;
    const { clock, version, certificateSources: Sources } = this.#options;
    const events = new PodEvents(clock);
    events.connect(new EventRecorder(this.#client, { component: 'kubelet', host: name }, this.#deps));
    const enqueue = (uid: string): void => this.#queue.add(uid);
    const handlerAt = (address: string, port: number): HttpHandler | 'none' | undefined =>
      this.handlerAt(address, port);
    const container = (id: string) =>
      [...this.#pods.values()].map(({ containers }) => containers.byId(id)).find((one) => one !== undefined);
    const cri = createImageRegistry(clock, this.#options.onlyKnownImages);
    return {
      version,
      clock,
      random,
      events,
      enqueue,
      statuses: this.#statuses,
      objects: this.#objects,
      certificates:
        Sources &&
        new Sources({
          ...this.#deps,
          features: featuresOfVersion(version),
          nodeName: name,
          nodeUid: () => this.#nodeUids.get(name) ?? '',
          pods: () => (this.podsAt(ip) ?? []).map(({ pod }) => pod),
          events,
          onChange: enqueue,
        }),
      persistent: this.#persistent,
      hostIp: ip,
      images: new ImagePuller({ cri, clock, events }, { parallelMax: pullsMax }),
      prober: new Prober({
        clock,
        random,
        events,
        hostIp: () => ip,
        onChange: enqueue,
        runProbe: (probe, target) => simulateProbe({ container, handler: handlerAt, clock, version }, probe, target),
        listensOn: (ports, target) =>
          simulateListeners({ container, handler: handlerAt, clock, version }, ports, target),
      }),
      facts: (podIps) => ({ nodeName: name, hostIps: [ip], podIps, allocatable: nodeAllocatable }),
      network: (pod) => podNetwork(this.#view, pod),
    };
  }

  #addOrUpdate(pod: Pod): void {
    const uid = podUid(pod);
    const context = this.#contexts.get(pod.spec.nodeName ?? '');
    if (context === undefined) return;
    const known = this.#pods.get(uid);
    if (known === undefined) this.#pods.set(uid, new SimulatedPod(pod, this.#addressOf(pod, context), context));
    else known.update(pod);
    this.#statuses.recheck(uid);
    this.#queue.add(uid);
  }

  /** Allocates a pod IP. Restored pods keep theirs. */
  #addressOf({ spec, status }: Pod, { hostIp }: NodeContext): string {
    if (spec.hostNetwork === true) return hostIp;
    if (status?.podIP !== undefined) return status.podIP;
    const taken = new Set(this.#informers.pods.list().map((pod) => pod.status?.podIP));
    for (;;) {
      const next = ++this.#addresses;
      const ip = `198.19.${String((next >> 8) & 255)}.${String(next & 255)}`;
      if (!taken.has(ip)) return ip;
    }
  }

  #forget(pod: Pod): void {
    this.#pods.get(podUid(pod))?.forget();
    this.#pods.delete(podUid(pod));
    this.#forgetCertificates(pod);
  }

  #forgetCertificates(pod: Pod): void {
    this.#contexts.get(pod.spec.nodeName ?? '')?.certificates?.podCertificates?.forgetPod(podUid(pod));
  }

  async #step(uid: string): Promise<{ readonly requeueAfterMs?: number }> {
    const simulated = this.#pods.get(uid);
    if (simulated === undefined) return {};
    const nextMs = await simulated.step();
    if (simulated.hasEnded) this.#forgetCertificates(simulated.pod);
    if (simulated.hasEnded && simulated.pod.metadata.deletionTimestamp !== undefined) {
      await this.#statuses.flushLast(uid);
      await this.#delete(simulated.pod);
      return {};
    }
    return Number.isFinite(nextMs) ? { requeueAfterMs: nextMs } : {};
  }

  async #delete({ metadata: { namespace, name = '', uid } }: Pod): Promise<void> {
    const options = { gracePeriodSeconds: 0, preconditions: { uid } };
    await this.#client.delete(pods, { namespace, name }, options).catch(ignoreCodes('notFound', 'conflict'));
  }

  #stop(): void {
    for (const simulated of this.#pods.values()) simulated.forget();
    this.#pods.clear();
  }

  async #register(node: NodeIdentity): Promise<void> {
    const labels = {
      'kubernetes.io/hostname': node.name,
      'kubernetes.io/os': 'linux',
      'kubernetes.io/arch': 'amd64',
    };
    const status = readyNodeStatus(node, this.#deps.clock.nowMs(), this.#options.version);
    const { name } = node;
    const isNew = await this.#createIfMissing('/api/v1/nodes', { metadata: { name, labels }, spec: {}, status });
    if (isNew && this.#options.certificateSources === undefined) return;
    const known = await this.#client.get(nodes, { name });
    this.#nodeUids.set(name, known.metadata.uid ?? '');
    // A node restored from a snapshot of fake nodes has no operating system yet.
    if ((known.status?.nodeInfo?.osImage ?? '') === '')
      await this.#client.patch(nodes, { name }, { type: 'merge', subresource: 'status', body: { status } });
  }

  /** Creates an object unless it exists, and reports whether it was created. */
  async #createIfMissing(path: string, object: object): Promise<boolean> {
    return this.#client.raw('POST', path, object).then(
      () => true,
      (err: unknown) => {
        if ((err as { readonly status?: number }).status !== 409) throw err;
        return false;
      },
    );
  }

  async #renewLeases(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    while (!signal.aborted) {
      const renewTime = `${new Date(clock.nowMs()).toISOString().slice(0, -1)}000Z`;
      const writes = this.#nodes.map(({ name }) => {
        const metadata = { name, namespace: 'kube-node-lease' };
        const spec = { holderIdentity: name, leaseDurationSeconds: 40, renewTime };
        const body = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata, spec };
        const patch = { type: 'apply', fieldManager: 'kubelet', force: true, body } as const;
        return this.#client.patch(leases, metadata, patch, { signal });
      });
      await Promise.all(writes).catch((err: unknown) => {
        if (!signal.aborted) logger.debug({ cause: errorMessage(err) }, "failed to renew a simulated node's Lease");
      });
      await sleep(clock, heartbeatMs, { signal }).catch(() => undefined);
    }
  }
}
