import { existsSync, unwatchFile, watchFile } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { Server } from 'node:net';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import {
  declaresHttps,
  formatHostPorts,
  hostPortsAnnotation,
  isOfIngressController,
} from '../../../api/published-ports.ts';
import { sleep } from '../../../base/clock.ts';
import { attempt } from '../../../base/errors.ts';
import { watchPath } from '../../../base/files/watch-path.ts';
import { type Runnable, runServices } from '../../../base/lifecycle.ts';
import { WorkQueue } from '../../../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { Informer, keepLabels } from '../../../client/informer.ts';
import type { ClientConfig } from '../../../client/kubeconfig.ts';
import { patchUnchanged } from '../../../client/patch-unchanged.ts';
import { endpointSlices, ingressClasses, services } from '../../../client/resources.ts';
import { tryEach } from '../../../client/try-each.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { Endpoint, EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { IngressClass } from '../../../generated/types/networking-v1.ts';
import type { PortMapping } from '../../model/config/port-mappings.ts';
import type { ForwardedPort, RequestedPort } from '../../model/contracts/node.ts';
import { loadAdminConfig } from '../../host/admin-kubeconfig.ts';
import type { HostListener, OpenPorts } from './forward-listen.ts';
import {
  betterPorts,
  hostNetworkPorts,
  idOf,
  ingressService,
  onAnyFreePort,
  type PlannedPort,
  planPorts,
  planRequestedPorts,
  portsOfKindCluster,
  portsOnNode,
  requestOf,
  servingOrder,
  type Target,
} from './forward-plan.ts';
import { stateFiles } from '../../model/state/layout.ts';
import { forwardToOrigin } from './forward-origin.ts';
import { connectFirst, forwardTraffic } from './forward.ts';
import { displacedBalancer, withMappings } from './plan-mappings.ts';
import { nodesWithPodsFirst, podTargets } from './pod-targets.ts';
import { PortClaims } from './port-claims.ts';
import { keyOf } from '../../../client/resource.ts';
import { linkSignal } from '../../../base/signals.ts';

export interface ServiceForwarderOptions {
  /** The administrator's kubeconfig on the control plane node. It may not exist yet. */
  readonly kubeconfig: string;
  /** The file to which the published ports are written, for `coxswain status`. */
  readonly stateFile: string;
  /** The directory with the user's port mappings, which may appear, change and disappear. */
  readonly stateDirectory?: string | undefined;
  /** The directory with the user's other clusters, whose ports are avoided. */
  readonly clustersDirectory?: string;
  readonly nodes: readonly string[];
  /** Whether the ports are opened on the only node, and not on the host. */
  readonly isOnNode?: boolean;
  /**
   * Whether this is the container of the docker driver, whose host has the actual forwarder. Only node ports are then
   * opened, for the builder's pushes to a registry in the cluster. Any other port could hide one of the host's.
   */
  readonly isInContainer?: boolean;
  readonly open: OpenPorts;
  /** Overrides how traffic is forwarded, for a process that cannot reach the targets directly. */
  readonly pass?: typeof forwardTraffic;
  readonly connect?: (targets: readonly Target[]) => Promise<Duplex>;
}

interface Open {
  plan: PlannedPort;
  readonly listener: HostListener | undefined;
  /** The load balancer that serves the port of a mapping while the mapping leads nowhere. */
  fallback?: PlannedPort | undefined;
}

const lookAgainMs = 500;
/** How soon a mapping of a port below 1024 takes effect after the user has allowed such ports. */
const privilegedRetryMs = 2_000;
const serviceLabel = 'kubernetes.io/service-name';

/** Unready endpoints count too, so that a Service keeps its port while its pods restart. */
function servedBy({ metadata, endpoints }: EndpointSlice): readonly string[] {
  return (endpoints ?? []).length === 0 ? [] : [`${metadata.namespace}/${metadata.labels?.[serviceLabel]}`];
}

function readyEndpoint({ endpoints }: EndpointSlice): Endpoint | undefined {
  return endpoints?.find(({ conditions }) => conditions?.ready !== false);
}

