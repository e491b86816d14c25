import type { FieldError } from '../../api/behavior.ts';
import { clusterIpErrors } from '../../api/kinds/core/service-validation.ts';
import { invalid } from '../../api/field-errors.ts';
import { isHeadless } from '../../api/service-backends.ts';
import { withSpec } from '../../api/strategy.ts';
import { type IpFamily, ipFamily } from '../../base/ip-address.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ServiceSpec } from '../../generated/types/core-v1.ts';
import { asService, sameItems } from './service-shape.ts';

interface Shaped {
  readonly object: JsonObject;
  readonly errors: readonly FieldError[];
}

interface Families {
  readonly policy: string;
  readonly addresses: readonly string[];
  readonly families: readonly IpFamily[];
}

const policyField = 'spec.ipFamilyPolicy';

/**
 * A service with PreferDualStack is not upgraded or downgraded by an unrelated update when the cluster has gained or
 * lost an IP family: while policy, families, addresses and type are unchanged, they are not evaluated.
 */
export function keepsPreferDualStack(spec: ServiceSpec, before: ServiceSpec | undefined): boolean {
  return (
    before !== undefined &&
    spec.type === before.type &&
    spec.type !== 'ExternalName' &&
    spec.ipFamilyPolicy === 'PreferDualStack' &&
    (before.ipFamilyPolicy === undefined || before.ipFamilyPolicy === 'PreferDualStack') &&
    sameItems(spec.clusterIPs, before.clusterIPs) &&
    sameItems(spec.ipFamilies, before.ipFamilies)
  );
}

/**
 * Sets ipFamilyPolicy, ipFamilies and the addresses to keep, from the service, its previous state and the IP families
 * of the cluster (the first is the default). New addresses are allocated later. `errors` lists invalid combinations.
 */
export function withFamilies(object: JsonObject, configured: readonly IpFamily[], old?: JsonObject): Shaped {
  const { spec } = asService(object);
  const before = old === undefined ? undefined : asService(old).spec;
  if (spec.type === 'ExternalName' || keepsPreferDualStack(spec, before)) return { object, errors: [] };
  const noSelector = isHeadless(spec) && Object.keys(spec.selector ?? {}).length === 0;
  const policy = spec.ipFamilyPolicy ?? before?.ipFamilyPolicy ?? (noSelector ? 'RequireDualStack' : 'SingleStack');
  const wrong = clusterIpErrors({ ...spec, ipFamilyPolicy: policy });
  if (wrong.length > 0) return { object, errors: wrong };
  const given = { policy, addresses: spec.clusterIPs ?? [], families: (spec.ipFamilies ?? []) as readonly IpFamily[] };
  const reduced = before === undefined ? { ...given, errors: [] } : reduce(given, before);
  const { families, errors } = infer(reduced, configured);
  if (errors.length > 0) return { object, errors };
  const done = noSelector
    ? forServiceWithoutSelector(policy, families, configured)
    : forCluster(policy, families, configured);
  if (done.errors.length > 0) return { object, errors: done.errors };
  const shown = sameItems(reduced.addresses, given.addresses) ? {} : { clusterIPs: reduced.addresses };
  return { object: withSpec(object, { ...shown, ipFamilies: done.families, ipFamilyPolicy: policy }), errors: [] };
}

/**
 * On update the policy SingleStack releases the second address and family, unless the client changed them as well; with
 * any other policy they cannot be removed.
 */
function reduce(given: Families, before: ServiceSpec): Families & { readonly errors: readonly FieldError[] } {
  const { policy, addresses, families } = given;
  if (policy === 'SingleStack') {
    return {
      policy,
      errors: [],
      addresses: sameItems(addresses, before.clusterIPs) ? addresses.slice(0, 1) : addresses,
      families: sameItems(families, before.ipFamilies) ? families.slice(0, 1) : families,
    };
  }
  const fewer = (now: readonly string[], then: readonly string[] | undefined): boolean =>
    now.length > 0 && now.length < (then ?? []).length;
  return {
    ...given,
    errors: [
      ...(fewer(addresses, before.clusterIPs)
        ? [invalid(policyField, policy, "must be 'SingleStack' to release the secondary cluster IP")]
        : []),
      ...(fewer(families, before.ipFamilies)
        ? [invalid(policyField, policy, "must be 'SingleStack' to release the secondary IP family")]
        : []),
    ],
  };
}

/** Adds the families that follow from the addresses. */
function infer(
  { policy, addresses, families, errors }: Families & { readonly errors: readonly FieldError[] },
  configured: readonly IpFamily[],
): { readonly families: readonly IpFamily[]; readonly errors: readonly FieldError[] } {
  const found = [...families];
  const wrong = [...errors];
  if (policy === 'SingleStack' && addresses.length === 2)
    wrong.push(
      invalid(
        policyField,
        policy,
        "must be 'RequireDualStack' or 'PreferDualStack' when multiple cluster IPs are specified",
      ),
    );
  if (policy === 'SingleStack' && families.length === 2)
    wrong.push(
      invalid(
        policyField,
        policy,
        "must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are specified",
      ),
    );
  for (const [index, address] of addresses.entries()) {
    const family = ipFamily(address);
    if (family === undefined) break;
    if (index < found.length) continue;
    if (configured.includes(family)) found.push(family);
    else
      wrong.push(
        invalid(`spec.clusterIPs[${String(index)}]`, addresses, `${family} is not configured on this cluster`),
      );
  }
  return { families: found, errors: wrong };
}

const other = (family: IpFamily): IpFamily => (family === 'IPv4' ? 'IPv6' : 'IPv4');

/**
 * Headless services without selector get no addresses, and their endpoints may have either family, regardless of the
 * families of the cluster.
 */
function forServiceWithoutSelector(
  policy: string,
  families: readonly IpFamily[],
  configured: readonly IpFamily[],
): { readonly families: readonly IpFamily[]; readonly errors: readonly FieldError[] } {
  const first = families[0] ?? configured[0] ?? 'IPv4';
  return {
    families:
      families.length < 2 && policy !== 'SingleStack'
        ? [first, other(first)]
        : families.length === 0
          ? [first]
          : families,
    errors: [],
  };
}

function forCluster(
  policy: string,
  families: readonly IpFamily[],
  configured: readonly IpFamily[],
): { readonly families: readonly IpFamily[]; readonly errors: readonly FieldError[] } {
  const errors = [
    ...(policy === 'RequireDualStack' && configured.length < 2
      ? [invalid(policyField, policy, 'this cluster is not configured for dual-stack services')]
      : []),
    ...families.flatMap((family, index) =>
      configured.includes(family)
        ? []
        : [invalid(`spec.ipFamilies[${String(index)}]`, family, 'not configured on this cluster')],
    ),
  ];
  const first = families[0] ?? configured[0] ?? 'IPv4';
  const all =
    families.length > 1 || policy === 'SingleStack' || configured.length < 2 ? families : [first, other(first)];
  return { families: all.length === 0 ? [first] : all, errors };
}
