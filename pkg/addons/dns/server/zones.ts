import type { ServiceDependencies } from '../../../base/lifecycle.ts';
import type { Random } from '../../../base/random.ts';
import { ClusterZone } from '../cluster/cluster-zone.ts';
import type { ClusterNames } from '../cluster/cluster-names.ts';
import type { HostsOptions } from '../corefile/hosts-options.ts';
import type { ClusterSource } from '../corefile/kubernetes-options.ts';
import type { ServerConfig } from '../corefile/server-config.ts';
import { failedReply, type Query, type Reply, type Resolve } from '../message.ts';
import { zoneOf } from '../names.ts';
import { cachePlugin, type CacheMetrics } from '../plugins/cache.ts';
import { Forwarder, type QueryUpstream } from '../plugins/forward.ts';
import { hostsPlugin, HostsTable } from '../plugins/hosts.ts';
import { ErrorLog, logPlugin } from '../plugins/log.ts';
import { LoopCheck } from '../plugins/loop.ts';
import { ownNamesPlugin } from '../plugins/own-names.ts';
import { chain, type Plugin } from '../plugins/plugin.ts';
import { rewritePlugin } from '../plugins/rewrite.ts';
import { Responder, type Zone } from './responder.ts';
import type { DnsMetrics } from './dns-metrics.ts';

export interface ZonesDependencies extends ServiceDependencies {
  readonly random: Random;
  readonly metrics: DnsMetrics;
  readonly exchange: QueryUpstream;
  readonly cluster: (source: ClusterSource) => ClusterNames;
  readonly ownAddresses: readonly string[];
  /** Stops the background work of these zones. */
  readonly signal: AbortSignal;
  readonly loopFound: (config: ServerConfig) => void;
}

function cacheMetrics(server: string, zones: readonly string[], { metrics, signal }: ZonesDependencies): CacheMetrics {
  const labels = { server, zones: zones.map((zone) => `${zone}.`).join(), view: '' };
  const requests = metrics.counter('coredns_cache_requests_total', labels);
  const outcomes = {
    success: metrics.counter('coredns_cache_hits_total', { ...labels, type: 'success' }),
    denial: metrics.counter('coredns_cache_hits_total', { ...labels, type: 'denial' }),
    miss: metrics.counter('coredns_cache_misses_total', labels),
  };
  return {
    count: (outcome) => {
      requests.value++;
      outcomes[outcome].value++;
    },
    followSize: (type, size) => metrics.followCache({ ...labels, type }, size, signal),
  };
}

/** The server blocks for one address and port. A name is answered by the most specific zone. */
export class Zones {
  readonly responder: Responder;
  readonly #zones = new Map<string, Zone>();
  readonly #checks: (readonly [LoopCheck, Resolve])[] = [];
  /** Hosts tables, whose files the caller must read. */
  readonly hosts: (readonly [HostsTable, HostsOptions])[] = [];
  constructor(port: number, configs: readonly ServerConfig[], deps: ZonesDependencies) {
    const server = `dns://:${port}`;
    for (const config of configs) {
      const cache = config.cache && cacheMetrics(server, config.cache.zones, deps);
      const resolve = this.#chain(config, server, cache, deps);
      for (const row of config.listen)
        if (row.port === port)
          this.#zones.set(row.zone, { zone: row.zone, rotate: config.loadbalance, resolve, countReuse: cache?.count });
    }
    this.responder = new Responder(
      { server, zoneFor: (name) => this.#zoneFor(name) },
      {
        ...deps,
        reportError: ({ question }, err) =>
          deps.logger.error(
            { name: question.name, type: question.type, err },
            'internal error while answering a query',
          ),
      },
    );
  }

  /** Checks for forwarding loops in blocks with the plugin loop. */
  async checkLoops(): Promise<void> {
    await Promise.all(this.#checks.map(([check, resolve]) => check.run(resolve)));
  }

  #zoneFor(name: string): Zone | undefined {
    const zone = zoneOf(name, [...this.#zones.keys()]);
    return zone === undefined ? undefined : this.#zones.get(zone);
  }

  #resolve(query: Query): Reply | Promise<Reply> {
    return this.#zoneFor(query.name)?.resolve(query) ?? failedReply('REFUSED');
  }

  /** Returns the plugin chain of a block in upstream's order, regardless of the order in the file. */
  #chain(config: ServerConfig, server: string, cache: CacheMetrics | undefined, deps: ZonesDependencies): Resolve {
    const { clock, random, logger, metrics } = deps;
    const errors = config.errors ? new ErrorLog(logger, clock) : undefined;
    const reportFailure = (query: Query, cause: string): void => {
      metrics.counter('coredns_forward_failures_total', { server }).value++;
      errors?.report(query, cause);
    };
    const plugins: Plugin[] = [];
    const table = config.hosts && new HostsTable(config.hosts);
    // Before the cache, because there a query that comes back would wait for its own answer.
    const check =
      config.loop && config.forward.length > 0
        ? new LoopCheck(config.listen[0]?.zone ?? '', random, () => deps.loopFound(config))
        : undefined;
    if (check !== undefined) plugins.push(check.plugin);
    if (config.log !== undefined) plugins.push(logPlugin(config.log, clock, logger));
    if (config.rewrite.length > 0) plugins.push(rewritePlugin(config.rewrite));
    // Before the cache, which may know that a new name did not exist. Entries of the plugin hosts come first.
    if (config.kubernetes !== undefined)
      plugins.push(
        ownNamesPlugin(deps.cluster(config.kubernetes.source), (query) => table?.answer(query) !== undefined),
      );
    if (config.cache !== undefined && cache !== undefined) plugins.push(cachePlugin(config.cache, clock, cache));
    if (config.hosts !== undefined && table !== undefined) {
      this.hosts.push([table, config.hosts]);
      plugins.push(hostsPlugin(config.hosts, table));
    }
    if (config.kubernetes !== undefined) {
      const zone = new ClusterZone(config.kubernetes, deps.cluster(config.kubernetes.source), deps.ownAddresses);
      plugins.push((next) => (query) => zone.answer(query, (other) => this.#resolve(other)) ?? next(query));
    }
    for (const forward of config.forward) plugins.push(new Forwarder(forward, { ...deps, reportFailure }).plugin);
    const resolve = chain(plugins, () => failedReply('SERVFAIL'));
    if (check !== undefined) this.#checks.push([check, resolve]);
    return resolve;
  }
}
