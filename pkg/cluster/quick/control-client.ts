import { once } from 'node:events';
import type { FileHandle } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { replaceFile } from '../../base/files/replace-file.ts';
import type { ClientConfig, TextSource } from '../../client/kubeconfig.ts';

const textOf = (source: TextSource | undefined): string | undefined =>
  source?.kind === 'inline' ? source.text : undefined;

/** The address of a quick cluster's control API. */
export type ControlAddress = { readonly host: string; readonly port: number } | { readonly socketPath: string };

/** A client for a quick cluster's control API. It keeps its connection alive between calls. */
export class ControlClient {
  readonly #agent: Agent;
  readonly #address: ControlAddress;
  constructor(address: ControlAddress, { ca, cert, key }: ClientConfig) {
    this.#address = address;
    this.#agent = new Agent({ keepAlive: true, ca: textOf(ca), cert: textOf(cert), key: textOf(key) });
  }

  /** Resolves with the response body. Rejects on an error status. */
  async call(method: 'GET' | 'POST' | 'DELETE', path: string, body?: Readable): Promise<string> {
    const sent = request({ ...this.#address, path, method, agent: this.#agent });
    const responded = new Promise<string>((resolve, reject) => {
      sent.on('error', reject);
      sent.on('response', (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('error', reject).on('data', (chunk: string) => (text += chunk));
        response.on('end', () => {
          const status = response.statusCode ?? 0;
          if (status < 300) resolve(text);
          else reject(new Error(`${method} ${path} on the control API failed with status ${status}: ${text}`));
        });
      });
    });
    if (body === undefined) sent.end();
    // The server may respond before it has read the whole body. Its response is more useful than the broken pipe.
    else void pipeline(body, sent).catch(() => undefined);
    return responded;
  }

  /** Writes a response to a file, which is replaced atomically. */
  async download(path: string, file: string): Promise<void> {
    const sent = request({ ...this.#address, path, agent: this.#agent }).end();
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    if (response.statusCode !== 200)
      throw new Error(
        `GET ${path} on the control API failed with status ${response.statusCode}: ${await text(response)}`,
      );
    const write = async (handle: FileHandle): Promise<void> => {
      for await (const chunk of response) await handle.writeFile(chunk as Buffer);
    };
    await replaceFile(file, write, { mode: 0o600 }).finally(() => response.destroy());
  }

  close(): void {
    this.#agent.destroy();
  }
}
