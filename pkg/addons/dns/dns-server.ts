import type { Registry } from '../../base/metrics/registry.ts';
import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Random } from '../../base/random.ts';
import { linkSignal, type LinkedSignal } from '../../base/signals.ts';
import type { ClusterSources } from './cluster/cluster-sources.ts';
import type { ClusterSource } from './corefile/kubernetes-options.ts';
import type { LoadedCorefile } from './corefile/load.ts';
import type { ServerConfig } from './corefile/server-config.ts';
import type { QueryUpstream } from './plugins/forward.ts';
import type { Responder } from './server/responder.ts';
import { DnsMetrics } from './server/dns-metrics.ts';
import { followHostsFile } from './server/hosts-file.ts';
import { HttpEndpoints } from './server/http-endpoints.ts';
import { resolveUpstreams } from './server/resolve-upstreams.ts';
import { Sockets } from './server/sockets.ts';
import { Zones } from './server/zones.ts';

export interface DnsServerDependencies extends ServiceDependencies {
  /** Reads the current Corefile. */
  readonly load: () => LoadedCorefile;
  readonly sources: ClusterSources;
  readonly exchange: QueryUpstream;
  readonly ownAddresses: readonly string[];
  readonly random: Random;
  readonly registry: Registry;
}

const allAddresses = ['0.0.0.0', '::'];

/** The configuration in use. `link` stops its background work. */
interface Running {
  readonly configs: readonly ServerConfig[];
  readonly fingerprint: string;
  readonly link: LinkedSignal;
}

/**
 * A DNS server that is configured by a Corefile and reloads it when it changes. A valid new configuration takes over
 * without dropping queries; an invalid one is reported and the previous one is kept.
 */
