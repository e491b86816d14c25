import { splitQualifiedName } from '../../../api/devices/device-selection.ts';
import { formatQuantity, parseQuantity, type Quantity } from '../../../api/quantity.ts';
import type { CapacityRequestPolicy, Device, DeviceCapacity } from '../../../generated/types/resource-v1.ts';

/** Amounts of a device's capacities, by name. */
export type Capacities = ReadonlyMap<string, Quantity>;

/**
 * Returns how much of each capacity a request consumes, or undefined if the device lacks a capacity or cannot provide
 * the amount. The request policy of a shared device rounds up:
 *
 *   memory: 40Gi, no policy                                          not requested: 40Gi   3Gi: 3Gi
 *   memory: 40Gi, default 1Gi, range from 1Gi to 8Gi in steps of 2Gi not requested: 1Gi    2Gi: 3Gi    9Gi: none
 *   memory: 40Gi, default 1Gi, values 1Gi and 4Gi                    not requested: 1Gi    2Gi: 4Gi    5Gi: none
 */
export function consumption(
  capacity: Device['capacity'] = {},
  requests: Readonly<Record<string, string | number>> = {},
): Capacities | undefined {
  if (Object.keys(requests).some((name) => capacity[name] === undefined)) return undefined;
  const amounts = new Map<string, Quantity>();
  for (const [name, offered] of Object.entries(capacity)) {
    const amount = amountOf(offered, requests[name]);
    if (amount === undefined || amount.nano > parseQuantity(offered.value).nano) return undefined;
    amounts.set(name, amount);
  }
  return amounts;
}

/** Renames the requested capacities as the device names them. A name without a domain is in that of the driver. */
export function withDeviceNames<Amount>(
  requests: Readonly<Record<string, Amount>>,
  { capacity = {} }: Device,
  driver: string,
): Readonly<Record<string, Amount>> {
  const qualified = (name: string): string => splitQualifiedName(name, driver).join('/');
  const names = new Map(Object.keys(capacity).map((name) => [qualified(name), name]));
  return Object.fromEntries(
    Object.entries(requests).map(([name, amount]) => [names.get(qualified(name)) ?? name, amount]),
  );
}

function amountOf(
  { value, requestPolicy }: DeviceCapacity,
  request: string | number | undefined,
): Quantity | undefined {
  if (request === undefined) return parseQuantity(requestPolicy?.default ?? value);
  const wanted = parseQuantity(request);
  return requestPolicy === undefined ? wanted : roundedUp(wanted, requestPolicy);
}

function roundedUp(
  wanted: Quantity,
  { default: preset, validRange, validValues }: CapacityRequestPolicy,
): Quantity | undefined {
  if (preset !== undefined && parseQuantity(preset).nano === wanted.nano) return wanted;
  if (validRange === undefined) {
    const values = (validValues ?? []).map(parseQuantity);
    return values.length === 0 ? wanted : values.find(({ nano }) => nano >= wanted.nano);
  }
  const min = parseQuantity(validRange.min);
  let amount = wanted.nano < min.nano ? min : wanted;
  if (validRange.step !== undefined && amount !== min) {
    const step = parseQuantity(validRange.step).nano;
    const steps = (amount.nano - min.nano + step - 1n) / step;
    amount = { nano: min.nano + steps * step, format: 'BinarySI' };
  }
  return validRange.max !== undefined && amount.nano > parseQuantity(validRange.max).nano ? undefined : amount;
}

/** Whether a device has enough remaining capacity for these amounts. */
export function hasRoom({ capacity = {} }: Device, amounts: Capacities, taken: Iterable<Capacities>): boolean {
  const others = [...taken];
  return [...amounts].every(([name, { nano }]) => {
    const used = others.reduce((sum, each) => sum + (each.get(name)?.nano ?? 0n), nano);
    return used <= parseQuantity(capacity[name]?.value ?? 0).nano;
  });
}

/** Formats amounts as API quantities. */
export function capacityQuantities(amounts: Capacities): Readonly<Record<string, string>> {
  return Object.fromEntries([...amounts].map(([name, amount]) => [name, formatQuantity(amount)]));
}
