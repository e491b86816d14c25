import type { TransportRequest, TransportResponse } from '../../../../client/transport.ts';
import type { BrowserSocket, BrowserTransport } from '../browser-transport.ts';
import { ContainerSocket } from './container-socket.ts';
import type { WorkerClient } from './worker-client.ts';
import { WorkerSocket } from './worker-socket.ts';

/** Sends requests to the API server in the playground's worker. */
export class WorkerTransport implements BrowserTransport {
  readonly #worker: WorkerClient;
  #lastStream = 0;

  constructor(worker: WorkerClient) {
    this.#worker = worker;
  }

  get aheadMs(): number {
    return this.#worker.aheadMs;
  }

  async send({ signal, ...request }: TransportRequest): Promise<TransportResponse> {
    signal.throwIfAborted();
    const stream = ++this.#lastStream;
    const cancel = (): void => {
      signal.removeEventListener('abort', cancel);
      // If the worker has failed, there is nothing left to cancel.
      this.#worker.call('cancel', { stream }).catch(() => undefined);
    };
    signal.addEventListener('abort', cancel, { once: true });
    const rethrow = (cause: unknown): never => {
      signal.removeEventListener('abort', cancel);
      throw signal.aborted ? signal.reason : cause;
    };
    const { status, headers } = await this.#worker.call('request', { stream, ...request }).catch(rethrow);
    const next = (): Promise<string | undefined> => this.#worker.call('readBody', { stream }).catch(rethrow);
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
      ? new ContainerSocket(this.#worker, ++this.#lastStream, path)
      : new WorkerSocket(this, path, protocol);
  }

  close(): void {
    // Requests are canceled through their signals.
  }
}
