/** Reads the requests of Docker's clients, and sends requests to dockerd. */
import { request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { readTextResponse, responseTo } from '../../../base/http/client-response.ts';
import { parseJsonObject } from '../../../base/json.ts';
import { frontendImage } from '../dockerfile/adapt-dockerfile.ts';
import { syntaxArgument } from '../frontend/archive-context.ts';

export const requestUrl = ({ url = '/' }: IncomingMessage): URL => new URL(url, 'http://docker');

/** Returns the method and the path, without the version of the API. */
export function routeName(request: IncomingMessage): string {
  return `${request.method} ${requestUrl(request).pathname.replace(/^\/v[\d.]+\//, '/')}`;
}

function adaptBuildQuery(query: URLSearchParams): void {
  // The classic builder would connect its steps to the engine's bridge, which leads nowhere.
  if (query.get('networkmode') !== 'none') {
    query.set('networkmode', 'host');
  }
  const hasArchive = query.get('version') === '2' && query.get('remote') !== 'client-session';
  // Clients in Go send null for an empty map. dockerd reports any other invalid value.
  const buildArgs = parseJsonObject((query.get('buildargs') ?? '').replace(/^(null)?$/, '{}'));
  if (hasArchive && buildArgs !== undefined) {
    query.set('buildargs', JSON.stringify({ [syntaxArgument]: frontendImage, ...buildArgs }));
  }
}

export function forwardToDockerd(
  socketPath: string,
  request: IncomingMessage,
  response: ServerResponse,
  body: string | IncomingMessage = request,
): Promise<IncomingMessage> {
  const url = requestUrl(request);
  if (routeName(request) === 'POST /build') {
    adaptBuildQuery(url.searchParams);
  }
  const { method, headers } = request;
  const path = url.pathname + url.search;
  const upstream = httpRequest({ socketPath, path, method, headers, agent: false });
  response.on('close', () => upstream.destroy());
  return responseTo(upstream, body);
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
