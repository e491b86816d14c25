import type { Transport } from '../../../client/transport.ts';
import type { BrowserSocket } from '../browser-transport.ts';

const encoder = new TextEncoder();

/** What a WebSocket to an API server says, from an ordinary answer: each line of a watch, or the bytes of a log. */
export class WorkerSocket implements BrowserSocket {
  binaryType: BrowserSocket['binaryType'] = 'blob';
  onopen: BrowserSocket['onopen'] = null;
  onmessage: BrowserSocket['onmessage'] = null;
  onclose: BrowserSocket['onclose'] = null;
  readonly #stop = new AbortController();

  constructor(transport: Transport, path: string, protocol: string) {
    this.#read(transport, path, protocol.startsWith('binary'))
      // Why a connection broke is not told by a WebSocket either.
      .catch(() => undefined)
      .finally(() => this.onclose?.(new Event('close') as never));
  }

  close(): void {
    this.#stop.abort();
  }

  async #read(transport: Transport, path: string, bytes: boolean): Promise<void> {
    const { signal } = this.#stop;
    const { status, body } = await transport.send({ method: 'GET', path, headers: {}, signal });
    // It closes without having been open.
    if (status !== 200) return;
    this.onopen?.(new Event('open'));
    let rest = '';
    for await (const part of body) {
      if (bytes) {
        this.#tell(encoder.encode(part).buffer);
        continue;
      }
      const lines = (rest + part).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) this.#tell(line);
    }
  }

  #tell(data: string | ArrayBuffer): void {
    if (!this.#stop.signal.aborted) this.onmessage?.(new MessageEvent('message', { data }));
  }
}
