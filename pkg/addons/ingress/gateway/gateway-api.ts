import { formatTime } from '../../../api/meta/time.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { Informer, type InformerEvent } from '../../../client/informer.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import { configMaps } from '../../../client/resources.ts';
import type { ConfigMap, Service } from '../../../generated/types/core-v1.ts';
import type { Closures } from '../closures.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { trimObject } from '../cluster/trim-object.ts';
import type { Certificate } from '../model.ts';
import type { RoutePlan, RouteSource, Watch } from '../route-source.ts';
import { caBundleKey } from './ca-bundles.ts';
import type { ServiceOptions } from './gateway-services.ts';
import { planGateways } from './plan-gateways.ts';
import { ensureServices, publishPlan } from './publish-plan.ts';
import {
  backendTlsPolicies,
  gatewayClasses,
  gateways,
  grpcRoutes,
  httpRoutes,
  referenceGrants,
  tcpRoutes,
  tlsRoutes,
  type StreamRoute,
} from './types.ts';
import { fromGrpc, routeOf } from './route-rules.ts';

/** Gateways and their routes, for an `IngressController`. */
export class GatewayApi implements RouteSource {
  readonly watches: readonly Watch[];
  readonly #options: ServiceOptions;
  readonly #clock: ClientDependencies['clock'];
  readonly #client: ApiClient;
  readonly #objects;
  readonly #configMaps: Informer<ConfigMap>;
  readonly #streamRoutes: readonly Informer<StreamRoute>[];
  constructor(
    client: ApiClient,
    options: ServiceOptions,
    deps: ClientDependencies,
    optional: readonly Resource[] = [grpcRoutes, referenceGrants, backendTlsPolicies],
  ) {
    const informer = <T extends ApiObject>(resource: Resource<T>): Informer<T> =>
      new Informer(client, resource, { transform: trimObject }, deps);
    const ifServed = <T extends ApiObject>(resource: Resource<T>): Informer<T> | undefined => {
      const version = optional.find(({ kind }) => kind === resource.kind)?.version;
      return version === undefined ? undefined : informer({ ...resource, version });
    };
    this.#options = options;
    this.#clock = deps.clock;
    this.#client = client;
    this.#objects = {
      classes: informer(gatewayClasses),
      gateways: informer(gateways),
      httpRoutes: informer(httpRoutes),
      grpcRoutes: ifServed(grpcRoutes),
      grants: ifServed(referenceGrants),
      tlsPolicies: ifServed(backendTlsPolicies),
    };
    this.#streamRoutes = [tlsRoutes, tcpRoutes].flatMap((kind) => ifServed(kind) ?? []);
    this.#configMaps = new Informer(client, configMaps, { transform: onlyCas }, deps);
    this.watches = [
      ...[...Object.values(this.#objects), ...this.#streamRoutes].flatMap((row) =>
        row === undefined ? [] : { informer: row },
      ),
      { informer: this.#configMaps, isRelevant: changesCas },
    ];
  }

  planner(
    cluster: ClusterView,
    services: readonly Service[],
    defaultCertificate: Certificate,
  ): (closures: Closures) => RoutePlan {
    const { classes, httpRoutes: http, grpcRoutes: grpc, grants, tlsPolicies } = this.#objects;
    const view = {
      ...cluster,
      defaultCertificate,
      configMap: (namespace: string, name: string) => this.#configMaps.get(`${namespace}/${name}`),
    };
    const objects = {
      classes: classes.list(),
      gateways: this.#objects.gateways.list(),
      routes: [
        ...[http, ...this.#streamRoutes].flatMap((row) => row.list().map((object) => routeOf(row.resource, object))),
        ...(grpc?.list().map((object) => ({ ...fromGrpc(object), resource: grpc.resource })) ?? []),
      ],
      grants: grants?.list() ?? [],
      tlsPolicies: tlsPolicies?.list() ?? [],
    };
    const now = formatTime(this.#clock.nowMs());
    return (closures) => {
      const plan = planGateways(objects, view, services, { ...this.#options, now, closures });
      return {
        frontends: plan.frontends,
        served: plan.served,
        problems: plan.problems,
        publish: (signal) => publishPlan(this.#client, plan, services, signal, tlsPolicies?.resource),
      };
    };
  }
}

/** Replaces a disabled `GatewayApi`, and deletes the Services that it created for Gateways. */
export function withoutGateways(client: ApiClient): RouteSource {
  return {
    watches: [],
    planner: (_, services) => () => ({
      frontends: [],
      served: [],
      problems: [],
      publish: async (signal) => {
        await ensureServices(client, [], services, signal);
      },
    }),
  };
}

function onlyCas({ apiVersion, kind, metadata, data = {} }: ConfigMap): ConfigMap {
  const { namespace, name, resourceVersion, uid } = metadata;
  const { [caBundleKey]: cas } = data;
  return {
    apiVersion,
    kind,
    metadata: { namespace, name, resourceVersion, uid },
    ...(cas !== undefined && { data: { [caBundleKey]: cas } }),
  };
}

/** Whether the event affects a CA bundle. Many ConfigMaps change often, but few have a `ca.crt` key. */
function changesCas(event: InformerEvent<ApiObject>): boolean {
  const of = (object: ApiObject | undefined): string | undefined =>
    (object as ConfigMap | undefined)?.data?.[caBundleKey];
  return of(event.object) !== (event.kind === 'updated' ? of(event.previous) : undefined);
}
