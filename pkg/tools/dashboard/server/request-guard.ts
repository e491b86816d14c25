import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';

/** Browsers cannot set headers on a WebSocket, so Kubernetes accepts the token as a subprotocol with this prefix. */
const tokenProtocol = 'base64url.bearer.authorization.k8s.io.';

const loopbackNames: ReadonlySet<string> = new Set(['127.0.0.1', 'localhost', '[::1]']);

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

/**
 * Guards against DNS rebinding: a foreign site can point its name at 127.0.0.1, but the Host header still has that
 * name. Any port is allowed, so that tunnels work.
 */
export function isLoopbackHost({ host = '' }: IncomingHttpHeaders): boolean {
  return loopbackNames.has(host.replace(/:\d+$/, ''));
}

/** Reports whether a request comes from this origin or from a client that is not a browser. */
export function isSameOrigin({ host = '', origin, 'sec-fetch-site': site }: IncomingHttpHeaders): boolean {
  return (
    (origin === undefined || origin === `http://${host}`) && (site === undefined || /^(same-origin|none)$/.test(site))
  );
}

export function protocolsOf(headers: IncomingHttpHeaders): readonly string[] {
  return (headers['sec-websocket-protocol'] ?? '').split(',').flatMap((name) => name.trim() || []);
}

export const isTokenProtocol = (name: string): boolean => name.startsWith(tokenProtocol);

/** Checks for the token in the Authorization header and in the WebSocket subprotocols. */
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

/** Returns the reason to reject a request, or undefined if it is allowed. */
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
