import { protocolOf, tcpPortOf, type ClusterView } from '../cluster/cluster-view.ts';
import { keyOfServicePort, type Action, type Match, type ServicePortKey } from '../model.ts';
import type { CheckedPolicy, TlsPolicies } from './backend-tls.ts';
import { isPermitted } from './reference-grants.ts';
import type { Finding } from './conditions.ts';
import type { BackendReference, HeaderChange, Listener, PathChange, ReferenceGrant, RouteFilter } from './types.ts';

export interface RouteContext {
  readonly kind: string;
  readonly namespace: string;
  readonly view: ClusterView;
  readonly grants: readonly ReferenceGrant[];
  readonly policies: TlsPolicies;
}

/** Translates filters in order. As the specification requires, an unsupported filter responds with 500. */
export function actionsOf(
  filters: readonly RouteFilter[],
  { path }: Match,
  listener: Listener,
  context: RouteContext,
  findings: Finding[],
): readonly Action[] {
  const responseSide = filters.some(({ requestRedirect }) => requestRedirect !== undefined) ? 'redirect' : 'response';
  return filters.flatMap((filter): readonly Action[] => {
    const { requestHeaderModifier, responseHeaderModifier, requestRedirect, urlRewrite, requestMirror } = filter;
    if (requestHeaderModifier !== undefined) return headerActions('request', requestHeaderModifier);
    if (responseHeaderModifier !== undefined) return headerActions(responseSide, responseHeaderModifier);
    if (urlRewrite !== undefined)
      return [
        ...(urlRewrite.hostname === undefined
          ? []
          : [{ kind: 'set-header', on: 'request', name: 'Host', value: urlRewrite.hostname } as const]),
        ...pathActions(urlRewrite.path, path.value),
      ];
    if (requestRedirect !== undefined) return redirectActions(requestRedirect, path.value, listener);
    if (filter.cors !== undefined) return [corsAction(filter.cors)];
    if (requestMirror !== undefined) return mirrorActions(requestMirror, context, findings);
    findings.push({
      type: 'ResolvedRefs',
      status: false,
      reason: 'InvalidKind',
      message: `filter ${filter.type} is not supported`,
    });
    return [{ kind: 'answer', status: 500, text: `filter ${filter.type} is not supported` }];
  });
}

function headerActions(
  on: 'request' | 'response' | 'redirect',
  { set = [], add = [], remove = [] }: HeaderChange,
): readonly Action[] {
  return [
    ...set.map((row) => ({ kind: 'set-header', on, ...row }) as const),
    ...add.map((row) => ({ kind: 'add-header', on, ...row }) as const),
    ...remove.map((name) => ({ kind: 'remove-header', on, name }) as const),
  ];
}

function corsAction(cors: NonNullable<RouteFilter['cors']>): Action {
  return {
    kind: 'cors',
    origins: cors.allowOrigins ?? [],
    methods: cors.allowMethods ?? [],
    headers: cors.allowHeaders ?? [],
    exposedHeaders: cors.exposeHeaders ?? [],
    allowsCredentials: cors.allowCredentials === true,
    maxAgeSeconds: cors.maxAge ?? 5,
  };
}

function pathActions(change: PathChange | undefined, prefix: string): readonly Action[] {
  if (change?.type === 'ReplaceFullPath') {
    const { replaceFullPath: value = '' } = change;
    return [{ kind: 'set-path', value: value === '' ? '/' : value }];
  }
  if (change?.type === 'ReplacePrefixMatch')
    return [{ kind: 'replace-prefix', prefix, value: change.replacePrefixMatch ?? '/' }];
  return [];
}

const wellKnownPort = { http: 80, https: 443 } as const;

function redirectActions(
  redirect: NonNullable<RouteFilter['requestRedirect']>,
  prefix: string,
  listener: Listener,
): readonly Action[] {
  const scheme = redirect.scheme ?? (listener.protocol === 'HTTPS' ? 'https' : 'http');
  const port = redirect.port ?? (redirect.scheme === undefined ? listener.port : wellKnownPort[scheme]);
  return [
    ...pathActions(redirect.path, prefix),
    {
      kind: 'redirect',
      status: redirect.statusCode ?? 302,
      scheme,
      ...(redirect.hostname !== undefined && { host: redirect.hostname }),
      port,
    },
  ];
}

function mirrorActions(
  { backendRef, percent = 100, fraction }: NonNullable<RouteFilter['requestMirror']>,
  context: RouteContext,
  findings: Finding[],
): readonly Action[] {
  const found = findService(backendRef, context);
  const share = fraction === undefined ? percent / 100 : fraction.numerator / (fraction.denominator ?? 100);
  const address = 'finding' in found ? undefined : found.service.spec.clusterIP;
  if ('finding' in found) findings.push(found.finding);
  else if (address === undefined || address === 'None')
    findings.push(fault('InvalidKind', `Service ${backendRef.name} has no address to mirror requests to`));
  else if (found.policy !== undefined || ['https', 'h2'].includes(protocolOf(found.port)))
    findings.push(
      fault('UnsupportedProtocol', `requests cannot be mirrored to Service ${backendRef.name}, which requires TLS`),
    );
  else if (context.kind === 'GRPCRoute' || protocolOf(found.port) === 'h2c')
    findings.push(
      fault('UnsupportedProtocol', `requests cannot be mirrored to Service ${backendRef.name}, which requires HTTP/2`),
    );
  else if (share > 0) {
    const host = address.includes(':') ? `[${address}]` : address;
    return [{ kind: 'mirror', address: `${host}:${found.port.port}`, share }];
  }
  return [];
}

function fault(reason: string, message: string): Finding {
  return { type: 'ResolvedRefs', status: false, reason, message };
}

type Service = NonNullable<ReturnType<ClusterView['service']>>;
type FoundService =
  | {
      readonly service: Service;
      readonly port: NonNullable<Service['spec']['ports']>[number];
      readonly key: ServicePortKey;
      readonly policy?: CheckedPolicy;
    }
  | { readonly finding: Finding };

/** Resolves a reference to a Service port, or returns why it is invalid. */
export function findService(
  { group = '', kind = 'Service', name, port, ...ref }: BackendReference,
  { view, grants, policies, ...from }: RouteContext,
): FoundService {
  const namespace = ref.namespace ?? from.namespace;
  if (group !== '' || kind !== 'Service') return { finding: fault('InvalidKind', `${kind} ${name} is not a Service`) };
  if (!isPermitted(grants, from, { kind: 'Service', namespace, name }))
    return {
      finding: fault('RefNotPermitted', `no ReferenceGrant in ${namespace} permits the use of Service ${name}`),
    };
  const service = view.service(namespace, name);
  const found = service && tcpPortOf(service, port);
  if (service === undefined || service.spec.type === 'ExternalName' || found === undefined)
    return {
      finding: fault('BackendNotFound', `Service ${namespace}/${name} with TCP port ${port ?? ''} does not exist`),
    };
  const key = { namespace, name, port: found.port };
  const policy = policies.byPort.get(keyOfServicePort(key));
  return { service, port: found, key, ...(policy !== undefined && { policy }) };
}
