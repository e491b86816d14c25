/** Reads at which hosts and paths Ingresses and HTTPRoutes respond, whichever controller serves them. */
import { hasAlbRedirect } from '../../api/alb-annotations.ts';
import { appLabel, onlyScheme, requestedClass } from '../../api/ingress-classes.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { keyOf, type ApiObject, type Resource } from '../../client/resource.ts';
import { ingresses } from '../../client/resources.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Condition } from '../../generated/types/meta-v1.ts';
import type { Ingress, IngressClass } from '../../generated/types/networking-v1.ts';

export const routeKinds = ['ingress', 'httproute'] as const;
export type RouteKind = (typeof routeKinds)[number];

/** One host of an Ingress or an HTTPRoute. */
export interface WebRoute {
  readonly kind: RouteKind;
  /** As NAMESPACE/NAME. */
  readonly name: string;
  /** Empty for any host. It can start with a wildcard. */
  readonly host: string;
  /** Empty for the root. */
  readonly path: string;
  readonly isTls: boolean;
  /** The controller's port, and its addresses. There are none until it has accepted the object. */
  readonly port: number;
  readonly addresses: readonly string[];
  /** The port at which the built-in controller serves the host with TLS. */
  readonly httpsPort?: number | undefined;
  readonly ingressClass?: string | undefined;
}

interface ParentReference {
  readonly namespace?: string;
  readonly name: string;
  readonly sectionName?: string;
  readonly port?: number;
}

interface HttpRoute extends ApiObject {
  readonly spec: {
    readonly hostnames?: readonly string[];
    readonly rules?: readonly { readonly matches?: readonly { readonly path?: { readonly value?: string } }[] }[];
  };
  readonly status?: {
    readonly parents?: readonly { readonly parentRef: ParentReference; readonly conditions?: readonly Condition[] }[];
  };
}

interface Listener {
  readonly name: string;
  readonly hostname?: string;
  readonly port: number;
  readonly protocol: string;
}

interface Gateway extends ApiObject {
  readonly spec: { readonly listeners: readonly Listener[] };
  readonly status?: { readonly addresses?: readonly { readonly value: string }[] };
}

const gatewayApi = { group: 'gateway.networking.k8s.io', version: 'v1', namespaced: true };
const httpRoutes: Resource<HttpRoute> = { ...gatewayApi, plural: 'httproutes', kind: 'HTTPRoute' };
const gateways: Resource<Gateway> = { ...gatewayApi, plural: 'gateways', kind: 'Gateway' };
export const routeResources: Readonly<Record<RouteKind, Resource>> = { ingress: ingresses, httproute: httpRoutes };

const forcesTlsAnnotation = 'nginx.ingress.kubernetes.io/force-ssl-redirect';

