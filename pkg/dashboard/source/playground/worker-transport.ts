import type { TransportRequest, TransportResponse } from '../../../client/transport.ts';
import type { BrowserSocket, BrowserTransport } from '../browser-transport.ts';
import { ContainerSocket } from './container-socket.ts';
import type { WorkerClient } from './worker-client.ts';
import { WorkerSocket } from './worker-socket.ts';

/** Requests to the API server in a worker of this page's browser. */
export class WorkerTransport implements BrowserTransport {
  readonly #line: WorkerClient;
  #last = 0;

  constructor(line: WorkerClient) {
    this.#line = line;
  }

  get aheadMs(): number {
    return this.#line.aheadMs;
  }

  async send({ signal, ...asked }: TransportRequest): Promise<TransportResponse> {
    signal.throwIfAborted();
    const request = ++this.#last;
    const cancel = (): void => {
      signal.removeEventListener('abort', cancel);
      // A worker that has failed has cancelled everything.
      this.#line.ask('cancel', { request }).catch(() => undefined);
    };
    signal.addEventListener('abort', cancel, { once: true });
    const orReason = (cause: unknown): never => {
      signal.removeEventListener('abort', cancel);
      throw signal.aborted ? signal.reason : cause;
    };
    const { status, headers } = await this.#line.ask('send', { request, ...asked }).catch(orReason);
    const next = (): Promise<string | undefined> => this.#line.ask('more', { request }).catch(orReason);
    async function* read(): AsyncGenerator<string> {
      try {
        for (let part = await next(); part !== undefined; part = await next()) yield part;
      } finally {
        cancel();
      }
    }
    return { status, header: (name) => headers[name]?.[0], headers: (name) => headers[name] ?? [], body: read() };
  }

  openSocket(path: string, protocol: string): BrowserSocket {
    return /\/(?:exec|attach)\?/.test(path)
      ? new ContainerSocket(this.#line, ++this.#last, path)
      : new WorkerSocket(this, path, protocol);
  }

  close(): void {
    // Each request ends by its own signal.
  }
}
