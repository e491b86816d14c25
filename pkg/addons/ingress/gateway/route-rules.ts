import type { Resource } from '../../../client/resource.ts';
import { protocolOf } from '../cluster/cluster-view.ts';
import { toPcre } from '../haproxy/patterns.ts';
import type { Backend, Match, Route, Target, ValueMatch } from '../model.ts';
import { withAttempts } from './attempts.ts';
import type { Finding } from './conditions.ts';
import { actionsOf, findService, type RouteContext } from './route-actions.ts';
import { invalidPattern, type RouteErrors } from './route-errors.ts';
import { isHttp, terminatesTls } from './listeners.ts';
import {
  grpcRoutes,
  type AnyRoute,
  type GrpcMatch,
  type GrpcRoute,
  type HttpMatch,
  type HttpRoute,
  type Listener,
  type RouteRule,
  type StreamRoute,
} from './types.ts';

/** A rule of a TLSRoute or TCPRoute is a rule without matches and filters. */
export function routeOf(resource: Resource, object: HttpRoute | StreamRoute): AnyRoute {
  return { resource, object, rules: object.spec.rules ?? [] };
}

/** A gRPC call is a request for /SERVICE/METHOD. */
export function fromGrpc(object: GrpcRoute): AnyRoute {
  const rules = (object.spec.rules ?? []).map(({ matches = [], ...rule }) => ({
    ...rule,
    matches: matches.map((match): HttpMatch => ({ path: grpcPath(match), headers: match.headers ?? [] })),
  }));
  return { resource: grpcRoutes, object, rules };
}

function grpcPath({ method: { type = 'Exact', service, method } = {} }: GrpcMatch): NonNullable<HttpMatch['path']> {
  if (type === 'Exact' && service !== undefined)
    return method === undefined
      ? { type: 'PathPrefix', value: `/${service}` }
      : { type: 'Exact', value: `/${service}/${method}` };
  if (service === undefined && method === undefined) return { type: 'PathPrefix', value: '/' };
  return { type: 'RegularExpression', value: `/${service ?? '[^/]+'}/${method ?? '[^/]+'}` };
}

/**
 * Returns the routes of all rules for these hosts of one listener. Adds problems to `findings`. A rule with an error
 * keeps its matches and has no target, so that its requests do not reach a rule with fewer checks.
 */
export function routesOf(
  route: AnyRoute,
  errors: RouteErrors,
  hostnames: readonly string[],
  listener: Listener,
  context: RouteContext,
  findings: Finding[],
): readonly Route[] {
  const { creationTimestamp, namespace = '', name = '' } = route.object.metadata;
  const created = typeof creationTimestamp === 'string' ? creationTimestamp : '';
  return route.rules.flatMap((rule, at) => {
    const { matches = [] } = rule;
    const isClosed = (errors.route ?? errors.rules[at]) !== undefined;
    return (matches.length === 0 ? [{}] : matches).flatMap((row, index) => {
      if (invalidPattern(row) !== undefined) return [];
      const match = matchOf(row);
      const targets = isHttp(listener)
        ? targetsOf(rule, match, listener, context, findings)
        : streamTargets(rule, listener, context, findings);
      return hostnames.map((hostname) => ({
        hostname,
        match,
        targets: isClosed ? [] : targets,
        order: [created, `${namespace}/${name}`, at * 1000 + index] as const,
      }));
    });
  });
}

function matchOf({ path, method, headers = [], queryParams = [] }: HttpMatch): Match {
  const { type = 'PathPrefix', value = '/' } = path ?? {};
  return {
    path:
      type === 'RegularExpression'
        ? { kind: 'regex', value: wholeValue(value) }
        : { kind: type === 'Exact' ? 'exact' : 'prefix', value },
    ...(method !== undefined && { method }),
    ...(headers.length > 0 && { headers: headers.map(valueMatch) }),
    ...(queryParams.length > 0 && { query: queryParams.map(valueMatch) }),
  };
}

const wholeValue = (pattern: string): string => `^(?:${toPcre(pattern)})$`;

function valueMatch({ name, value, type }: NonNullable<HttpMatch['headers']>[number]): ValueMatch {
  return type === 'RegularExpression'
    ? { kind: 'regex', name, value: wholeValue(value) }
    : { kind: 'exact', name, value };
}

/** The share of an invalid backend is closed. A BackendTLSPolicy applies only where the proxy terminates TLS. */
function streamTargets(
  { backendRefs = [] }: RouteRule,
  listener: Listener,
  context: RouteContext,
  findings: Finding[],
): readonly Target[] {
  return backendRefs.map(({ weight = 1, ...reference }) => {
    const found = findService(reference, context);
    if ('finding' in found) findings.push(found.finding);
    const policy = 'finding' in found || !terminatesTls(listener) ? undefined : found.policy;
    if ('finding' in found || (policy !== undefined && policy.tls === undefined))
      return { weight, backend: { protocol: 'tcp' } };
    return {
      weight,
      backend: { service: found.key, protocol: 'tcp', ...(policy?.tls !== undefined && { tls: policy.tls }) },
    };
  });
}

const overHttp2 = { http: 'h2c', h2c: 'h2c', https: 'h2', h2: 'h2' } as const;
const overTls = { http: 'https', h2c: 'h2', https: 'https', h2: 'h2' } as const;

function targetsOf(
  rule: RouteRule,
  match: Match,
  listener: Listener,
  context: RouteContext,
  findings: Finding[],
): readonly Target[] {
  const { filters = [], backendRefs = [] } = rule;
  const actions = actionsOf(filters, match, listener, context, findings);
  if (actions.some(({ kind }) => kind === 'redirect' || kind === 'answer'))
    return [{ weight: 1, backend: { actions } }];
  return backendRefs.map(({ weight = 1, ...reference }) => {
    const found = findService(reference, context);
    if ('finding' in found) {
      findings.push(found.finding);
      return { weight, backend: { actions: [{ kind: 'answer', status: 500, text: 'no valid backend' }] } };
    }
    const { key: service, policy } = found;
    if (policy !== undefined && policy.tls === undefined)
      return {
        weight,
        backend: { service, actions: [{ kind: 'answer', status: 500, text: 'no valid BackendTLSPolicy' }] },
      };
    const protocol = protocolOf(found.port);
    const spoken = context.kind === 'GRPCRoute' ? overHttp2[protocol] : protocol;
    const backend: Backend = {
      service,
      protocol: policy === undefined ? spoken : overTls[spoken],
      ...(policy?.tls !== undefined && { tls: policy.tls }),
      actions: [...actions, ...actionsOf(reference.filters ?? [], match, listener, context, findings)],
    };
    return { weight, backend: withAttempts(backend, rule) };
  });
}
