import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { sandboxFiles } from '../../model/state/layout.ts';

/**
 * Opens a port for the forwarder to inherit. A client that connects earlier would keep this process alive, so it must
 * reconnect.
 */
export async function listenForForwarder(port: number, address = '127.0.0.1'): Promise<Server> {
  const server = createServer((client) => client.destroy());
  await once(server.listen(port, address), 'listening');
  return server;
}

/** Returns undefined if this user may not read the token, or if the cluster never had a dashboard. */
export function dashboardUrl(root: string): string | undefined {
  const state = sandboxFiles.dashboard.read(root);
  return state && `http://127.0.0.1:${state.port}/dashboard/#token=${state.token}`;
}

/**
 * Listens on the dashboard's previous port of 127.0.0.1, or on any free port if that is taken. The port and the token
 * persist, so that an open browser tab reconnects after the cluster restarts.
 */
export async function listenForDashboard(root: string): Promise<Server> {
  const { port = 0, token = randomBytes(24).toString('base64url') } = sandboxFiles.dashboard.read(root) ?? {};
  const server = await listenForForwarder(port)
    .catch(() => listenForForwarder(0))
    .catch((cause: unknown) => {
      const fix = 'check that the loopback interface is up';
      throw new ClusterError('port-taken', 'cannot listen on any port of 127.0.0.1', fix, { cause });
    });
  const state = { port: (server.address() as AddressInfo).port, token };
  await sandboxFiles.dashboard.write(root, state).catch((err: unknown) => {
    server.close();
    throw err;
  });
  return server;
}
