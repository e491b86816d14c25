import type { FaultyRun } from '../../base/testing/faulty-run.ts';
import { never } from '../../base/testing/faulty-run.ts';
import { connectionError } from '../client-error.ts';
import type { Transport, TransportRequest, TransportResponse } from '../transport.ts';

/** A transport for a component that may be killed, or whose reads may fail. */
export class FaultyTransport implements Transport {
  readonly #transport: Transport;
  readonly #faultyRun: FaultyRun;
  constructor(transport: Transport, faultyRun: FaultyRun) {
    this.#transport = transport;
    this.#faultyRun = faultyRun;
  }

  send(request: TransportRequest): Promise<TransportResponse> {
    if (request.method === 'GET') {
      if (!this.#faultyRun.read()) return Promise.reject(connectionError('the connection was lost'));
    } else if (!this.#faultyRun.write()) return never;
    return this.#transport.send(request);
  }

  close(): void {
    this.#transport.close();
  }
}
