import { createLogger } from '../../pkg/base/create-logger.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import { runMain } from '../../pkg/base/main.ts';
import { parseOptions } from '../../pkg/base/options.ts';
import { formatQuickFlags } from '../../pkg/cluster/model/settings/quick-flags.ts';
import { containerBalancerPool } from '../../pkg/node/container/container-balancers.ts';
import { prepareContainer } from '../../pkg/node/container/prepare-container.ts';
import { nodeAddress, runWorker } from '../../pkg/node/quick/node-components.ts';
import { runFirstNode } from '../../pkg/node/quick/run-node.ts';
import { main as cloud } from '../cloud-controller-manager/main.ts';
import { main as dns } from '../cluster-dns/main.ts';
import { nodeMains } from './node-mains.ts';
import { nodeSettingsOf, recordNodeVersion } from './node-settings.ts';
import { nodeVersion } from './node-version.ts';
import { givenArgs, singleNodeOptions } from './options.ts';
import { warmUp } from './warm-up.ts';

const mains = { ...nodeMains, dns, cloud };

/** The Testcontainers module passes these lines on. */
function warn(text: string): void {
  process.stderr.write(`warning: ${text}\n`);
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(singleNodeOptions, argv);
  const logger = createLogger('single-node', options.int('v') >= 4 ? 'debug' : 'info');
  await runMain(logger, async (signal) => {
    if (options.bool('warm-up')) {
      // A host without a loopback interface still gets a cache of the code that has run until then.
      return warmUp().catch((err: unknown) => warn(`the warm-up is incomplete: ${errorMessage(err)}`));
    }
    const node = nodeSettingsOf(options, await nodeVersion(options));
    const { extraArgs, kubernetesVersion } = node;
    const isContainer = options.bool('in-container');
    if (isContainer && extraArgs.length > 0) {
      const { ignoredArgs } = await import('../../pkg/cluster/component-flags/check-components.ts');
      for (const warning of ignoredArgs(extraArgs, kubernetesVersion)) warn(warning);
    }
    if (isContainer) await prepareContainer(nodeAddress(), node.ranges);
    await recordNodeVersion(kubernetesVersion);
    const kubeconfig = options.optional('join');
    if (kubeconfig !== undefined) return runWorker(kubeconfig, node, mains, signal);
    const defaultPool = isContainer ? containerBalancerPool(node.ranges) : undefined;
    const first = {
      ...node,
      isContainer,
      apiPort: options.int('api-port'),
      controlAddress: options.optional('control-socket') ?? options.int('control-port'),
      stateFile: options.optional('state'),
      from: options.optional('from'),
      savedFlags: formatQuickFlags({ ...node, args: givenArgs(options), fastTimers: options.bool('fast-timers') }),
      tlsSans: options.list('tls-san'),
      balancerAddresses: options.has('load-balancer-addresses')
        ? options.optional('load-balancer-addresses')
        : defaultPool,
      // Loaded on demand: it imports the option tables of three components.
      settings:
        extraArgs.length === 0
          ? {}
          : (await import('../../pkg/cluster/component-flags/quick-args.ts')).controlPlaneSettings(
              extraArgs,
              kubernetesVersion,
            ),
    };
    return runFirstNode(first, mains, logger, signal);
  });
}
