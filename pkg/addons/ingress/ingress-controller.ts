import { isServedIngress } from '../../api/ingress-classes.ts';
import type { Runnable as LifecycleService } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import { onRollback } from '../../base/rollbacks.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import { tryAll, tryEach } from '../../client/try-each.ts';
import type { Ingress } from '../../generated/types/networking-v1.ts';
import type { ClusterState } from './cluster/cluster-state.ts';
import { yieldDefaultClass } from './cluster/default-class.ts';
import { writeIngresses } from './cluster/write-status.ts';
import { backendsOf } from './haproxy/render.ts';
import type { Proxy } from './haproxy/proxy.ts';
import { headerConfigMapsOf } from './ingress/custom-headers.ts';
import type { IngressProblem } from './ingress/plan-ingresses.ts';
import type { Certificate, ProxyModel } from './model.ts';
import { authSecretsOf, type IngressPorts } from './ingress/auth-annotations.ts';
import { planIngressFrontend } from './plan.ts';
import type { RouteSource } from './route-source.ts';

export interface IngressControllerOptions {
  /** Namespace of the proxy's pods and Services. */
  readonly namespace: string;
  /** The Service whose address is written into Ingresses. */
  readonly service: string;
  readonly ports: IngressPorts;
}

export interface IngressControllerDependencies extends ClientDependencies {
  readonly client: ApiClient;
  readonly state: ClusterState;
  /** Route sources other than Ingresses. `state` runs their informers. */
  readonly others: readonly RouteSource[];
  readonly proxy: Proxy;
  readonly events: EventRecorder;
  /** Creates the default certificate, for hosts without their own. */
  readonly makeCertificate: () => Promise<Certificate>;
}

/** Changes within this interval are applied to the proxy as one batch. */
const collectMs = 20;
const everything = 'everything';

/**
 * Keeps one proxy in sync with the cluster's Ingresses and other routes, and reports their status. The whole plan is
 * recomputed after each change, which is cheap; only differences reach the proxy and the API server.
 */
export class IngressController implements LifecycleService {
  readonly name = 'ingress controller';
  readonly #options: IngressControllerOptions;
  readonly #deps: IngressControllerDependencies;
  readonly #queue: WorkQueue;
  #certificate: Certificate | undefined;
  #reported = new Set<string>();
  #changeCount = 0;
  #appliedChangeCount: number | undefined;
  constructor(options: IngressControllerOptions, deps: IngressControllerDependencies) {
    this.#options = options;
    this.#deps = deps;
    this.#queue = new WorkQueue({ name: this.name, clock: deps.clock, logger: deps.logger, workers: 1 });
  }

  /** Whether the proxy has every change that the informers have seen. */
  get isUpToDate(): boolean {
    return this.#appliedChangeCount === this.#changeCount;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { state } = this.#deps;
    state.onChange(() => this.#changeCount++);
    try {
      await state.waitForSync(signal);
    } catch (err) {
      if (signal.aborted) return;
      throw err;
    }
    state.onChange(() => this.#queue.addAfter(everything, collectMs));
    // A rollback can restore an outdated status, which `onChange` does not report.
    onRollback(() => this.#queue.addAfter(everything, collectMs), signal);
    this.#queue.add(everything);
    await this.#queue.run((_, stop) => this.#reconcile(stop), signal);
  }

  async #reconcile(signal: AbortSignal): Promise<void> {
    const { client, state, others, proxy, logger } = this.#deps;
    const { namespace, service, ports } = this.#options;
    const changeCount = this.#changeCount;
    const ingresses = state.ingresses();
    if (ingresses.length > 0) this.#certificate ??= await this.#deps.makeCertificate();
    const served = ingresses.filter((row) => isServedIngress(row, state.classes()));
    await state.watchSecrets(served.flatMap(authSecretsOf), signal);
    await state.watchConfigMaps(served.flatMap(headerConfigMapsOf), signal);
    const services = state.services(namespace);
    const own = services.find(({ metadata }) => metadata.name === service);
    const ingress = planIngressFrontend(ingresses, state.classes(), state.view, ports, own, this.#certificate);
    const plans = others.map((source) => source.plan(state.view, services));
    const model: ProxyModel = { frontends: [ingress.frontend, ...plans.flatMap(({ frontends }) => frontends)] };
    const backends = [...backendsOf(model).values()].flatMap((row) => (row.service === undefined ? [] : [row.service]));
    state.use([...backends, { namespace, name: service }]);
    const result = await proxy.apply(model, (key) => state.serversOf(key), signal);
    this.#appliedChangeCount = changeCount;
    if (result !== 'unchanged') logger.info({ result, frontends: model.frontends.length }, 'the proxy is up to date');
    this.#report(ingress.faults);
    // Clients connect as soon as they see an address, so the proxy's own pod must be ready first.
    if (state.isStarting({ namespace, name: service })) return yieldDefaultClass(client, state.classes(), signal);
    await tryAll(
      () => writeIngresses(client, ingresses, new Set(ingress.served), own, signal),
      () => tryEach(plans, (plan) => plan.publish(signal)),
      () => yieldDefaultClass(client, state.classes(), signal),
    );
  }

  /** Records an event for each problem once, and again if it recurs. */
  #report(faults: readonly IngressProblem[]): void {
    const found = new Map(faults.map((fault) => [faultKey(fault), fault]));
    for (const [key, { ingress, reason, message }] of found)
      if (!this.#reported.has(key)) this.#deps.events.record(ingress, { type: 'Warning', reason, message });
    this.#reported = new Set(found.keys());
  }
}

function faultKey({ ingress, reason, message }: IngressProblem): string {
  const { uid = '' } = (ingress satisfies Ingress).metadata;
  return `${uid} ${reason} ${message}`;
}
