import { isCriticalPod, isSidecar } from '../../api/pod.ts';
import {
  isZeroQuantity,
  quantityOfInteger,
  quantityOfMilli,
  quantityToInteger,
  quantityToMilli,
} from '../../api/quantity.ts';
import { extraResources, podLimits, podRequests, qosClass } from '../../api/resources.ts';
import type { LinuxResources } from '../../cri/client/messages.ts';
import type { Container, Pod, ResourceRequirements } from '../../generated/types/core-v1.ts';

type ResourceList = Readonly<Record<string, string>> | undefined;
export type Limited = 'cpu' | 'memory';

export const cpuPeriodUs = 100_000;
export const cpuSharesMin = 2;
const cpuSharesMax = 262_144;
const cpuQuotaMinUs = 1000;
/** Removes a quota. In an update, 0 would leave it unchanged. */
const noQuota = -1;
/** The CPU limit that corresponds to the minimum CFS quota. Lower limits have no further effect. */
export const cpuLimitMinMilli = 10;

export function milliCpu(list: ResourceList): number {
  const text = list?.['cpu'];
  return text === undefined ? 0 : Number(quantityToMilli(text));
}

export function memoryBytes(list: ResourceList): number {
  const text = list?.['memory'];
  return text === undefined ? 0 : Number(quantityToInteger(text));
}

export function cpuShares(milli: number): number {
  return milli === 0 ? cpuSharesMin : Math.min(cpuSharesMax, Math.max(cpuSharesMin, Math.floor((milli * 1024) / 1000)));
}

/** Converts shares back to millicores. Exact for all results of cpuShares from 2m upward. */
export function milliOfShares(shares: number): number {
  return Math.ceil((shares * 1000) / 1024);
}

export function cpuQuotaUs(milli: number): number {
  return milli === 0 ? 0 : Math.max(cpuQuotaMinUs, Math.floor((milli * cpuPeriodUs) / 1000));
}

export interface PodResources {
  readonly cpuMilli: number;
  readonly memoryBytes: number;
  /** Undefined if at least one container, and so the pod, has no limit. */
  readonly cpuLimitMilli: number | undefined;
  readonly memoryLimitBytes: number | undefined;
}

function allContainers({ spec }: Pod): readonly Container[] {
  return [...(spec.initContainers ?? []), ...spec.containers];
}

function hasLimit(resources: ResourceRequirements | undefined, name: Limited): boolean {
  const text = resources?.limits?.[name];
  return text !== undefined && !isZeroQuantity(text);
}

/**
 * Whether the pod has a limit: its own, or one for each container. Init containers and sidecars count too, since they
 * run in its cgroup.
 */
export function isLimited(pod: Pod, name: Limited): boolean {
  return hasLimit(pod.spec.resources, name) || allContainers(pod).every(({ resources }) => hasLimit(resources, name));
}

/** Returns the requests and limits of the whole pod, including overhead. */
export function podResources(pod: Pod): PodResources {
  const requests = podRequests(pod);
  const limits = podLimits(pod);
  return {
    cpuMilli: milliCpu(requests),
    memoryBytes: memoryBytes(requests),
    cpuLimitMilli: isLimited(pod, 'cpu') ? milliCpu(limits) : undefined,
    memoryLimitBytes: isLimited(pod, 'memory') ? memoryBytes(limits) : undefined,
  };
}

/** Returns each container's equal share of the memory that the pod requests in addition to its containers. */
function spareMemoryBytes(pod: Pod): number {
  const whole = memoryBytes(pod.spec.resources?.requests);
  if (whole === 0) return 0;
  const { resources: _, ...spec } = pod.spec;
  return Math.trunc(
    (whole - memoryBytes(podRequests({ spec }, { excludeOverhead: true }))) / allContainers(pod).length,
  );
}

/**
 * Returns the OOM score adjustment: processes with 1000 are killed first, those with -997 almost never. Sidecars are
 * killed after the containers they serve.
 */
export function oomScoreAdj(pod: Pod, container: Container, memoryCapacityBytes: number): number {
  const qos = qosClass(pod);
  if (qos === 'Guaranteed' || (isCriticalPod(pod) && pod.spec.priorityClassName === 'system-node-critical'))
    return -997;
  if (qos === 'BestEffort') return 1000;
  const own = memoryBytes(container.resources?.requests);
  const least = Math.min(...pod.spec.containers.map(({ resources }) => memoryBytes(resources?.requests)));
  const bytes = spareMemoryBytes(pod) + (isSidecar(container) ? Math.max(own, least) : own);
  const score = 1000 - Math.trunc((1000 * bytes) / memoryCapacityBytes);
  return score === 1000 ? 999 : Math.max(3, score);
}

