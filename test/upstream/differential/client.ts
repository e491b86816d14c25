import { Agent, request } from 'node:https';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { encodeBody, responseJson } from './encodings.ts';
import type { Answer, Step } from './step.ts';

/** Stands for a connection that failed, which is how upstream reports a panic. */
const noResponse = 599;
const timeoutMs = 40_000;

/** Sends requests as the user `admin` to an API server on loopback, over connections that stay open. */
export class Client {
  readonly #port: number;
  readonly #token: string;
  readonly #agent: Agent;
  /** A token costs the server less than a certificate, which it would verify for each request. */
  constructor(port: number, caPem: string, token: string) {
    this.#port = port;
    this.#token = token;
    this.#agent = new Agent({ keepAlive: true, ca: caPem });
  }

  /** `text` is the step's body as JSON. */
  send(step: Step, text = step.body === undefined ? '' : JSON.stringify(step.body)): Promise<Answer> {
    const { method, path, accept = 'application/json', as: [user, ...groups] = [] } = step;
    const { type, content } = encodeBody(step, text);
    const headers = {
      accept,
      authorization: `Bearer ${this.#token}`,
      'content-type': type,
      'content-length': Buffer.byteLength(content),
      'user-agent': 'differential',
      ...(user !== undefined && { 'impersonate-user': user }),
      ...(groups.length > 0 && { 'impersonate-group': groups }),
    };
    return new Promise((resolve) => {
      const fail = (err: unknown): void =>
        resolve({ status: noResponse, text: JSON.stringify({ message: errorMessage(err) }) });
      const options = { host: '127.0.0.1', port: this.#port, agent: this.#agent, timeout: timeoutMs };
      const pending = request({ ...options, method, path, headers }, (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', fail);
        response.on('end', () => {
          const status = response.statusCode ?? noResponse;
          const isWatch = status === 200 && path.includes('watch=true');
          try {
            resolve({
              status,
              text: responseJson(Buffer.concat(chunks), response.headers['content-type'] ?? '', isWatch),
            });
          } catch (err) {
            fail(err);
          }
        });
      });
      pending.on('error', fail).on('timeout', () => pending.destroy(new Error('the request timed out')));
      pending.end(content);
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}
