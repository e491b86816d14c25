import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { ApiError, notFound, resourceName } from '../contracts/api-error.ts';
import type { ConnectHandler, ConnectRequest } from '../contracts/handlers.ts';
import type { Outgoing, TlsIdentity } from '../contracts/outgoing.ts';
import type { Pod, Service } from '../../generated/types/core-v1.ts';
import { slicesOf } from '../endpoints/ready-endpoints.ts';
import { dialText, type KubeletTransport } from './kubelet-transport.ts';
import { forwardResponse } from './forward-response.ts';
import type { HostCheck } from './host-check.ts';
import { cleanPath } from '../outgoing/clean-path.ts';
import { canonicalPath } from './proxy-path.ts';
import { nodeTarget, podTarget, serviceTarget, splitProxyName, type ProxyTarget } from './proxy-target.ts';
import { endToEndHeaders } from './respond.ts';
import { readUpgrade, relayUpgrade } from './upgrade.ts';

type Headers = Record<string, string | string[]>;

interface Backend {
  readonly where: ProxyTarget;
  readonly tls: TlsIdentity | 'none';
}

/**
 * Handles nodes/proxy, pods/proxy and services/proxy: HTTP to the kubelet, a pod or an endpoint of a service, upgrades
 * included.
 */
export function proxyHandlers(
  transport: KubeletTransport,
  deps: Pick<ServerDeps, 'storage' | 'random' | 'outgoing'> & { readonly checkHost: HostCheck },
): readonly ConnectHandler[] {
  const handler = (resource: string, find: (request: ConnectRequest) => Promise<Backend>): ConnectHandler => ({
    group: '',
    resource,
    subresource: 'proxy',
    connect: async (request) => proxy(request, await find(request), deps.outgoing),
  });
  const read = async (plural: string, namespace: string, name: string): Promise<unknown> => {
    const stored = await deps.storage.get(storedAt('', plural), { namespace, name }, { match: 'any' });
    if (stored === undefined) throw notFound(resourceName('', plural), name);
    return stored.object;
  };
  return [
    handler('nodes', async ({ attributes }) => {
      const id = splitProxyName(attributes.name, 'node');
      const endpoint = await transport.locate(id.name);
      await deps.checkHost(endpoint.host);
      if (id.port !== '' && id.port !== String(endpoint.port)) return direct(nodeTarget(endpoint.host, id));
      return { where: { scheme: 'https', ...endpoint }, tls: transport.identity };
    }),
    handler('pods', async ({ attributes }) => {
      const id = splitProxyName(attributes.name, 'pod');
      return direct(podTarget((await read('pods', attributes.namespace, id.name)) as Pod, id));
    }),
    handler('services', async ({ attributes: { name, namespace } }) => {
      const id = splitProxyName(name, 'service');
      const service = (await read('services', namespace, id.name)) as Service;
      const slices = await slicesOf(deps.storage, namespace, id.name);
      return direct(serviceTarget(service, slices, name, deps.random));
    }),
  ];
}

function direct(where: ProxyTarget): Backend {
  return { where, tls: where.scheme === 'https' ? { insecure: true, serverName: '' } : 'none' };
}

async function proxy(request: ConnectRequest, { where, tls }: Backend, outgoing: Outgoing): Promise<void> {
  const { request: incoming, response, upgrade, proxyPath, method, signal } = request;
  const path = canonicalPath(incoming.url ?? '');
  const queryPart = /\?.+/s.exec(incoming.url ?? '')?.[0] ?? '';
  const describe = (err: Error): string => `error trying to reach service: ${dialText(where, err)}`;
  const backendPath = proxyPath === '' ? '/' : proxyPath;
  // As on upstream, the prefix is the whole path if cleaning has changed the end of it.
  const prefix = cleanPath(path.endsWith(proxyPath) ? path.slice(0, path.length - proxyPath.length) : path);
  const headers = { ...headersToForward(incoming), 'x-forwarded-uri': prefix + backendPath };
  const forwarded = {
    host: where.host,
    port: where.port,
    tls,
    method,
    path: `${backendPath}${queryPart}`,
    headers,
    signal,
  };
  if (upgrade !== undefined) {
    const upgraded = { ...headers, connection: 'Upgrade', upgrade: incoming.headers.upgrade ?? '' };
    const requested = outgoing.upgrade({ ...forwarded, headers: upgraded });
    return relayUpgrade(upgrade, await readUpgrade(requested, (err) => dialText(where, err)));
  }
  if (response === undefined) return undefined;
  // Without the trailing slash, the page's relative links would resolve outside the proxy path.
  if (proxyPath === '' && (method === 'GET' || method === 'HEAD')) {
    response.statusCode = 301;
    response.setHeader('location', `${path}/${queryPart}`);
    response.end();
    return undefined;
  }
  const reply = await outgoing.send({ ...forwarded, body: incoming }).catch((err: unknown) => {
    throw new ApiError(503, 'ServiceUnavailable', describe(err as Error));
  });
  const { host, port, scheme } = where;
  const name = host.includes(':') ? `[${host}]` : host;
  const page = {
    method,
    prefix,
    requestHost: headers.host ?? '',
    backendHosts: [`${name}:${port}`, ...(port === (scheme === 'https' ? 443 : 80) ? [name] : [])],
  };
  return forwardResponse(reply, response, page, signal);
}

/** The credentials of the client, which the backend must not see. */
const credentialHeader = /^(?:authorization$|impersonate-|x-remote-)/;

/** Returns the headers to forward: those of the client, its Host, and its address in X-Forwarded-For. */
function headersToForward(incoming: ConnectRequest['request']): Headers & { readonly host?: string } {
  const kept = Object.entries(endToEndHeaders(incoming.headers)).filter(([name]) => !credentialHeader.test(name));
  const { host } = incoming.headers;
  const from = [
    incoming.headers['x-forwarded-for'] ?? [],
    (incoming.socket.remoteAddress ?? '').replace(/^::ffff:/, ''),
  ]
    .flat()
    .filter((address) => address !== '');
  return {
    ...Object.fromEntries(kept),
    ...(host === undefined ? {} : { host }),
    ...(from.length === 0 ? {} : { 'x-forwarded-for': from.join(', ') }),
  };
}
