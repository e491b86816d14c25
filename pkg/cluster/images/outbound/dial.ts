import { lookup as lookUp, type LookupAddress } from 'node:dns';
import { once } from 'node:events';
import type { OutgoingHttpHeaders, RequestOptions } from 'node:http';
import { BlockList, connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';
import { CodedError } from '../../../base/errors.ts';
import { openTunnel, proxyHeaders, TunnelError } from '../../../base/http/proxy-tunnel.ts';
import { loopbackRanges, metadataRanges } from '../../model/config/egress-rules.ts';
import { hostnameOf, isLoopback, portOf, proxyFor } from './host-proxy.ts';
import type { Environment } from '../../host/host-user.ts';

/** The host's loopback addresses, and the cloud metadata services that hand out the host's credentials. */
const hostOnly = new BlockList();
for (const range of [...loopbackRanges, ...metadataRanges]) {
  const slash = range.indexOf('/');
  hostOnly.addSubnet(range.slice(0, slash), Number(range.slice(slash + 1)));
}
hostOnly.addSubnet('::', 127, 'ipv6');
hostOnly.addSubnet('fe80::', 10, 'ipv6');
hostOnly.addAddress('fd00:ec2::254', 'ipv6');

/** Whether only the host's own processes may reach a name or an address. Names are not resolved. */
export function isHostOnly(hostname: string): boolean {
  const family = isIP(hostname);
  if (family === 0) return isLoopback(hostname) || hostname === 'metadata.google.internal';
  return hostOnly.check(hostname, family === 6 ? 'ipv6' : 'ipv4');
}

export class DialError extends CodedError<'forbidden' | 'proxy'> {
  override readonly name = 'DialError';
}

const forbidden = (hostname: string): DialError =>
  new DialError(
    'forbidden',
    `${hostname} is a loopback or metadata address of the host, which nodes reach only when --mirror names it`,
  );

/** Checks the addresses that the connection uses, because a name can resolve differently a moment later. */
const guardedLookup: LookupFunction = (hostname, options, callback) => {
  lookUp(hostname, options, (err, found: string | LookupAddress[], family) => {
    const addresses = typeof found === 'string' ? [found] : (found ?? []).map(({ address }) => address);
    callback(err ?? (addresses.some(isHostOnly) ? forbidden(hostname) : null), found, family);
  });
};

export interface DialOptions {
  /** The environment with the proxy variables. */
  readonly env: Environment;
  /** Aborts the attempt, but not an established connection. */
  readonly signal: AbortSignal;
  /** The user configured this target, so it may be on the host's loopback. */
  readonly isTrusted: boolean;
  /** The CAs for a proxy that speaks HTTPS. */
  readonly ca?: string | undefined;
  /** Resolves the names of the proxy and of a trusted target. */
  readonly lookup?: LookupFunction;
}

/** Waits for an event of a socket. The socket is destroyed if the event does not come. */
async function ready<Kind extends Socket>(socket: Kind, event: string, signal: AbortSignal): Promise<Kind> {
  socket.on('error', () => undefined);
  try {
    await once(socket, event, { signal });
    return socket;
  } catch (err) {
    socket.destroy();
    throw signal.aborted ? new Error('the connection timed out') : err;
  }
}

/** Starts TLS on a connection to `target`, if that is an https: URL. */
export function secure(socket: Socket, target: URL, signal: AbortSignal, options: ConnectionOptions): Promise<Socket> {
  if (target.protocol !== 'https:') return Promise.resolve(socket);
  const host = hostnameOf(target);
  const name = isIP(host) === 0 ? { servername: host } : {};
  return ready(connectTls({ socket, host, ...name, ...options }), 'secureConnect', signal);
}

function connectTo(target: URL, signal: AbortSignal, lookup?: LookupFunction): Promise<Socket> {
  const name = hostnameOf(target);
  // Not every resolver knows that these names mean the loopback.
  const host = name.endsWith('.localhost') ? 'localhost' : name;
  // Node's default gives each address but the last 250 ms, which a slow link exceeds.
  const options = { host, port: portOf(target), noDelay: true, autoSelectFamilyAttemptTimeout: 1500 };
  return ready(connect({ ...options, ...(lookup && { lookup }) }), 'connect', signal);
}

/**
 * Opens a TCP connection to a URL's host through the host's resolver and proxy. For an http: target, `via` names an
 * HTTP proxy at which the connection ends, and which expects absolute URLs.
 */
export async function dial(
  target: URL,
  options: DialOptions,
): Promise<{ readonly socket: Socket; readonly via?: URL }> {
  const { env, signal, isTrusted, ca, lookup } = options;
  if (!isTrusted && isHostOnly(hostnameOf(target))) throw forbidden(hostnameOf(target));
  const proxy = proxyFor(target, env);
  if (proxy === undefined) return { socket: await connectTo(target, signal, isTrusted ? lookup : guardedLookup) };
  const socket = await secure(await connectTo(proxy, signal, lookup), proxy, signal, { ca });
  const isSocks = proxy.protocol.startsWith('socks');
  if (!isSocks && target.protocol === 'http:') return { socket, via: proxy };
  await openTunnel(socket, proxy, { host: hostnameOf(target), port: portOf(target) }, signal).catch((err: unknown) => {
    if (!(err instanceof TunnelError)) throw err;
    const authority = `${target.hostname}:${portOf(target)}`;
    throw new DialError('proxy', `the proxy ${proxy.host} responded with ${err.message} for ${authority}`);
  });
  return { socket };
}

/** Returns the options of an HTTP request over a connection from `dial`. */
export function requestOver(
  socket: Socket,
  url: URL,
  via: URL | undefined,
  headers: OutgoingHttpHeaders,
): RequestOptions {
  return {
    createConnection: () => socket,
    path: via === undefined ? url.pathname + url.search : url.href,
    headers: { ...headers, host: url.host, ...(via && proxyHeaders(via)) },
  };
}
