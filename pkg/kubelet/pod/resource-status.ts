import { quantityOfInteger, quantityOfMilli, quantityToMilli } from '../../api/quantity.ts';
import { podLimits, podRequests, type ResourceList } from '../../api/resources.ts';
import type {
  Container,
  ContainerStatus,
  Pod,
  PodStatus,
  ResourceRequirements,
} from '../../generated/types/core-v1.ts';
import { type PodAmounts, podAmountsOf, withAmounts } from './allocated-resources.ts';
import {
  cpuLimitMinMilli,
  cpuPeriodUs,
  cpuSharesMin,
  isLimited,
  memoryBytes,
  milliCpu,
  milliOfShares,
} from './resources.ts';
import type { RuntimeContainer } from './runtime-state.ts';

/**
 * Returns the amount as written in the spec if the values are equal, so that 0.1 is not reformatted; undefined if there
 * is none.
 */
function cpuText(list: ResourceList, milli: number, leastMilli: number): string | undefined {
  const wanted = milliCpu(list);
  if (milli === wanted || (milli <= leastMilli && wanted <= leastMilli)) return list['cpu'];
  return milli === 0 ? undefined : quantityOfMilli(milli);
}

function memoryText(list: ResourceList, bytes: number): string | undefined {
  if (bytes === memoryBytes(list)) return list['memory'];
  return bytes === 0 ? undefined : quantityOfInteger(bytes, 'BinarySI');
}

/** A limit in the runtime has no fractional bytes, which `0.1Gi` has. */
function memoryLimitText(list: ResourceList, bytes: number): string | undefined {
  const isFractional = quantityToMilli(list['memory'] ?? '0') % 1000n !== 0n;
  return memoryText(isFractional ? {} : list, bytes);
}

/**
 * Returns the list with the actual amounts. They can come from the pod's limits, so they may add names to the list. As
 * upstream does, this leaves a missing list out.
 */
function replaced(
  list: ResourceList | undefined,
  texts: Readonly<Record<string, (list: ResourceList) => string | undefined>>,
): ResourceList | undefined {
  if (list === undefined) return undefined;
  return Object.fromEntries(
    Object.keys({ ...list, ...texts }).flatMap((name) => {
      const held = Object.hasOwn(texts, name) ? texts[name]?.(list) : list[name];
      return held === undefined ? [] : [[name, held]];
    }),
  );
}

function requirements(limits: ResourceList | undefined, requests: ResourceList | undefined): ResourceRequirements {
  return { ...(limits === undefined ? {} : { limits }), ...(requests === undefined ? {} : { requests }) };
}

/**
 * Returns the allocated and the actual resources of one container. The actual ones come from the runtime, or from the
 * last applied values if the runtime does not report them.
 */
export function containerResourceStatus(
  container: Container,
  last: RuntimeContainer | undefined,
  held: ResourceRequirements | undefined,
): Pick<ContainerStatus, 'allocatedResources' | 'resources'> {
  if (last === undefined) return {};
  const { requests, limits } = container.resources ?? {};
  const allocated = requests === undefined ? {} : { allocatedResources: requests };
  if (last.state !== 'CONTAINER_RUNNING') return { ...allocated, resources: requirements(limits, requests) };
  const { cpu_quota: quota = 0, cpu_period: period, cpu_shares: shares = 0 } = last.resources ?? {};
  const applied = held ?? container.resources;
  // A CPU limit has no quota if the container has exclusive CPUs, or if the node does not enforce limits.
  const cpuLimit = quota > 0 ? Math.round((quota * 1000) / (period || cpuPeriodUs)) : milliCpu(applied?.limits);
  const cpuRequest = milliOfShares(shares) || milliCpu(applied?.requests);
  const memoryLimit = Math.max(0, last.resources?.memory_limit_in_bytes ?? 0) || memoryBytes(applied?.limits);
  return {
    ...allocated,
    resources: requirements(
      replaced(limits, {
        cpu: (list) => cpuText(list, cpuLimit, cpuLimitMinMilli),
        memory: (list) => memoryLimitText(list, memoryLimit),
      }),
      replaced(requests, {
        cpu: (list) => cpuText(list, cpuRequest, cpuSharesMin),
        memory: (list) => (held === undefined ? list['memory'] : memoryText(list, memoryBytes(held.requests))),
      }),
    ),
  };
}

/**
 * Returns the allocated and actual resources of the pod, including overhead. While the pod is running, the actual
 * ones are those of its cgroup.
 */
export function podResourceStatus(
  pod: Pod,
  held: PodAmounts,
  phase: PodStatus['phase'],
): Pick<PodStatus, 'allocatedResources' | 'resources'> {
  const allocatedResources = podRequests(pod);
  const present = withAmounts(pod, {
    ...(held.pod === undefined ? {} : { pod: held.pod }),
    containers: { ...podAmountsOf(pod).containers, ...held.containers },
  });
  const [requests, limits] = [podRequests(present), podLimits(present)];
  const some = (list: ResourceList, keep: (name: string) => boolean): ResourceList | undefined => {
    const rows = Object.entries(list).filter(
      ([name]) => phase !== 'Running' || Object.hasOwn(pod.spec.resources?.limits ?? {}, name) || keep(name),
    );
    return rows.length === 0 ? undefined : Object.fromEntries(rows);
  };
  return {
    ...(Object.keys(allocatedResources).length === 0 ? {} : { allocatedResources }),
    resources: requirements(
      some(limits, (name) => (name === 'cpu' || name === 'memory') && isLimited(present, name)),
      some(requests, (name) => name === 'cpu' || name === 'memory'),
    ),
  };
}
