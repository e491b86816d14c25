import { VirtualClock } from '../../../base/clock.ts';
import { runServices } from '../../../base/lifecycle.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import type { JsonObject } from '../../../base/json.ts';
import { formatTime } from '../../../api/meta/time.ts';
import type { Resource } from '../../../client/resource.ts';
import { deployments, events, pods, replicaSets } from '../../../client/resources.ts';
import { FakeApiServer } from '../../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../../client/testing/memory-transport.ts';
import { advanceSeconds, settled } from '../../../client/testing/virtual-time.ts';
import type { KindRow } from '../../../generated/schema-types.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { PodMetrics } from '../../../generated/types/metrics-v1beta1.ts';
import { configurationName, webhookConfigurations } from '../admission/registration.ts';
import type { Reviewer } from '../admission/reviewer.ts';
import { vpaRoles } from '../roles.ts';
import { checkpoints, verticalPodAutoscalers, type VerticalPodAutoscaler } from '../types.ts';

const podMetrics: Resource<PodMetrics> = {
  group: 'metrics.k8s.io',
  version: 'v1beta1',
  plural: 'pods',
  kind: 'PodMetrics',
  namespaced: true,
};

const status = { name: 'status', kind: 'VerticalPodAutoscaler', group: '', version: '', verbs: ['get', 'patch'] };
const kindRows: readonly KindRow[] = [verticalPodAutoscalers, checkpoints, podMetrics].map((row) => ({
  ...row,
  singular: row.kind.toLowerCase(),
  verbs: ['get', 'list', 'watch', 'create', 'patch'],
  ...(row.plural === verticalPodAutoscalers.plural && { subresources: [status] }),
}));

export const namespace = 'shop';

/** Runs the VPA on a virtual clock, with one Deployment `web` whose pod usage is set by the test. */
export class VpaRig {
  readonly clock = new VirtualClock(Date.UTC(2026, 0, 1));
  readonly deps = { clock: this.clock, random: new SeededRandom(1), logger: silentLogger };
  readonly api = new FakeApiServer(this.deps, kindRows);
  readonly transport = new MemoryTransport(this.api);
  reviewer: Reviewer | undefined;
  #stop = new AbortController();
  #running: Promise<void> | undefined;

  constructor(replicas = 2, resources: JsonObject = { requests: { cpu: '100m', memory: '100Mi' } }) {
    const owner = (kind: string, name: string): JsonObject => ({
      apiVersion: 'apps/v1',
      kind,
      name,
      uid: `uid-${name}`,
      controller: true,
    });
    const seed = (resource: Resource, name: string, more: JsonObject, owners: readonly JsonObject[] = []): void => {
      const metadata = { namespace, name, uid: `uid-${name}`, ownerReferences: owners };
      this.api.seed(resource, { apiVersion: 'apps/v1', kind: resource.kind, metadata, ...more });
    };
    seed(deployments as Resource, 'web', { spec: { replicas } });
    seed(replicaSets as Resource, 'web-1', { spec: { replicas } }, [owner('Deployment', 'web')]);
    for (let index = 0; index < replicas; index++)
      seed(
        pods as Resource,
        `web-1-${index}`,
        {
          apiVersion: 'v1',
          spec: { nodeName: 'w1', containers: [{ name: 'app', resources }] },
          status: { phase: 'Running', startTime: formatTime(this.clock.nowMs()) },
        },
        [owner('ReplicaSet', 'web-1')],
      );
    this.api.seed(webhookConfigurations, {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'MutatingWebhookConfiguration',
      metadata: { name: configurationName },
      webhooks: [{ name: 'vpa.k8s.io', clientConfig: { service: { namespace: 'kube-system', name: 'vpa-webhook' } } }],
    } as never);
  }

  autoscale(spec: JsonObject, name = 'web', target = 'web'): void {
    this.api.seed(verticalPodAutoscalers, {
      apiVersion: 'autoscaling.k8s.io/v1',
      kind: 'VerticalPodAutoscaler',
      metadata: { namespace, name, generation: 1 },
      spec: { targetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: target }, ...spec },
    });
  }

  start(): void {
    const client = this.transport.client(this.deps);
    const { reviewer, services } = vpaRoles(client, { ca: 'authority', intervalMs: 60_000 }, this.deps);
    this.reviewer = reviewer;
    this.#stop = new AbortController();
    this.#running = runServices(services, this.#stop.signal);
  }

  async end(): Promise<void> {
    this.#stop.abort(new Error('test over'));
    await this.#running;
  }

  /** Sets the usage of each pod and advances the clock by the given minutes. */
  async use(cpu: string, memory: string, minutes: number): Promise<void> {
    for (let minute = 0; minute < minutes; minute++) {
      for (const { metadata } of this.pods()) this.#measure(metadata.name ?? '', { cpu, memory });
      await advanceSeconds(this.clock, 60);
    }
    await settled();
  }

  #measure(name: string, usage: Readonly<Record<string, string>>): void {
    const key = `${namespace}/${name}`;
    const measured = { timestamp: formatTime(this.clock.nowMs()), containers: [{ name: 'app', usage }] };
    if (this.api.get(podMetrics, key) === undefined)
      this.api.seed(podMetrics, { kind: 'PodMetrics', metadata: { namespace, name }, ...measured });
    else this.api.change(podMetrics, key, (old) => ({ ...old, ...measured }));
  }

  pods(): readonly Pod[] {
    return this.api.all(pods).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  autoscaler(name = 'web'): VerticalPodAutoscaler {
    return this.api.get(verticalPodAutoscalers, `${namespace}/${name}`) as VerticalPodAutoscaler;
  }

  /** The only container's recommendation. */
  recommended(): Readonly<Record<string, unknown>> {
    return { ...this.autoscaler().status?.recommendation?.containerRecommendations?.[0] };
  }

  reasons(): readonly string[] {
    return this.api
      .all(events)
      .map(({ reason }) => reason ?? '')
      .sort();
  }
}
