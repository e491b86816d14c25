import { memoryVolumeLimits } from '../../api/memory-volumes.ts';
import { parseQuantity } from '../../api/quantity.ts';
import type { Container, Pod, ResourceRequirements, Volume } from '../../generated/types/core-v1.ts';

/**
 * The resources that can change while a pod runs: its own and those of its containers by name, including init
 * containers.
 */
export interface PodAmounts {
  readonly pod?: ResourceRequirements;
  readonly containers: Readonly<Record<string, ResourceRequirements>>;
  /** The size limits of volumes in memory. Absent if the pod has none, and in the records of releases up to 2.2.0. */
  readonly volumes?: Readonly<Record<string, string>>;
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
  const volumes = memoryVolumeLimits(spec);
  return {
    ...(spec.resources === undefined ? {} : { pod: spec.resources }),
    containers: Object.fromEntries(containers),
    ...(Object.keys(volumes).length > 0 && { volumes }),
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

/** Whether the pod has no requests, limits or volume sizes. No resize can give it any, because its QoS class is fixed. */
export function hasNoAmounts({ pod, containers, volumes }: PodAmounts): boolean {
  return volumes === undefined && [pod, ...Object.values(containers)].every((each) => sameResources(each, undefined));
}

/** Returns the names of the volumes whose limits differ. Unknown limits do not differ. */
export function resizedVolumes({ volumes: left }: PodAmounts, { volumes: right }: PodAmounts): readonly string[] {
  if (left === undefined || right === undefined) return [];
  return Object.keys(left).filter((name) => amountOf(left, name) !== amountOf(right, name));
}

export function sameAmounts(left: PodAmounts, right: PodAmounts): boolean {
  if (left === right) return true;
  const names = new Set([...Object.keys(left.containers), ...Object.keys(right.containers)]);
  return (
    sameResources(left.pod, right.pod) &&
    resizedVolumes(left, right).length === 0 &&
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
  const resized = resizedVolumes(podAmountsOf(pod), amounts);
  const sized = (volume: Volume): Volume =>
    resized.includes(volume.name)
      ? { ...volume, emptyDir: { ...volume.emptyDir, sizeLimit: amounts.volumes?.[volume.name] } }
      : volume;
  const { resources: _, ...spec } = pod.spec;
  return {
    ...pod,
    spec: {
      ...spec,
      ...(amounts.pod === undefined ? {} : { resources: amounts.pod }),
      containers: spec.containers.map(given),
      ...(spec.initContainers === undefined ? {} : { initContainers: spec.initContainers.map(given) }),
      ...(resized.length > 0 && { volumes: spec.volumes?.map(sized) }),
    },
  };
}
