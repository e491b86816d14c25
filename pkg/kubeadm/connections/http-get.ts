import { request as requestPlain } from 'node:http';
import { request as requestTls } from 'node:https';
import { connect, isIP, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { connectVerified } from '../../pki/verify-peer.ts';

export interface AskOptions {
  readonly method?: 'GET' | 'POST';
  readonly body?: string;
  /** Credentials, or how the server is checked. */
  readonly tls?: ConnectionOptions;
  /** For the whole answer. */
  readonly timeoutMs: number;
}

export interface AskedAnswer {
  readonly status: number;
  readonly text: string;
}

/**
 * Asks a server that may not run yet, over http or https, on a connection of its own. Callers that wait for a server
 * ask ten times a second, so TLS begins only once the port is open. Rejects when there is no whole answer in time.
 */
export async function ask(address: string, question: AskOptions): Promise<AskedAnswer> {
  const signal = AbortSignal.timeout(question.timeoutMs);
  const url = new URL(address);
  const host = url.hostname.replace(/^\[|\]$/g, '');
  try {
    const socket = await dial(host, Number(url.port || (url.protocol === 'https:' ? 443 : 80)), signal);
    try {
      return await send(url, host, question, { socket, signal });
    } finally {
      socket.destroy();
    }
  } catch (err) {
    // The connection below TLS ends first, which looks like a server that hung up.
    if (signal.aborted) throw new Error(`${address} does not answer within ${question.timeoutMs / 1000} s`);
    throw err;
  }
}

function dial(host: string, port: number, signal: AbortSignal): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, signal });
    socket.once('connect', () => resolve(socket)).on('error', reject);
  });
}

function send(
  url: URL,
  host: string,
  { method = 'GET', body, tls }: AskOptions,
  { socket, signal }: { readonly socket: Socket; readonly signal: AbortSignal },
): Promise<AskedAnswer> {
  // The certificate is for the host, which the socket does not know.
  const secure = { ...tls, socket, host, ...(isIP(host) === 0 && { servername: host }) };
  const call =
    url.protocol === 'https:'
      ? requestTls(url, { method, signal, createConnection: () => connectVerified(secure) })
      : requestPlain(url, { method, signal, createConnection: () => socket });
  return new Promise((resolve, reject) => {
    call.on('response', (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', reject);
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() }));
    });
    call.on('error', reject);
    call.end(body);
  });
}
