import type { Transport } from '../../../../client/transport.ts';
import type { BrowserSocket } from '../browser-transport.ts';

const encoder = new TextEncoder();

/** Emulates the WebSocket of a watch or log request on top of a streamed HTTP response. */
export class WorkerSocket implements BrowserSocket {
  binaryType: BrowserSocket['binaryType'] = 'blob';
  onopen: BrowserSocket['onopen'] = null;
  onmessage: BrowserSocket['onmessage'] = null;
  onclose: BrowserSocket['onclose'] = null;
  readonly #stop = new AbortController();

  constructor(transport: Transport, path: string, protocol: string) {
    this.#read(transport, path, protocol.startsWith('binary'))
      // Like a real WebSocket, report only that the connection closed.
      .catch(() => undefined)
      .finally(() => this.onclose?.(new Event('close') as never));
  }

  close(): void {
    this.#stop.abort();
  }

  async #read(transport: Transport, path: string, isBinary: boolean): Promise<void> {
    const { signal } = this.#stop;
    const { status, body } = await transport.send({ method: 'GET', path, headers: {}, signal });
    // A rejected request closes the socket without opening it.
    if (status !== 200) return;
    this.onopen?.(new Event('open'));
    let rest = '';
    for await (const part of body) {
      if (isBinary) {
        this.#emit(encoder.encode(part).buffer);
        continue;
      }
      const lines = (rest + part).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) this.#emit(line);
    }
  }

  #emit(data: string | ArrayBuffer): void {
    if (!this.#stop.signal.aborted) this.onmessage?.(new MessageEvent('message', { data }));
  }
}
