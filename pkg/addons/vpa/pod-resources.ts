import type { Container, LimitRange, Pod } from '../../generated/types/core-v1.ts';
import { amountsOf, mapAmounts, proportion, type Amounts } from './amounts.ts';
import { capToPolicy, clamp, policyOf } from './policy.ts';
import type { VerticalPodAutoscaler } from './types.ts';

/** The minimum and maximum requests and limits of a container in a namespace. */
export interface ContainerBounds {
  readonly min: Amounts;
  readonly max: Amounts;
}

/** The recommended resources of one container. Its limits keep their ratio to its requests. */
export interface ContainerResources {
  readonly index: number;
  readonly name: string;
  readonly requests: Amounts;
  readonly limits: Amounts;
  readonly lowerBound: Amounts;
  readonly upperBound: Amounts;
}

/** Combines the LimitRanges of a namespace. The narrowest bound wins. */
export function containerBounds(ranges: readonly LimitRange[]): ContainerBounds {
  const items = ranges.flatMap(({ spec }) => spec.limits).filter(({ type }) => type === 'Container');
  const combine = (rows: readonly Amounts[], choose: (...values: number[]) => number): Amounts => {
    const present = (name: 'cpu' | 'memory'): Amounts => {
      const values = rows.flatMap((row) => row[name] ?? []);
      return values.length === 0 ? {} : { [name]: choose(...values) };
    };
    return { ...present('cpu'), ...present('memory') };
  };
  return {
    min: combine(
      items.map(({ min }) => amountsOf(min)),
      Math.max,
    ),
    max: combine(
      items.map(({ max }) => amountsOf(max)),
      Math.min,
    ),
  };
}

export function requestsOf({ resources }: Container): Amounts {
  // A missing request defaults to the limit.
  return { ...amountsOf(resources?.limits), ...amountsOf(resources?.requests) };
}

/** Adjusts requests so that they and their proportional limits are within the bounds of the namespace. */
function capToBounds(amounts: Amounts, container: Container, { min, max }: ContainerBounds): Amounts {
  const [requests, limits] = [requestsOf(container), amountsOf(container.resources?.limits)];
  const requestMax = mapAmounts(max, (bound, name) => {
    const [request = 0, limit = 0] = [requests[name], limits[name]];
    return request === 0 || limit === 0 ? bound : proportion(bound, request, limit);
  });
  return clamp(amounts, min, requestMax);
}

function limitsFor(wanted: Amounts, container: Container): Amounts {
  const [requests, limits] = [requestsOf(container), amountsOf(container.resources?.limits)];
  const scaled = mapAmounts(wanted, (amount, name) => {
    const [request = 0, limit = 0] = [requests[name], limits[name]];
    return request === 0 ? amount : proportion(limit, amount, request);
  });
  return {
    ...(limits.cpu !== undefined && scaled.cpu !== undefined && { cpu: scaled.cpu }),
    ...(limits.memory !== undefined && scaled.memory !== undefined && { memory: scaled.memory }),
  };
}

/** Applies an autoscaler's recommendation to the containers of a pod. Containers without one are left out. */
export function recommendedResources(
  pod: Pick<Pod, 'spec'>,
  autoscaler: VerticalPodAutoscaler,
  bounds: ContainerBounds,
): readonly ContainerResources[] {
  const rows = autoscaler.status?.recommendation?.containerRecommendations ?? [];
  return pod.spec.containers.flatMap((container, index) => {
    const found = rows.find(({ containerName }) => containerName === container.name);
    const policy = policyOf(autoscaler, container.name);
    if (found === undefined || policy.mode === 'Off') return [];
    const fit = (amounts: Amounts): Amounts => {
      const capped = capToBounds(capToPolicy(amounts, policy), container, bounds);
      return policy.controlledValues === 'RequestsOnly'
        ? clamp(capped, {}, amountsOf(container.resources?.limits))
        : capped;
    };
    const requests = fit(amountsOf(found.target));
    return [
      {
        index,
        name: container.name,
        requests,
        limits: policy.controlledValues === 'RequestsOnly' ? {} : limitsFor(requests, container),
        lowerBound: fit(amountsOf(found.lowerBound)),
        upperBound: fit(amountsOf(found.upperBound)),
      },
    ];
  });
}
