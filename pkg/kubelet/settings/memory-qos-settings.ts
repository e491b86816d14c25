import type { Features } from '../../api/features/features.ts';
import { invalidField } from '../contracts/kubelet-error.ts';
import type { MemoryQos } from '../pod/memory-qos.ts';

/** Validates `memoryThrottlingFactor` and `memoryReservationPolicy`. Returns undefined if MemoryQoS is disabled. */
export function memoryQosSettings(
  throttlingFactor: number | undefined,
  policy: string,
  features: Features,
): MemoryQos | undefined {
  const isTiered = policy === 'TieredReservation';
  if (!isTiered && policy !== 'None' && policy !== '')
    throw invalidField('memoryReservationPolicy', `${JSON.stringify(policy)} must be "None" or "TieredReservation"`);
  if (!features.enabled('MemoryQoS')) {
    if (!isTiered) return undefined;
    throw invalidField('memoryReservationPolicy', `"${policy}" requires MemoryQoS feature gate to be enabled`);
  }
  if (throttlingFactor !== undefined && (throttlingFactor <= 0 || throttlingFactor > 1))
    throw invalidField(
      'memoryThrottlingFactor',
      `${throttlingFactor} must be greater than 0 and less than or equal to 1.0`,
    );
  return { throttlingFactor, isTiered };
}
