import { behaviorsWith } from '../../../api/kinds/behaviors.ts';
import { localConfig } from '../../../apiserver/local-config.ts';
import { functionOutgoing } from '../../../apiserver/outgoing/function-outgoing.ts';
import { SystemClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { Registry } from '../../../base/metrics/registry.ts';
import { SystemRandom } from '../../../base/random.ts';
import { ApiClient } from '../../../client/api-client.ts';
import type { Transport } from '../../../client/transport.ts';
import type { CoreControlPlane, CoreOptions } from '../../../libraries/embedded/core-types.ts';
import { startCore } from '../../../libraries/embedded/core.ts';
import { SimulatedCluster } from '../../../libraries/simulator/simulated-cluster.ts';
import type { InProcessSocket } from '../../../libraries/simulator/in-process-socket.ts';

export interface BrowserControlPlane extends CoreControlPlane {
  /** Opens an `exec` or `attach` stream to a simulated container as the transport's user. */
  openSocket(transport: Transport, path: string): Promise<InProcessSocket>;
}

/** Starts a control plane in a browser or web worker. It has no certificates and no outbound network access. */
export async function startBrowserControlPlane(options: CoreOptions = {}): Promise<BrowserControlPlane> {
  const random = new SystemRandom();
  const simulator = new SimulatedCluster();
  const plane = await startCore(options, {
    config: { ...localConfig({ cert: '', key: '' }), hostname: 'tab', port: 443, skipsRequestSignatures: true },
    random,
    registry: new Registry(),
    outgoing: functionOutgoing(({ host }) => {
      throw new Error(`cannot connect to ${host}: the playground has no outbound network access`);
    }),
    simulator,
    // Client certificates are not supported, so the client CA bundle is empty.
    readText: (name) =>
      name === 'ca.crt'
        ? Promise.resolve('')
        : Promise.reject(new Error(`cannot read ${name}: the playground has no file system`)),
    behaviors: behaviorsWith(() => ['tls: the playground cannot verify that the certificate matches its private key']),
    controllerOptions: {},
  });
  const deps = { clock: options.clock ?? new SystemClock(), random, logger: silentLogger };
  return {
    ...plane,
    openSocket: (transport, path) =>
      simulator.openSocket(path, new ApiClient({ server: 'https://tab' }, transport, { token: () => undefined }, deps)),
  };
}
