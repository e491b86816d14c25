import { isServedIngress } from '../../api/ingress-classes.ts';
import { localHostsService } from '../../api/local-hosts.ts';
import { isGatewayService } from '../../api/published-ports.ts';
import type { Runnable as LifecycleService } from '../../base/lifecycle.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import { onRollback } from '../../base/rollbacks.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import { tryAll, tryEach } from '../../client/try-each.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Ingress } from '../../generated/types/networking-v1.ts';
import { findClosures, type Closures } from './closures.ts';
import { ingressCa } from './cluster/certificates.ts';
import type { ClusterState } from './cluster/cluster-state.ts';
import { yieldDefaultClass } from './cluster/default-class.ts';
import { writeIngresses } from './cluster/write-status.ts';
import { DefaultCertificate } from './default-certificate.ts';
import { backendsOf } from './haproxy/render.ts';
import { modelVersion, type Proxy } from './haproxy/proxy.ts';
import { headerConfigMapsOf } from './ingress/custom-headers.ts';
import { oldestFirst } from './ingress/ingress-access.ts';
import { listLocalHosts, planLocalService, syncLocalService } from './local-hosts.ts';
import type { Certificate, ProxyModel } from './model.ts';
import { authSecretsOf, type IngressPorts } from './ingress/auth-annotations.ts';
import { planIngressFrontend, type IngressFrontend } from './plan.ts';
import type { Problem, RoutePlan, RouteSource } from './route-source.ts';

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
}

interface Plan {
  readonly ingresses: readonly Ingress[];
  /** The Service whose address the Ingresses get. */
  readonly service: Service | undefined;
  readonly ingress: IngressFrontend;
  readonly others: readonly RoutePlan[];
  readonly model: ProxyModel;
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
  readonly #certificate: DefaultCertificate;
  #reported = new Set<string>();
  /** The closures that were found for a version of the model in which nothing is closed. */
  #checked: { readonly version: string; readonly closures: Closures } = { version: '', closures: new Map() };
  #changeCount = 0;
  #appliedChangeCount: number | undefined;
  constructor(options: IngressControllerOptions, deps: IngressControllerDependencies) {
    this.#options = options;
    this.#deps = deps;
    this.#certificate = new DefaultCertificate(deps.clock);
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
    const { client, state, proxy, logger } = this.#deps;
    const ownService = { namespace: this.#options.namespace, name: this.#options.service };
    const changeCount = this.#changeCount;
    const plan = await this.#plan(signal);
    const { ingress, others, model } = plan;
    state.use([...[...backendsOf(model).values()].flatMap(({ service }) => service ?? []), ownService]);
    const result = await proxy.apply(model, (key) => state.serversOf(key), signal);
    this.#appliedChangeCount = changeCount;
    if (result !== 'unchanged') logger.info({ result, frontends: model.frontends.length }, 'the proxy is up to date');
    this.#report([
      ...ingress.faults.map((fault) => ({ ...fault, object: fault.ingress })),
      ...others.flatMap(({ problems }) => problems),
    ]);
    // Clients connect as soon as they see an address, so the proxy's own pod must be ready first.
    if (state.isStarting(ownService)) return yieldDefaultClass(client, state.classes(), signal);
    await tryAll(
      () => this.#publishLocalHosts(plan, signal),
      () => writeIngresses(client, plan.ingresses, new Set(ingress.served), plan.service, signal),
      () => tryEach(others, (other) => other.publish(signal)),
      () => yieldDefaultClass(client, state.classes(), signal),
    );
  }

  async #publishLocalHosts({ model, service }: Plan, signal: AbortSignal): Promise<void> {
    const { client, state } = this.#deps;
    const gatewayServices = state.services(this.#options.namespace).filter(isGatewayService);
    const wanted = planLocalService(model, service === undefined ? gatewayServices : [service, ...gatewayServices]);
    const stored = state.view.service(localHostsService.namespace, localHostsService.name);
    await syncLocalService(client, wanted, stored, signal);
  }

  /** The default certificate is a part of the plan, and covers the plan's hosts. A change of those takes two rounds. */
  async #plan(signal: AbortSignal): Promise<Plan> {
    const ca = ingressCa(this.#deps.state.view);
    const former = await this.#certificate.provide(ca);
    const planWithFormer = await this.#planner(former, signal);
    const draft = planWithFormer(new Map());
    const current = await this.#certificate.provide(ca, listLocalHosts(draft.model));
    if (current === former) return this.#acceptedPlan(draft, planWithFormer);
    const planWith = await this.#planner(current, signal);
    return this.#acceptedPlan(planWith(new Map()), planWith);
  }

  /** Returns a function that plans the objects as they are now. */
  async #planner(defaultCertificate: Certificate, signal: AbortSignal): Promise<(closures: Closures) => Plan> {
    const { state } = this.#deps;
    const { namespace, ports } = this.#options;
    const ingresses = state.ingresses();
    const classes = state.classes();
    const fallback = ingresses.length > 0 ? defaultCertificate : undefined;
    const served = ingresses.filter((row) => isServedIngress(row, classes));
    await state.watchSecrets(served.flatMap(authSecretsOf), signal);
    await state.watchConfigMaps(served.flatMap(headerConfigMapsOf), signal);
    const services = state.services(namespace);
    const service = services.find(({ metadata }) => metadata.name === this.#options.service);
    const planners = this.#deps.others.map((source) => source.planner(state.view, services, defaultCertificate));
    return (closures) => {
      const ingress = planIngressFrontend(ingresses, classes, state.view, ports, service, fallback, closures);
      const others = planners.map((planOther) => planOther(closures));
      const model = { frontends: [ingress.frontend, ...others.flatMap(({ frontends }) => frontends)] };
      return { ingresses, service, ingress, others, model };
    };
  }

  /** Returns the plan in which the objects that the proxy rejects are closed. In `open`, none is. */
  async #acceptedPlan(open: Plan, planWith: (closures: Closures) => Plan): Promise<Plan> {
    const objects = [...oldestFirst(open.ingress.served), ...open.others.flatMap(({ served }) => served)];
    // An object that was created again has the same model, and another UID.
    const version = [modelVersion(open.model), ...objects.map(({ metadata }) => metadata.uid)].join();
    if (version !== this.#checked.version) {
      const closures = await findClosures(objects, this.#checked.closures, (trial) =>
        this.#deps.proxy.check((trial.size === 0 ? open : planWith(trial)).model),
      );
      this.#checked = { version, closures };
    }
    return this.#checked.closures.size === 0 ? open : planWith(this.#checked.closures);
  }

  /** Records an event for each problem once, and again if it recurs. */
  #report(problems: readonly Problem[]): void {
    const byKey = new Map(problems.map((problem) => [problemKey(problem), problem]));
    for (const [key, { object, reason, message }] of byKey) {
      if (!this.#reported.has(key)) this.#deps.events.record(object, { type: 'Warning', reason, message });
    }
    this.#reported = new Set(byKey.keys());
  }
}

function problemKey({ object, reason, message }: Problem): string {
  return `${object.metadata.uid} ${reason} ${message}`;
}