export class DnsServer implements Runnable {
  readonly name = 'dns server';
  readonly #deps: DnsServerDependencies;
  readonly #metrics: DnsMetrics;
  readonly #sockets = new Sockets();
  readonly #http: HttpEndpoints;
  #running: Running | undefined;
  #listening = false;
  #stopping = false;
  #fail: (err: unknown) => void = () => undefined;
  constructor(deps: DnsServerDependencies) {
    this.#deps = deps;
    this.#metrics = new DnsMetrics(deps.registry);
    this.#http = new HttpEndpoints(
      deps.registry,
      () => this.#notReady(),
      (err) => this.#fail(err),
    );
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    const failed = new Promise<never>((_, reject) => {
      this.#fail = reject;
    });
    failed.catch(() => undefined);
    const link = linkSignal(signal);
    try {
      const corefile = this.#deps.load();
      await this.#start(await Promise.all(corefile.parse().map(resolveUpstreams)), corefile.fingerprint, link.signal);
      await Promise.race([this.#follow(link.signal), failed]);
      this.#stopping = true;
      const lameduckMs = Math.max(0, ...(this.#running?.configs ?? []).map(({ health }) => health?.lameduckMs ?? 0));
      if (lameduckMs > 0)
        logger.info({ seconds: lameduckMs / 1000 }, 'shutting down; still answering until clients use another server');
      await Promise.race([sleep(clock, lameduckMs), failed]);
    } finally {
      link.unlink();
      await this.#stop();
    }
  }

  #notReady(): readonly string[] {
    if (this.#stopping) return ['shutting down'];
    if (!this.#listening) return ['sockets'];
    return this.#running?.configs.some(
      ({ kubernetes }) => kubernetes !== undefined && !this.#deps.sources.view(kubernetes.source).synced,
    ) === true
      ? ['kubernetes']
      : [];
  }

  /** Starts with the first configuration; any error in it ends the process. */
  async #start(configs: readonly ServerConfig[], fingerprint: string, signal: AbortSignal): Promise<void> {
    const { sources, clock, logger } = this.#deps;
    await this.#http.change(configs);
    for (const { kubernetes } of configs) if (kubernetes !== undefined) sources.view(kubernetes.source);
    const waitMs = Math.max(0, ...configs.map(({ kubernetes }) => kubernetes?.startupTimeoutMs ?? 0));
    const enough = linkSignal(signal);
    const timer = clock.after(waitMs, () => enough.abort());
    await sources.waitForSync(enough.signal);
    timer.cancel();
    enough.unlink();
    if (signal.aborted) return;
    await this.#apply(configs, fingerprint);
    this.#listening = true;
    logger.info(
      { zones: configs.flatMap(({ listen }) => listen.map(({ zone, port }) => `${zone}.:${port}`)) },
      'serving DNS',
    );
  }

  /** Checks the Corefile for changes at regular intervals until the signal aborts. */
  async #follow(signal: AbortSignal): Promise<void> {
    const { clock, random, logger } = this.#deps;
    let seen = this.#running?.fingerprint;
    while (!signal.aborted) {
      const reload = this.#running?.configs.find((config) => config.reload !== undefined)?.reload;
      const waitMs =
        reload === undefined || reload.everyMs === 0
          ? Infinity
          : reload.everyMs + (random.next() * 2 - 1) * reload.jitterMs;
      await sleep(clock, waitMs, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      try {
        const corefile = this.#deps.load();
        if (corefile.fingerprint === seen) continue;
        seen = corefile.fingerprint;
        const configs = await Promise.all(corefile.parse().map(resolveUpstreams));
        await this.#apply(configs, corefile.fingerprint);
        await this.#http.change(configs);
        logger.info({}, 'reloaded the Corefile');
      } catch (err) {
        this.#metrics.counter('coredns_reload_failed_total').value++;
        logger.error(
          { cause: errorMessage(err) },
          'the changed Corefile is invalid; keeping the previous configuration',
        );
      }
    }
  }

  async #apply(configs: readonly ServerConfig[], fingerprint: string): Promise<void> {
    const { sources } = this.#deps;
    const link = linkSignal();
    const zones = new Map<string, Zones>();
    try {
      const responders = new Map<string, Responder>();
      const deps = {
        ...this.#deps,
        metrics: this.#metrics,
        signal: link.signal,
        cluster: (source: ClusterSource) => sources.view(source),
        loopFound: (config: ServerConfig) => this.#loopFound(config),
      };
      for (const { address, port, group } of listenGroups(configs)) {
        // Addresses that serve the same blocks share their caches.
        const same = `${port} ${group.map((config) => configs.indexOf(config)).join(' ')}`;
        const made = zones.get(same) ?? new Zones(port, group, deps);
        zones.set(same, made);
        responders.set(`${address} ${port}`, made.responder);
      }
      await this.#sockets.change(responders);
    } catch (err) {
      link.abort(new Error('configuration rejected'));
      throw err;
    }
    this.#running?.link.abort(new Error('replaced by another configuration'));
    this.#running = { configs, fingerprint, link };
    await sources.keepOnly(configs.flatMap(({ kubernetes }) => kubernetes?.source ?? []));
    for (const made of zones.values()) {
      void made.checkLoops();
      for (const [table, { file, reloadMs }] of made.hosts)
        void followHostsFile(table, { file, everyMs: reloadMs }, { clock: this.#deps.clock, signal: link.signal });
    }
  }

  #loopFound({ file, line }: ServerConfig): void {
    this.#fail(
      new Error(
        `${file}:${line}: forwarding loop detected: forwarded queries come back to this server; set forward to a resolver that does not forward to it`,
      ),
    );
  }

  async #stop(): Promise<void> {
    this.#running?.link.abort(new Error('shutting down'));
    await this.#sockets.change(new Map());
    await this.#http.close();
    await this.#deps.sources.keepOnly([]);
  }
}

interface ListenGroup {
  readonly address: string;
  readonly port: number;
  readonly group: readonly ServerConfig[];
}

/** Returns the blocks that are served on each address and port. */
function listenGroups(configs: readonly ServerConfig[]): readonly ListenGroup[] {
  const groups = new Map<string, ListenGroup>();
  for (const config of configs) {
    for (const address of config.bind.length === 0 ? allAddresses : config.bind) {
      for (const port of new Set(config.listen.map((row) => row.port))) {
        const key = `${address} ${port}`;
        groups.set(key, { address, port, group: [...(groups.get(key)?.group ?? []), config] });
      }
    }
  }
  return [...groups.values()];
}
