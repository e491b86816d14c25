import { installedGitVersion } from '../../pkg/base/installed-version.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { checkFlags } from '../../pkg/base/flags/check-flags.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { runMain } from '../../pkg/base/main.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import type { Logger } from '../../pkg/base/log.ts';
import { OptionError, parseOptions, type Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import type { ApiClient, ClientDependencies } from '../../pkg/client/api-client.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { recordersOf } from '../../pkg/client/event-recorder.ts';
import { InformerSet } from '../../pkg/client/informer-set.ts';
import { localControllers, type CloudController } from '../../pkg/addons/cloud/controllers.ts';
import { clientConfig } from '../kube-controller-manager/config.ts';
import { healthService, lead } from '../kube-controller-manager/serving.ts';
import { checkServingFlags } from '../../pkg/controller/flags/serving-options.ts';
import { optionRows, componentName } from './options.ts';

function selected(options: Options): readonly CloudController[] {
  const provider = options.string('cloud-provider');
  if (provider !== 'local')
    throw new OptionError(`--cloud-provider: unsupported provider "${provider}"; the only one is local`);
  const words = options.list('controllers');
  for (const word of words) {
    const plain = word.replace(/^-/, '');
    if (word !== '*' && !localControllers.some((row) => row.name === plain || row.alias === plain))
      throw new OptionError(`--controllers: "${word}" is not in the list of known controllers`);
  }
  const names = (row: CloudController, prefix: string): boolean =>
    words.includes(prefix + row.name) || (row.alias !== undefined && words.includes(prefix + row.alias));
  return localControllers.filter(
    (row) => names(row, '') || (!names(row, '-') && (words.length === 0 || words.includes('*'))),
  );
}

/** Runs the controllers on shared informers, with the permissions of this process's own user. */
async function runCloud(
  client: ApiClient,
  controllers: readonly CloudController[],
  deps: ClientDependencies,
  signal: AbortSignal,
): Promise<void> {
  const informers = new InformerSet(client, deps);
  const services = controllers.map((row) =>
    row.make({
      ...deps,
      client,
      informers,
      logger: deps.logger.child({ controller: row.name }),
      recorder: recordersOf(client, deps),
    }),
  );
  await runServices([informers, ...services], signal);
}

async function run(options: Options, logger: Logger, signal: AbortSignal): Promise<void> {
  for (const warning of checkFlags(options)) logger.warn({ warning }, 'flag has no effect');
  checkServingFlags(options);
  const controllers = selected(options);
  const deps: ClientDependencies = { clock: new SystemClock(), random: new SystemRandom(), logger };
  const client = connectClient({ ...clientConfig(options, process.env), userAgent: componentName }, deps);
  const onLeading = (stop: AbortSignal): Promise<void> => runCloud(client, controllers, deps, stop);
  const manager = {
    name: componentName,
    run: (stop: AbortSignal) =>
      options.bool('leader-elect') ? lead(options, client, onLeading, deps, stop) : onLeading(stop),
  };
  try {
    const health = await healthService(componentName, options, deps, { registry: createRegistry() });
    await runServices([...health, manager], signal);
  } finally {
    client.close();
  }
}

export async function main(argv: readonly string[]): Promise<void> {
  const description =
    "Run the cloud provider's controllers. kube-controller-manager runs them itself unless it has --cloud-provider=external.";
  const options = parseOptions(
    { name: componentName, version: `Kubernetes ${installedGitVersion()}`, description, rows: optionRows },
    argv,
  );
  const logger = createLogger(componentName, options.int('v') >= 4 ? 'debug' : 'info');
  await runMain(logger, (signal) => run(options, logger, signal));
}
