import { readFileSync } from 'node:fs';
import { firstCertificate } from '../base/crypto/parse-certificates.ts';
import { errorMessage } from '../base/errors.ts';
import { HealthMetrics } from '../base/metrics/health-metrics.ts';
import { HealthServer } from '../base/http/health-server.ts';
import type { Runnable, ServiceDependencies } from '../base/lifecycle.ts';
import type { Random } from '../base/random.ts';
import type { Registry } from '../base/metrics/registry.ts';
import type { Kubelet } from './kubelet.ts';
import { signedPair } from './node/serving-rotation.ts';
import { podUid } from './contracts/labels.ts';
import { isRunning, type RuntimeContainer } from './pod/runtime-state.ts';
import { containerMetrics, probeMetrics } from './server/container-metrics.ts';
import { KubeletUsage } from './kubelet-usage.ts';
import { KubeletServer, type ServerView } from './server/kubelet-server.ts';
import { ReadOnlyServer } from './server/read-only-server.ts';
import { RequestAuth } from './server/request-auth.ts';
import { servingCertificateLeft } from './contracts/instruments.ts';
import { selfSignedPair, type ServingPair } from './server/serving-certificate.ts';
import { CpuRates, resourceMetrics, scrapeError, statsSummary } from './server/stats-summary.ts';
import { rollbackServer } from './work/rollback-server.ts';

export interface ServerPaths extends ServiceDependencies {
  readonly certDir: string;
  readonly random: Random;
}

/**
 * Returns the kubelet's servers: the API on 10250, the local health check on 10248, the read-only port if enabled,
 * and the socket for rollbacks.
 */
export async function kubeletServices(kubelet: Kubelet, paths: ServerPaths): Promise<readonly Runnable[]> {
  const { settings, identity, cri } = kubelet.deps;
  const { clock, logger } = paths;
  const readPair = await pairReader(kubelet, paths);
  const pair = (): ServingPair | undefined => {
    const current = readPair();
    if (current !== undefined) servingCertificateLeft.until(firstCertificate(current.cert).notAfterMs, clock);
    return current;
  };
  const counts = new HealthMetrics();
  const view = serverView(kubelet, paths, counts);
  const auth = new RequestAuth(settings, identity.name, { client: () => kubelet.parts.api.client, clock });
  const clientCa = (): string | undefined =>
    settings.clientCaFile === '' ? undefined : readFileSync(settings.clientCaFile, 'utf8');
  const { address, port, tlsLimits, debuggingHandlers, logQuery } = settings;
  const logDir = settings.logHandler ? '/var/log' : undefined;
  const options = { address, port, pair, clientCa, tlsLimits, debuggingHandlers, logDir, logQuery };
  const services: Runnable[] = settings.enableServer
    ? [new KubeletServer(options, { view, auth, cri, clock, logger })]
    : [];
  if (settings.readOnlyPort !== 0) services.push(new ReadOnlyServer({ address, port: settings.readOnlyPort }, view));
  if (settings.healthzPort !== 0) {
    services.push(
      new HealthServer({
        address: settings.healthzBindAddress,
        port: settings.healthzPort,
        checks: { pleg: () => kubelet.parts.cache.health() },
        counts,
      }),
    );
  }
  const { rollback } = kubelet.parts;
  if (rollback !== undefined) services.push(rollbackServer(kubelet.deps.rootDir, rollback));
  return services;
}

/** Returns a function that reads the serving certificate: the configured one, the cluster's, or a self-signed one. */
async function pairReader(kubelet: Kubelet, { certDir, clock }: ServerPaths): Promise<() => ServingPair | undefined> {
  const { settings, identity, addresses } = kubelet.deps;
  const { tlsCertFile, tlsPrivateKeyFile } = settings;
  if (tlsCertFile !== '' && tlsPrivateKeyFile !== '') {
    return () => ({ cert: readFileSync(tlsCertFile, 'utf8'), key: readFileSync(tlsPrivateKeyFile, 'utf8') });
  }
  if (settings.serverTlsBootstrap) {
    return () => {
      const pem = signedPair(certDir, clock.nowMs());
      return pem === undefined ? undefined : { cert: pem, key: pem };
    };
  }
  const pair = await selfSignedPair(certDir, identity.name, addresses, clock, settings.serverKeyAlgorithm);
  return () => pair;
}

function serverView(kubelet: Kubelet, { clock, logger }: ServerPaths, counts: HealthMetrics): ServerView {
  const { workers, cache, prober } = kubelet.parts;
  const rates = new CpuRates();
  let metrics: Promise<Registry> | undefined;
  const usage = new KubeletUsage(kubelet, clock, kubelet.deps.settings.volumeStatsMs);
  // Loaded on demand: many nodes are never scraped.
  const registry = (): Promise<Registry> =>
    (metrics ??= import('./kubelet-metrics.ts').then(({ kubeletMetrics }) =>
      kubeletMetrics(kubelet, async () => usage.claims()),
    ));
  const containers = (): readonly RuntimeContainer[] => cache.all().flatMap((state) => state.containers);
  const startedMs = (): ReadonlyMap<string, number> =>
    new Map(containers().map(({ id, startedAtNs }) => [id, startedAtNs / 1e6]));
  return {
    pods: () => workers.desiredPods(),
    runningPods: () => workers.pods().filter((pod) => cache.get(podUid(pod)).containers.some(isRunning)),
    find: (namespace, name) => workers.find(namespace, name),
    cache,
    logsDir: kubelet.deps.settings.podLogsDir,
    configz: kubelet.deps.settings.source,
    health: () => {
      const problem = cache.health();
      counts.record('healthz', 'pleg', problem === undefined);
      return problem;
    },
    checksMethods: kubelet.deps.settings.features.atLeast('1.37'),
    negotiateMetrics: async (accept) => (await registry()).negotiate(accept),
    metrics: {
      '': async () => (await registry()).metrics(),
      resource: async () => {
        try {
          return resourceMetrics(await usage.resources(), startedMs());
        } catch (err) {
          logger.warn({ cause: errorMessage(err) }, 'failed to read container usage');
          return scrapeError(1).join('\n');
        }
      },
      cadvisor: async () => {
        const figures = {
          details: await usage.details(),
          holdings: await usage.holdings(),
          sandboxes: await usage.sandboxes(),
          containers: containers(),
          hostInfo: kubelet.deps.hostInfo,
        };
        return containerMetrics(await usage.now(), figures);
      },
      slis: () => counts.page(),
      probes: async () => probeMetrics(prober),
    },
    summary: async () => statsSummary({ ...(await usage.now()), ...(await usage.forSummary()) }, rates, startedMs()),
  };
}
