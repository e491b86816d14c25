import { errorMessage } from '../../../base/errors.ts';
import type { BrowserSocket } from '../browser-transport.ts';
import type { WorkerClient } from './worker-client.ts';

/** What a WebSocket for `exec` and `attach` does, for a container that plays in the worker. */
export class ContainerSocket implements BrowserSocket {
  binaryType: BrowserSocket['binaryType'] = 'blob';
  onopen: BrowserSocket['onopen'] = null;
  onmessage: BrowserSocket['onmessage'] = null;
  onclose: BrowserSocket['onclose'] = null;
  refusal: string | undefined;
  readonly #line: WorkerClient;
  readonly #request: number;
  #isClosed = false;

  constructor(line: WorkerClient, request: number, path: string) {
    this.#line = line;
    this.#request = request;
    this.#listen(path)
      .catch((cause: unknown) => void (this.refusal = errorMessage(cause)))
      .finally(() => this.onclose?.(new Event('close') as never));
  }

  send(message: Uint8Array<ArrayBuffer>): void {
    // A worker that has failed has closed this socket.
    this.#line.ask('tell', { request: this.#request, message }).catch(() => undefined);
  }

  close(): void {
    this.#isClosed = true;
    this.#line.ask('cancel', { request: this.#request }).catch(() => undefined);
  }

  async #listen(path: string): Promise<void> {
    const request = this.#request;
    await this.#line.ask('join', { request, path });
    this.onopen?.(new Event('open'));
    for (;;) {
      const message = await this.#line.ask('hear', { request });
      if (message === undefined || this.#isClosed) return;
      // Messages that were sent here are whole buffers.
      this.onmessage?.(new MessageEvent('message', { data: message.slice().buffer }));
    }
  }
}
