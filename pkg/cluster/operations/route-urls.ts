/** Finds the URLs on the host of Ingresses and HTTPRoutes. */
import { isLocalHost } from '../../api/local-hosts.ts';
import { hostPortsAnnotation, isOfIngressController, parseHostPorts } from '../../api/published-ports.ts';
import { isReadyEndpoint } from '../../api/service-backends.ts';
import { advice, coxswain } from '../../base/advice.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { ingressClasses, services } from '../../client/resources.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import { poll } from '../host/poll.ts';
import { type CheckPort, type FindAddress, portUrl, serviceUrl, waitForAddress } from './service-url.ts';
import { listSlices } from './silent-service.ts';
import {
  controllerService,
  listWebRoutes,
  requiredOrigin,
  type RouteKind,
  routeKinds,
  routeResources,
  type WebRoute,
} from './web-routes.ts';

type Client = Pick<ApiClient, 'get' | 'list'>;

interface RouteReference {
  readonly kind: RouteKind;
  readonly namespace: string;
  readonly name: string;
  readonly host: string | undefined;
}

export interface RouteUrl extends Pick<WebRoute, 'kind' | 'name' | 'host'> {
  /** Undefined until a controller serves it. */
  readonly url: string | undefined;
  /** Works in pods too. Only a local host of the built-in controller has one. */
  readonly httpsUrl: string | undefined;
}

/** The built-in controller starts only for its first object. */
const controllerMsMax = 120_000;
const pollMs = 100;
const referencePattern = /^([a-z]+)\/(?:([a-z\d-]+)\/)?([a-z\d.-]+)(?::([a-z\d.*-]+))?$/;

/** `ingress/NAME` is a Service if a namespace called "ingress" has one of that name. */
async function parseRouteReference(client: Client, reference: string): Promise<RouteReference | undefined> {
  const [, prefix, namespace, name = '', host] = referencePattern.exec(reference) ?? [];
  const kind = routeKinds.find((known) => known === prefix);
  if (kind === undefined) return undefined;
  const isService = namespace === undefined && (await readOrUndefined(client.get(services, { namespace: kind, name })));
  return isService ? undefined : { kind, namespace: namespace ?? 'default', name, host };
}

async function readControllers(client: Client): Promise<(route: WebRoute) => Service | undefined> {
  const [allServices, classes] = await Promise.all([client.list(services), client.list(ingressClasses)]);
  return (route) => controllerService(route, allServices.items, classes.items);
}

async function hasReadyPod(client: Client, service: Service): Promise<boolean> {
  const slices = await listSlices(client, service);
  return slices.some(({ endpoints }) => endpoints?.some(({ conditions }) => isReadyEndpoint(conditions)));
}

/** Returns undefined until a controller serves the route. */
async function findServedRoute(
  client: Client,
  { kind, namespace, name, host }: RouteReference,
): Promise<{ readonly route: WebRoute; readonly controller: Service } | undefined> {
  const routes = (await listWebRoutes(client, kind)).filter((route) => route.name === `${namespace}/${name}`);
  if (routes.length === 0) return undefined;
  const route = routes.find((candidate) => candidate.host === (host ?? candidate.host));
  if (route === undefined) {
    const hosts = routes.flatMap((other) => other.host || []);
    const fix = hosts.length === 0 ? 'omit the host' : `use ${hosts.join(' or ')}`;
    throw new ClusterError('command-failed', `the ${kind} ${namespace}/${name} has no host ${host}`, fix);
  }
  const controller = route.addresses.length === 0 ? undefined : (await readControllers(client))(route);
  return controller !== undefined && (await hasReadyPod(client, controller)) ? { route, controller } : undefined;
}

async function numericUrl(route: WebRoute, controller: Service, findAddress: FindAddress): Promise<string> {
  const port = controller.spec.ports?.find((candidate) => candidate.port === route.port) ?? { port: route.port };
  const address = await waitForAddress(controller, port, findAddress, requiredOrigin(route));
  return portUrl({ port: 80 }, address) + route.path;
}

async function routeUrl(client: Client, reference: RouteReference, findAddress: FindAddress): Promise<string> {
  const { kind, namespace, name } = reference;
  const title = `the ${kind} ${namespace}/${name}`;
  if ((await readOrUndefined(client.get(routeResources[kind], { namespace, name }))) === undefined) {
    const fix = `create it first, or name it as ${kind}/NAMESPACE/NAME`;
    throw new ClusterError('command-failed', `${title} does not exist`, fix);
  }
  const served = await poll(() => findServedRoute(client, reference), controllerMsMax, pollMs);
  if (served !== undefined) return numericUrl(served.route, served.controller, findAddress);
  throw new ClusterError(
    'timeout',
    `no controller with a Service and a ready pod has accepted ${title} within ${controllerMsMax / 1000} s`,
    advice`run ${coxswain('diagnose')}, and check its ${kind === 'ingress' ? 'class' : 'Gateway'}`,
  );
}

/** Resolves the argument of `coxswain url`. It waits for the port and for a route's controller, but not for its pods. */
export async function resolveUrl(
  client: Client,
  reference: string,
  findAddress: FindAddress,
  check?: CheckPort,
): Promise<string> {
  const route = await parseRouteReference(client, reference);
  return route === undefined ? serviceUrl(client, reference, findAddress, check) : routeUrl(client, route, findAddress);
}

/** Browsers and curl resolve the names below "localhost" themselves, so the controller's own port serves them. */
async function browserUrl(route: WebRoute, controller: Service, findAddress: FindAddress): Promise<string> {
  const host = route.host.replace('*', 'www');
  if (!route.isTls && `.${host}`.endsWith('.localhost')) {
    const controllerUrl = await numericUrl({ ...route, host: '' }, controller, findAddress);
    // A mapping can have another address of the host.
    if (controllerUrl.includes('//127.0.0.1:')) return controllerUrl.replace('//127.0.0.1:', `//${host}:`);
  }
  return numericUrl(route, controller, findAddress);
}

function sharedUrl(route: WebRoute, controller: Service): string | undefined {
  const host = route.host.replace('*', 'www');
  const port = route.httpsPort;
  if (port === undefined || !isLocalHost(host) || !isOfIngressController(controller)) return undefined;
  const hostPort = parseHostPorts(controller.metadata.annotations?.[hostPortsAnnotation]).get(port);
  return hostPort === undefined ? undefined : new URL(`https://${host}:${hostPort}`).origin + route.path;
}

/** Returns a URL for each host of all Ingresses and HTTPRoutes. */
export async function listRouteUrls(client: Client, findAddress: FindAddress): Promise<readonly RouteUrl[]> {
  const routes = (await Promise.all(routeKinds.map((kind) => listWebRoutes(client, kind)))).flat();
  if (routes.length === 0) return [];
  const findController = await readControllers(client);
  return Promise.all(
    routes.map(async (route) => {
      const controller = findController(route);
      const url = controller && (await browserUrl(route, controller, findAddress));
      return {
        kind: route.kind,
        name: route.name,
        host: route.host,
        url,
        httpsUrl: controller && sharedUrl(route, controller),
      };
    }),
  );
}
