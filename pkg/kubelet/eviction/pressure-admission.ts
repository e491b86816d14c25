import { isCriticalPod } from '../../api/pod.ts';
import { qosClass } from '../../api/resources.ts';
import { findToleration } from '../../api/tolerations.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { PodRejection } from '../pod/admission.ts';
import type { Pressure } from '../node/node-pressure.ts';
import { pressureKinds } from '../node/thresholds.ts';

const conditionNames = { memory: 'MemoryPressure', disk: 'DiskPressure', pid: 'PIDPressure' } as const;

/**
 * Returns why a new pod must not start on a node under pressure. Critical pods may always start. If only memory is
 * short, pods that request some may start, and those that tolerate the taint.
 */
export function pressureRejection(pod: Pod, pressure: Pressure): PodRejection | undefined {
  const held = pressureKinds.filter((kind) => pressure[kind]);
  if (held.length === 0 || isCriticalPod(pod)) return undefined;
  const taint = { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' } as const;
  if (
    held.join() === 'memory' &&
    (qosClass(pod) !== 'BestEffort' || findToleration(pod.spec.tolerations, taint) !== undefined)
  )
    return undefined;
  return {
    reason: 'Evicted',
    message: `The node had condition: [${held.map((kind) => conditionNames[kind]).join(' ')}]. `,
  };
}
