import { hostname } from 'node:os';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { featureMetrics } from '../../pkg/api/features/feature-metrics.ts';
import { loadMetricsFormat } from '../../pkg/api/features/metrics-format.ts';
import { featureSettings } from '../../pkg/apiserver/flags/feature-options.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { checkFlags } from '../../pkg/base/flags/check-flags.ts';
import { installedGitVersion } from '../../pkg/base/installed-version.ts';
import { runMain } from '../../pkg/base/main.ts';
import { runServices, startAfter } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { Registry } from '../../pkg/base/metrics/registry.ts';
import { parseDurationMs } from '../../pkg/base/duration.ts';
import { parseBoolean, parseOptions, type Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { StepSender } from '../../pkg/client/step-sender.ts';
import { inClusterConfig, loadKubeconfig, withServer } from '../../pkg/client/kubeconfig.ts';
import { runLeaderElection } from '../../pkg/client/leader-election.ts';
import { podResourceMetrics } from '../../pkg/scheduler/pod-resources.ts';
import { buildScheduler } from '../../pkg/scheduler/scheduler-parts.ts';
import type { Scheduler } from '../../pkg/scheduler/scheduler.ts';
import { healthService } from '../kube-controller-manager/serving.ts';
import { checkServingFlags } from '../../pkg/controller/flags/serving-options.ts';
import { readSchedulerConfig, type SchedulerConfig } from '../../pkg/scheduler/config/config-file.ts';
import { optionRows } from '../../pkg/scheduler/flags/options.ts';

/** Serves /debug/why?pod=NAMESPACE/NAME: the results of all filters and scores in the pod's last scheduling cycle. */
function answerWhy(scheduler: Scheduler, request: IncomingMessage, response: ServerResponse): boolean {
  const url = new URL(request.url ?? '/', 'https://localhost');
  if (url.pathname !== '/debug/why') return false;
  const found = scheduler.explain(url.searchParams.get('pod') ?? '');
  response.writeHead(found === undefined ? 404 : 200, { 'content-type': 'application/json' });
  response.end(`${JSON.stringify(found ?? { message: 'no recent scheduling attempt for this pod' })}\n`);
  return true;
}

async function run(options: Options, signal: AbortSignal): Promise<void> {
  const gates = featureSettings(options);
  const metricsFormat = await loadMetricsFormat(gates.features);
  const file = options.optional('config');
  const config: SchedulerConfig = file === undefined ? {} : readSchedulerConfig(file, gates.features);
  const { leaderElection = {} } = config;
  const logger = createLogger('kube-scheduler', options.int('v') >= 4 ? 'debug' : 'info');
  for (const warning of [...checkFlags(options), ...gates.warnings]) logger.warn({ warning }, 'flag has no effect');
  checkServingFlags(options);
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger };
  const kubeconfig = config.kubeconfig ?? options.optional('kubeconfig');
  const connection = kubeconfig === undefined ? inClusterConfig(process.env) : loadKubeconfig(kubeconfig);
  const client = connectClient(
    { ...withServer(connection, options.optional('master')), userAgent: 'kube-scheduler' },
    deps,
  );
  const steps = new StepSender(deps);
  const { scheduler, informers } = buildScheduler(
    client,
    hostname(),
    { ...deps, steps },
    {
      ...config,
      features: gates.features,
      unschedulableMaxMs: options.durationMs('pod-max-in-unschedulable-pods-duration'),
    },
  );
  const resources = new Registry();
  resources.register(...podResourceMetrics(() => scheduler.pods()));
  const health = await healthService('kube-scheduler', options, deps, {
    registry: createRegistry(featureMetrics(gates.features), metricsFormat),
    moreMetrics: { resources },
    extra: (request, response) => answerWhy(scheduler, request, response),
  });
  // As upstream, a flag for leader election overrides the file.
  const setting = (flag: string, ofFile: string | undefined): string =>
    ofFile === undefined || options.given().some(({ name }) => name === flag) ? options.string(flag) : ofFile;
  const durationMs = (ofFile: string | undefined, flag: string): number => parseDurationMs(setting(flag, ofFile));
  const elects = parseBoolean(setting('leader-elect', leaderElection.leaderElect?.toString()), 'leaderElect');
  let onNewLeader = (): void => undefined;
  // Until the Lease can be read, the API server is starting, and each informer would retry twice a second.
  const hasLeader = new Promise<void>((resolve) => {
    onNewLeader = resolve;
  });
  const caches = elects ? informers.map((informer) => startAfter(hasLeader, informer)) : informers;
  const leading = {
    name: 'leader election',
    run: (stop: AbortSignal) =>
      elects
        ? runLeaderElection(
            {
              client,
              identity: `${hostname()}_${deps.random.uuid()}`,
              onLeading: (lead) => scheduler.run(lead),
              onNewLeader,
              lease: {
                namespace: setting('leader-elect-resource-namespace', leaderElection.resourceNamespace),
                name: setting('leader-elect-resource-name', leaderElection.resourceName),
              },
              leaseDurationMs: durationMs(leaderElection.leaseDuration, 'leader-elect-lease-duration'),
              renewDeadlineMs: durationMs(leaderElection.renewDeadline, 'leader-elect-renew-deadline'),
              retryPeriodMs: durationMs(leaderElection.retryPeriod, 'leader-elect-retry-period'),
            },
            deps,
            stop,
          )
        : scheduler.run(stop),
  };
  await runServices([...health, steps.through(client), ...caches, leading], signal);
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'kube-scheduler',
      version: `Kubernetes ${installedGitVersion()}`,
      description: 'Assigns unscheduled pods to nodes.',
      rows: optionRows,
    },
    argv,
  );
  await runMain(createLogger('kube-scheduler'), (signal) => run(options, signal));
}
