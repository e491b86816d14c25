import { parseQuantity } from '../../api/quantity.ts';
import type { Container, Pod, ResourceRequirements } from '../../generated/types/core-v1.ts';

/**
 * The resources that can change while a pod runs: its own and those of its containers by name, including init
 * containers.
 */
export interface PodAmounts {
  readonly pod?: ResourceRequirements;
  readonly containers: Readonly<Record<string, ResourceRequirements>>;
}

/**
 * The persisted record of a pod. Neither its spec nor the runtime contains the allocation and the last applied
 * requests.
 */
export interface PodRecord {
  /** The resources allocated by this node. */
  readonly granted: PodAmounts;
  /**
   * The resources last applied to the pod's cgroup and its containers. A container's limits are the effective ones,
   * whether its own or the pod's.
   */
  readonly held: PodAmounts;
}

/** Cached, because specs are immutable and every sync needs the amounts. */
const known = new WeakMap<Pod['spec'], PodAmounts>();

export function podAmountsOf({ spec }: Pick<Pod, 'spec'>): PodAmounts {
  const amounts = known.get(spec) ?? readAmounts(spec);
  known.set(spec, amounts);
  return amounts;
}

function readAmounts(spec: Pod['spec']): PodAmounts {
  const containers = [...(spec.initContainers ?? []), ...spec.containers].map(
    ({ name, resources }) => [name, resources ?? {}] as const,
  );
  return {
    ...(spec.resources === undefined ? {} : { pod: spec.resources }),
    containers: Object.fromEntries(containers),
  };
}

/** Returns the resources of one container. Its name can be `constructor`. */
export function amountsOfContainer(amounts: PodAmounts | undefined, name: string): ResourceRequirements | undefined {
  return amounts !== undefined && Object.hasOwn(amounts.containers, name) ? amounts.containers[name] : undefined;
}

const amountOf = (list: Readonly<Record<string, string>>, name: string): bigint =>
  Object.hasOwn(list, name) ? parseQuantity(list[name] as string).nano : 0n;

/** One instance, so that two absent lists are identical. */
const noAmounts: Readonly<Record<string, string>> = {};

function sameList(left = noAmounts, right = noAmounts): boolean {
  if (left === right) return true;
  const leftNames = Object.keys(left);
  // Fast path: the strings are usually identical.
  if (leftNames.length === Object.keys(right).length && leftNames.every((name) => left[name] === right[name]))
    return true;
  const names = new Set([...Object.keys(left), ...Object.keys(right)]);
  return [...names].every((name) => left[name] === right[name] || amountOf(left, name) === amountOf(right, name));
}

/** Compares by value: 1 and 1000m are equal, and so are 0 and a missing amount. */
export function sameResources(
  left: ResourceRequirements | undefined,
  right: ResourceRequirements | undefined,
): boolean {
  return sameList(left?.requests, right?.requests) && sameList(left?.limits, right?.limits);
}

export function sameAmounts(left: PodAmounts, right: PodAmounts): boolean {
  if (left === right) return true;
  const names = new Set([...Object.keys(left.containers), ...Object.keys(right.containers)]);
  return (
    sameResources(left.pod, right.pod) &&
    [...names].every((name) => sameResources(amountsOfContainer(left, name), amountsOfContainer(right, name)))
  );
}

/** Returns the pod with these amounts in its spec; the same object if nothing changes. */
export function withAmounts(pod: Pod, amounts: PodAmounts | undefined): Pod {
  if (amounts === undefined || sameAmounts(podAmountsOf(pod), amounts)) return pod;
  const given = (container: Container): Container => ({
    ...container,
    resources: amountsOfContainer(amounts, container.name) ?? container.resources,
  });
  const { resources: _, ...spec } = pod.spec;
  return {
    ...pod,
    spec: {
      ...spec,
      ...(amounts.pod === undefined ? {} : { resources: amounts.pod }),
      containers: spec.containers.map(given),
      ...(spec.initContainers === undefined ? {} : { initContainers: spec.initContainers.map(given) }),
    },
  };
}
