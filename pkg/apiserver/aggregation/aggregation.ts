import { jsonText } from '../../base/json-text.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { WatchedFiles } from '../files/watched-files.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';
import type { RouteHandler } from '../routes/routes.ts';
import { Aggregator, type AggregatorDeps } from './aggregator.ts';
import { aggregatedEndpoints, remoteGroup } from './endpoints.ts';
import type { Registration } from './api-service.ts';
import { isDiscovery, proxyTo } from './proxy.ts';
import { RemoteServers, type ProxyIdentity } from './remote-server.ts';

export interface AggregationConfig {
  /** --proxy-client-cert-file and --proxy-client-key-file; reloaded when they change. */
  readonly proxyClient?: { readonly certFile: string; readonly keyFile: string };
  /** --enable-aggregator-routing */
  readonly toEndpoints?: boolean;
}

/** Routes requests to the servers behind APIServices. */
export interface Aggregation {
  readonly services: readonly Runnable[];
  /** Also for requests to other API servers of the same cluster. */
  readonly identity: () => ProxyIdentity | undefined;
  /** Returns the discovery and OpenAPI endpoints, extended with the documents of aggregated servers. */
  pages(own: readonly RouteHandler[]): readonly RouteHandler[];
  /** Returns undefined when this server handles the request itself, as it would without aggregation (`own`). */
  route(exchange: Exchange, own: () => Promise<ApiResponse>): Promise<ApiResponse | undefined>;
}

export async function buildAggregation(
  config: AggregationConfig,
  deps: AggregatorDeps & { readonly watched: WatchedFiles },
): Promise<Aggregation> {
  let identity: ProxyIdentity | undefined;
  if (config.proxyClient !== undefined)
    await deps.watched.add([config.proxyClient.certFile, config.proxyClient.keyFile], ([cert = '', key = '']) => {
      identity = { cert, key };
    });
  const servers = new RemoteServers({
    storage: deps.storage,
    random: deps.random,
    outgoing: deps.outgoing,
    toEndpoints: config.toEndpoints ?? false,
    identity: () => identity,
  });
  const aggregator = new Aggregator(servers, deps);
  return {
    services: [aggregator.mirror, aggregator],
    identity: () => identity,
    pages: (own) => aggregatedEndpoints(own, aggregator, deps),
    route: (exchange, own) => {
      if (!aggregator.hasRemote) return Promise.resolve(undefined);
      const found = registrationFor(exchange, aggregator);
      if (found === undefined) return remoteGroup(exchange, aggregator, own);
      const proxy = (to: Registration): Promise<ApiResponse> => proxyTo(to, exchange, { servers, clock: deps.clock });
      if (!found.onDemand) return proxy(found);
      const resources = isDiscovery(exchange) ? aggregator.resourcesOf(found) : undefined;
      return resources === undefined
        ? aggregator.start(found, exchange.cancellation.signal).then(proxy)
        : Promise.resolve({ kind: 'bytes', status: 200, contentType: 'application/json', body: jsonText(resources) });
    },
  };
}

/** The other server handles everything below /apis/GROUP/VERSION of its version, and the OpenAPI documents for it. */
function registrationFor({ info }: Exchange, aggregator: Aggregator): ReturnType<Aggregator['remote']> {
  const parts = info.path.split('/');
  const at = parts[1] === 'apis' ? 2 : parts[1] === 'openapi' && parts[2] === 'v3' && parts[3] === 'apis' ? 4 : 0;
  const [group, version] = [parts[at], parts[at + 1]];
  return at === 0 || group === undefined || version === undefined ? undefined : aggregator.remote(group, version);
}
