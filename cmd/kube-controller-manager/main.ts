import { connect } from 'node:net';
import { featureMetrics } from '../../pkg/api/features/feature-metrics.ts';
import { loadMetricsFormat } from '../../pkg/api/features/metrics-format.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { installedGitVersion } from '../../pkg/base/installed-version.ts';
import { gitVersionOf } from '../../pkg/base/kubernetes-version.ts';
import { featureSettings } from '../../pkg/apiserver/flags/feature-options.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { checkFlags } from '../../pkg/base/flags/check-flags.ts';
import { runMain } from '../../pkg/base/main.ts';
import { type Runnable, runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import type { Logger } from '../../pkg/base/log.ts';
import { parseOptions, type Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import type { ClientDependencies } from '../../pkg/client/api-client.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { StepSender } from '../../pkg/client/step-sender.ts';
import type { ClientConfig } from '../../pkg/client/kubeconfig.ts';
import { runControllers } from '../../pkg/controller/controller-manager.ts';
import type { ControllerEntry } from '../../pkg/controller/registry.ts';
import { ServiceAccountClients } from '../../pkg/controller/service-account-clients.ts';
import { ControllerSuspension, suspensionSignal, suspensionSocket } from '../../pkg/controller/suspension.ts';
import { clientConfig, controllerOptions } from './config.ts';
import { optionRows } from '../../pkg/controller/flags/options.ts';
import { selectedControllers } from '../../pkg/controller/flags/selected-controllers.ts';
import { healthService, lead } from './serving.ts';
import { checkServingFlags } from '../../pkg/controller/flags/serving-options.ts';

const table = {
  name: 'kube-controller-manager',
  version: `Kubernetes ${installedGitVersion()}`,
  rows: optionRows,
  description:
    'Run the controllers that move the cluster toward its desired state. Upstream controllers that are not implemented are listed in a warning at startup.',
};

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(table, argv);
  const logger = createLogger('kube-controller-manager', options.int('v') >= 4 ? 'debug' : 'info');
  await runMain(logger, (signal) => run(options, logger, signal));
}

async function run(options: Options, logger: Logger, signal: AbortSignal): Promise<void> {
  const { features, warnings } = featureSettings(options);
  for (const warning of [...checkFlags(options), ...warnings]) logger.warn({ warning }, 'flag has no effect');
  checkServingFlags(options);
  const selected = selectedControllers(options);
  const deps: ClientDependencies = { clock: new SystemClock(), random: new SystemRandom(), logger };
  const config = {
    ...clientConfig(options, process.env),
    userAgent: `${table.name}/${gitVersionOf(features.version)} (coxswain)`,
  };
  const registry = createRegistry(featureMetrics(features), await loadMetricsFormat(features));
  const services = [
    ...(await healthService(table.name, options, deps, { registry })),
    managerService(options, config, selected, deps),
  ];
  await runServices(services, signal);
}

/** Resolves when the rollback closes its connection, or at once if none is listening. */
function waitForRollback(): Promise<void> {
  return new Promise((resolve) => {
    const socket = connect(suspensionSocket).resume();
    socket.on('error', () => undefined).on('close', () => resolve());
  });
}

function managerService(
  options: Options,
  config: ClientConfig,
  selected: readonly ControllerEntry[],
  deps: ClientDependencies,
): Runnable {
  const client = connectClient(config, deps);
  const { cert: _cert, key: _key, token: _token, ...anonymousConfig } = config;
  const anonymous = connectClient(anonymousConfig, deps);
  const identities = new ServiceAccountClients(client, anonymous, deps.clock);
  const own = options.bool('use-service-account-credentials');
  const steps = new StepSender(deps);
  const runOnce = (signal: AbortSignal): Promise<void> =>
    runControllers(
      {
        client,
        clientOf: (account) => (own ? identities.clientOf(account) : client),
        selected,
        options: controllerOptions(options, config),
      },
      { ...deps, steps },
      signal,
    );
  const suspension = new ControllerSuspension();
  const suspend = (): void => suspension.suspend(waitForRollback);
  const onLeading = (signal: AbortSignal): Promise<void> => suspension.run(runOnce, signal);
  return {
    name: 'controller manager',
    run: async (signal) => {
      process.on(suspensionSignal, suspend);
      try {
        const leading = (stop: AbortSignal): Promise<void> =>
          options.bool('leader-elect') ? lead(options, client, onLeading, deps, stop) : onLeading(stop);
        await runServices([steps.through(client), { name: 'controllers', run: leading }], signal);
      } finally {
        process.off(suspensionSignal, suspend);
        client.close();
        anonymous.close();
      }
    },
  };
}
