import { setTimeout as delay } from 'node:timers/promises';
import { at } from '../../../../pkg/api/behavior.ts';
import { SystemClock } from '../../../../pkg/base/clock.ts';
import { type JsonObject, textOrEmpty } from '../../../../pkg/base/json.ts';
import { silentLogger } from '../../../../pkg/base/log.ts';
import { SystemRandom } from '../../../../pkg/base/random.ts';
import { until } from '../../../../pkg/base/testing/until.ts';
import { connectClient } from '../../../../pkg/client/connect-client.ts';
import { InformerSet } from '../../../../pkg/client/informer-set.ts';
import { loadKubeconfig } from '../../../../pkg/client/kubeconfig.ts';
import type { ApiObject, Resource } from '../../../../pkg/client/resource.ts';
import type { Client } from '../client.ts';
import { mergePatch, post, type Step } from '../step.ts';
import { selector, template } from './families/shared-steps.ts';
import { kinds, pathOf } from './kinds.ts';
import type { View } from './view.ts';

/** The namespaces of histories, which the names of their other objects contain. */
export const namePrefix = 'ao';
const historyName = new RegExp(`${namePrefix}[a-z\\d]{6}`);
const roundTripIntervalMs = 700;

const priorityClasses = [
  { metadata: { name: 'low' }, value: 10 },
  { metadata: { name: 'mid' }, value: 100 },
  { metadata: { name: 'high' }, value: 1000 },
  { metadata: { name: 'polite' }, value: 2000, preemptionPolicy: 'Never' },
];
const capacity = {
  cpu: '10000',
  memory: '10000Gi',
  pods: '10000',
  'ephemeral-storage': '10000Gi',
  'example.test/gpu': '1000',
};
const sharedObjects: readonly Step[] = [
  ...priorityClasses.map((body) => post('/apis/scheduling.k8s.io/v1/priorityclasses', body)),
  post(pathOf('Node', ''), {
    metadata: { name: 'shared', labels: { pool: 'shared' } },
    status: { capacity, conditions: [{ type: 'Ready', status: 'True' }] },
  }),
  post(pathOf('ReplicaSet', 'default'), {
    metadata: { name: 'canary' },
    spec: { replicas: 0, selector, template: template() },
  }),
];

/** One control plane. It passes each change to the view of its history, and measures how quickly controllers react. */
export class Plane {
  readonly client: Client;
  /** By the name of the history. */
  readonly views = new Map<string, View>();
  /** Counts the changes that a controller has answered. Quiet time alone could mean that the host is busy. */
  roundTrips = 0;
  roundTripMs = 0;
  readonly #informers: InformerSet;
  constructor(client: Client, kubeconfig: string) {
    this.client = client;
    const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
    this.#informers = new InformerSet(connectClient(loadKubeconfig(kubeconfig), deps), deps);
    for (const resource of Object.values<Resource>(kinds)) {
      this.#informers
        .informer(resource)
        .onChange(({ kind, object }) => this.#viewOf(object)?.apply(object, kind === 'deleted'));
    }
  }

  /** Throws unless the request succeeds. */
  async mustSend(step: Step): Promise<JsonObject> {
    const { status, text } = await this.client.send(step);
    if (status >= 300) throw new Error(`${step.method} ${step.path} failed: ${text}`);
    return JSON.parse(text) as JsonObject;
  }

  async createSharedObjects(): Promise<void> {
    for (const step of sharedObjects) await this.mustSend(step);
  }

  /** Rejects if the controllers stop answering. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#informers.run(signal), this.#sendRoundTrips(signal)]);
  }

  async #sendRoundTrips(signal: AbortSignal): Promise<void> {
    const replicaSets = this.#informers.informer(kinds.ReplicaSet);
    const observedGeneration = (): number => Number(replicaSets.get('default/canary')?.status.observedGeneration ?? 0);
    await this.#informers.waitForSync({ signal });
    while (!signal.aborted) {
      const startMs = performance.now();
      const change = mergePatch(pathOf('ReplicaSet', 'default', 'canary'), {
        spec: { minReadySeconds: this.roundTrips + 1 },
      });
      const generation = Number(at(await this.mustSend(change), 'metadata', 'generation'));
      await until(
        'an answer of the ReplicaSet controller',
        () => signal.aborted || observedGeneration() >= generation,
        { intervalMs: 100, timeoutMs: 180_000 },
      );
      this.roundTrips++;
      this.roundTripMs = performance.now() - startMs;
      await delay(Math.max(0, roundTripIntervalMs - this.roundTripMs));
    }
  }

  #viewOf(object: ApiObject): View | undefined {
    const { namespace, name } = object.metadata;
    const nodeName = textOrEmpty(at(object as unknown as JsonObject, 'spec', 'nodeName'));
    return this.views.get(historyName.exec(`${namespace} ${name} ${nodeName}`)?.[0] ?? '');
  }
}
