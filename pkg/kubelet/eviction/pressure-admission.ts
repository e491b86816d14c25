import { isCriticalPod } from '../../api/pod.ts';
import { qosClass } from '../../api/resources.ts';
import { findToleration } from '../../api/tolerations.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { PodRejection } from '../pod/admission.ts';
import type { Pressure } from '../node/node-pressure.ts';
import { pressureKinds } from '../node/thresholds.ts';

const conditionNames = { memory: 'MemoryPressure', disk: 'DiskPressure', pid: 'PIDPressure' } as const;

/**
 * Returns why a new pod is rejected under node pressure. Critical pods are always admitted. Under memory pressure
 * alone, pods that request memory or tolerate the taint are also admitted.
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
