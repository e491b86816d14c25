/**
 * DeviceTaintRules: taints that an administrator adds to devices, in addition to those that drivers publish in
 * ResourceSlices.
 */
import type { DeviceTaint, ResourceSlice } from '../../generated/types/resource-v1.ts';
import type { DeviceTaintRule } from '../../generated/types/resource-v1beta2.ts';

export interface DeviceName {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
}

export const deviceId = ({ driver, pool, device }: DeviceName): string => `${driver}/${pool}/${device}`;

/** Reports whether the rule applies to the device. An empty selector matches all devices, a missing one none. */
export function selectsDeviceName(
  { spec: { deviceSelector } }: DeviceTaintRule,
  { driver, pool, device }: DeviceName,
): boolean {
  return (
    deviceSelector !== undefined &&
    (deviceSelector.driver ?? driver) === driver &&
    (deviceSelector.pool ?? pool) === pool &&
    (deviceSelector.device ?? device) === device
  );
}

/** Returns the slices as if their drivers had published the taints of the rules. */
export function withRuleTaints(
  slices: readonly ResourceSlice[],
  rules: readonly DeviceTaintRule[],
): readonly ResourceSlice[] {
  if (rules.length === 0) return slices;
  return slices.map((slice) => {
    const { driver, pool, devices = [] } = slice.spec;
    const tainted = devices.map((device) => {
      const added = rules
        .filter((rule) => selectsDeviceName(rule, { driver, pool: pool.name, device: device.name }))
        .map(({ spec }): DeviceTaint => spec.taint);
      return added.length === 0 ? device : { ...device, taints: [...(device.taints ?? []), ...added] };
    });
    return { ...slice, spec: { ...slice.spec, devices: tainted } };
  });
}
