import type { Condition } from '../../generated/types/meta-v1.ts';
import type { DeviceTaintRule } from '../../generated/types/resource-v1beta2.ts';

export const evictionInProgress = 'EvictionInProgress';

/** The impact of a rule, or its hypothetical impact with the effect NoExecute. */
export interface RuleEffects {
  readonly offeredDevices: number;
  readonly allocatedDevices: number;
  /** The namespaces of the pods that are still to be evicted, one for each pod. */
  readonly pending: readonly string[];
  /** Pods that were evicted since this process started. */
  readonly evicted: number;
}

const count = (number: number, one: string, many: string): string => `${number} ${number === 1 ? one : many}`;

/** Returns the condition that reports a rule's eviction progress, without a transition time. */
export function ruleCondition(
  { metadata, spec: { taint } }: DeviceTaintRule,
  { offeredDevices, allocatedDevices, pending, evicted }: RuleEffects,
): Omit<Condition, 'lastTransitionTime'> {
  const namespaces = count(new Set(pending).size, 'namespace', 'different namespaces');
  const texts: string[] = [];
  let reason = 'OtherEffect';
  if (taint.effect === 'NoExecute') {
    reason = pending.length > 0 ? 'PodsPendingEviction' : evicted > 0 ? 'Completed' : 'NotStarted';
    if (pending.length > 0)
      texts.push(`${count(pending.length, 'pod needs', 'pods need')} to be evicted in ${namespaces}.`);
  } else if (taint.effect === 'None') {
    reason = 'NoEffect';
    texts.push(
      `${count(offeredDevices, 'published device', 'published devices')} selected.`,
      `${count(allocatedDevices, 'allocated device', 'allocated devices')} selected.`,
      `${count(pending.length, 'pod', 'pods')} would be evicted in ${namespaces} if the effect was NoExecute.`,
      'This information will not be updated again. Recreate the DeviceTaintRule to trigger an update.',
    );
  } else texts.push('Eviction only happens for the NoExecute effect.');
  if (evicted > 0) texts.push(`${count(evicted, 'pod', 'pods')} evicted since starting the controller.`);
  return {
    type: evictionInProgress,
    status: reason === 'PodsPendingEviction' ? 'True' : 'False',
    reason,
    message: texts.join(' '),
    observedGeneration: metadata.generation,
  };
}