/** The resources of one container: CPU in millicores, memory in bytes, and 0 for no limit. */
export interface ContainerAmounts {
  readonly cpuRequestMilli: number;
  readonly cpuLimitMilli: number;
  readonly memoryRequestBytes: number;
  readonly memoryLimitBytes: number;
}

/** A container without a limit gets the pod's. */
export function containerAmounts(
  container: ResourceRequirements | undefined,
  pod: ResourceRequirements | undefined,
): ContainerAmounts {
  return {
    cpuRequestMilli: milliCpu(container?.requests),
    cpuLimitMilli: milliCpu(container?.limits) || milliCpu(pod?.limits),
    memoryRequestBytes: memoryBytes(container?.requests),
    memoryLimitBytes: memoryBytes(container?.limits) || memoryBytes(pod?.limits),
  };
}

/** Converts the amounts back to the format of a spec. */
export function requirementsOf({
  cpuRequestMilli,
  cpuLimitMilli,
  memoryRequestBytes,
  memoryLimitBytes,
}: ContainerAmounts): ResourceRequirements {
  const list = (milli: number, bytes: number): Readonly<Record<string, string>> => ({
    ...(milli === 0 ? {} : { cpu: quantityOfMilli(milli) }),
    ...(bytes === 0 ? {} : { memory: quantityOfInteger(bytes, 'BinarySI') }),
  });
  return { limits: list(cpuLimitMilli, memoryLimitBytes), requests: list(cpuRequestMilli, memoryRequestBytes) };
}

export interface ResourceRules {
  readonly memoryCapacityBytes: number;
  /** Whether CPU limits are enforced. */
  readonly cpuQuota: boolean;
  /** The CPU limit of all pods together. With cgroup v1, the kernel rejects a higher one for a pod or a container. */
  readonly cpuLimitMilliMax?: number | undefined;
  /** Whether the container has CPUs of its own. They limit it already, and a quota would throttle it needlessly. */
  readonly hasExclusiveCpus?: (pod: Pod, container: Container) => boolean;
  /** Whether an out-of-memory condition kills all processes of a container instead of one; requires cgroup v2. */
  readonly oomGroup: boolean;
  /** From 1.38 on, a sandbox has no limit unless all of its containers have one. */
  readonly omitsPartialLimits?: boolean;
  /** The huge page sizes of the host. */
  readonly hugePageSizes?: readonly number[];
  /**
   * Returns the container's swap limit, or undefined if the kernel cannot limit swap or uses cgroup v1. With v1,
   * runtimes apply the memory limit to memory and swap combined.
   */
  readonly swapBytes?: (pod: Pod, container: Container) => number | undefined;
  /** Returns the container's Memory QoS settings by cgroup file. Absent if Memory QoS is not enforced. */
  readonly memoryQos?: ((pod: Pod, container: Container, amounts: ContainerAmounts) => object) | undefined;
}

export type QuotaRules = Pick<
  ResourceRules,
  'cpuQuota' | 'cpuLimitMilliMax' | 'hasExclusiveCpus' | 'omitsPartialLimits'
>;

export function boundedQuotaUs(milli: number, { cpuLimitMilliMax = Infinity }: QuotaRules): number {
  return cpuQuotaUs(Math.min(milli, cpuLimitMilliMax));
}

/** Whether the pod's cgroup gets a CPU quota. It would also throttle a container that has none. */
export function hasPodQuota(pod: Pod, { cpuQuota, hasExclusiveCpus }: QuotaRules): boolean {
  return cpuQuota && !allContainers(pod).some((container) => hasExclusiveCpus?.(pod, container) === true);
}

/** Returns the resource name for a huge page size, such as hugepages-2Mi. */
export function hugePagesName(pageBytes: number): string {
  return `hugepages-${quantityOfInteger(pageBytes, 'BinarySI')}`;
}

