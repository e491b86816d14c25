import { errorMessage } from '../base/errors.ts';
import { type IpFamily, ipFamily } from '../base/ip-address.ts';
import type { Runnable, ServiceDependencies } from '../base/lifecycle.ts';
import { Counter, Histogram, published } from '../base/metrics/instruments.ts';
import type { Random } from '../base/random.ts';
import type { StepRecorder } from '../base/tracing/step.ts';
import { WorkQueue } from '../base/workqueue.ts';
import type { Informer, InformerEvent } from '../client/informer.ts';
import type { Features } from '../api/features/features.ts';
import type { Node, Service } from '../generated/types/core-v1.ts';
import type { EndpointSlice } from '../generated/types/discovery-v1.ts';
import type { CommandRunner } from '../base/iptables/iptables.ts';
import { canHaveStaleFlows, deletedPorts, staleFlows } from './conntrack.ts';
import { HealthPorts, type LocalBackends } from './health-ports.ts';
import type { ProxyHealth } from './health-report.ts';
import { LocalhostNodePorts, servesLocalhost } from './localhost-node-ports.ts';
import { traceRules } from './trace-rules.ts';
import { renderOptions, viewpoint } from './node-view.ts';
import type { RenderOptions } from './render-options.ts';
import type { RuleWriter } from './rule-writer.ts';
import type { ServicePortModel } from './service-model.ts';
import { serviceKeyOf, ServicePorts, type PortChanges } from './service-ports.ts';
import type { ProxySettings } from './settings.ts';

export interface ProxyDependencies extends ServiceDependencies {
  readonly services: Informer<Service>;
  /** Requires a 'service' index keyed by `serviceKeyOf`. */
  readonly slices: Informer<EndpointSlice>;
  /** Contains this node, possibly others too. */
  readonly nodes: Informer<Node>;
  /** Returns the current addresses of the host's interfaces, in both families. */
  readonly nodeAddresses: () => readonly string[];
  readonly rules: RuleWriter;
  readonly random: Random;
  /** Runs conntrack. */
  readonly run: CommandRunner;
  /** If absent, the dashboard does not show this proxy's steps. */
  readonly steps?: StepRecorder;
}

export interface ProxyOptions {
  readonly nodeName: string;
  /** One proxy handles one address family. */
  readonly family: IpFamily;
  readonly settings: ProxySettings;
  readonly features: Features;
}

const triggerAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time';
const programmingTimes = published(
  new Histogram(
    'kubeproxy_network_programming_duration_seconds',
    'Time from a pod or Service change until its rules are in the kernel, in seconds.',
    [],
    [0.25, 0.5, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 15, 20, 25, 30, 35, 40, 45, 50, 55, 60, 120, 180, 240, 300],
  ),
);

const syncTimes = published(
  new Histogram('kubeproxy_sync_proxy_rules_duration_seconds', 'Duration of a rule sync, in seconds.', ['ip_family']),
);
const ruleCounts = published(
  new Counter(
    'kubeproxy_sync_proxy_rules_iptables_total',
    'Number of rules, by table.',
    ['table', 'ip_family'],
    'gauge',
  ),
);

/** Whether the node's labels, pod ranges or addresses changed. Its other status changes every few seconds. */
function isRelevant({ object, previous }: InformerEvent<Node>): boolean {
  const part = (node: Node | undefined): string =>
    JSON.stringify([node?.metadata.labels, node?.spec.podCIDRs, node?.status.addresses]);
  return part(object) !== part(previous);
}

function localBackends(ports: readonly ServicePortModel[]): ReadonlyMap<number, LocalBackends> {
  const ips = new Map<number, { readonly service: string; readonly here: Set<string> }>();
  for (const { healthPort, service, readyHere } of ports) {
    if (healthPort === 0) continue;
    const row = ips.get(healthPort) ?? { service, here: new Set<string>() };
    for (const ip of readyHere) row.here.add(ip);
    ips.set(healthPort, row);
  }
  return new Map([...ips].map(([port, { service, here }]) => [port, { service, count: here.size }]));
}

/** A Service and its endpoints arrive as separate events, which are batched for this long. */
const gatherMs = 5;

/**
 * Keeps the kernel's rules of one address family in sync with Services and EndpointSlices. A restart does not change
 * correct rules.
 */
