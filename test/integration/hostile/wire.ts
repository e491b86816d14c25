import { request, type Agent } from 'node:https';
import { connect, type TLSSocket } from 'node:tls';
import { readTextResponse, responseTo } from '../../../pkg/base/http/client-response.ts';
import { parseJsonObject } from '../../../pkg/base/json.ts';

export interface Access {
  readonly port: number;
  readonly ca: Buffer;
  readonly token: string;
}

export interface Reply {
  readonly status: number;
  readonly text: string;
  readonly body: Readonly<Record<string, unknown>>;
}

export interface RequestOptions {
  readonly method?: string;
  readonly body?: string | Buffer;
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly agent?: Agent;
}

/** Sends a request with the path exactly as given, without escaping or normalization. */
export async function send(
  access: Access,
  path: string,
  { method = 'GET', body, type = 'application/json', headers = {}, agent }: RequestOptions = {},
): Promise<Reply> {
  const outgoing = request({
    host: '127.0.0.1',
    port: access.port,
    ca: access.ca,
    servername: 'kubernetes',
    agent: agent ?? false,
    method,
    path,
    headers: {
      authorization: `Bearer ${access.token}`,
      ...(body === undefined ? {} : { 'content-type': type, 'content-length': Buffer.byteLength(body) }),
      ...headers,
    },
  });
  const { status, text } = await readTextResponse(await responseTo(outgoing, body), Infinity);
  return { status, text, body: parseJsonObject(text) ?? {} };
}

export function openTls(access: Access): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connect(
      { host: '127.0.0.1', port: access.port, ca: access.ca, servername: 'kubernetes', ALPNProtocols: ['http/1.1'] },
      () => {
        resolve(socket);
      },
    );
    socket.once('error', reject);
  });
}

/**
 * Writes raw bytes and returns what the server sends until it closes the connection, or until `quietMs` pass without
 * further data.
 */
export async function raw(access: Access, text: string, quietMs = 1500): Promise<string> {
  const socket = await openTls(access);
  return new Promise((resolve) => {
    let answer = '';
    const finish = (): void => {
      socket.destroy();
      resolve(answer);
    };
    let timer = setTimeout(finish, 10_000);
    socket.on('data', (chunk: Buffer) => {
      answer += chunk.toString('latin1');
      clearTimeout(timer);
      timer = setTimeout(finish, quietMs);
    });
    socket.on('error', finish);
    socket.on('close', () => {
      clearTimeout(timer);
      resolve(answer);
    });
    socket.write(text, 'latin1');
  });
}