/** Keeps only what a connection needs, because a cluster can have thousands of endpoints. */
function trimSlice(slice: EndpointSlice): EndpointSlice {
  const endpoints = slice.endpoints?.map(({ addresses, conditions, nodeName }) => ({
    addresses,
    conditions,
    nodeName,
  }));
  return { ...keepLabels(slice), endpoints };
}

/** Whether the load balancer `open` would rather have the port of `other`. */
function hasBetterPort(other: Open, { plan, listener }: Open): boolean {
  if (plan.kind !== 'LoadBalancer' || plan.protocol !== other.plan.protocol) return false;
  return other.listener !== undefined && betterPorts(plan, listener?.port).includes(other.listener.port);
}

function isPrivilegedAndClosed({ plan, listener }: Open): boolean {
  return plan.kind === 'Mapping' && listener === undefined && (plan.candidates[0] ?? 0) < 1024;
}

/** The port of a mapping is part of its ID. That of a node port changes when its Service is replaced. */
function hasNewNodePort({ plan }: Open, wanted: PlannedPort): boolean {
  return plan.kind === 'NodePort' && plan.candidates[0] !== wanted.candidates[0];
}

function httpsPortKeys(service: Service): readonly string[] {
  return (service.spec.ports ?? []).filter(declaresHttps).map(({ port }) => `${keyOf(service)}:${port}`);
}

function hostPortOf({ plan, listener }: Open): number | undefined {
  return listener !== undefined && plan.relayPort !== undefined ? plan.candidates[0] : listener?.port;
}

/** Tells the ingress controller its ports on the host. */
async function annotateHostPorts(
  client: ApiClient,
  service: Service,
  text: string,
  signal: AbortSignal,
): Promise<void> {
  if (text === (service.metadata.annotations?.[hostPortsAnnotation] ?? '')) return;
  const patch = { metadata: { annotations: { [hostPortsAnnotation]: text } } };
  await patchUnchanged(client, services, service, patch, signal);
}

/** Watches Services, and publishes the user's mappings, node ports, load balancers and requested ports on the host. */
export class ServiceForwarder implements Runnable {
  readonly name = 'forward services';
  readonly #options: ServiceForwarderOptions;
  readonly #deps: ClientDependencies;
  #mappings = '[]';
  #serving: readonly string[] = [];
  #written = '';
  readonly #open = new Map<string, Open>();
  readonly #claims: PortClaims | undefined;
  #hasReadyPod: (service: string) => boolean = () => false;
  #currentTargets = (_service: string, plan: PlannedPort): readonly Target[] => plan.targets;
  #requests: readonly RequestedPort[] = [];
  readonly #isKindCluster: boolean;
  readonly #isTemporary: boolean;
  constructor(options: ServiceForwarderOptions, deps: ClientDependencies) {
    this.#options = options;
    this.#deps = deps;
    const { stateDirectory, clustersDirectory } = options;
    if (stateDirectory && clustersDirectory) this.#claims = new PortClaims(stateDirectory, clustersDirectory);
    const record = stateDirectory === undefined ? undefined : stateFiles.record.readUnlessDamaged(stateDirectory);
    this.#isKindCluster = record?.spec.kindName !== undefined;
    this.#isTemporary = record?.owner !== undefined;
  }

