import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { Runnable } from '../../../base/lifecycle.ts';
import { aborted } from '../../../base/signals.ts';
import { splice } from '../../images/dial.ts';
import { gatewayRegistryPort, uplinkSocket } from './registry-config.ts';

/** The uplink process starts at the same time as the nodes. */
const startMsMax = 20_000;

async function connectToUplink(client: Socket): Promise<Socket> {
  const deadline = Date.now() + startMsMax;
  for (;;)
    try {
      const socket = connect(uplinkSocket);
      await once(socket, 'connect');
      return socket;
    } catch (err) {
      if (client.destroyed || Date.now() > deadline) throw err;
      await delay(50);
    }
}

/** Forwards the nodes' registry connections to the uplink process, which runs on the host's network. */
export const uplinkForwarder = (gateway: string): Runnable => ({
  name: 'forward to the uplink',
  async run(signal) {
    const server = createServer({ noDelay: true }, (client) => {
      client.on('error', () => client.destroy());
      connectToUplink(client).then(
        (uplink) => splice(client, uplink),
        () => client.destroy(),
      );
    });
    await once(server.listen(gatewayRegistryPort, gateway), 'listening');
    await aborted(signal);
    server.close();
  },
});
