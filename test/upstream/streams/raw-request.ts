/** Sends requests exactly as they are written. Client libraries would clean their paths. */
import { type IncomingMessage, type OutgoingHttpHeaders, request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import type { Duplex } from 'node:stream';

export interface Server {
  readonly url: string;
  readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string };
}

export interface RawRequest {
  readonly method: string;
  readonly path: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string;
}

export interface RawResponse {
  readonly response: IncomingMessage;
  /** The connection, if the server has upgraded it. */
  readonly socket?: Duplex;
}

export function sendRaw({ url, tls }: Server, { body, ...request }: RawRequest): Promise<RawResponse> {
  const send = tls === undefined ? plainRequest : tlsRequest;
  return new Promise((resolve, reject) => {
    send(url, { ...request, ...tls, agent: false })
      .on('response', (response) => resolve({ response }))
      .on('upgrade', (response, socket, head) => {
        socket.on('error', () => undefined).unshift(head);
        resolve({ response, socket });
      })
      .on('error', reject)
      .end(body);
  });
}
