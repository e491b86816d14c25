import type { FaultyRun } from '../../base/testing/faulty-run.ts';
import { never } from '../../base/testing/faulty-run.ts';
import { connectionError } from '../client-error.ts';
import type { Transport, TransportRequest, TransportResponse } from '../transport.ts';

/** The requests of a program that may be killed, or whose reads may fail. */
export class FaultyTransport implements Transport {
  readonly #transport: Transport;
  readonly #life: FaultyRun;
  constructor(transport: Transport, life: FaultyRun) {
    this.#transport = transport;
    this.#life = life;
  }

  send(request: TransportRequest): Promise<TransportResponse> {
    if (request.method === 'GET') {
      if (!this.#life.read()) return Promise.reject(connectionError('the connection was lost'));
    } else if (!this.#life.write()) return never;
    return this.#transport.send(request);
  }

  close(): void {
    this.#transport.close();
  }
}