/** A container without a limit gets the pod's. Without either, it may use no huge pages. */
function hugePageLimits(
  pod: Pod,
  { name, resources }: Container,
  sizes: readonly number[],
): Pick<LinuxResources, 'hugepage_limits'> {
  if (sizes.length === 0) return {};
  const own = resources?.limits ?? resources?.requests;
  const ofDevices = extraResources(pod, name)?.limits;
  const limitBytes = (resource: string): number => {
    const ofPod = pod.spec.resources?.limits?.[resource];
    if (own?.[resource] === undefined && ofPod !== undefined) return Number(quantityToInteger(ofPod));
    return Number(quantityToInteger(own?.[resource] ?? '0') + quantityToInteger(ofDevices?.[resource] ?? '0'));
  };
  return {
    hugepage_limits: sizes.map((bytes) => ({
      page_size:
        bytes >= 2 ** 30 ? `${bytes / 2 ** 30}GB` : bytes >= 2 ** 20 ? `${bytes / 2 ** 20}MB` : `${bytes / 1024}KB`,
      limit: limitBytes(hugePagesName(bytes)),
    })),
  };
}

/**
 * Returns the totals of the pod's containers, and its overhead. Runtimes size a virtual machine with them, and pass them
 * to NRI plugins.
 */
export function sandboxResources(
  pod: Pod,
  rules: QuotaRules,
): { readonly resources: LinuxResources; readonly overhead?: LinuxResources } {
  const amounts = (requests: ResourceList, limits: ResourceList): LinuxResources => ({
    cpu_shares: cpuShares(milliCpu(requests?.['cpu'] === undefined ? limits : requests)),
    ...(rules.cpuQuota && { cpu_period: cpuPeriodUs, cpu_quota: cpuQuotaUs(milliCpu(limits)) }),
    memory_limit_in_bytes: memoryBytes(limits),
  });
  const { overhead } = pod.spec;
  const limits = Object.entries(podLimits(pod, { excludeOverhead: true })).filter(
    ([name]) => rules.omitsPartialLimits !== true || ((name === 'cpu' || name === 'memory') && isLimited(pod, name)),
  );
  return {
    resources: {
      ...amounts(podRequests(pod, { excludeOverhead: true }), Object.fromEntries(limits)),
      ...(rules.cpuQuota && !hasPodQuota(pod, rules) && { cpu_quota: noQuota }),
    },
    ...(overhead !== undefined && { overhead: amounts(overhead, overhead) }),
  };
}

/** Adds the resources that come with the container's devices. They raise only a limit that the container sets. */
function withDeviceAmounts(amounts: ContainerAmounts, pod: Pod, { name, resources }: Container): ContainerAmounts {
  const extra = extraResources(pod, name);
  if (extra === undefined) return amounts;
  return {
    cpuRequestMilli: amounts.cpuRequestMilli + milliCpu(extra.requests),
    cpuLimitMilli: amounts.cpuLimitMilli + (hasLimit(resources, 'cpu') ? milliCpu(extra.limits) : 0),
    memoryRequestBytes: amounts.memoryRequestBytes + memoryBytes(extra.requests),
    memoryLimitBytes: amounts.memoryLimitBytes + (hasLimit(resources, 'memory') ? memoryBytes(extra.limits) : 0),
  };
}

/** Returns the CRI resources of one container. */
export function containerResources(
  pod: Pod,
  container: Container,
  rules: ResourceRules,
  ownAmounts = containerAmounts(container.resources, pod.spec.resources),
): LinuxResources {
  const amounts = withDeviceAmounts(ownAmounts, pod, container);
  const quotaUs =
    rules.hasExclusiveCpus?.(pod, container) === true ? noQuota : boundedQuotaUs(amounts.cpuLimitMilli, rules);
  const swapBytes = rules.swapBytes?.(pod, container);
  const unified = {
    ...(rules.oomGroup ? { 'memory.oom.group': '1' } : {}),
    ...(swapBytes === undefined ? {} : { 'memory.swap.max': String(swapBytes) }),
    ...rules.memoryQos?.(pod, container, amounts),
  };
  return {
    cpu_period: cpuPeriodUs,
    cpu_quota: rules.cpuQuota ? quotaUs : 0,
    // An explicit request of 0 counts. The limit is used only if there is no request.
    cpu_shares: cpuShares(
      container.resources?.requests?.['cpu'] === undefined
        ? amounts.cpuRequestMilli || amounts.cpuLimitMilli
        : amounts.cpuRequestMilli,
    ),
    memory_limit_in_bytes: amounts.memoryLimitBytes,
    oom_score_adj: oomScoreAdj(pod, container, rules.memoryCapacityBytes),
    ...hugePageLimits(pod, container, rules.hugePageSizes ?? []),
    ...(Object.keys(unified).length === 0 ? {} : { unified }),
  };
}
