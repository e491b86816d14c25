import { once } from 'node:events';
import { connect, createServer, Socket } from 'node:net';
import type { Runnable } from '../../../base/lifecycle.ts';
import { splice } from '../../../base/splice.ts';
import { poll } from '../../host/poll.ts';
import { serveUntil } from '../../host/serve-until.ts';
import { gatewayRegistryPort, uplinkSocket } from './registry-config.ts';

/** The uplink process starts at the same time as the nodes. */
const startMsMax = 20_000;

async function connectToUplink(): Promise<Socket> {
  const socket = connect(uplinkSocket);
  await once(socket, 'connect');
  return socket;
}

async function forward(client: Socket): Promise<void> {
  client.on('error', () => client.destroy());
  const uplink = await poll(async () => client.destroyed || connectToUplink().catch(() => false), startMsMax, 50);
  if (uplink instanceof Socket) void splice(client, uplink);
  else client.destroy();
}

/** Forwards the nodes' registry connections to the uplink process, which runs on the host's network. */
export const uplinkForwarder = (gateway: string): Runnable => ({
  name: 'forward to the uplink',
  run(signal) {
    const server = createServer({ noDelay: true }, (client) => void forward(client));
    return serveUntil(server, { host: gateway, port: gatewayRegistryPort }, signal);
  },
});
