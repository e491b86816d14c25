/** Reads the requests of Docker's clients, and sends requests to dockerd. */
import { request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { readTextResponse, responseTo } from '../../../base/http/client-response.ts';

export const requestUrl = ({ url = '/' }: IncomingMessage): URL => new URL(url, 'http://docker');

/** Returns the method and the path, without the version of the API. */
export function routeName(request: IncomingMessage): string {
  return `${request.method} ${requestUrl(request).pathname.replace(/^\/v[\d.]+\//, '/')}`;
}

export function forwardToDockerd(
  socketPath: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<IncomingMessage> {
  const url = requestUrl(request);
  // The classic builder would connect its steps to the engine's bridge, which leads nowhere.
  if (routeName(request) === 'POST /build' && url.searchParams.get('networkmode') !== 'none') {
    url.searchParams.set('networkmode', 'host');
  }
  const { method, headers } = request;
  const path = url.pathname + url.search;
  const upstream = httpRequest({ socketPath, path, method, headers, agent: false });
  response.on('close', () => upstream.destroy());
  return responseTo(upstream, request);
}

export async function callDockerd(socketPath: string, method: string, path: string): Promise<unknown> {
  const { status, text } = await readTextResponse(
    await responseTo(httpRequest({ socketPath, path, method, agent: false })),
  );
  if (status >= 300) {
    throw new Error(text.trim());
  }
  return text === '' ? undefined : JSON.parse(text);
}
