import { mapAmounts, amountsOf, resourceNames, type Amounts, type ResourceName } from './amounts.ts';
import type { ContainerPolicy, VerticalPodAutoscaler } from './types.ts';

/** Returns the policy of a container: its own, else that of `*`. */
export function policyOf({ spec }: VerticalPodAutoscaler, container: string): ContainerPolicy {
  const policies = spec.resourcePolicy?.containerPolicies ?? [];
  return (
    policies.find(({ containerName }) => containerName === container) ??
    policies.find(({ containerName }) => containerName === '*') ??
    {}
  );
}

export function updateModeOf({ spec }: VerticalPodAutoscaler): string {
  return spec.updatePolicy?.updateMode ?? 'Recreate';
}

export function controlledResources({ controlledResources: names }: ContainerPolicy): readonly ResourceName[] {
  return names === undefined ? resourceNames : resourceNames.filter((name) => names.includes(name));
}

/** Clamps amounts to a range. An absent or zero bound is ignored, and the upper bound takes precedence. */
export function clamp(amounts: Amounts, min: Amounts, max: Amounts): Amounts {
  return mapAmounts(amounts, (amount, name) => Math.min(Math.max(amount, min[name] ?? 0), max[name] || Infinity));
}

export function capToPolicy(amounts: Amounts, { minAllowed, maxAllowed }: ContainerPolicy): Amounts {
  return clamp(amounts, amountsOf(minAllowed), amountsOf(maxAllowed));
}

/** Returns the unsupported settings of an autoscaler, as field paths with reasons. */
export function unsupportedIn({
  spec,
}: VerticalPodAutoscaler): { readonly field: string; readonly why: string } | undefined {
  const policies = spec.resourcePolicy?.containerPolicies ?? [];
  const boosted = policies.findIndex(({ startupBoost }) => startupBoost !== undefined);
  if (spec.updatePolicy?.updateMode === 'InPlace')
    return { field: 'spec.updatePolicy.updateMode', why: 'InPlace is not supported; InPlaceOrRecreate is' };
  if (spec.startupBoost !== undefined) return { field: 'spec.startupBoost', why: 'startupBoost is not supported' };
  return boosted === -1
    ? undefined
    : {
        field: `spec.resourcePolicy.containerPolicies[${boosted}].startupBoost`,
        why: 'startupBoost is not supported',
      };
}
