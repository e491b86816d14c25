import { isMirrorPod, isStaticPod } from '../../api/pod.ts';
import { type Runnable, runServices, type ServiceDependencies } from '../../base/lifecycle.ts';
import type { Random } from '../../base/random.ts';
import { aborted } from '../../base/signals.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { EventRecorder } from '../../client/event-recorder.ts';
import { dropManagedFields, Informer } from '../../client/informer.ts';
import { nodes, pods, services } from '../../client/resources.ts';
import type { Pod, Service } from '../../generated/types/core-v1.ts';
import type { ApiPods } from '../cluster/api-pods.ts';
import { catchUp } from '../cluster/catch-up.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import { WatchedObjects } from '../cluster/watched-objects.ts';
import type { NodeAgent } from '../node/node-agent.ts';
import { NodeLease } from '../node/node-lease.ts';
import { isMirrorOf, podKey, podUid } from '../contracts/labels.ts';
import type { PodWorkers } from './pod-workers.ts';
import type { PodEvents } from '../contracts/events.ts';
import type { ManifestPods } from '../sources/manifest-pods.ts';
import { MirrorPods } from '../sources/mirror-pods.ts';
import type { StatusWriter } from '../cluster/status-writer.ts';
import type { ClaimDirectories } from '../volumes/claim-directories.ts';

const listOptions = { deadlineMs: 10_000 };

export interface ApiSessionDeps extends ServiceDependencies {
  /** Resolves when this node has credentials; retries until then. */
  readonly connect: (signal: AbortSignal) => Promise<ApiClient>;
  readonly nodeName: string;
  readonly hostname: string;
  readonly leaseSeconds: number;
  /** The session connects it to the API server. */
  readonly api: ApiPods;
  /** No mirror pod is considered orphaned until all manifests have been read. */
  readonly manifests: ManifestPods;
  readonly agent: NodeAgent;
  readonly workers: PodWorkers;
  readonly statuses: StatusWriter;
  readonly objects: ClusterObjects;
  readonly claimDirectories: ClaimDirectories;
  readonly events: PodEvents;
  readonly random: Random;
  /** Additional services that need the API, such as certificate rotation. */
  readonly alongside?: (client: ApiClient) => readonly Runnable[];
}

/**
 * All communication with the API server. The node also runs without it; when the server becomes reachable, the current
 * state is reported.
 */
export class ApiSession implements Runnable {
  readonly name = 'api session';
  readonly #deps: ApiSessionDeps;
  #pods: Informer<Pod> | undefined;
  #services: Informer<Service> | undefined;
  #mirrors: MirrorPods | undefined;
  constructor(deps: ApiSessionDeps) {
    this.#deps = deps;
  }

