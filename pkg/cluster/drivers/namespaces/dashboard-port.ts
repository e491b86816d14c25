import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { sandboxFiles } from '../../state/layout.ts';
import type { DashboardState } from '../../state/formats.ts';

/**
 * Opens a port for the forwarder to inherit. A client that connects earlier would keep this process alive, so it must
 * reconnect.
 */
export async function listenForForwarder(port: number, address = '127.0.0.1'): Promise<Server> {
  const server = createServer((client) => client.destroy());
  await once(server.listen(port, address), 'listening');
  return server;
}

/**
 * The dashboard's port on the host's 127.0.0.1, and its token. Both persist in the cluster's directory, so that an open
 * browser tab reconnects after the cluster restarts.
 */
export class DashboardPort {
  readonly #root: string;
  constructor(root: string) {
    this.#root = root;
  }

  /** Undefined if this user may not read the file, or if the cluster never had a dashboard. */
  get #state(): DashboardState | undefined {
    return sandboxFiles.dashboard.read(this.#root);
  }

  get port(): number | undefined {
    return this.#state?.port;
  }

  get address(): string | undefined {
    const state = this.#state;
    return state && `http://127.0.0.1:${state.port}/dashboard/#token=${state.token}`;
  }

  /** Listens on the previous port, or on any free port if that is taken. */
  async listen(): Promise<Server> {
    const { port = 0, token = randomBytes(24).toString('base64url') } = this.#state ?? {};
    const server = await listenForForwarder(port)
      .catch(() => listenForForwarder(0))
      .catch((cause: unknown) => {
        const fix = 'check that the loopback interface is up';
        throw new ClusterError('port-taken', 'cannot listen on any port of 127.0.0.1', fix, { cause });
      });
    const state: DashboardState = { port: (server.address() as AddressInfo).port, token };
    await sandboxFiles.dashboard.write(this.#root, state);
    return server;
  }
}
