import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import type { ApiClient, ClientDependencies } from '../../../pkg/client/api-client.ts';
import { readOrUndefined } from '../../../pkg/client/client-error.ts';
import { Reflector } from '../../../pkg/client/reflector.ts';
import { deployments, nodes, pods } from '../../../pkg/client/resources.ts';
import { FakeKubelet } from '../../../pkg/libraries/embedded/fake-nodes/fake-kubelet.ts';
import { many } from '../api-rig.ts';
import { PodTimes } from './pod-times.ts';
import type { ScaleCluster } from './scale-cluster.ts';

export const namespace = 'default';
/** The number of pods of each Deployment. */
export const replicas = 50;
export const addressesPerNode = 64;
export const nodeName = (index: number): string => `node-${index}`;
export const deploymentName = (index: number): string => `web-${index}`;
/** The load is abandoned if no pod starts for this long. */
const stallMs = 120_000;
/** The time that a component gets to list all pods. */
const loadMsMax = 600_000;

/** Fake nodes and their pods. */
export class Load {
  readonly times = new PodTimes(() => performance.now());
  readonly #cluster: ScaleCluster;
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #ending = new AbortController();
  readonly #running: Promise<unknown>[] = [];
  #nodeCount = 0;
  #podCount = 0;
  #deploymentCount = 0;
  constructor(cluster: ScaleCluster, deps: ClientDependencies) {
    this.#cluster = cluster;
    this.#client = cluster.connect();
    this.#deps = deps;
    setMaxListeners(0, this.#ending.signal);
    const reflector = new Reflector(cluster.connect(), pods, { namespace }, this.times, deps);
    this.#keep(reflector.run(this.#ending.signal));
  }

  /** Each kubelet has its own connection, watches and heartbeat phase, as in a real cluster. */
  async addNodes(count: number, onProgress: (registered: number) => void): Promise<void> {
    const first = this.#nodeCount;
    await many(count, async (offset) => {
      const index = first + offset;
      const name = nodeName(index);
      const options = {
        register: new Map([[name, index]]),
        firstPodAddress: index * addressesPerNode,
        heartbeatDelayMs: this.#deps.random.next() * 10_000,
        // As upstream's kubelet. Without jitter, all renewals that one pause has delayed would arrive together forever.
        jitter: (intervalMs: number) => intervalMs * (1 + 0.04 * this.#deps.random.next()),
        reportsCreating: true,
        version: defaultKubernetesVersion,
      };
      const client = await this.#cluster.connectNode(name);
      this.#keep(new FakeKubelet(client, options, this.#deps).run(this.#ending.signal));
      while ((await readOrUndefined(client.get(nodes, { name }))) === undefined) await this.#pause(250);
      onProgress(++this.#nodeCount);
    });
  }

  /** Creates Deployments, and waits until all pods run. */
  async addPods(count: number, onProgress: (running: number) => void): Promise<void> {
    this.#podCount += count;
    await many(Math.ceil(count / replicas), (n) => this.#deploy(Math.min(replicas, count - n * replicas)));
    await this.#untilRunning(onProgress);
  }

  /** Waits until the pods that were stored before the start are known to run. */
  async expectPods(count: number): Promise<void> {
    this.#podCount += count;
    await this.#untilRunning(() => undefined, loadMsMax);
  }

  /** Deletes a pod and waits until its replacement runs, which shows that the controllers and the scheduler work. */
  async replaceOne(): Promise<void> {
    const [name = ''] = this.times.running;
    await this.#client.delete(pods, { namespace, name });
    while (this.times.running.has(name)) await this.#pause(100);
    await this.#untilRunning(() => undefined, loadMsMax);
  }

  /** Returns the number of nodes that are Ready. A fake node that has once missed its heartbeats is never Ready again. */
  async countReadyNodes(): Promise<number> {
    const { items } = await this.#client.list(nodes, {});
    return items.filter(({ status }) =>
      status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True'),
    ).length;
  }

  async #untilRunning(onProgress: (running: number) => void, limitMs = stallMs): Promise<void> {
    for (let [most, sinceMs] = [0, performance.now()]; most < this.#podCount; await this.#pause(100)) {
      const { size } = this.times.running;
      if (size > most) [most, sinceMs] = [size, performance.now()];
      else if (performance.now() - sinceMs > limitMs) throw new Error(`only ${size} of ${this.#podCount} pods run`);
      onProgress(size);
    }
    this.times.take();
  }

  /** Deletes the oldest pods at a constant rate. Returns the number of deletions that failed. */
  async churn(perSecond: number, seconds: number): Promise<number> {
    const startMs = performance.now();
    const names = [...this.times.running].slice(0, perSecond * seconds);
    const deletions: Promise<number>[] = [];
    for (const [index, name] of names.entries()) {
      await this.#pause(Math.max(0, startMs + (index * 1000) / perSecond - performance.now()));
      deletions.push(
        this.#client.delete(pods, { namespace, name }).then(
          () => 0,
          () => 1,
        ),
      );
    }
    return (await Promise.all(deletions)).reduce((sum, failed) => sum + failed, 0);
  }

  async stop(): Promise<void> {
    this.#ending.abort();
    await Promise.all(this.#running);
  }

  /** If the task fails, the next pause throws. */
  #keep(task: Promise<void>): void {
    this.#running.push(task.catch((err: unknown) => this.#ending.abort(err)));
  }

  async #pause(ms: number): Promise<void> {
    await delay(ms);
    const { aborted, reason } = this.#ending.signal;
    if (aborted) throw new Error(`the load has stopped: ${errorMessage(reason)}`);
  }

  async #deploy(size: number): Promise<void> {
    const name = deploymentName(this.#deploymentCount++);
    const labels = { app: name };
    const requests = { cpu: '100m', memory: '100Mi' };
    await this.#client.create(deployments, {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { namespace, name },
      spec: {
        replicas: size,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i', resources: { requests } }] } },
      },
    });
  }
}
