import { request as requestPlain } from 'node:http';
import { request as requestTls } from 'node:https';
import { connect, isIP, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { connectVerified } from '../../base/pki/verify-peer.ts';
import { readTextResponse, responseTo, type TextResponse } from '../../base/http/client-response.ts';

export interface SendOptions {
  readonly method?: 'GET' | 'POST';
  readonly body?: string;
  /** Client credentials and server verification options. */
  readonly tls?: ConnectionOptions;
  /** Covers the entire response. */
  readonly timeoutMs: number;
}

/**
 * Sends a request over a new HTTP or HTTPS connection to a server that may not be running yet. Callers poll ten times a
 * second, so TLS is set up only once the port is open. Rejects if the response is not complete in time.
 */
export async function sendRequest(address: string, requestOptions: SendOptions): Promise<TextResponse> {
  const signal = AbortSignal.timeout(requestOptions.timeoutMs);
  const url = new URL(address);
  const host = url.hostname.replace(/^\[|\]$/g, '');
  try {
    const socket = await dial(host, Number(url.port || (url.protocol === 'https:' ? 443 : 80)), signal);
    try {
      return await send(url, host, requestOptions, { socket, signal });
    } finally {
      socket.destroy();
    }
  } catch (err) {
    // On timeout the TCP socket closes first, which would look like the server hanging up.
    if (signal.aborted) throw new Error(`${address} did not respond within ${requestOptions.timeoutMs / 1000} s`);
    throw err;
  }
}

function dial(host: string, port: number, signal: AbortSignal): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, signal, noDelay: true });
    socket.once('connect', () => resolve(socket)).on('error', reject);
  });
}

async function send(
  url: URL,
  host: string,
  { method = 'GET', body, tls }: SendOptions,
  { socket, signal }: { readonly socket: Socket; readonly signal: AbortSignal },
): Promise<TextResponse> {
  // Pass the host for certificate verification, because the socket does not know it.
  const secure = { ...tls, socket, host, ...(isIP(host) === 0 && { servername: host }) };
  const call =
    url.protocol === 'https:'
      ? requestTls(url, { method, signal, createConnection: () => connectVerified(secure) })
      : requestPlain(url, { method, signal, createConnection: () => socket });
  return readTextResponse(await responseTo(call, body));
}
