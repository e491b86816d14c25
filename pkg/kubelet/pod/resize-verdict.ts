import type { Features } from '../../api/features/features.ts';
import { podAmountsOf, resizedVolumes } from './allocated-resources.ts';
import { milliCpu, memoryBytes, podResources } from './resources.ts';
import { swapRejection } from './swap.ts';
import { qosClass } from '../../api/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

export interface ResizeRejection {
  /** Deferred: possible later. Infeasible: never possible on this node. */
  readonly reason: 'Deferred' | 'Infeasible';
  readonly message: string;
}

export interface ResizeRequest {
  readonly wanted: Pod;
  readonly granted: Pod;
  /** The time of the request; undefined for a new one. */
  readonly waitingSince: string | undefined;
}

/** The reasons why Guaranteed pods cannot resize a resource: exclusive assignments cannot be changed. */
export type FixedResources = Readonly<Partial<Record<'cpu' | 'memory', string>>>;

/** The resize restrictions of this node. */
export interface ResizeRules {
  readonly fixed?: FixedResources;
  /** Whether containers can have swap. */
  readonly limitedSwap?: boolean;
  /** Why volumes in memory cannot be resized. */
  readonly fixedVolumes?: string | undefined;
}

export function fixedVolumesReason(features: Features, cgroupVersion: 1 | 2): string | undefined {
  if (!features.enabled('InPlacePodVerticalScalingMemoryBackedVolumes')) {
    return 'Memory-backed emptyDir volume resize is disabled';
  }
  return cgroupVersion === 1 ? 'Memory-backed emptyDir volume resize is not supported on cgroups v1' : undefined;
}

function fixedRefusal({ wanted, granted }: ResizeRequest, fixed: FixedResources): ResizeRejection | undefined {
  if (qosClass(wanted) !== 'Guaranteed') return undefined;
  const requests = (pod: Pod, amount: typeof milliCpu): string =>
    [...(pod.spec.initContainers ?? []), ...pod.spec.containers]
      .map(({ resources }) => amount(resources?.requests))
      .join();
  const changes = { cpu: milliCpu, memory: memoryBytes };
  const [message] = (['cpu', 'memory'] as const).flatMap((name) =>
    requests(wanted, changes[name]) === requests(granted, changes[name]) ? [] : (fixed[name] ?? []),
  );
  return message === undefined ? undefined : { reason: 'Infeasible', message };
}

/** Checks whether the resize fits on this node, and returns undefined if it does. Only increases are checked. */
export function checkResize(
  request: ResizeRequest,
  others: readonly Pod[],
  allocatable: Readonly<Record<string, string>>,
  { fixed = {}, limitedSwap = false, fixedVolumes }: ResizeRules = {},
): ResizeRejection | undefined {
  const { wanted, granted } = request;
  const swapMessage = limitedSwap ? swapRejection(wanted, granted) : undefined;
  if (swapMessage !== undefined) return { reason: 'Infeasible', message: swapMessage };
  if (fixedVolumes !== undefined && resizedVolumes(podAmountsOf(wanted), podAmountsOf(granted)).length > 0) {
    return { reason: 'Infeasible', message: fixedVolumes };
  }
  const rejection = fixedRefusal(request, fixed);
  if (rejection !== undefined) return rejection;
  const [next, now, used] = [podResources(wanted), podResources(granted), others.map(podResources)];
  const rows = [
    {
      name: 'memory',
      wanted: next.memoryBytes,
      grows: next.memoryBytes > now.memoryBytes,
      used: used.reduce((sum, each) => sum + each.memoryBytes, 0),
      capacity: memoryBytes(allocatable),
    },
    {
      name: 'cpu',
      wanted: next.cpuMilli,
      grows: next.cpuMilli > now.cpuMilli,
      used: used.reduce((sum, each) => sum + each.cpuMilli, 0),
      capacity: milliCpu(allocatable),
    },
  ].filter(({ grows }) => grows);
  const never = rows.find((row) => row.wanted > row.capacity);
  if (never !== undefined)
    return {
      reason: 'Infeasible',
      message: `Node didn't have enough capacity: ${never.name}, requested: ${never.wanted}, capacity: ${never.capacity}`,
    };
  const full = rows.findLast((row) => row.used + row.wanted > row.capacity);
  if (full !== undefined)
    return {
      reason: 'Deferred',
      message: `Node didn't have enough resource: ${full.name}, requested: ${full.wanted}, used: ${full.used}, capacity: ${full.capacity}`,
    };
  return undefined;
}

function grows({ wanted, granted }: ResizeRequest): boolean {
  const [next, now] = [podResources(wanted), podResources(granted)];
  return next.cpuMilli > now.cpuMilli || next.memoryBytes > now.memoryBytes;
}

/**
 * Sorts resizes by priority: first those that release resources, then by pod priority, Guaranteed pods before others,
 * then by waiting time.
 */
export function byResizePriority(left: ResizeRequest, right: ResizeRequest): number {
  const rank = (request: ResizeRequest): readonly number[] => [
    grows(request) ? 1 : 0,
    -(request.wanted.spec.priority ?? 0),
    qosClass(request.wanted) === 'Guaranteed' ? 0 : 1,
    request.waitingSince === undefined ? Infinity : Date.parse(request.waitingSince),
  ];
  const [a, b] = [rank(left), rank(right)];
  const at = a.findIndex((value, index) => value !== b[index]);
  return at < 0 ? 0 : (a[at] as number) < (b[at] as number) ? -1 : 1;
}
