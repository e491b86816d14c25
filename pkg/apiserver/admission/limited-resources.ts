import type { Features } from '../../api/features/features.ts';
import { inScope, quotaUsageOf } from '../../api/kinds/core/quota-usage.ts';
import { isZeroQuantity } from '../../api/quantity.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ResourceQuota, ScopedResourceSelectorRequirement } from '../../generated/types/core-v1.ts';
import type { AdmissionAttributes } from '../contracts/admission-plugin.ts';
import { forbid } from './plugin.ts';

/** A resource that a namespace may use only if a quota covers it. */
export interface LimitedResource {
  readonly apiGroup: string;
  readonly resource: string;
  /** Applies to quota resource names that contain one of these. */
  readonly matchContains: readonly string[];
  readonly matchScopes: readonly ScopedResourceSelectorRequirement[];
}

type Scope = Pick<ScopedResourceSelectorRequirement, 'scopeName' | 'operator' | 'values'>;

function scopesOf({ spec }: ResourceQuota): readonly string[] {
  return [...(spec?.scopes ?? []), ...(spec?.scopeSelector?.matchExpressions ?? []).map(({ scopeName }) => scopeName)];
}

function matches(group: string, resource: string, object: JsonObject, scope: Scope): boolean {
  const quota = { spec: { scopeSelector: { matchExpressions: [scope] } } } as unknown as ResourceQuota;
  return inScope(quota, group, resource, object);
}

/**
 * Throws when the object uses a limited resource that no applicable quota covers. `quotas` are the quotas of the
 * namespace for this resource.
 */
export function checkLimited(
  attributes: AdmissionAttributes,
  object: JsonObject,
  limited: readonly LimitedResource[],
  quotas: readonly { readonly quota: ResourceQuota; readonly hard: readonly string[] }[],
  features: Features,
): void {
  const { group, resource } = attributes;
  const own = limited.filter((one) => one.apiGroup === group && one.resource === resource);
  if (own.length === 0) return;
  const applying = quotas.filter(({ quota }) => inScope(quota, group, resource, object));
  const used = Object.entries(quotaUsageOf(group, resource, object, { features }))
    .filter(([, value]) => !isZeroQuantity(value))
    .map(([name]) => name);
  const names = [
    ...new Set(
      own.flatMap(({ matchContains }) => used.filter((name) => matchContains.some((part) => name.includes(part)))),
    ),
  ];
  const uncovered = names.filter((name) => !applying.some(({ hard }) => hard.includes(name))).sort();
  if (uncovered.length > 0) throw forbid(attributes, `insufficient quota to consume: ${uncovered.join(',')}`);
  const scopes = own.flatMap(({ matchScopes }) =>
    matchScopes.filter((scope) => matches(group, resource, object, scope)),
  );
  const open = scopes.filter(({ scopeName }) => !applying.some(({ quota }) => scopesOf(quota).includes(scopeName)));
  if (open.length === 0) return;
  const text = open
    .map(({ scopeName, operator, values }) => `{${scopeName} ${operator} [${(values ?? []).join(' ')}]}`)
    .join(' ');
  throw forbid(attributes, `insufficient quota to match these scopes: [${text}]`);
}
