import { once } from 'node:events';
import type { FileHandle } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { replaceFile } from '../../base/replace-file.ts';
import type { ClientConfig, TextSource } from '../../client/kubeconfig.ts';

const textOf = (source: TextSource | undefined): string | undefined =>
  source?.kind === 'inline' ? source.text : undefined;

/** Where the control server of a cluster of one node listens. */
export type ControlAddress = { readonly host: string; readonly port: number } | { readonly socketPath: string };

/** Asks a cluster of one node for what Kubernetes has no API for. One connection serves all calls. */
export class ControlClient {
  readonly #agent: Agent;
  readonly #address: ControlAddress;
  constructor(address: ControlAddress, { ca, cert, key }: ClientConfig) {
    this.#address = address;
    this.#agent = new Agent({ keepAlive: true, ca: textOf(ca), cert: textOf(cert), key: textOf(key) });
  }

  /** Resolves with the answer's text; rejects when the cluster refuses. */
  async call(method: 'GET' | 'POST' | 'DELETE', path: string, body?: Readable): Promise<string> {
    const sent = request({ ...this.#address, path, method, agent: this.#agent });
    const answered = new Promise<string>((resolve, reject) => {
      sent.on('error', reject);
      sent.on('response', (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('error', reject).on('data', (chunk: string) => (text += chunk));
        response.on('end', () => {
          const status = response.statusCode ?? 0;
          if (status < 300) resolve(text);
          else reject(new Error(`the cluster answers ${method} ${path} with ${status}: ${text}`));
        });
      });
    });
    if (body === undefined) sent.end();
    // An answer may come before the whole body is read; it says more than the broken pipe.
    else void pipeline(body, sent).catch(() => undefined);
    return answered;
  }

  /** Writes an answer to a file, which is replaced once it is whole. */
  async download(path: string, file: string): Promise<void> {
    const sent = request({ ...this.#address, path, agent: this.#agent }).end();
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    if (response.statusCode !== 200)
      throw new Error(`the cluster answers GET ${path} with ${response.statusCode}: ${await text(response)}`);
    const write = async (handle: FileHandle): Promise<void> => {
      for await (const chunk of response) await handle.writeFile(chunk as Buffer);
    };
    await replaceFile(file, write, { mode: 0o600 }).finally(() => response.destroy());
  }

  close(): void {
    this.#agent.destroy();
  }
}
