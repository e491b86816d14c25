/** Sends HTTP requests from the host, through its proxy and with the address checks of `dial`. */
import { request, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import type { SecureContext } from 'node:tls';
import { responseTo } from '../../../base/http/client-response.ts';
import { dial, type DialOptions, requestOver, secure } from './dial.ts';

const redirectsMax = 5;

interface HostRequest {
  readonly method?: string;
  readonly headers: OutgoingHttpHeaders;
  /** Aborts the request and its response. */
  readonly signal?: AbortSignal;
  /** The CAs of the connection, already parsed. */
  readonly secureContext?: SecureContext | undefined;
  readonly silenceMsMax?: number;
}

export async function sendRequest(url: URL, connection: DialOptions, options: HostRequest): Promise<IncomingMessage> {
  const { method, headers, signal, secureContext, silenceMsMax } = options;
  const { socket: plain, via } = await dial(url, connection);
  const socket = await secure(plain, url, connection.signal, secureContext ? { secureContext } : { ca: connection.ca });
  if (silenceMsMax !== undefined) {
    socket.setTimeout(silenceMsMax, () => socket.destroy(new Error(`no response for ${silenceMsMax / 1000} s`)));
  }
  return responseTo(request({ ...requestOver(socket, url, via, headers), method, signal }));
}

/** Returns the first response that is no redirect, or the last one after too many. */
export async function followRedirects(
  url: URL,
  response: IncomingMessage,
  send: (next: URL, previous: URL) => Promise<IncomingMessage>,
  redirectsLeft = redirectsMax,
): Promise<IncomingMessage> {
  const { statusCode = 0, headers } = response;
  if (statusCode < 300 || statusCode >= 400 || headers.location === undefined || redirectsLeft === 0) return response;
  response.destroy();
  const next = new URL(headers.location, url);
  return followRedirects(next, await send(next, url), send, redirectsLeft - 1);
}
