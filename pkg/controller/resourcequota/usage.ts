import { addUsage, canUse, inScope, quotaUsageOf, type UsageContext } from '../../api/kinds/core/quota-usage.ts';
import { compareQuantities } from '../../api/quantity.ts';
import type { ResourceList } from '../../api/resources.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Pod, ResourceQuota } from '../../generated/types/core-v1.ts';
import type { ApiObject } from '../../client/resource.ts';

export const deviceClaims = { group: 'resource.k8s.io', plural: 'resourceclaims' } as const;

/** The objects of one collection in the quota's namespace. */
export interface Counted {
  readonly group: string;
  readonly plural: string;
  readonly objects: readonly ApiObject[];
}

/**
 * Computes the status of a quota: its present limits and the usage of each. A resource that cannot be counted keeps its
 * last value, if it has one. The API server then rejects new objects of it, instead of assuming that there are none.
 */
export function quotaStatus(
  quota: ResourceQuota,
  collections: readonly Counted[],
  inputs: Omit<UsageContext, 'pods'>,
): { readonly hard: ResourceList; readonly used: ResourceList } {
  const hard = (quota.spec?.hard ?? {}) as ResourceList;
  const names = Object.keys(hard).sort();
  const before = (quota.status?.used ?? {}) as ResourceList;
  const counted = names.filter((name) => collections.some(({ group, plural }) => canUse(group, plural, name)));
  let used: ResourceList = Object.fromEntries(counted.map((name) => [name, '0']));
  const pods = collections.find(({ group, plural }) => group === '' && plural === 'pods')?.objects ?? [];
  const context = { ...inputs, pods: pods as readonly Pod[] };
  for (const { group, plural, objects } of collections) {
    for (const object of objects) {
      const json = object as unknown as JsonObject;
      if (!inScope(quota, group, plural, json)) continue;
      used = addUsage(
        used,
        Object.fromEntries(
          Object.entries(quotaUsageOf(group, plural, json, context)).filter(([name]) => counted.includes(name)),
        ),
      );
    }
  }
  const known = Object.entries({ ...before, ...used }).filter(([name]) => name in hard);
  return { hard, used: Object.fromEntries(known) };
}

/** Returns whether both lists have the same names with equal amounts, regardless of notation. */
export function sameQuantities(left: ResourceList | undefined, right: ResourceList): boolean {
  const names = Object.keys(left ?? {});
  return (
    left !== undefined &&
    names.length === Object.keys(right).length &&
    names.every((name) => right[name] !== undefined && compareQuantities(left[name] ?? '0', right[name] ?? '0') === 0)
  );
}

/**
 * Returns the resource that a quota name such as count/RESOURCE.GROUP refers to. Device quotas, including those with
 * extended resource names, refer to ResourceClaims. Returns undefined for other names.
 */
export function countedResource(name: string): { readonly group: string; readonly plural: string } | undefined {
  if (canUse(deviceClaims.group, deviceClaims.plural, name)) return deviceClaims;
  if (!name.startsWith('count/')) return undefined;
  const qualified = name.slice('count/'.length);
  const dot = qualified.indexOf('.');
  return dot < 0
    ? { group: '', plural: qualified }
    : { group: qualified.slice(dot + 1), plural: qualified.slice(0, dot) };
}
