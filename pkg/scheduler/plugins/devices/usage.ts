import { parseQuantity, type Quantity } from '../../../api/quantity.ts';
import type { ResourceClaim } from '../../../generated/types/resource-v1.ts';
import type { Capacities } from './capacity.ts';
import { deviceId } from '../../../api/devices/device-taints.ts';

/** The devices and capacity that are allocated to claims. */
export interface TakenDevices {
  /** Ids of the devices that belong to one claim. */
  readonly whole: ReadonlySet<string>;
  /** The consumed capacity of each shared device, by its ID. */
  readonly shares: ReadonlyMap<string, Capacities>;
}

/** Admin access consumes no capacity. */
export function deviceUsageOf(claims: readonly ResourceClaim[]): TakenDevices {
  const whole = new Set<string>();
  const shares = new Map<string, Map<string, Quantity>>();
  for (const result of claims.flatMap(({ status }) => status?.allocation?.devices?.results ?? [])) {
    if (result.adminAccess === true) continue;
    const id = deviceId(result);
    if (result.shareID === undefined) {
      whole.add(id);
      continue;
    }
    const taken = shares.get(id) ?? new Map<string, Quantity>();
    shares.set(id, taken);
    for (const [name, text] of Object.entries(result.consumedCapacity ?? {})) {
      const amount = parseQuantity(text);
      taken.set(name, { ...amount, nano: amount.nano + (taken.get(name)?.nano ?? 0n) });
    }
  }
  return { whole, shares };
}