  async run(signal: AbortSignal): Promise<void> {
    try {
      while (!signal.aborted) {
        const config = this.#config();
        if (config === undefined) await sleep(this.#deps.clock, lookAgainMs, { signal }).catch(() => undefined);
        else await this.#followUntilReplaced(config, signal);
      }
    } finally {
      for (const { listener } of this.#open.values()) listener?.server.close();
    }
  }

  /** After `kubeadm reset` and `kubeadm init`, the cluster has another CA, and rejects the former client. */
  async #followUntilReplaced(config: ClientConfig, signal: AbortSignal): Promise<void> {
    const { kubeconfig } = this.#options;
    const stop = linkSignal(signal);
    const onChange = (): void => {
      if (!isDeepStrictEqual(this.#config()?.ca, config.ca)) stop.abort();
    };
    watchFile(kubeconfig, { persistent: false }, onChange);
    try {
      await this.#follow(config, stop.signal);
    } finally {
      unwatchFile(kubeconfig, onChange);
      stop.unlink();
    }
  }

  async #follow(config: ClientConfig, signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    const client = connectClient(config, this.#deps);
    const informer = new Informer(client, services, {}, this.#deps);
    // The second worker annotates, so that a slow API server delays no port.
    const queue = new WorkQueue({ name: this.name, clock, logger, workers: 2 });
    const classes = new Informer(client, ingressClasses, {}, this.#deps);
    const indexes = {
      service: servedBy,
      readyService: (slice: EndpointSlice) => (readyEndpoint(slice) ? servedBy(slice) : []),
    };
    const slices = new Informer(client, endpointSlices, { transform: trimSlice, indexes }, this.#deps);
    this.#hasReadyPod = (service) => slices.byIndex('readyService', service).length > 0;
    this.#currentTargets = (key, plan) => {
      const service = informer.get(key);
      if (service === undefined) return plan.targets;
      const anyNode = this.#options.nodes[0] ?? '';
      const serviceSlices = slices.byIndex('service', key);
      if (plan.targets.length > 0) return nodesWithPodsFirst(service, plan, serviceSlices, anyNode);
      return podTargets(service, plan, serviceSlices, { anyNode, randomFraction: this.#deps.random.next() });
    };
    for (const source of [informer, classes]) source.onChange(() => queue.add('ports'));
    slices.onChange(({ object, previous }) => {
      if (previous === undefined || servedBy(object).length !== servedBy(previous).length) queue.add('ports');
    });
    const { stateDirectory } = this.#options;
    const names = [stateFiles.portMappings.name, stateFiles.requestedPorts.name];
    const watched = { clock, fallbackMs: lookAgainMs, names };
    const stopWatching =
      stateDirectory === undefined ? undefined : watchPath(stateDirectory, watched, () => queue.add('ports'));
    let annotations: readonly { readonly service: Service; readonly text: string }[] = [];
    const sync = async (): Promise<void> => {
      await Promise.all([informer, classes, slices].map((source) => source.waitForSync({ signal })));
      const mappings = stateDirectory === undefined ? [] : (stateFiles.portMappings.read(stateDirectory) ?? []);
      this.#requests = stateDirectory === undefined ? [] : (stateFiles.requestedPorts.read(stateDirectory) ?? []);
      const withEndpoints = new Set(slices.list().flatMap(servedBy));
      const reservedPorts = hostNetworkPorts(slices.list(), this.#options.nodes);
      await this.sync(informer.list(), classes.list(), mappings, withEndpoints, reservedPorts);
      // The ingress controller must get the host's ports.
      if (this.#options.isInContainer === true) return;
      if ([...this.#open.values()].some(isPrivilegedAndClosed)) queue.addAfter('ports', privilegedRetryMs);
      const controllers = [...withEndpoints].flatMap((key) => informer.get(key) ?? []).filter(isOfIngressController);
      annotations = controllers.map((service) => ({ service, text: this.#hostPortsText(service) }));
      queue.add('annotations');
    };
    const annotate = (): Promise<void> =>
      tryEach(annotations, ({ service, text }) => annotateHostPorts(client, service, text, signal));
    const reconcile = (key: string): Promise<void> => (key === 'ports' ? sync() : annotate());
    const follow = { name: 'ports', run: (stop: AbortSignal) => queue.run(reconcile, stop) };
    try {
      await runServices([informer, classes, slices, follow], signal);
    } finally {
      stopWatching?.();
      client.close();
    }
  }

  #hostPortsText(service: Service): string {
    const ports = new Map<number, number>();
    for (const open of this.#open.values()) {
      const { kind, servicePort, mappedService } = open.plan;
      const owner = kind === 'LoadBalancer' ? open.plan.service : mappedService;
      const hostPort = hostPortOf(open);
      if (owner === keyOf(service) && hostPort !== undefined) ports.set(servicePort, hostPort);
    }
    return formatHostPorts(ports);
  }

  /** Returns undefined until kubeadm has finished, because the API server rejects the administrator until then. */
  #config(): ClientConfig | undefined {
    if (existsSync(path.join(path.dirname(this.#options.kubeconfig), 'tmp/kubeadm-progress.json'))) return undefined;
    return attempt(() => loadAdminConfig(this.#options.kubeconfig));
  }

  async sync(
    rows: readonly Service[],
    classes: readonly IngressClass[],
    mappings: readonly PortMapping[] = [],
    withEndpoints: ReadonlySet<string> = new Set(),
    reservedPorts: ReadonlySet<string> = new Set(),
  ): Promise<void> {
    const { nodes, isOnNode = false, isInContainer = false } = this.#options;
    this.#serving = servingOrder(this.#serving, rows, withEndpoints);
    const planned = planPorts(rows, nodes, classes, this.#serving).filter(
      ({ kind }) => !isInContainer || kind === 'NodePort',
    );
    const ofServices = this.#isKindCluster ? portsOfKindCluster(planned, rows) : planned;
    const published = isOnNode
      ? portsOnNode(ofServices, rows, this.#serving, reservedPorts)
      : [...withMappings(ofServices, mappings, nodes), ...planRequestedPorts(this.#requests, rows)];
    const wanted = new Map(published.map((plan) => [idOf(plan), this.#isTemporary ? onAnyFreePort(plan) : plan]));
    // Mappings have priority, so a change reassigns all ports. Established connections stay open.
    const isRemapped = JSON.stringify(mappings) !== this.#mappings;
    this.#mappings = JSON.stringify(mappings);
    const closed: Open[] = [];
    for (const [id, open] of this.#open) {
      const plan = wanted.get(id);
      const isClosedMapping = open.plan.kind === 'Mapping' && open.listener === undefined;
      if (plan === undefined || isRemapped || isClosedMapping || hasNewNodePort(open, plan)) {
        closed.push(this.#close(open));
      }
    }
    this.#reassign([...wanted.values()], closed);
    const fresh: PlannedPort[] = [];
    for (const [id, plan] of wanted) {
      const open = this.#open.get(id);
      if (open === undefined) fresh.push(plan);
      else open.plan = plan;
    }
    if (fresh.length > 0) await this.#listen(fresh, closed);
    this.#assignFallbacks([...wanted.values()], rows);
    await this.#write(rows);
    await this.#claimOpenPorts();
  }

  #assignFallbacks(plans: readonly PlannedPort[], rows: readonly Service[]): void {
    const balancers = plans
      .filter(({ kind, service }) => kind === 'LoadBalancer' && this.#serving.includes(service))
      .map((plan) => ({ plan, hostPort: this.#open.get(idOf(plan))?.listener?.port }));
    for (const open of this.#open.values()) {
      if (open.plan.kind === 'Mapping') open.fallback = displacedBalancer(open.plan, balancers, rows);
    }
  }

  /** Every cluster has an ingress controller. Until it is used, it must not keep port 80 for a cluster that is stopped. */
  async #claimOpenPorts(): Promise<void> {
    const isIngressClaimed = this.#isTemporary || this.#serving.includes(ingressService);
    const claims = [...this.#open].flatMap(([id, open]) => {
      const port = hostPortOf(open);
      const isClaimed = open.plan.service !== ingressService || isIngressClaimed;
      return port !== undefined && isClaimed ? { id, port, protocol: open.plan.protocol } : [];
    });
    await this.#claims?.add(claims);
  }

  #targets(plan: PlannedPort): readonly Target[] {
    const service = plan.mappedService ?? plan.service;
    const targets = this.#currentTargets(service, plan);
    return this.#hasReadyPod(service) ? targets.map((target) => ({ ...target, isReady: true })) : targets;
  }

  /** Returns who has each port that `open` would rather have. */
  #betterPortHolders(open: Open): readonly (readonly [port: string, holder: string])[] {
    const { plan, listener } = open;
    const services = [...this.#open.values()].filter((other) => hasBetterPort(other, open));
    const clusters = betterPorts(plan, listener?.port).flatMap((port) => {
      const cluster = this.#claims?.claimant(plan, port);
      return cluster === undefined ? [] : [[String(port), `the cluster "${cluster}"`] as const];
    });
    return [...clusters, ...services.map((other) => [String(other.listener?.port), other.plan.service] as const)];
  }

  #close(open: Open): Open {
    open.listener?.server.close();
    this.#open.delete(idOf(open.plan));
    return open;
  }

  /**
   * Closes the port of each load balancer that can get a better one, because that is in `closed` or belongs to a load
   * balancer later in `plans`. The latter is closed too. Adds them to `closed`.
   */
  #reassign(plans: readonly PlannedPort[], closed: Open[]): void {
    const later = new Set([...this.#open.values()].filter(({ plan }) => plan.kind === 'LoadBalancer'));
    for (const plan of plans) {
      const own = this.#open.get(idOf(plan));
      if (own !== undefined) later.delete(own);
      const isBetter = (other: Open): boolean => hasBetterPort(other, { plan, listener: own?.listener });
      for (const other of [...later].filter(isBetter)) {
        later.delete(other);
        closed.push(this.#close(other));
      }
      if (own !== undefined && closed.some(isBetter)) closed.push(this.#close(own));
    }
  }

  #serve(open: Open, { server }: HostListener): void {
    const { pass = forwardTraffic, connect = connectFirst } = this.#options;
    const { origin } = open.plan;
    const targets = (): readonly Target[] =>
      open.fallback === undefined
        ? this.#targets(open.plan)
        : [...this.#targets(open.plan), ...this.#targets(open.fallback)];
    if (origin === undefined || !(server instanceof Server)) pass(server, targets);
    else forwardToOrigin(server, new URL(origin), () => connect(targets()));
  }

  async #listen(fresh: readonly PlannedPort[], closed: readonly Open[]): Promise<void> {
    const reported = new Set(closed.filter(({ listener }) => listener === undefined).map(({ plan }) => idOf(plan)));
    const { open: openPorts } = this.#options;
    const listeners = await (this.#claims?.open(fresh, openPorts) ?? openPorts(fresh.map(requestOf)));
    for (const [index, plan] of fresh.entries()) {
      const open: Open = { plan, listener: listeners[index] };
      this.#open.set(idOf(plan), open);
      if (open.listener !== undefined) this.#serve(open, open.listener);
      const { service, servicePort, protocol, candidates } = plan;
      const fields = { service, servicePort, protocol, port: open.listener?.port };
      if (open.listener !== undefined && [open.listener.port, 0].includes(plan.relayPort ?? candidates[0] ?? 0))
        this.#deps.logger.info(fields, 'published port on the host');
      else if (!reported.has(idOf(plan)))
        this.#deps.logger.warn({ ...fields, taken: candidates[0] }, 'port is not available on the host');
    }
  }

  async #write(allServices: readonly Service[]): Promise<void> {
    const httpsPorts = new Set(allServices.flatMap(httpsPortKeys));
    const rows = [...this.#open.values()].map((open): ForwardedPort => {
      const { candidates, targets: _, ...about } = open.plan;
      const port = hostPortOf(open);
      const holders = this.#betterPortHolders(open);
      return {
        ...about,
        ...(httpsPorts.has(`${about.mappedService ?? about.service}:${about.servicePort}`) && { isHttps: true }),
        wanted: candidates[0] ?? 0,
        ...(port !== undefined && { port }),
        ...(holders.length > 0 && { usedBy: Object.fromEntries(holders) }),
      };
    });
    const text = JSON.stringify(rows);
    if (text === this.#written) return;
    await writeFile(`${this.#options.stateFile}.new`, text);
    await rename(`${this.#options.stateFile}.new`, this.#options.stateFile);
    this.#written = text;
  }
}
