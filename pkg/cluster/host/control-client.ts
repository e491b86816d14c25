import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import type { Readable } from 'node:stream';
import { readTextResponse, responseTo } from '../../base/http/client-response.ts';
import type { ClientConfig, TextSource } from '../../client/kubeconfig.ts';

const textOf = (source: TextSource | undefined): string | undefined =>
  source?.kind === 'inline' ? source.text : undefined;

/** The address of a quick cluster's control API. */
export type ControlAddress = { readonly host: string; readonly port: number } | { readonly socketPath: string };

/**
 * A client for a quick cluster's control API. Each call has its own connection. The server or a proxy can close an idle
 * one while a test blocks the event loop, and a call that has failed cannot safely be repeated.
 */
export class ControlClient {
  readonly #agent: Agent;
  readonly #address: ControlAddress;
  constructor(address: ControlAddress, { ca, cert, key }: ClientConfig) {
    this.#address = address;
    this.#agent = new Agent({ keepAlive: false, ca: textOf(ca), cert: textOf(cert), key: textOf(key) });
  }

  /** Resolves with the response body. Rejects on an error status. */
  async call(method: 'GET' | 'POST' | 'DELETE', path: string): Promise<string> {
    return (await readTextResponse(await this.send(method, path))).text;
  }

  /** Resolves when the response begins, which can be before the end of the request's body. */
  async send(method: string, path: string, body?: Readable): Promise<IncomingMessage> {
    const response = await responseTo(request({ ...this.#address, path, method, agent: this.#agent }), body);
    if ((response.statusCode ?? 0) < 300) return response;
    const { status, text } = await readTextResponse(response);
    throw new Error(`${method} ${path} on the control API failed with status ${status}: ${text}`);
  }

  close(): void {
    this.#agent.destroy();
  }
}
