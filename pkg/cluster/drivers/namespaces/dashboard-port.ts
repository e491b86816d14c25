import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo, type Server } from 'node:net';

export interface DashboardState {
  readonly port: number;
  /** Whoever has it is the cluster's administrator. */
  readonly token: string;
}

function listenAt(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

/**
 * Where a lab's page answers at 127.0.0.1 of this machine, and by which token. Both stay as long as the lab's folder does, so
 * that a browser that has the page open finds it again after "make stop" and "make up".
 */
export class DashboardPort {
  readonly file: string;
  constructor(file: string) {
    this.file = file;
  }

  /** Undefined for users who may not read it, and for labs that never had a page. */
  get #state(): DashboardState | undefined {
    try {
      return existsSync(this.file) ? (JSON.parse(readFileSync(this.file, 'utf8')) as DashboardState) : undefined;
    } catch {
      return undefined;
    }
  }

  get port(): number | undefined {
    return this.#state?.port;
  }

  get address(): string | undefined {
    const state = this.#state;
    return state && `http://127.0.0.1:${state.port}/dashboard/#token=${state.token}`;
  }

  /** Listens at the port that it had, or, if that is taken now, at any free one. */
  async listen(): Promise<Server> {
    const { port = 0, token = randomBytes(24).toString('base64url') } = this.#state ?? {};
    const server = (await listenAt(port)) ?? (await listenAt(0));
    if (server === undefined) throw new Error('no port of 127.0.0.1 can be listened on');
    const state: DashboardState = { port: (server.address() as AddressInfo).port, token };
    await writeFile(this.file, JSON.stringify(state), { mode: 0o600 });
    return server;
  }
}
