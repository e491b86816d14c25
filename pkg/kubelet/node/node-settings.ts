import type { Features } from '../../api/features/features.ts';
import { quantityToInteger, quantityToMilli } from '../../api/quantity.ts';
import type { Threshold } from './thresholds.ts';

/** The settings that affect the Node object. */
export interface NodeSettings {
  readonly features: Features;
  readonly port: number;
  /** Defaults to true. */
  readonly cgroupsPerQos?: boolean;
  readonly maxPods: number;
  readonly podsPerCore: number;
  readonly nodeStatusMaxImages: number;
  readonly nodeStatusUpdateMs: number;
  readonly nodeStatusReportMs: number;
  readonly systemReserved: Readonly<Record<string, string>>;
  readonly kubeReserved: Readonly<Record<string, string>>;
  readonly hardThresholds: readonly Threshold[];
}

/** Sums the reservations of one resource in whole units (milli for cpu), for allocatable. */
export function reserved(
  resource: 'cpu' | 'memory' | 'ephemeral-storage',
  ...lists: readonly Readonly<Record<string, string>>[]
): number {
  return lists.reduce((sum, list) => {
    const text = list[resource];
    return text === undefined
      ? sum
      : sum + Number(resource === 'cpu' ? quantityToMilli(text) : quantityToInteger(text));
  }, 0);
}