  /** Call this with the previous static pods when manifests change. Does nothing until the node is connected. */
  checkMirrors(before: readonly Pod[]): void {
    const mirrors = (this.#pods?.list() ?? []).filter(isMirrorPod);
    for (const key of new Set([...before, ...this.#deps.manifests.all(), ...mirrors].map(podKey)))
      this.#mirrors?.checkManifest(key);
  }

  /** Resolves when the kubelet knows the present pods, and the Services for their environment. */
  async catchUp(): Promise<void> {
    const { api, nodeName, clock } = this.#deps;
    const { client } = api;
    if (client === undefined || this.#pods === undefined || this.#services === undefined) {
      throw new Error('it has no credentials yet');
    }
    await Promise.all([
      catchUp(this.#pods, () => client.list(pods, { fieldSelector: `spec.nodeName=${nodeName}` }, listOptions), clock),
      catchUp(this.#services, () => client.list(services, {}, listOptions), clock),
    ]);
  }

  async run(signal: AbortSignal): Promise<void> {
    const { agent, nodeName, clock, random, logger, statuses, objects, events, leaseSeconds, hostname } = this.#deps;
    let client: ApiClient;
    try {
      client = await this.#deps.connect(signal);
    } catch (err) {
      if (signal.aborted) return;
      throw err;
    }
    const deps = { clock, random, logger };
    const serviceInformer = new Informer(client, services, { transform: dropManagedFields }, deps);
    const podInformer = new Informer(
      client,
      pods,
      { fieldSelector: `spec.nodeName=${nodeName}`, transform: dropManagedFields },
      deps,
    );
    const mirrors = this.#mirrorPods(client, podInformer);
    this.#deps.api.connect(client, podInformer);
    this.#pods = podInformer;
    this.#services = serviceInformer;
    this.#mirrors = mirrors;
    const followed = new WatchedObjects(
      client,
      (kind, namespace, name) => this.#deps.workers.objectChanged(kind, namespace, name),
      deps,
    );
    objects.connect(client, () => serviceInformer.list(), followed);
    events.connect(new EventRecorder(client, { component: 'kubelet', host: hostname }, deps));
    podInformer.onChange(({ kind, object }) => this.#podChanged(kind, object));
    const register: Runnable = {
      name: 'node registration',
      run: async (stop) => this.#register(client, stop, podInformer),
    };
    await runServices(
      [
        serviceInformer,
        { name: 'pods of this node', run: async (stop) => this.#runPods(podInformer, serviceInformer, stop) },
        this.#ownNode(client),
        mirrors,
        register,
        new NodeLease(client, { name: nodeName, uid: () => agent.uid }, leaseSeconds, deps),
        ...(this.#deps.alongside?.(client) ?? []),
      ],
      signal,
    );
    followed.close();
    statuses.disconnect();
    client.close();
  }

  #mirrorPods(client: ApiClient, podInformer: Informer<Pod>): MirrorPods {
    const { nodeName, agent, manifests, workers } = this.#deps;
    return new MirrorPods(
      client,
      {
        nodeName,
        nodeUid: () => agent.uid,
        staticPod: (key) => manifests.withKey(key),
        apiPod: (key) => podInformer.get(key),
        isRunning: (mirror) =>
          workers.pods().some((pod) => isStaticPod(pod) && podKey(pod) === podKey(mirror) && isMirrorOf(mirror, pod)),
        complete: () => manifests.areKnown,
      },
      this.#deps,
    );
  }

  /** Watches this node's Node object. */
  #ownNode(client: ApiClient): Runnable {
    const { nodeName, agent, claimDirectories } = this.#deps;
    const informer = new Informer(
      client,
      nodes,
      { fieldSelector: `metadata.name=${nodeName}`, transform: dropManagedFields },
      this.#deps,
    );
    informer.onChange(({ kind, object }) => {
      if (kind === 'deleted') {
        agent.observeDeletion(object);
        return;
      }
      agent.observe(object);
      claimDirectories.observe(client, object);
    });
    return informer;
  }

  /** Waits for the services before starting pods, because their environment contains them. */
  async #runPods(podInformer: Informer<Pod>, serviceInformer: Informer<Service>, signal: AbortSignal): Promise<void> {
    await serviceInformer.waitForSync({ signal }).catch(() => undefined);
    if (!signal.aborted) await podInformer.run(signal);
  }

  async #register(client: ApiClient, signal: AbortSignal, podInformer: Informer<Pod>): Promise<void> {
    try {
      await this.#deps.agent.connect(client, signal);
      await podInformer.waitForSync({ signal });
    } catch (err) {
      if (signal.aborted) return;
      throw err;
    }
    this.#deps.statuses.connect(client, (pod) => this.#deps.api.copyOf(pod));
    this.checkMirrors([]);
    await aborted(signal);
  }

  #podChanged(kind: 'added' | 'updated' | 'deleted', pod: Pod): void {
    const { workers, statuses } = this.#deps;
    const key = podKey(pod);
    if (isMirrorPod(pod)) {
      this.#mirrors?.check(key);
      const original = this.#deps.manifests.withKey(key);
      if (original !== undefined && kind !== 'deleted') statuses.recheck(podUid(original));
      return;
    }
    if (kind === 'deleted') {
      workers.remove(podUid(pod), pod);
      return;
    }
    workers.updateFromApi(pod);
    statuses.recheck(podUid(pod));
  }
}
