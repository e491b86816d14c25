import type { LookupAddress } from 'node:dns';
import { lookup as lookUp } from 'node:dns/promises';
import type { IncomingMessage } from 'node:http';
import type { LookupFunction } from 'node:net';
import { createSecureContext, type SecureContext } from 'node:tls';
import { proxyFor } from '../images/outbound/host-proxy.ts';
import { followRedirects, sendRequest } from '../images/outbound/host-request.ts';
import type { Environment } from '../host/host-user.ts';

const addresses = new Map<string, Promise<LookupAddress[]>>();

/** Resolves each name once. A first cluster downloads 180 files, and each query that a resolver drops costs 5 s. */
const lookup: LookupFunction = (hostname, options, callback) => {
  const found = addresses.getOrInsertComputed(hostname, () => lookUp(hostname, { ...options, all: true }));
  found.then(
    (all) => callback(null, options.all === true ? all : (all[0]?.address ?? ''), all[0]?.family),
    (err: NodeJS.ErrnoException) => {
      addresses.delete(hostname);
      callback(err, []);
    },
  );
};

/** A response that cannot be used. */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly isTransient: boolean;
  /** The delay that the server requested, or 0. */
  readonly retryAfterMs: number;
  constructor(message: string, { statusCode = 0, headers }: Partial<IncomingMessage> = {}) {
    super(message);
    this.isTransient = statusCode >= 500 || statusCode === 408 || statusCode === 429;
    this.retryAfterMs = 1000 * Number(headers?.['retry-after']) || 0;
  }
}

interface GetOptions {
  /** Requests only the rest of the file. The status is 206 if the server complies, and otherwise 200. */
  readonly fromByte: number;
  /** Limits the time to connect, and each silence afterwards. */
  readonly timeoutMs: number;
}

/** Returns the response, or undefined when the server does not have the file. Follows redirects. */
export type HttpGet = (address: string, options: GetOptions) => Promise<IncomingMessage | undefined>;

interface Trust {
  readonly ca: string;
  readonly secureContext: SecureContext;
}

async function getOnce(
  url: URL,
  { fromByte, timeoutMs }: GetOptions,
  env: Environment,
  trust: () => Promise<Trust>,
): Promise<IncomingMessage> {
  const { ca, secureContext } = [url, proxyFor(url, env)].some((hop) => hop?.protocol === 'https:')
    ? await trust()
    : {};
  const signal = AbortSignal.timeout(timeoutMs);
  const headers = fromByte > 0 ? { range: `bytes=${fromByte}-` } : {};
  return sendRequest(
    url,
    { env, signal, isTrusted: true, lookup, ca },
    { headers, secureContext, silenceMsMax: timeoutMs },
  );
}

/** Returns a client that uses the proxy of `env`. It calls `readCas` once, for the first TLS connection. */
export function httpClient(env: Environment, readCas: () => Promise<string>): HttpGet {
  let trusted: Promise<Trust> | undefined;
  const trust = (): Promise<Trust> =>
    (trusted ??= readCas().then((ca) => ({ ca, secureContext: createSecureContext({ ca }) })));
  const get: HttpGet = async (address, options) => {
    const url = new URL(address);
    const response = await followRedirects(url, await getOnce(url, options, env, trust), (next, previous) => {
      if (previous.protocol === 'https:' && next.protocol !== 'https:') {
        throw new HttpError('the server redirects to plain HTTP');
      }
      return getOnce(next, options, env, trust);
    });
    const { statusCode = 0, headers } = response;
    if (statusCode === 200 || statusCode === 206) return response;
    response.destroy();
    if (statusCode === 404 || statusCode === 410) return undefined;
    if (statusCode === 416 && options.fromByte > 0) return get(address, { ...options, fromByte: 0 });
    const isRedirect = statusCode < 400 && headers.location !== undefined;
    throw new HttpError(isRedirect ? 'too many redirects' : `the server responded with ${statusCode}`, response);
  };
  return get;
}
