import { request as httpRequest, type IncomingMessage, type RequestOptions } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import { connect } from 'node:tls';

type Environment = Readonly<Record<string, string | undefined>>;

const idleTimeoutMs = 30_000;
const redirectsMax = 5;

function proxyFor(url: URL, env: Environment): URL | undefined {
  const variable = (name: string): string => env[name] ?? env[name.toUpperCase()] ?? '';
  const proxy = variable(`${url.protocol.slice(0, -1)}_proxy`);
  const isExempt = variable('no_proxy')
    .split(',')
    .map((entry) => entry.trim().replace(/^\*?\./, ''))
    .some((domain) => domain === '*' || (domain !== '' && `.${url.hostname}`.endsWith(`.${domain}`)));
  if (proxy === '' || isExempt) return undefined;
  return new URL(proxy.includes('://') ? proxy : `http://${proxy}`);
}

/** Resolves with the response, or for CONNECT with the response and the tunnel. */
function send(url: URL, options: RequestOptions): Promise<readonly [IncomingMessage, Socket?]> {
  return new Promise((resolve, reject) => {
    const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options);
    request.setTimeout(idleTimeoutMs, () => request.destroy(new Error(`no answer for ${idleTimeoutMs / 1000} s`)));
    request.on('response', (response) => resolve([response]));
    request.on('connect', (response, tunnel) => resolve([response, tunnel]));
    request.on('error', reject).end();
  });
}

async function getOnce(url: URL, env: Environment): Promise<IncomingMessage> {
  const proxy = proxyFor(url, env);
  if (proxy === undefined) return (await send(url, {}))[0];
  const login = Buffer.from(decodeURIComponent(`${proxy.username}:${proxy.password}`)).toString('base64');
  const headers = { host: url.host, ...(proxy.username !== '' && { 'proxy-authorization': `Basic ${login}` }) };
  const server = new URL(proxy.origin);
  if (url.protocol === 'http:') return (await send(server, { path: url.href, headers }))[0];
  const target = `${url.hostname}:${url.port === '' ? 443 : url.port}`;
  const [{ statusCode }, socket] = await send(server, { method: 'CONNECT', path: target, headers });
  if (statusCode !== 200 || socket === undefined) {
    socket?.destroy();
    throw new Error(`the proxy ${proxy.host} answered ${statusCode}`);
  }
  return (await send(url, { createConnection: () => connect({ socket, servername: url.hostname }) }))[0];
}

/** Returns the body, or undefined for 404. Follows redirects and honors http_proxy, https_proxy and no_proxy. */
export async function httpGet(address: string, env: Environment): Promise<IncomingMessage | undefined> {
  let url = new URL(address);
  for (let redirects = 0; redirects <= redirectsMax; redirects++) {
    const response = await getOnce(url, env);
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return response;
    response.resume();
    if (statusCode === 404) return undefined;
    if (statusCode < 300 || statusCode >= 400 || headers.location === undefined)
      throw new Error(`the server answered ${statusCode}`);
    const next = new URL(headers.location, url);
    if (url.protocol === 'https:' && next.protocol !== 'https:') throw new Error('it redirects to plain HTTP');
    url = next;
  }
  throw new Error('too many redirects');
}
