/** Memory QoS: the cgroup v2 settings that protect requested memory and throttle usage below the limit. */
import { qosClass } from '../../api/resources.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { type ContainerAmounts, memoryBytes, podResources } from './resources.ts';

export interface MemoryQos {
  /** Where throttling starts between the request (0) and the limit (1). Undefined: no throttling. */
  readonly throttlingFactor: number | undefined;
  /** Whether requests are protected: with `memory.min` in Guaranteed pods, and with `memory.low` in others. */
  readonly isTiered: boolean;
}

export interface MemoryQosRules extends MemoryQos {
  /** Stands in for the limit of a container that has none. */
  readonly allocatableBytes: number;
  /** Rounds down to whole pages. */
  readonly wholePages: (bytes: number) => number;
}

export interface MemoryProtection {
  readonly memoryMinBytes: number;
  readonly memoryLowBytes: number;
}

export function memoryProtection(pod: Pod, requestBytes: number): MemoryProtection {
  return qosClass(pod) === 'Guaranteed'
    ? { memoryMinBytes: requestBytes, memoryLowBytes: 0 }
    : { memoryMinBytes: 0, memoryLowBytes: requestBytes };
}

/** Returns 0 if no value lies between the request and the limit. */
function highBytes(requestBytes: number, limitBytes: number, rules: MemoryQosRules): number {
  const high = rules.wholePages(Math.floor(requestBytes + (limitBytes - requestBytes) * (rules.throttlingFactor ?? 0)));
  return high > requestBytes ? high : 0;
}

/** Returns the `memory.high` of a pod with pod-level resources, or 0 for none. Other pods have no such setting. */
export function podMemoryHighBytes(pod: Pod, rules: MemoryQosRules): number | undefined {
  const { requests, limits } = pod.spec.resources ?? {};
  if (rules.throttlingFactor === undefined || Object.keys({ ...requests, ...limits }).length === 0) return undefined;
  const amounts = podResources(pod);
  return highBytes(amounts.memoryBytes, amounts.memoryLimitBytes ?? 0, rules);
}

/** Returns the values of a container's cgroup files. Default values are included, so that a resize resets them. */
export function containerMemoryQos(
  pod: Pod,
  container: Container,
  { memoryRequestBytes, memoryLimitBytes }: ContainerAmounts,
  rules: MemoryQosRules,
): Readonly<Record<string, string>> {
  const files: Record<string, string> = {};
  if (rules.isTiered) {
    const { memoryMinBytes, memoryLowBytes } = memoryProtection(pod, memoryRequestBytes);
    files['memory.min'] = String(memoryMinBytes);
    files['memory.low'] = String(memoryLowBytes);
  }
  if (rules.throttlingFactor === undefined) return files;
  // The pod's cgroup throttles the containers that share its limit.
  const sharesLimit = memoryLimitBytes > 0 && memoryBytes(container.resources?.limits) === 0;
  const high = sharesLimit ? 0 : highBytes(memoryRequestBytes, memoryLimitBytes || rules.allocatableBytes, rules);
  return { ...files, 'memory.high': high === 0 ? 'max' : String(high) };
}
