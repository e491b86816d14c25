import { createLogger } from '../../pkg/base/create-logger.ts';
import { runMain } from '../../pkg/base/main.ts';
import { parseOptions } from '../../pkg/base/options.ts';
import { runWorker } from '../../pkg/node/quick/node-components.ts';
import { runProgram } from '../coxswain/run-program.ts';
import { nodeMains } from './node-mains.ts';
import { nodeSettingsOf, recordNodeVersion, workerVersion } from './node-settings.ts';
import { singleNodeOptions } from './options.ts';

/**
 * Usage: quick-worker.cjs single-node --join=FILE [FLAGS]
 *
 * Runs a worker of a quick cluster. It is a separate bundle because the control plane is more than half of that of
 * `coxswain single-node`, and a process keeps its bundle in memory.
 */
runProgram('single-node', async () => {
  const options = parseOptions(singleNodeOptions, process.argv.slice(3));
  const logger = createLogger('single-node', options.int('v') >= 4 ? 'debug' : 'info');
  await runMain(logger, async (signal) => {
    const node = nodeSettingsOf(options, workerVersion(options));
    await recordNodeVersion(node.kubernetesVersion);
    await runWorker(options.required('join'), node, nodeMains, signal);
  });
});
