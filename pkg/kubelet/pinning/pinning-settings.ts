import { errorMessage } from '../../base/errors.ts';
import type { JsonValue } from '../../base/json.ts';
import { invalidField } from '../contracts/kubelet-error.ts';
import type { FixedResources } from '../pod/resize-verdict.ts';
import { type AlignmentOptions, alignmentOptions } from './alignment-options.ts';
import type { AlignmentPolicy } from './alignment.ts';
import { type CpuList, parseCpuList } from './cpu-list.ts';
import { type CpuOptions, cpuOptions } from './cpu-options.ts';
import type { CpuPolicy } from './cpu-state.ts';
import { type MemoryReservation, memoryReservation } from './memory-reservation.ts';
import type { MemoryPolicy } from './memory-state.ts';

export interface PinningSettings {
  readonly cpuPolicy: CpuPolicy;
  readonly cpuOptions: CpuOptions;
  /** The interval at which container cpusets are reconciled. */
  readonly reconcileMs: number;
  /** The CPUs reserved for the system. If empty, enough are chosen to cover the reserved amount. */
  readonly reservedCpus: CpuList;
  readonly memoryPolicy: MemoryPolicy;
  readonly reservedMemory: MemoryReservation;
  readonly alignment: AlignmentPolicy;
  readonly alignmentOptions: AlignmentOptions;
  /** Whether the topology manager scope is pod rather than container. */
  readonly alignPods: boolean;
}

/** The KubeletConfiguration fields of the CPU, memory and topology managers. */
export interface PinningFields {
  readonly cpuManagerPolicy: string;
  readonly cpuManagerPolicyOptions: Readonly<Record<string, string>>;
  readonly cpuManagerReconcilePeriodMs: number;
  readonly reservedSystemCPUs: string;
  readonly memoryManagerPolicy: string;
  readonly reservedMemory: readonly JsonValue[];
  readonly topologyManagerPolicy: string;
  readonly topologyManagerPolicyOptions: Readonly<Record<string, string>>;
  readonly topologyManagerScope: string;
}

const alignmentPolicies: readonly AlignmentPolicy[] = ['none', 'best-effort', 'restricted', 'single-numa-node'];

/** Returns the resources that a Guaranteed pod cannot resize under these settings, with the reasons. */
export function fixedResources({ cpuPolicy, memoryPolicy }: PinningSettings): FixedResources {
  const message = (policy: string): string => `Resize is infeasible for Guaranteed Pods alongside ${policy}`;
  return {
    ...(cpuPolicy === 'static' ? { cpu: message('CPU Manager policy "static"') } : {}),
    ...(memoryPolicy === 'Static' ? { memory: message('Memory Manager policy "Static"') } : {}),
  };
}

function checked<T>(field: string, read: () => T): T {
  try {
    return read();
  } catch (err) {
    throw invalidField(field, errorMessage(err));
  }
}

export function pinningSettings(fields: PinningFields): PinningSettings {
  const { cpuManagerPolicy: policy, cpuManagerPolicyOptions: options } = fields;
  const cpuPolicy = policy === 'static' ? policy : 'none';
  const alignment = alignmentPolicies.find((name) => name === fields.topologyManagerPolicy) ?? 'none';
  for (const [field, chosen, given] of [
    ['cpuManagerPolicyOptions', cpuPolicy, options],
    ['topologyManagerPolicyOptions', alignment, fields.topologyManagerPolicyOptions],
  ] as const)
    if (chosen === 'none' && Object.keys(given).length > 0) throw invalidField(field, 'the policy none has no options');
  return {
    cpuPolicy,
    cpuOptions: checked('cpuManagerPolicyOptions', () => cpuOptions(options)),
    reconcileMs: fields.cpuManagerReconcilePeriodMs,
    memoryPolicy: fields.memoryManagerPolicy === 'Static' ? 'Static' : 'None',
    reservedMemory: checked('reservedMemory', () => memoryReservation(fields.reservedMemory)),
    alignment,
    alignmentOptions: checked('topologyManagerPolicyOptions', () =>
      alignmentOptions(fields.topologyManagerPolicyOptions),
    ),
    alignPods: fields.topologyManagerScope === 'pod',
    reservedCpus: checked('reservedSystemCPUs', () => parseCpuList(fields.reservedSystemCPUs)),
  };
}
