import type { LookupAddress } from 'node:dns';
import { lookup as lookUp } from 'node:dns/promises';
import { request, type IncomingMessage } from 'node:http';
import type { LookupFunction } from 'node:net';
import { dial, proxyLogin, secure } from '../images/dial.ts';
import type { Environment } from '../images/host-user.ts';

const timeoutMs = 30_000;
const redirectsMax = 5;

const addresses = new Map<string, Promise<LookupAddress[]>>();

/** Resolves each name once. A first cluster downloads 180 files, and each query that a resolver drops costs 5 s. */
const lookup: LookupFunction = (hostname, options, callback) => {
  const found = addresses.get(hostname) ?? lookUp(hostname, { ...options, all: true });
  addresses.set(hostname, found);
  found.then(
    (all) => callback(null, options.all === true ? all : (all[0]?.address ?? ''), all[0]?.family),
    (err: NodeJS.ErrnoException) => {
      addresses.delete(hostname);
      callback(err, []);
    },
  );
};

async function getOnce(url: URL, env: Environment): Promise<IncomingMessage> {
  const signal = AbortSignal.timeout(timeoutMs);
  const { socket: plain, via } = await dial(url, { env, signal, isTrusted: true, lookup });
  const socket = url.protocol === 'https:' ? await secure(plain, url, signal, {}) : plain;
  socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`no response for ${timeoutMs / 1000} s`)));
  const headers = { host: url.host, ...(via && proxyLogin(via)) };
  const path = via === undefined ? url.pathname + url.search : url.href;
  return new Promise((resolve, reject) => {
    request({ createConnection: () => socket, path, headers }, resolve)
      .on('error', reject)
      .end();
  });
}

/** Returns the body, or undefined for 404. Follows redirects, and uses the host's proxy. */
export async function httpGet(address: string, env: Environment): Promise<IncomingMessage | undefined> {
  let url = new URL(address);
  for (let redirects = 0; redirects <= redirectsMax; redirects++) {
    const response = await getOnce(url, env);
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return response;
    response.destroy();
    if (statusCode === 404) return undefined;
    if (statusCode < 300 || statusCode >= 400 || headers.location === undefined)
      throw new Error(`the server responded with ${statusCode}`);
    const next = new URL(headers.location, url);
    if (url.protocol === 'https:' && next.protocol !== 'https:') throw new Error('the server redirects to plain HTTP');
    url = next;
  }
  throw new Error('too many redirects');
}
