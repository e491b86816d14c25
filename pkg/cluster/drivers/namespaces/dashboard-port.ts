import { randomBytes } from 'node:crypto';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { sandboxFiles } from '../../state/layout.ts';
import type { DashboardState } from '../../state/formats.ts';

function listenAt(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    // The forwarder serves this socket. A tab that reconnects earlier must not keep this process alive.
    const server = createServer((client) => client.destroy());
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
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
    const server = (await listenAt(port)) ?? (await listenAt(0));
    if (server === undefined)
      throw new ClusterError(
        'port-taken',
        'cannot listen on any port of 127.0.0.1',
        'check that the loopback interface is up',
      );
    const state: DashboardState = { port: (server.address() as AddressInfo).port, token };
    await sandboxFiles.dashboard.write(this.#root, state);
    return server;
  }
}
