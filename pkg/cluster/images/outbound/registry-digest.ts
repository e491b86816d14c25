/** Finds out what a tag means in its registry, so that a push can be told from an image that was always there. */
import { request, type IncomingMessage } from 'node:http';
import { readTextResponse, responseTo } from '../../../base/http/client-response.ts';
import { errorCode } from '../../../base/errors.ts';
import { untilAborted } from '../../../base/signals.ts';
import type { NetworkSettings } from '../../config/cluster-settings.ts';
import { invokingUser, type Environment } from '../../host/host-user.ts';
import { dial, requestOver, secure } from './dial.ts';
import { hostCaBundle } from './host-cas.ts';
import { hostCredentials } from './host-credentials.ts';
import { hostnameOf, isLoopback } from './host-proxy.ts';
import { mirrorApi } from './hosts-files.ts';
import { indexType, isDigest, manifestType } from '../oci/oci.ts';

/** The result for a tag that the registry does not have, or does not show to this user. */
export const absentTag = 'absent';

/** Returns the URL at which the host reaches the container that a URL names, if there is one. */
export type ContainerLookup = (target: URL) => Promise<URL | undefined>;

const timeoutMs = 3_000;
const tokenBytesMax = 64 * 1024;
const dockerTypes = ['manifest.list', 'manifest'].map((type) => `application/vnd.docker.distribution.${type}.v2+json`);
const accept = [indexType, manifestType, ...dockerTypes].join(', ');

interface Query {
  readonly registry: string;
  readonly network: NetworkSettings;
  readonly env: Environment;
  readonly signal: AbortSignal;
  /** Whether the user has named this server, which may then be on the host's loopback interface. */
  readonly isTrusted: boolean;
}

async function send(method: string, url: URL, query: Query, authorization?: string): Promise<IncomingMessage> {
  const { env, network, signal, isTrusted } = query;
  const ca = url.protocol === 'https:' ? await hostCaBundle(env, network.caFiles) : undefined;
  const { socket: plain, via } = await dial(url, { env, signal, isTrusted, ca });
  const socket = await secure(plain, url, signal, { ca });
  const headers = { accept, ...(authorization && { authorization }) };
  return responseTo(request({ ...requestOver(socket, url, via, headers), method, signal }));
}

/** Answers a registry's challenge with the user's login, or anonymously. */
async function authorizationFor(challenge: string, url: URL, query: Query): Promise<string | undefined> {
  const login = await hostCredentials(query.registry, invokingUser(query.env));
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

async function digestAt(url: URL, query: Query): Promise<string | undefined> {
  let response = (await send('HEAD', url, query)).resume();
  const challenge = response.headers['www-authenticate'];
  if (response.statusCode === 401 && challenge !== undefined)
    response = (await send('HEAD', url, query, await authorizationFor(challenge, url, query))).resume();
  const digest = response.headers['docker-content-digest'];
  if (response.statusCode === 200 && isDigest(digest)) return digest;
  return [401, 403, 404].includes(response.statusCode ?? 0) ? absentTag : undefined;
}

/**
 * Returns the digest that nodes would pull for a full image name, or `absentTag`. Returns undefined if that is unknown.
 * Names such as app:1 are never looked up, because users cannot push to Docker Hub's library.
 */
export async function registryDigest(
  name: string,
  network: NetworkSettings,
  env: Environment,
  containerUrl?: ContainerLookup,
): Promise<string | undefined> {
  const [, registry = '', repository, tag] = /^([^/]+)\/([^@]+):([^:@/]+)$/.exec(name) ?? [];
  const mirrors = network.mirrors.filter((mirror) => mirror.registry === registry).map(mirrorApi);
  if (tag === undefined || (name.startsWith('docker.io/library/') && mirrors.length === 0)) return undefined;
  const own = new URL(`https://${registry === 'docker.io' ? 'registry-1.docker.io' : registry}/v2`);
  const isLocal = isLoopback(hostnameOf(own));
  if (isLocal) own.protocol = 'http:';
  const isPulled = !network.offline || (isLocal && own.port === String(network.localRegistryPort));
  const signal = AbortSignal.timeout(timeoutMs);
  let result: string | undefined;
  for (const api of [...mirrors, ...(isPulled ? [own] : [])]) {
    const container = api === own || isLoopback(hostnameOf(api)) ? undefined : await containerUrl?.(api);
    const path = `${api.pathname}/${repository}/manifests/${tag}${api === own ? '' : `?ns=${registry}`}`;
    const url = new URL(path, container ?? api);
    const query = { registry, network, env, signal, isTrusted: isLocal || api !== own };
    // A local registry may be started after the image was loaded.
    const found = await untilAborted(digestAt(url, query), signal).catch((err: unknown) =>
      isLoopback(hostnameOf(url)) && errorCode(err) === 'ECONNREFUSED' ? absentTag : undefined,
    );
    if (isDigest(found)) return found;
    result ??= found;
  }
  return result;
}
