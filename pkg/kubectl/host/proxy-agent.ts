import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';
import { errorMessage } from '../../base/errors.ts';
import { openTunnel } from '../../base/http/proxy-tunnel.ts';
import { connectVerified } from '../../base/pki/verify-peer.ts';
import { Failure } from '../failure.ts';

const handshakeMsMax = 30_000;
const defaultPorts: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443, 'socks5:': 1080 };

class ProxyError extends Error {
  override readonly name = 'ProxyError';
}

/** Parses --proxy-url or a cluster's `proxy-url`. Throws Failure. */
export function parseProxyUrl(text: string): URL {
  if (!URL.canParse(text)) throw new Failure(`error: could not parse: ${text}`);
  const url = new URL(text);
  const scheme = url.protocol.slice(0, -1);
  if (!['http', 'https', 'socks5'].includes(scheme))
    throw new Failure(`error: unsupported scheme "${scheme}", must be http, https, or socks5`);
  return url;
}

/** Returns an agent that reaches the server through a tunnel: CONNECT for an HTTP proxy, or SOCKS5. */
export function proxyAgent(proxy: URL, tls: ConnectionOptions | undefined): http.Agent {
  async function open(options: ConnectionOptions): Promise<Socket> {
    const signal = AbortSignal.timeout(handshakeMsMax);
    const socket = await tunnel(proxy, options, signal).catch((cause: unknown) => {
      throw new ProxyError(`proxyconnect tcp: ${errorMessage(cause)}`, { cause });
    });
    if (tls === undefined) return socket;
    const secure = connectVerified({ ...options, ...tls, socket });
    // The request has credentials, so it gets the socket only after the server has been verified.
    await once(secure, 'secureConnect', { signal }).catch((err: unknown) => {
      socket.destroy();
      throw err;
    });
    return secure;
  }
  return Object.assign(new (tls === undefined ? http : https).Agent({ keepAlive: true }), {
    createConnection(options: ConnectionOptions, done: (err: unknown, socket?: Socket) => void): undefined {
      open(options).then((socket) => done(null, socket), done);
    },
  });
}

async function tunnel(proxy: URL, target: ConnectionOptions, signal: AbortSignal): Promise<Socket> {
  const host = proxy.hostname.replace(/^\[|\]$/g, '');
  const address = { host, port: Number(proxy.port || defaultPorts[proxy.protocol]) };
  const isSecure = proxy.protocol === 'https:';
  const socket = isSecure ? connectTls({ ...address, servername: isIP(host) === 0 ? host : '' }) : connect(address);
  socket.setNoDelay(true).on('error', () => undefined);
  await once(socket, isSecure ? 'secureConnect' : 'connect', { signal }).catch((err: unknown) => {
    socket.destroy();
    throw err;
  });
  await openTunnel(socket, proxy, { host: target.host ?? '', port: Number(target.port) }, signal);
  return socket;
}
