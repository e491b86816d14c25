/** Defaults of `spec.resources`. They apply only to a pod that has some pod-level request or limit. */
import type { JsonObject } from '../../../base/json.ts';
import { sameJson } from '../../../base/same-json.ts';
import type { PodSpec } from '../../../generated/types/core-v1.ts';
import type { Features } from '../../features/features.ts';
import { isZeroQuantity, parseQuantity } from '../../quantity.ts';
import { podLimits, podRequests, type ResourceList } from '../../resources.ts';
import { withMembers } from '../../strategy.ts';
import { isHugePages } from './resource-names.ts';

const isEmpty = (list: ResourceList): boolean => Object.keys(list).length === 0;
const isCompute = (name: string): boolean => name === 'cpu' || name === 'memory';
const isSupported = (name: string): boolean => isCompute(name) || isHugePages(name);
const only = (list: ResourceList, fits: (name: string) => boolean): ResourceList =>
  Object.fromEntries(Object.entries(list).filter(([name]) => fits(name)));

function ownResources(spec: JsonObject): { readonly limits: ResourceList; readonly requests: ResourceList } {
  const { limits = {}, requests = {} } = (spec['resources'] ?? {}) as Partial<ReturnType<typeof ownResources>>;
  return { limits, requests };
}

const containersOf = (spec: JsonObject): { readonly spec: PodSpec } => ({
  spec: withMembers(spec, { resources: undefined, overhead: undefined }) as PodSpec,
});

/** Sets the missing requests from the sums of the containers, or else from the limits. */
function withResources(spec: JsonObject, limits: ResourceList): JsonObject {
  const requests = {
    ...only(limits, isSupported),
    ...only(podRequests(containersOf(spec)), isCompute),
    ...ownResources(spec).requests,
  };
  return {
    ...spec,
    resources: { ...(spec['resources'] as JsonObject), ...(!isEmpty(limits) && { limits }), requests },
  };
}

/** Returns the containers' limits of the huge pages that the pod does not request itself. */
function hugePageLimits(spec: JsonObject): ResourceList {
  const { requests } = ownResources(spec);
  return only(podLimits(containersOf(spec)), (name) => isHugePages(name) && !Object.hasOwn(requests, name));
}

/** The defaults without PodLevelResourcesFixDefaulting: limits for huge pages, and requests if there are limits. */
export function defaultPodResources(spec: JsonObject): JsonObject {
  const own = ownResources(spec);
  if (isEmpty(own.limits) && isEmpty(own.requests)) return spec;
  const limits = { ...hugePageLimits(spec), ...own.limits };
  const defaulted = isEmpty(limits) ? spec : withResources(spec, limits);
  return sameJson(defaulted['resources'], spec['resources']) ? spec : defaulted;
}

/**
 * The defaults with PodLevelResourcesFixDefaulting: requests are always set. A resource that every container limits
 * gets the sum of those limits, or its request if that is larger. From 1.38 on, a limit of 0 counts as none.
 */
export function completePodResources(spec: JsonObject, features: Features): JsonObject {
  const own = ownResources(spec);
  if (isEmpty(own.limits) && isEmpty(own.requests)) return spec;
  const pod = containersOf(spec);
  const sums = podLimits(pod);
  const hugePages = hugePageLimits(spec);
  const { requests } = ownResources(withResources(spec, { ...hugePages, ...own.limits }));
  const { containers = [], initContainers = [], ephemeralContainers = [] } = pod.spec;
  const all = [...containers, ...initContainers, ...ephemeralContainers];
  const isUnset = (limit: string | undefined): boolean =>
    limit === undefined || (features.atLeast('1.38') && isZeroQuantity(limit));
  const derived = Object.entries(only(requests, isSupported)).flatMap(([name, request]) => {
    const sum = sums[name];
    if (sum === undefined || all.some(({ resources }) => isUnset(resources?.limits?.[name]))) return [];
    return [[name, parseQuantity(request).nano > parseQuantity(sum).nano ? request : sum] as const];
  });
  return withResources(spec, { ...Object.fromEntries(derived), ...hugePages, ...own.limits });
}

/** Keeps the pod-level resources for a client that does not know the field. */
export function keepPodResources(spec: JsonObject, old: PodSpec): JsonObject {
  return spec['resources'] === undefined && old.resources !== undefined ? { ...spec, resources: old.resources } : spec;
}
