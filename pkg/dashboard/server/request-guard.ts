import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';

/** How a browser's WebSocket, which cannot send a header, carries its token: as Kubernetes reads it. */
const tokenProtocol = 'base64url.bearer.authorization.k8s.io.';

const loopbackNames: ReadonlySet<string> = new Set(['127.0.0.1', 'localhost', '[::1]']);

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

/**
 * Whether a request names this machine as its server. A page elsewhere may give its own name the address 127.0.0.1, so that a
 * browser takes what answers there for a part of it; the name stays in Host. The port may be another one: that of a tunnel.
 */
export function isLoopbackHost({ host = '' }: IncomingHttpHeaders): boolean {
  return loopbackNames.has(host.replace(/:\d+$/, ''));
}

/** Whether a request comes from a page of this server, or from no page at all. */
export function isSameOrigin({ host = '', origin, 'sec-fetch-site': site }: IncomingHttpHeaders): boolean {
  return (
    (origin === undefined || origin === `http://${host}`) && (site === undefined || /^(same-origin|none)$/.test(site))
  );
}

export function protocolsOf(headers: IncomingHttpHeaders): readonly string[] {
  return (headers['sec-websocket-protocol'] ?? '').split(',').flatMap((name) => name.trim() || []);
}

export const isTokenProtocol = (name: string): boolean => name.startsWith(tokenProtocol);

/** Whether a request has the token, in a header or among the protocols of a WebSocket. */
export function hasToken(headers: IncomingHttpHeaders, token: string): boolean {
  const bearer = /^bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1];
  const offered = protocolsOf(headers)
    .filter(isTokenProtocol)
    .map((name) => Buffer.from(name.slice(tokenProtocol.length), 'base64url').toString());
  return [...(bearer === undefined ? [] : [bearer]), ...offered].some((given) =>
    timingSafeEqual(digest(given), digest(token)),
  );
}

export interface Rejection {
  readonly status: number;
  readonly reason: string;
  readonly message: string;
}

/** Why a request may not reach the cluster; undefined if it may. */
export function checkRequest(headers: IncomingHttpHeaders, token: string): Rejection | undefined {
  if (!isLoopbackHost(headers))
    return { status: 403, reason: 'Forbidden', message: 'the Host header must be 127.0.0.1 or localhost' };
  if (!isSameOrigin(headers))
    return { status: 403, reason: 'Forbidden', message: 'cross-origin requests are not allowed' };
  if (!hasToken(headers, token))
    return {
      status: 401,
      reason: 'Unauthorized',
      message: 'missing or invalid token; open the full URL that "coxswain dashboard" printed',
    };
  return undefined;
}
