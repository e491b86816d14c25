import type { Service } from '../../../generated/types/core-v1.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Closures } from '../closures.ts';
import type { Frontend, Route } from '../model.ts';
import type { Problem } from '../route-source.ts';
import { attachRoute, gatewayControllerName, type Attached } from './attach-routes.ts';
import type { GatewayView } from './ca-bundles.ts';
import { checkTlsPolicies } from './backend-tls.ts';
import { conditionsOf, type Finding } from './conditions.ts';
import { planServices, type PlannedService, type ServiceOptions } from './gateway-services.ts';
import { gatewayStatus } from './gateway-status.ts';
import { frontendsOf } from './gateway-frontends.ts';
import { gatewayProblems, policyProblems } from './gateway-problems.ts';
import { checkListeners, isHttp, rejectionOf, terminatesTls, type CheckedListener } from './listeners.ts';
import { policyStatus, servicesOf } from './policy-status.ts';
import { supportedFeatures } from './supported-features.ts';
import type { AnyRoute, BackendTlsPolicy, Gateway, GatewayClass, ReferenceGrant, RouteStatus } from './types.ts';

export interface GatewayObjects {
  readonly classes: readonly GatewayClass[];
  readonly gateways: readonly Gateway[];
  readonly routes: readonly AnyRoute[];
  readonly grants: readonly ReferenceGrant[];
  readonly tlsPolicies: readonly BackendTlsPolicy[];
}

export interface GatewayPlan {
  readonly frontends: readonly Frontend[];
  /** The Gateways, and then the routes that are attached to them. */
  readonly served: readonly ApiObject[];
  readonly problems: readonly Problem[];
  /** The Services whose addresses are read when the statuses are written. */
  readonly services: readonly PlannedService[];
  readonly classes: readonly StatusOf<GatewayClass>[];
  readonly routes: readonly (Omit<AnyRoute, 'rules'> & { readonly status: RouteStatus })[];
  readonly tlsPolicies: readonly StatusOf<BackendTlsPolicy>[];
  /** Computes the Gateways' statuses from the existing Services. */
  readonly gateways: (services: readonly Service[]) => readonly StatusOf<Gateway>[];
}

export interface StatusOf<T extends { readonly status?: unknown }> {
  readonly object: T;
  readonly status: NonNullable<T['status']>;
}

/** Computes the proxy configuration and object statuses for the Gateways of our classes and their routes. */
export function planGateways(
  objects: GatewayObjects,
  view: GatewayView,
  existing: readonly Service[],
  options: ServiceOptions & { readonly now: string; readonly closures: Closures },
): GatewayPlan {
  const { now, closures } = options;
  const classes = objects.classes.filter(({ spec }) => spec.controllerName === gatewayControllerName);
  const classesByName = new Map(classes.map((row) => [row.metadata.name, row]));
  const checked = objects.gateways.flatMap((gateway) => {
    const gatewayClass = classesByName.get(gateway.spec.gatewayClassName);
    if (gatewayClass === undefined || gateway.metadata.deletionTimestamp !== undefined) return [];
    const rejection = rejectionOf(gateway, gatewayClass, closures.get(gateway.metadata.uid));
    const listeners = checkListeners(gateway, view, objects.grants, rejection === undefined);
    return [{ gateway, gatewayClass, rejection, listeners }];
  });
  const byKey = new Map(checked.map((row) => [`${row.gateway.metadata.namespace}/${row.gateway.metadata.name}`, row]));
  const policies = checkTlsPolicies(objects.tlsPolicies, view);
  const context = {
    view,
    grants: objects.grants,
    policies,
    closures,
    now,
    findGateway: (namespace: string, name: string) => byKey.get(`${namespace}/${name}`),
  };
  const routesAt = new Map<CheckedListener, Attached[]>();
  const served: ApiObject[] = checked.map(({ gateway }) => gateway);
  const problems = checked.flatMap(gatewayProblems);
  const routes = objects.routes.flatMap((route) => {
    const { parents, attached, error } = attachRoute(route, context);
    if (attached.length > 0) served.push(route.object);
    if (error !== undefined)
      problems.push({ object: route.object, reason: error.reason, message: error.message ?? '' });
    // A route that references a listener twice is counted once.
    const seen = new Map(attached.map((row) => [row.listener, row]));
    for (const [listener, row] of seen) routesAt.set(listener, [...(routesAt.get(listener) ?? []), row]);
    const others = (route.object.status?.parents ?? []).filter((row) => row.controllerName !== gatewayControllerName);
    if (parents.length === 0 && others.length === (route.object.status?.parents ?? []).length) return [];
    return [
      {
        resource: route.resource,
        object: route.object,
        status: { parents: [...others, ...parents] } satisfies RouteStatus,
      },
    ];
  });
  const routesOf = (listener: CheckedListener): readonly Route[] =>
    (routesAt.get(listener) ?? []).flatMap((row) => row.routes);
  const usedBy = checked.map(({ gateway, listeners }) => ({
    gateway,
    services: servicesOf(
      listeners.filter(({ listener }) => isHttp(listener) || terminatesTls(listener)).flatMap(routesOf),
    ),
  }));
  const ofAcceptedClasses = checked.filter(({ gatewayClass }) => gatewayClass.spec.parametersRef === undefined);
  const services = planServices(ofAcceptedClasses, existing, options);
  const tlsPolicies = policies.all.flatMap((row) => policyStatus(row, usedBy, now));
  return {
    served,
    problems: [...problems, ...tlsPolicies.flatMap(({ object }) => policyProblems(object))],
    services,
    routes,
    tlsPolicies,
    frontends: services.flatMap((service) => frontendsOf(service, routesOf)),
    classes: classes.map((object) => ({ object, status: classStatus(object, now) })),
    gateways: (present) =>
      checked.map((row) => ({ object: row.gateway, status: gatewayStatus(row, services, present, routesAt, now) })),
  };
}

export function classStatus(
  { metadata, spec, status }: GatewayClass,
  now: string,
): NonNullable<GatewayClass['status']> {
  const finding: Finding =
    spec.parametersRef === undefined
      ? { type: 'Accepted', status: true, reason: 'Accepted' }
      : { type: 'Accepted', status: false, reason: 'InvalidParameters', message: 'parametersRef is not supported' };
  return {
    conditions: conditionsOf([finding], status?.conditions, metadata.generation ?? 0, now),
    supportedFeatures: supportedFeatures.map((name) => ({ name })),
  };
}
