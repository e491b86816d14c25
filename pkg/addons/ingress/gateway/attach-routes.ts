import type { Closures } from '../closures.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { coversHost } from '../haproxy/route-table.ts';
import type { Route } from '../model.ts';
import type { TlsPolicies } from './backend-tls.ts';
import { conditionsOf, type Finding } from './conditions.ts';
import { admits, type CheckedListener } from './listeners.ts';
import { errorFinding, routeErrors } from './route-errors.ts';
import { routesOf } from './route-rules.ts';
import {
  gatewayGroup,
  type AnyRoute,
  type Gateway,
  type ParentReference,
  type ParentStatus,
  type ReferenceGrant,
} from './types.ts';

export const gatewayControllerName = 'coxswain.io/gateway-controller';

export interface CheckedGateway {
  readonly gateway: Gateway;
  /** Why the whole Gateway is not accepted. */
  readonly rejection?: Finding | undefined;
  readonly listeners: readonly CheckedListener[];
}

export interface Attached {
  readonly listener: CheckedListener;
  readonly routes: readonly Route[];
  /** If false, the routes only close their matches. */
  readonly isAccepted: boolean;
}

export interface Attachment {
  /** The route's status for each parent that this controller serves. */
  readonly parents: readonly ParentStatus[];
  readonly attached: readonly Attached[];
  /** What the proxy cannot serve of a route that a listener allows. */
  readonly error: Finding | undefined;
}

export interface AttachContext {
  readonly view: ClusterView;
  readonly grants: readonly ReferenceGrant[];
  readonly policies: TlsPolicies;
  readonly closures: Closures;
  readonly now: string;
  readonly findGateway: (namespace: string, name: string) => CheckedGateway | undefined;
}

/** Finds the listeners that accept a route, and its rules for each. */
export function attachRoute(route: AnyRoute, context: AttachContext): Attachment {
  const attached: Attached[] = [];
  const { metadata, spec, status } = route.object;
  const { namespace = '', generation = 0 } = metadata;
  const closure = context.closures.get(metadata.uid);
  const errors = routeErrors(route, closure);
  const error = errorFinding(errors);
  const isAccepted = error?.type !== 'Accepted';
  const keepsMatches = closure === undefined || closure.extent === 'backends';
  const parents = (spec.parentRefs ?? []).flatMap((parentRef): readonly ParentStatus[] => {
    const { group = gatewayGroup, kind = 'Gateway', name } = parentRef;
    if (group !== gatewayGroup || kind !== 'Gateway') return [];
    const checked = context.findGateway(parentRef.namespace ?? namespace, name);
    if (checked === undefined) return [];
    const { accepted, listeners } = listenersFor(route, parentRef, checked, context);
    const findings: Finding[] = [];
    const { view, grants, policies } = context;
    const routeContext = { kind: route.resource.kind, namespace, view, grants, policies };
    for (const { listener, hostnames } of listeners) {
      const routes = routesOf(route, errors, hostnames, listener.listener, routeContext, findings);
      attached.push({ listener, routes: keepsMatches ? routes : [], isAccepted });
    }
    // References are checked even if no listener accepts the route.
    const [first] = checked.listeners;
    if (listeners.length === 0 && first !== undefined) {
      routesOf(route, errors, [''], first.listener, routeContext, findings);
    }
    const previous = status?.parents?.find(
      (row) => row.controllerName === gatewayControllerName && sameParent(row.parentRef, parentRef),
    );
    const resolved = findings.find(({ type }) => type === 'ResolvedRefs');
    const ownError = accepted.status ? error : undefined;
    const all = [
      ownError?.type === 'Accepted' ? ownError : accepted,
      resolved ?? { type: 'ResolvedRefs', status: true, reason: 'ResolvedRefs' },
      ...(ownError?.type === 'PartiallyInvalid' ? [ownError] : []),
    ];
    return [
      {
        parentRef,
        controllerName: gatewayControllerName,
        conditions: conditionsOf(all, previous?.conditions, generation, context.now),
      },
    ];
  });
  return { parents, attached, error: attached.length > 0 ? error : undefined };
}

function sameParent(a: ParentReference, b: ParentReference): boolean {
  return a.name === b.name && a.namespace === b.namespace && a.sectionName === b.sectionName && a.port === b.port;
}

interface Found {
  readonly accepted: Finding;
  readonly listeners: readonly { readonly listener: CheckedListener; readonly hostnames: readonly string[] }[];
}

function listenersFor(
  { resource: { kind }, object }: AnyRoute,
  { sectionName, port }: ParentReference,
  { gateway, listeners }: CheckedGateway,
  { view }: AttachContext,
): Found {
  const reject = (reason: string, message: string): Found => ({
    accepted: { type: 'Accepted', status: false, reason, message },
    listeners: [],
  });
  const named = listeners.filter(
    ({ listener }) =>
      (sectionName === undefined || listener.name === sectionName) && (port === undefined || listener.port === port),
  );
  if (named.length === 0) return reject('NoMatchingParent', 'the Gateway has no such listener');
  const { namespace = '' } = object.metadata;
  const admitting = named.filter((row) => admits(row, gateway.metadata.namespace ?? '', { kind, namespace }, view));
  if (admitting.length === 0)
    return reject('NotAllowedByListeners', `no listener allows a ${kind} of namespace ${namespace}`);
  const matching = admitting
    .map((listener) => ({
      listener,
      hostnames: intersect(listener.listener.hostname ?? '', object.spec.hostnames ?? []),
    }))
    .filter(({ hostnames }) => hostnames.length > 0);
  if (matching.length === 0) return reject('NoMatchingListenerHostname', 'no listener matches any of the hostnames');
  return { accepted: { type: 'Accepted', status: true, reason: 'Accepted' }, listeners: matching };
}

/** Returns the intersection of a listener's hostname with a route's hostnames. */
function intersect(own: string, hostnames: readonly string[]): readonly string[] {
  if (hostnames.length === 0) return [own];
  return hostnames.flatMap((hostname) => {
    if (coversHost(own, hostname, 'many')) return [hostname];
    return coversHost(hostname, own, 'many') ? [own] : [];
  });
}