export class Proxy implements Runnable {
  readonly name: string;
  readonly #config: ProxyOptions;
  readonly #deps: ProxyDependencies;
  readonly #healthPorts: HealthPorts;
  readonly #localhostPorts: LocalhostNodePorts | undefined;
  readonly #ports: ServicePorts;
  /** The options of the rules; undefined if the node has changed since they were computed. */
  #options: RenderOptions | undefined;
  /** The options of the rules that were written last. */
  #written: RenderOptions | undefined;
  #rewriteDueMs = 0;
  #checkDueMs = 0;
  /** Whether an earlier process left rules; undefined until the first sync has checked. */
  #leftovers: boolean | undefined;
  #lastSuccessMs: number | undefined;
  /** The last-change trigger times of EndpointSlices that are not in the kernel yet, by Service. */
  readonly #triggersMs = new Map<string, readonly number[]>();
  /** The error of the last sync; undefined if it succeeded or none has run. */
  #lastError: string | undefined;
  /** Revisions of EndpointSlices that are not in the kernel yet. Recorded only while the dashboard is tracing. */
  readonly #received: number[] = [];
  /** Whether a change is waiting for the next sync. The initial lists deliver thousands of events at once. */
  #isDue = false;
  #isSyncing = false;
  constructor(options: ProxyOptions, deps: ProxyDependencies) {
    this.name = `proxy ${options.family}`;
    this.#config = options;
    this.#deps = deps;
    this.#ports = new ServicePorts(deps.services, deps.slices);
    this.#healthPorts = new HealthPorts(deps.logger, () => this.problem === undefined);
    const { settings, family, features } = options;
    if (servesLocalhost(settings, family, features)) this.#localhostPorts = new LocalhostNodePorts(family, deps);
  }

  /** The error of the last sync, undefined if it succeeded. */
  get problem(): string | undefined {
    return this.#lastSuccessMs === undefined && this.#lastError === undefined ? 'not yet synced' : this.#lastError;
  }

  /** Whether the kernel has the rules for all that the informers have seen. */
  get isUpToDate(): boolean {
    return !this.#isDue && !this.#isSyncing && this.problem === undefined;
  }

  get health(): ProxyHealth {
    return {
      family: this.#config.family,
      lastUpdatedMs: this.#lastSuccessMs,
      isHealthy: this.problem === undefined,
    };
  }

