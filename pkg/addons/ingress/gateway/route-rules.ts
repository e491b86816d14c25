import { parseDurationMs } from '../../../base/duration.ts';
import type { Resource } from '../../../client/resource.ts';
import { protocolOf } from '../cluster/cluster-view.ts';
import { isPattern, toPcre } from '../haproxy/patterns.ts';
import type { Backend, Match, Route, Target, ValueMatch } from '../model.ts';
import type { Finding } from './conditions.ts';
import { actionsOf, findService, type RouteContext } from './route-actions.ts';
import { isHttp, terminatesTls } from './listeners.ts';
import {
  grpcRoutes,
  type GrpcMatch,
  type GrpcRoute,
  type HttpMatch,
  type HttpRoute,
  type Listener,
  type RouteRule,
  type StreamRoute,
} from './types.ts';

/** A route of any kind, in the form of an HTTPRoute. */
export interface AnyRoute {
  readonly resource: Resource;
  readonly object: HttpRoute | GrpcRoute | StreamRoute;
  readonly rules: readonly RouteRule[];
}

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

/** Returns the routes of all rules for these hosts of one listener. Adds problems to `findings`. */
export function routesOf(
  route: AnyRoute,
  hostnames: readonly string[],
  listener: Listener,
  context: RouteContext,
  findings: Finding[],
): readonly Route[] {
  const { creationTimestamp, namespace = '', name = '' } = route.object.metadata;
  const created = typeof creationTimestamp === 'string' ? creationTimestamp : '';
  return route.rules.flatMap((rule, at) => {
    const { matches = [] } = rule;
    return (matches.length === 0 ? [{}] : matches).flatMap((row, index) => {
      const match = matchOf(row, findings);
      if (match === undefined) return [];
      const targets = isHttp(listener)
        ? targetsOf(rule, match, listener, context, findings)
        : streamTargets(rule, listener, context, findings);
      return hostnames.map((hostname) => ({
        hostname,
        match,
        targets,
        order: [created, `${namespace}/${name}`, at * 1000 + index] as const,
      }));
    });
  });
}

function matchOf({ path, method, headers = [], queryParams = [] }: HttpMatch, findings: Finding[]): Match | undefined {
  const { type = 'PathPrefix', value = '/' } = path ?? {};
  const patterns = [...headers, ...queryParams].filter((row) => row.type === 'RegularExpression');
  const wrong = [...(type === 'RegularExpression' ? [value] : []), ...patterns.map((row) => row.value)].find(
    (pattern) => !isPattern(pattern),
  );
  if (wrong !== undefined) {
    const message = `"${wrong}" is not a regular expression; its match is left out`;
    findings.push({ type: 'PartiallyInvalid', status: true, reason: 'UnsupportedValue', message });
    return undefined;
  }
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
  { filters = [], backendRefs = [], timeouts }: RouteRule,
  match: Match,
  listener: Listener,
  context: RouteContext,
  findings: Finding[],
): readonly Target[] {
  const actions = actionsOf(filters, match, listener, context, findings);
  if (actions.some(({ kind }) => kind === 'redirect' || kind === 'answer'))
    return [{ weight: 1, backend: { actions } }];
  const timeoutMs = serverTimeoutMs(timeouts);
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
      ...(timeoutMs !== undefined && { serverTimeoutMs: timeoutMs }),
    };
    return { weight, backend };
  });
}

/** Returns the shorter of the two timeouts, which applies to each attempt. Zero means no limit. */
function serverTimeoutMs({ request, backendRequest }: NonNullable<RouteRule['timeouts']> = {}): number | undefined {
  const given = [request, backendRequest].flatMap((text) => (text === undefined ? [] : [parseDurationMs(text)]));
  const limits = given.filter((ms) => ms > 0);
  return limits.length > 0 ? Math.min(...limits) : given[0];
}
