import { errorMessage } from '../../../../base/errors.ts';
import type { BrowserSocket } from '../browser-transport.ts';
import type { WorkerClient } from './worker-client.ts';

/** Emulates the WebSocket of an `exec` or `attach` request to a simulated container. */
export class ContainerSocket implements BrowserSocket {
  binaryType: BrowserSocket['binaryType'] = 'blob';
  onopen: BrowserSocket['onopen'] = null;
  onmessage: BrowserSocket['onmessage'] = null;
  onclose: BrowserSocket['onclose'] = null;
  refusal: string | undefined;
  readonly #worker: WorkerClient;
  readonly #stream: number;
  #isClosed = false;

  constructor(worker: WorkerClient, stream: number, path: string) {
    this.#worker = worker;
    this.#stream = stream;
    this.#read(path)
      .catch((cause: unknown) => void (this.refusal = errorMessage(cause)))
      .finally(() => this.onclose?.(new Event('close') as never));
  }

  send(message: Uint8Array<ArrayBuffer>): void {
    // If the worker has failed, the read loop closes the socket.
    this.#worker.call('writeSocket', { stream: this.#stream, message }).catch(() => undefined);
  }

  close(): void {
    this.#isClosed = true;
    this.#worker.call('cancel', { stream: this.#stream }).catch(() => undefined);
  }

  async #read(path: string): Promise<void> {
    const stream = this.#stream;
    await this.#worker.call('openSocket', { stream, path });
    this.onopen?.(new Event('open'));
    for (;;) {
      const message = await this.#worker.call('readSocket', { stream });
      if (message === undefined || this.#isClosed) return;
      // Copy the message, because it may be a view into a larger buffer.
      this.onmessage?.(new MessageEvent('message', { data: message.slice().buffer }));
    }
  }
}
