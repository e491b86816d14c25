import { selectorMatches } from '../../../api/selectors/label-selector.ts';
import { rejectionText, type Closure } from '../closures.ts';
import { certificateOf } from '../cluster/certificates.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { coversHost } from '../haproxy/route-table.ts';
import type { Certificate, PortCa } from '../model.ts';
import type { GatewayView } from './ca-bundles.ts';
import { readClientValidation } from './client-validation.ts';
import type { Finding } from './conditions.ts';
import { gatewaySchema } from './crds/gateway-schemas.ts';
import { isPermitted } from './reference-grants.ts';
import {
  gatewayGroup,
  type Gateway,
  type GatewayClass,
  type Listener,
  type ReferenceGrant,
  type RouteKind,
} from './types.ts';
import { unknownFields, unsupportedText } from './unknown-fields.ts';

/** A listener with the validation results that do not depend on its routes. */
export interface CheckedListener {
  readonly listener: Listener;
  readonly supportedKinds: readonly RouteKind[];
  readonly certificates: readonly Certificate[];
  readonly portCa: PortCa | undefined;
  readonly findings: readonly Finding[];
  /** Whether the proxy serves this listener. */
  readonly usable: boolean;
}

const routeKinds: ReadonlyMap<string, readonly string[]> = new Map([
  ['HTTP', ['HTTPRoute', 'GRPCRoute']],
  ['HTTPS', ['HTTPRoute', 'GRPCRoute']],
  ['TLS', ['TLSRoute']],
  ['TCP', ['TCPRoute']],
]);

export const isHttp = ({ protocol }: Listener): boolean => protocol === 'HTTP' || protocol === 'HTTPS';

export const terminatesTls = ({ protocol, tls }: Listener): boolean =>
  protocol === 'HTTPS' || (protocol === 'TLS' && tls?.mode !== 'Passthrough');

/** Returns why the whole Gateway is not accepted, in which case none of its listeners is served. */
export function rejectionOf(
  { spec }: Gateway,
  gatewayClass: GatewayClass,
  closure: Closure | undefined,
): Finding | undefined {
  const reject = (reason: string, message: string): Finding => ({ type: 'Accepted', status: false, reason, message });
  if (gatewayClass.spec.parametersRef !== undefined)
    return reject('InvalidParameters', `GatewayClass ${spec.gatewayClassName} is not accepted: it has a parametersRef`);
  const strange = spec.addresses?.find(({ type = 'IPAddress' }) => type !== 'IPAddress');
  if (strange !== undefined)
    return reject('UnsupportedAddress', `addresses of type ${strange.type ?? ''} are not supported`);
  if (spec.infrastructure?.parametersRef !== undefined)
    return reject('InvalidParameters', 'infrastructure.parametersRef is not supported');
  const fields = unknownFields(spec, gatewaySchema).filter((field) => !field.startsWith('spec.listeners['));
  if (fields.length > 0) return reject('UnsupportedValue', unsupportedText(fields));
  return closure && reject('Invalid', rejectionText(closure));
}

export function checkListeners(
  gateway: Gateway,
  view: GatewayView,
  grants: readonly ReferenceGrant[],
  isAccepted: boolean,
): readonly CheckedListener[] {
  const unknown = unknownFields(gateway.spec, gatewaySchema);
  return gateway.spec.listeners.map((listener, at) => {
    const fields = unknown.filter((field) => field.startsWith(`spec.listeners[${at}]`));
    const supported = routeKinds.has(listener.protocol);
    const conflict = conflictOf(listener, gateway.spec.listeners);
    const { kinds, fault: kindFault } = kindsOf(listener);
    const { certificates, fault: certificateFault } = readCertificates(gateway, listener, view, grants);
    const { ca, lacksCa = false, fault: caFault } = readClientValidation(gateway, listener, view, grants);
    const accepted = acceptance(listener, fields, conflict ?? (lacksCa ? 'NoValidCACertificate' : undefined));
    const fault = certificateFault ?? caFault ?? (supported ? kindFault : undefined);
    const overlap = overlapOf(listener, gateway.spec.listeners);
    const usable = isAccepted && accepted.status && certificateFault === undefined && kinds.length > 0;
    return {
      listener,
      supportedKinds: supported ? kinds : [],
      certificates,
      portCa: ca,
      usable,
      findings: [
        accepted,
        { type: 'Conflicted', status: conflict !== undefined, reason: conflict ?? 'NoConflicts' },
        fault ?? { type: 'ResolvedRefs', status: true, reason: 'ResolvedRefs' },
        { type: 'Programmed', status: usable, reason: usable ? 'Programmed' : 'Invalid' },
        ...(overlap === undefined ? [] : [overlap]),
      ],
    };
  });
}

function acceptance({ protocol }: Listener, unknown: readonly string[], rejection: string | undefined): Finding {
  if (!routeKinds.has(protocol)) {
    const message = `protocol ${protocol} is not supported; use HTTP, HTTPS, TLS or TCP`;
    return { type: 'Accepted', status: false, reason: 'UnsupportedProtocol', message };
  }
  if (unknown.length > 0) {
    return { type: 'Accepted', status: false, reason: 'UnsupportedValue', message: unsupportedText(unknown) };
  }
  return { type: 'Accepted', status: rejection === undefined, reason: rejection ?? 'Accepted' };
}