/** Returns the root if a rule has it, and otherwise the first path, up to its first operator of a regular expression. */
function entryPath(paths: readonly string[]): string {
  const prefixes = paths.map((path) => path.replace(/^\^/, '').replace(/(\.?[*+?]|[([{$|\\]).*/, ''));
  return prefixes.some((prefix) => prefix === '' || prefix === '/') ? '' : (prefixes[0] ?? '');
}

const coversHost = (pattern: string, host: string): boolean =>
  pattern === host || (pattern.startsWith('*.') && host.endsWith(pattern.slice(1)));

function ingressRoutes(ingress: Ingress): readonly WebRoute[] {
  const { metadata, spec, status } = ingress;
  const rules = spec.rules?.length ? spec.rules : [{}];
  const tlsHosts = (spec.tls ?? []).flatMap(({ hosts = [] }) => hosts);
  const addresses = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => ip ?? hostname ?? []);
  const forcesTls = metadata.annotations?.[forcesTlsAnnotation] === 'true' || hasAlbRedirect(ingress);
  const scheme = onlyScheme(ingress);
  return [...Map.groupBy(rules, ({ host = '' }) => host)].map(([host, hostRules]) => {
    const hasTls = forcesTls || tlsHosts.some((pattern) => coversHost(pattern, host));
    const isTls = scheme === undefined ? hasTls : scheme === 'https';
    const paths = hostRules.flatMap(({ http }) => http?.paths ?? []).map(({ path = '' }) => path);
    return {
      kind: 'ingress',
      name: keyOf(ingress),
      host,
      path: entryPath(paths),
      isTls,
      port: isTls ? 443 : 80,
      addresses,
      httpsPort: scheme === 'http' ? undefined : 443,
      ingressClass: requestedClass(ingress),
    };
  });
}

/** Returns the hosts that both a route and a listener match. */
function commonHosts({ spec: { hostnames = [] } }: HttpRoute, { hostname = '' }: Listener): readonly string[] {
  if (hostnames.length === 0) return [hostname];
  return hostnames.flatMap((host) => {
    if (hostname === '' || coversHost(hostname, host)) return host;
    return coversHost(host, hostname) ? hostname : [];
  });
}

function attachedListeners({ spec }: Gateway, { sectionName, port }: ParentReference): readonly Listener[] {
  return spec.listeners
    .filter(({ protocol }) => protocol === 'HTTP' || protocol === 'HTTPS')
    .filter(
      (listener) => listener.name === (sectionName ?? listener.name) && listener.port === (port ?? listener.port),
    );
}

/** A host that is served with and without TLS is listed once, without. */
function httpRouteRoutes(route: HttpRoute, allGateways: readonly Gateway[]): readonly WebRoute[] {
  const matches = (route.spec.rules ?? []).flatMap(({ matches: ruleMatches = [{}] }) => ruleMatches);
  const path = entryPath(matches.map((match) => match.path?.value ?? ''));
  const about = { kind: 'httproute', name: keyOf(route), path } as const;
  const routes = (route.status?.parents ?? []).flatMap(({ parentRef, conditions = [] }) => {
    const gatewayKey = `${parentRef.namespace ?? route.metadata.namespace}/${parentRef.name}`;
    const gateway = allGateways.find((candidate) => keyOf(candidate) === gatewayKey);
    const isAccepted = conditions.some(({ type, status }) => type === 'Accepted' && status === 'True');
    if (gateway === undefined || !isAccepted) return [];
    const addresses = (gateway.status?.addresses ?? []).map(({ value }) => value);
    return attachedListeners(gateway, parentRef).flatMap((listener) => {
      const entry = { ...about, isTls: listener.protocol === 'HTTPS', port: listener.port, addresses };
      return commonHosts(route, listener).map((host): WebRoute => ({ ...entry, host }));
    });
  });
  return [...Map.groupBy(routes, ({ host }) => host).values()].flatMap((ofHost) => {
    const secure = ofHost.find(({ isTls }) => isTls);
    const listed = ofHost.find(({ isTls }) => !isTls) ?? secure;
    return listed === undefined ? [] : { ...listed, httpsPort: secure?.port };
  });
}

/** A cluster may lack the Gateway API. */
async function listObjects<T extends ApiObject>(
  client: Pick<ApiClient, 'list'>,
  resource: Resource<T>,
): Promise<readonly T[]> {
  return (await readOrUndefined(client.list(resource)))?.items ?? [];
}

/** An HTTPRoute is missing until a Gateway has accepted it. */
export async function listWebRoutes(client: Pick<ApiClient, 'list'>, kind: RouteKind): Promise<readonly WebRoute[]> {
  if (kind === 'ingress') return (await listObjects(client, ingresses)).flatMap(ingressRoutes);
  const routes = await listObjects(client, httpRoutes);
  const allGateways = routes.length === 0 ? [] : await listObjects(client, gateways);
  return routes.flatMap((route) => httpRouteRoutes(route, allGateways));
}

/** Finds the Service by its address. A controller that reports another one, such as "localhost", is found by its label. */
export function controllerService(
  route: WebRoute,
  services: readonly Service[],
  classes: readonly IngressClass[],
): Service | undefined {
  if (route.addresses.length === 0) return undefined;
  const candidates = services.filter(({ spec }) => spec.ports?.some(({ port }) => port === route.port));
  const hasAddress = ({ spec, status }: Service): boolean => {
    const balancerAddresses = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => ip ?? hostname ?? []);
    return [...balancerAddresses, ...(spec.clusterIPs ?? [])].some((address) => route.addresses.includes(address));
  };
  const app = classes.find(({ metadata }) => metadata.name === route.ingressClass)?.metadata.labels?.[appLabel];
  const isOfClass = ({ metadata, spec }: Service): boolean =>
    app !== undefined && metadata.labels?.[appLabel] === app && spec.ports?.some(({ port }) => port === 80) === true;
  return candidates.find(hasAddress) ?? candidates.find(isOfClass);
}

/** Returns the origin that the controller must see, unless any plain HTTP request reaches the route. */
export function requiredOrigin({ host, isTls }: WebRoute): string | undefined {
  if (host === '' && !isTls) return undefined;
  return `${isTls ? 'https' : 'http'}://${host.replace('*', 'www') || 'localhost'}`;
}
