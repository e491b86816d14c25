import { isIP } from 'node:net';
import { cidrContains, parseCidr } from '../../../api/addresses.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { Environment } from '../../host/host-user.ts';

/** The entries of NO_PROXY for the names of Services. */
export const serviceDomains: readonly string[] = ['.svc', '.cluster.local'];

/** The upper-case name wins, as in Go. */
function variable(env: Environment, name: string): string {
  return [env[name], env[name.toLowerCase()]].find((value) => value !== undefined && value !== '') ?? '';
}

/** Returns the host of a URL without the brackets of an IPv6 address or a final dot. */
export function hostnameOf(url: URL): string {
  return url.hostname.replace(/^\[|\]$|\.$/g, '');
}

export function portOf(url: URL): number {
  if (url.port !== '') return Number(url.port);
  return url.protocol === 'https:' ? 443 : url.protocol === 'http:' ? 80 : 1080;
}

export function isLoopback(hostname: string): boolean {
  return /^(127(\.\d+){3}|::1|(.+\.)?localhost)$/i.test(hostname);
}

function parseProxy(name: string, value: string): URL {
  const url = URL.parse(value.includes('://') ? value : `http://${value}`);
  if (url !== null && ['http:', 'https:', 'socks5:', 'socks5h:'].includes(url.protocol)) return url;
  // The value may contain a password.
  throw new ClusterError(
    'boot-failed',
    `${name} is not the URL of an HTTP, HTTPS or SOCKS5 proxy`,
    `set ${name} to a value such as http://proxy.example:3128, or unset it`,
  );
}

function matchesEntry(entry: string, target: URL): boolean {
  if (entry === '*') return true;
  const hostname = hostnameOf(target);
  const range = parseCidr(entry);
  if (range !== undefined) return cidrContains(range, hostname);
  if (isIP(entry) !== 0) return entry === hostname;
  const [, host = '', port] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(entry.replace(/^\*\./, '.')) ?? [];
  if (host === '' || (port !== undefined && Number(port) !== portOf(target))) return false;
  if (isIP(hostname) !== 0) return host === hostname;
  return host.startsWith('.') ? hostname.endsWith(host) : hostname === host || hostname.endsWith(`.${host}`);
}

/** Returns the proxy for a URL, by the rules of Go programs such as Docker and containerd. */
export function proxyFor(target: URL, env: Environment): URL | undefined {
  const name = target.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const value = variable(env, name);
  if (value === '' || isLoopback(hostnameOf(target))) return undefined;
  const entries = variable(env, 'NO_PROXY').toLowerCase().split(',');
  return entries.some((entry) => matchesEntry(entry.trim(), target)) ? undefined : parseProxy(name, value);
}

/**
 * Returns the host's proxy variables for a node, in both cases, or nothing when the host has no proxy. NO_PROXY gains
 * the names of Services and `noProxy`, which should have the cluster's address ranges. A proxy on the host's loopback is
 * renamed to `hostName`.
 */
export function proxyVariables(
  env: Environment,
  { noProxy, hostName }: { readonly noProxy: readonly string[]; readonly hostName?: string },
): Readonly<Record<string, string>> {
  const proxies = ['HTTP_PROXY', 'HTTPS_PROXY'].flatMap((name): readonly (readonly [string, string])[] => {
    const value = variable(env, name);
    if (value === '') return [];
    const url = parseProxy(name, value);
    if (hostName === undefined || !isLoopback(hostnameOf(url))) return [[name, value]];
    url.hostname = hostName;
    return [[name, url.href.replace(/\/$/, '')]];
  });
  if (proxies.length === 0) return {};
  const exceptions = [variable(env, 'NO_PROXY'), 'localhost', '127.0.0.1', ...serviceDomains, ...noProxy];
  const all = [...proxies, ['NO_PROXY', exceptions.filter((entry) => entry !== '').join(',')] as const];
  return Object.fromEntries(all.flatMap(([name, value]) => [name, name.toLowerCase()].map((key) => [key, value])));
}
