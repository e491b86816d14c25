import { Duplex } from 'node:stream';
import { SystemClock } from '../../pkg/base/clock.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { runMain } from '../../pkg/base/main.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { DockerDriver } from '../../pkg/cluster/drivers/docker/docker-driver.ts';
import { pushPort } from '../../pkg/cluster/drivers/docker/node-files.ts';
import { PortForwarder } from '../../pkg/cluster/drivers/docker/port-forwarder.ts';
import { serveRelay } from '../../pkg/cluster/drivers/docker/relay.ts';
import { LocalRegistry } from '../../pkg/cluster/images/local-registry.ts';
import { apiPort } from '../../pkg/cluster/contracts/topology.ts';

/** Runs in a Docker node, started by `forward`. */
export async function relay(): Promise<void> {
  await serveRelay(Duplex.from({ readable: process.stdin, writable: process.stdout }));
  // Connections to the targets may still be open.
  process.exit(0);
}

/** Runs on the host, and serves the node ports and load balancers of a Docker cluster at 127.0.0.1. */
export function forward(stateDirectory: string): Promise<void> {
  const logger = createLogger('docker-forward');
  return runMain(logger, async (signal) => {
    const driver = new DockerDriver({ stateDirectory, deployDirectory: '', bundle: '', hostPort: apiPort });
    const nodes = await driver.nodes();
    const deps = { clock: new SystemClock(), random: new SystemRandom(), logger };
    await new PortForwarder(stateDirectory).run(nodes, driver.apiServer, deps, signal);
  });
}

/** Serves the registry for `--registry`. It runs in the control-plane container, which publishes its port. */
export function localRegistry(): Promise<void> {
  const registry = new LocalRegistry('/var/lib/coxswain/pushed', { host: '0.0.0.0', port: pushPort });
  return runMain(createLogger('local-registry'), (signal) => registry.run(signal));
}