/** Detects listener conflicts: only HTTPS and TLS can share a port, and each hostname on it has one listener. */
function conflictOf(listener: Listener, all: readonly Listener[]): string | undefined {
  const others = all.filter(
    (row) =>
      row !== listener && row.port === listener.port && (row.protocol === 'UDP') === (listener.protocol === 'UDP'),
  );
  const familyOf = ({ protocol }: Listener): string => (protocol === 'HTTPS' ? 'TLS' : protocol);
  if (others.some((row) => familyOf(row) !== familyOf(listener))) return 'ProtocolConflict';
  return others.some(({ hostname = '' }) => hostname === (listener.hostname ?? '')) ? 'HostnameConflict' : undefined;
}

/**
 * Detects overlapping hostnames. A client may reuse a connection to one listener, and its certificate, for requests to
 * another.
 */
function overlapOf(listener: Listener, all: readonly Listener[]): Finding | undefined {
  if (listener.protocol !== 'HTTPS') return undefined;
  const { hostname: own = '', port } = listener;
  const others = all.filter(
    ({ hostname = '', ...row }) =>
      row.name !== listener.name &&
      row.protocol === 'HTTPS' &&
      row.port === port &&
      (coversHost(hostname, own, 'many') || coversHost(own, hostname, 'many')),
  );
  if (others.length === 0) return undefined;
  const message = `hostnames overlap with listeners ${others.map(({ name }) => name).join(', ')}`;
  return { type: 'OverlappingTLSConfig', status: true, reason: 'OverlappingHostnames', message };
}

function kindsOf({ allowedRoutes, protocol }: Listener): {
  readonly kinds: readonly RouteKind[];
  readonly fault?: Finding;
} {
  const known = routeKinds.get(protocol) ?? [];
  const wanted = allowedRoutes?.kinds ?? [];
  if (wanted.length === 0) return { kinds: known.map((kind) => ({ group: gatewayGroup, kind })) };
  const isKnown = ({ group = gatewayGroup, kind }: RouteKind): boolean =>
    group === gatewayGroup && known.includes(kind);
  const kinds = wanted.filter(isKnown).map(({ kind }) => ({ group: gatewayGroup, kind }));
  const unknown = wanted.filter((row) => !isKnown(row)).map(({ kind }) => kind);
  if (unknown.length === 0) return { kinds };
  const message = `not supported: ${unknown.join(', ')}`;
  return { kinds, fault: { type: 'ResolvedRefs', status: false, reason: 'InvalidRouteKinds', message } };
}

function readCertificates(
  { metadata }: Gateway,
  listener: Listener,
  view: GatewayView,
  grants: readonly ReferenceGrant[],
): { readonly certificates: readonly Certificate[]; readonly fault?: Finding } {
  if (!terminatesTls(listener)) return { certificates: [] };
  const { tls, hostname } = listener;
  if (tls === undefined) {
    const { pem } = view.defaultCertificate;
    return { certificates: [hostname === undefined ? view.defaultCertificate : { pem, hosts: [hostname] }] };
  }
  const { namespace = '' } = metadata;
  const certificates: Certificate[] = [];
  const reject = (reason: string, message: string): { certificates: readonly Certificate[]; fault: Finding } => ({
    certificates: [],
    fault: { type: 'ResolvedRefs', status: false, reason, message },
  });
  for (const { group = '', kind = 'Secret', name, ...ref } of tls.certificateRefs ?? []) {
    const to = { kind: 'Secret', namespace: ref.namespace ?? namespace, name } as const;
    if (group !== '' || kind !== 'Secret')
      return reject('InvalidCertificateRef', `${group}/${kind} ${name} is not a Secret`);
    if (!isPermitted(grants, { kind: 'Gateway', namespace }, to))
      return reject('RefNotPermitted', `no ReferenceGrant in ${to.namespace} permits the use of Secret ${name}`);
    const found = certificateOf(view, to.namespace, name);
    if ('fault' in found) return reject('InvalidCertificateRef', found.fault);
    certificates.push({ pem: found.value, hosts: hostname === undefined ? [] : [hostname] });
  }
  return certificates.length > 0 ? { certificates } : reject('InvalidCertificateRef', 'no certificate is specified');
}

/** Whether the listener accepts routes of this kind from this namespace. */
export function admits(
  { listener, supportedKinds }: CheckedListener,
  gatewayNamespace: string,
  route: { readonly kind: string; readonly namespace: string },
  view: ClusterView,
): boolean {
  if (!supportedKinds.some(({ kind }) => kind === route.kind)) return false;
  const { from = 'Same', selector } = listener.allowedRoutes?.namespaces ?? {};
  if (from === 'All') return true;
  if (from === 'Same') return route.namespace === gatewayNamespace;
  try {
    return selectorMatches(selector, view.namespaceLabels(route.namespace));
  } catch {
    // A selector with an unknown operator matches nothing.
    return false;
  }
}
