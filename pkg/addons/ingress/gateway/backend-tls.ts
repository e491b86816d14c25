import type { ClusterView } from '../cluster/cluster-view.ts';
import { keyOfServicePort, type BackendTls } from '../model.ts';
import { caBundleOf, type GatewayView } from './ca-bundles.ts';
import type { Finding } from './conditions.ts';
import { backendTlsPolicySchema } from './crds/policy-schemas.ts';
import type { BackendTlsPolicy } from './types.ts';
import { unknownFields, unsupportedText } from './unknown-fields.ts';

/** A BackendTLSPolicy with the validation results that do not depend on Gateways. */
export interface CheckedPolicy {
  readonly policy: BackendTlsPolicy;
  /** The target Services, as NAMESPACE/NAME. */
  readonly services: readonly string[];
  readonly findings: readonly Finding[];
  /** Absent if the policy is invalid, in which case no request may reach its Services. */
  readonly tls?: BackendTls;
}

export interface TlsPolicies {
  readonly all: readonly CheckedPolicy[];
  /** Keyed by Service port, in the format of `keyOfServicePort`. */
  readonly byPort: ReadonlyMap<string, CheckedPolicy>;
}

interface Target {
  readonly namespace: string;
  readonly name: string;
  /** A port's name; empty for the whole Service. */
  readonly section: string;
}

const keyOf = ({ namespace, name, section }: Target): string => `${namespace}/${name}/${section}`;

/**
 * Finds the policy for each port. A policy that names the port takes precedence over one for the whole Service;
 * otherwise the older policy wins.
 */
export function checkTlsPolicies(policies: readonly BackendTlsPolicy[], view: GatewayView): TlsPolicies {
  const winners = new Map<string, { readonly target: Target; readonly checked: CheckedPolicy }>();
  const all = [...policies].sort(olderFirst).map((policy) => {
    const targets = targetsOf(policy);
    const { findings, tls } = validationOf(policy, view);
    const taken = targets.find((target) => winners.has(keyOf(target)));
    const missing = targets.find((target) => portsOf(target, view).length === 0);
    const reject = (reason: string, message: string): readonly Finding[] => [
      { type: 'Accepted', status: false, reason, message },
      ...findings.filter(({ type }) => type !== 'Accepted'),
    ];
    const checked: CheckedPolicy = {
      policy,
      services: [...new Set(targets.map(({ namespace, name }) => `${namespace}/${name}`))],
      findings:
        taken !== undefined
          ? reject('Conflicted', `Service ${taken.name} has an older BackendTLSPolicy`)
          : missing !== undefined
            ? reject('TargetNotFound', `Service ${missing.name} has no port ${missing.section}`.trim())
            : findings,
      ...(tls !== undefined && { tls }),
    };
    // A policy that conflicts with an older one for one Service still applies to its other Services.
    for (const target of targets) if (!winners.has(keyOf(target))) winners.set(keyOf(target), { target, checked });
    return checked;
  });
  const rows = [...winners.values()].sort((a, b) => Number(a.target.section !== '') - Number(b.target.section !== ''));
  const byPort = rows.flatMap(({ target, checked }) =>
    portsOf(target, view).map((port) => [keyOfServicePort({ ...target, port }), checked] as const),
  );
  return { all, byPort: new Map(byPort) };
}

function targetsOf({ metadata: { namespace = '' }, spec }: BackendTlsPolicy): readonly Target[] {
  const services = spec.targetRefs.filter(({ group, kind }) => group === '' && kind === 'Service');
  return services.map(({ name, sectionName = '' }) => ({ namespace, name, section: sectionName }));
}

function portsOf({ namespace, name, section }: Target, view: ClusterView): readonly number[] {
  const ports = view.service(namespace, name)?.spec.ports ?? [];
  return ports.filter((row) => section === '' || row.name === section).map(({ port }) => port);
}

function olderFirst({ metadata: a }: BackendTlsPolicy, { metadata: b }: BackendTlsPolicy): number {
  const orderOf = ({ creationTimestamp, name = '' }: typeof a): string => `${String(creationTimestamp ?? '')} ${name}`;
  return orderOf(a) < orderOf(b) ? -1 : 1;
}

function validationOf(
  { metadata: { namespace = '' }, spec }: BackendTlsPolicy,
  view: GatewayView,
): Pick<CheckedPolicy, 'findings' | 'tls'> {
  const { hostname, caCertificateRefs = [], subjectAltNames = [] } = spec.validation;
  const faults: Finding[] = [];
  const reject = (reason: string, message: string): void => {
    faults.push({ type: 'ResolvedRefs', status: false, reason, message });
  };
  const cas = caCertificateRefs.flatMap(({ group, kind, name }): readonly string[] => {
    const found = group === '' && kind === 'ConfigMap' ? caBundleOf(view, namespace, name) : undefined;
    if (found === undefined) reject('InvalidKind', `${kind} ${name} is not a ConfigMap`);
    else if ('value' in found) return [found.value];
    else reject('InvalidCACertificateRef', found.fault);
    return [];
  });
  const resolved = faults[0] ?? { type: 'ResolvedRefs', status: true, reason: 'ResolvedRefs' };
  const accepted = (reason: string, message?: string): Finding => ({
    type: 'Accepted',
    status: reason === 'Accepted',
    reason,
    ...(message !== undefined && { message }),
  });
  const unknown = unknownFields(spec, backendTlsPolicySchema);
  if (unknown.length > 0) return { findings: [accepted('Invalid', unsupportedText(unknown)), resolved] };
  if (caCertificateRefs.length === 0)
    return {
      findings: [accepted('Invalid', 'wellKnownCACertificates is not supported; use caCertificateRefs'), resolved],
    };
  // The proxy verifies certificates only against the SNI name.
  if (subjectAltNames.some((row) => row.hostname !== hostname))
    return { findings: [accepted('Invalid', 'subjectAltNames other than the hostname are not supported'), resolved] };
  if (cas.length === 0) return { findings: [accepted('NoValidCACertificate', faults[0]?.message), resolved] };
  return { findings: [accepted('Accepted'), resolved], tls: { hostname, authorities: cas.join('') } };
}
