/** Asks an image's mirrors and its registry from the host, with the user's proxy, CAs and logins. */
import type { IncomingMessage } from 'node:http';
import { readTextResponse } from '../../../base/http/client-response.ts';
import { withoutTag } from '../../../cri/client/image-name.ts';
import type { NetworkSettings } from '../../model/config/cluster-settings.ts';
import { invokingUser, type Environment } from '../../host/host-user.ts';
import { hostCaBundle } from './host-cas.ts';
import { hostCredentials, type RegistryLogin } from './host-credentials.ts';
import { hostnameOf, isLoopback } from './host-proxy.ts';
import { followRedirects, sendRequest } from './host-request.ts';
import { mirrorApi, registryApi } from './hosts-files.ts';
import { indexType, manifestType } from '../oci/oci.ts';

/** Returns the URL at which the host reaches the container that a URL names, if there is one. */
export type ContainerLookup = (target: URL) => Promise<URL | undefined>;

const tokenBytesMax = 64 * 1024;
const dockerTypes = ['manifest.list', 'manifest'].map((type) => `application/vnd.docker.distribution.${type}.v2+json`);
const accept = [indexType, manifestType, ...dockerTypes].join(', ');

export interface RegistryAccess {
  readonly network: NetworkSettings;
  readonly env: Environment;
  readonly containerUrl?: ContainerLookup | undefined;
  /** Replaces the user's stored login. */
  readonly login?: RegistryLogin | undefined;
}

/** Asks one server for a manifest or a blob. */
export interface RegistryQuery extends RegistryAccess {
  readonly url: URL;
  readonly registry: string;
  readonly signal: AbortSignal;
  /** Whether the user has named this server, which may then be on the host's loopback interface. */
  readonly isTrusted: boolean;
}

async function send(method: string, url: URL, query: RegistryQuery, authorization?: string): Promise<IncomingMessage> {
  const { env, network, signal, isTrusted } = query;
  const ca = url.protocol === 'https:' ? await hostCaBundle(env, network.caFiles) : undefined;
  const headers = { accept, ...(authorization && { authorization }) };
  return sendRequest(url, { env, signal, isTrusted, ca }, { method, headers, signal });
}

/** Answers a registry's challenge with the user's login, or anonymously. */
async function authorizationFor(challenge: string, url: URL, query: RegistryQuery): Promise<string | undefined> {
  const login = query.login ?? (await hostCredentials(query.registry, invokingUser(query.env)));
  const basic = login?.username && `Basic ${Buffer.from(`${login.username}:${login.password}`).toString('base64')}`;
  if (!/^bearer /i.test(challenge)) return basic;
  const { realm = '', ...parameters } = Object.fromEntries(
    [...challenge.matchAll(/(realm|service|scope)="([^"]*)"/g)].map(([, name = '', value = '']) => [name, value]),
  );
  const tokenUrl = new URL(realm);
  if (url.protocol === 'https:' && tokenUrl.protocol !== 'https:') return undefined;
  for (const [name, value] of Object.entries(parameters)) tokenUrl.searchParams.set(name, value);
  const { text } = await readTextResponse(await send('GET', tokenUrl, query, basic), tokenBytesMax);
  const { token, access_token: accessToken } = JSON.parse(text) as Readonly<Record<string, string>>;
  return `Bearer ${token ?? accessToken}`;
}

/** Logs in if the server asks for that. A download follows redirects, and only the server itself gets the login. */
export async function requestContent(method: 'GET' | 'HEAD', query: RegistryQuery): Promise<IncomingMessage> {
  const { url } = query;
  let authorization: string | undefined;
  let response = await send(method, url, query);
  const challenge = response.headers['www-authenticate'];
  if (response.statusCode === 401 && challenge !== undefined) {
    response.resume();
    authorization = await authorizationFor(challenge, url, query);
    response = await send(method, url, query, authorization);
  }
  if (method !== 'GET') return response;
  return followRedirects(url, response, (next) =>
    send(method, next, query, next.origin === url.origin ? authorization : undefined),
  );
}

/** Returns a query for each server that nodes would ask, in their order. `resource` is such as manifests/TAG. */
export async function registryQueries(
  name: string,
  resource: string,
  access: RegistryAccess,
  signal: AbortSignal,
): Promise<readonly RegistryQuery[]> {
  const { network, containerUrl } = access;
  const [, registry = '', repository] = /^([^/]+)\/(.+)$/.exec(withoutTag(name)) ?? [];
  const mirrors = network.mirrors.filter((mirror) => mirror.registry === registry).map(mirrorApi);
  const own = registryApi(registry);
  const isLocal = isLoopback(hostnameOf(own));
  if (isLocal) own.protocol = 'http:';
  const isPulled = !network.offline || (isLocal && own.port === String(network.localRegistryPort));
  const queries: RegistryQuery[] = [];
  for (const api of [...mirrors, ...(isPulled ? [own] : [])]) {
    const container = api === own || isLoopback(hostnameOf(api)) ? undefined : await containerUrl?.(api);
    const path = `${api.pathname}/${repository}/${resource}${api === own ? '' : `?ns=${registry}`}`;
    const url = new URL(path, container ?? api);
    queries.push({ ...access, url, registry, signal, isTrusted: isLocal || api !== own });
  }
  return queries;
}