  async run(signal: AbortSignal): Promise<void> {
    const { services, slices, nodes, clock, logger } = this.#deps;
    const { syncPeriodMs, minSyncPeriodMs } = this.#config.settings;
    const queue = new WorkQueue({ name: 'kube-proxy', clock, logger, workers: 1 });
    let startedMs = -Infinity;
    const changed = (): void => {
      if (this.#isDue) return;
      this.#isDue = true;
      queue.addAfter('sync', Math.max(gatherMs, startedMs + minSyncPeriodMs - clock.monotonicMs()));
    };
    services.onChange(({ object }) => {
      this.#ports.touch(`${object.metadata.namespace}/${object.metadata.name}`);
      changed();
    });
    const beganMs = clock.nowMs();
    slices.onChange((event) => {
      if (this.#deps.steps?.wanted === true) this.#received.push(Number(event.object.metadata.resourceVersion));
      for (const slice of [event.object, event.previous])
        if (slice !== undefined) this.#ports.touch(serviceKeyOf(slice));
      this.#noteTrigger(event, beganMs);
      changed();
    });
    nodes.onChange((event) => {
      if (!isRelevant(event)) return;
      this.#options = undefined;
      changed();
    });
    await Promise.all([
      services.waitForSync({ signal }),
      slices.waitForSync({ signal }),
      nodes.waitForSync({ signal }),
    ]);
    queue.add('sync');
    await queue
      .run(async () => {
        startedMs = clock.monotonicMs();
        this.#isDue = false;
        this.#isSyncing = true;
        try {
          const triggersMs = [...this.#triggersMs.values()].flat();
          this.#triggersMs.clear();
          await this.#sync();
          // The first sync covers old changes, whose latency would be meaningless.
          if (this.#lastSuccessMs !== undefined)
            for (const ms of triggersMs) programmingTimes.observeMs(clock.nowMs() - ms);
          this.#lastError = undefined;
          this.#lastSuccessMs = clock.nowMs();
        } catch (err) {
          this.#lastError = errorMessage(err);
          // The kernel's state is unknown now: the next attempt writes all rules.
          this.#rewriteDueMs = 0;
          throw err;
        } finally {
          this.#isSyncing = false;
        }
        return { requeueAfterMs: syncPeriodMs };
      }, signal)
      .finally(() => Promise.all([this.#healthPorts.close(), this.#localhostPorts?.close()]));
  }

  /** A deleted slice has no latency to measure. Users can set the annotation too, so it may not be a valid time. */
  #noteTrigger({ kind, object, previous }: InformerEvent<EndpointSlice>, beganMs: number): void {
    const service = serviceKeyOf(object);
    if (kind === 'deleted') {
      this.#triggersMs.delete(service);
      return;
    }
    const trigger = object.metadata.annotations?.[triggerAnnotation];
    if (trigger === undefined || trigger === previous?.metadata.annotations?.[triggerAnnotation]) return;
    const atMs = Date.parse(trigger);
    if (atMs > beganMs) this.#triggersMs.set(service, [...(this.#triggersMs.get(service) ?? []), atMs]);
  }

  /** Returns the same object until the node or its addresses change. */
  #currentOptions(node: Node | undefined): RenderOptions {
    const { family, settings } = this.#config;
    // There are no events for address changes.
    const nodeIps = this.#deps.nodeAddresses().filter((ip) => ipFamily(ip) === family);
    if (this.#options?.nodeIps.join() !== nodeIps.join())
      this.#options = renderOptions(settings, node, family, nodeIps);
    return this.#options;
  }

  async #sync(): Promise<void> {
    const { clock, logger } = this.#deps;
    const { family, nodeName, features } = this.#config;
    const startMs = clock.monotonicMs();
    const received = this.#received.splice(0);
    const node = this.#deps.nodes.get(nodeName);
    const options = this.#currentOptions(node);
    const ignoresExternalIps = features.atLeast('1.36') && !features.enabled('AllowServiceExternalIPs');
    const changes = this.#ports.update({ ...viewpoint(nodeName, node, family), ignoresExternalIps });
    if (family === 'IPv6' && this.#ports.isEmpty && this.#written === undefined && !(await this.#hasLeftovers()))
      return;
    const rewriteAll = clock.monotonicMs() >= this.#rewriteDueMs || (await this.#wasFlushed());
    const changed = await this.#write(changes, options, rewriteAll);
    await this.#dropStaleFlows(changes);
    this.#ports.settle();
    this.#written = options;
    await this.#healthPorts.update(
      localBackends(this.#ports.withHealthPort),
      'allBut' in options.nodePortIps ? [family === 'IPv4' ? '0.0.0.0' : '::'] : options.nodePortIps,
    );
    await this.#localhostPorts?.update(this.#ports.all);
    for (const [table, count] of Object.entries(this.#deps.rules.ruleCounts)) ruleCounts.set([table, family], count);
    const tookMs = clock.monotonicMs() - startMs;
    syncTimes.observeMs(tookMs, [family]);
    if (changed) traceRules(this.#deps, `kube-proxy ${nodeName}`, received, tookMs);
    if (changed) logger.debug({ family, changedPorts: changes.came.length, rewriteAll, tookMs }, 'synced rules');
  }

  /** Returns whether there was anything to write. */
  async #write(changes: PortChanges, options: RenderOptions, rewriteAll: boolean): Promise<boolean> {
    const { clock, rules } = this.#deps;
    const hasChanges = changes.gone.length + changes.came.length > 0;
    let changed: boolean | undefined;
    if (!rewriteAll && options === this.#written) changed = hasChanges ? await rules.change?.(changes) : false;
    changed ??= await rules.write(this.#ports.all, options, rewriteAll);
    if (!changed) await rules.dropEnded?.();
    if (rewriteAll) {
      this.#rewriteDueMs = clock.monotonicMs() + rules.rewritePeriodMs;
      this.#checkDueMs = clock.monotonicMs() + this.#config.settings.syncPeriodMs;
    }
    return changed;
  }

  /**
   * Most clusters have no IPv6 Service. In that case no IPv6 command is run, except to remove the rules of an earlier
   * process.
   */
  async #hasLeftovers(): Promise<boolean> {
    this.#leftovers ??= await this.#deps.rules.hasLeftovers();
    return this.#leftovers;
  }

  /** Checks at most once in a sync period, so that a burst of changes does not start more processes. */
  async #wasFlushed(): Promise<boolean> {
    const { clock, rules, logger } = this.#deps;
    if (clock.monotonicMs() < this.#checkDueMs) return false;
    this.#checkDueMs = clock.monotonicMs() + this.#config.settings.syncPeriodMs;
    if (await rules.isIntact()) return false;
    logger.warn({ family: this.#config.family }, 'the rules were flushed externally; rewriting all rules');
    return true;
  }

  /**
   * Runs after each change to a UDP port, and at startup, because backends may have changed while the proxy was down.
   */
  async #dropStaleFlows(changes: PortChanges): Promise<void> {
    const { features } = this.#config;
    const deleted = features.atLeast('1.38') ? deletedPorts(changes) : [];
    if (![...changes.came, ...deleted].some((port) => canHaveStaleFlows(port, features))) return;
    const listing = await this.#conntrack(['-L', '-p', 'udp']);
    for (const command of staleFlows(listing, [...deleted, ...this.#ports.all], features))
      await this.#conntrack(command);
  }

  async #conntrack(command: readonly string[]): Promise<string> {
    const args = [...command, '-f', this.#config.family.toLowerCase()];
    const { code, stdout, stderr } = await this.#deps
      .run('conntrack', args, '')
      .catch((err: unknown) => ({ code: 127, stdout: '', stderr: errorMessage(err) }));
    if (code !== 0 && !stderr.includes('0 flow entries'))
      this.#deps.logger.warn(
        { args, stderr: stderr.trim() },
        'conntrack failed; some UDP flows may still go to old backends',
      );
    return stdout;
  }
}
