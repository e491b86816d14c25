import { quantityOfInteger, quantityOfMilli, quantityToInteger, quantityToMilli } from '../../api/quantity.ts';
import type { Quantities } from './types.ts';

export const resourceNames = ['cpu', 'memory'] as const;
export type ResourceName = (typeof resourceNames)[number];

/** Integers: millicores and bytes. */
export type Amounts = Readonly<Partial<Record<ResourceName, number>>>;

/** Reads cpu and memory; other resources are not scaled. */
export function amountsOf(quantities: Quantities | undefined): Amounts {
  const cpu = quantities?.['cpu'];
  const memory = quantities?.['memory'];
  return {
    ...(cpu !== undefined && { cpu: Number(quantityToMilli(cpu)) }),
    ...(memory !== undefined && { memory: Number(quantityToInteger(memory)) }),
  };
}

export function quantitiesOf({ cpu, memory }: Amounts): Readonly<Record<string, string>> {
  return {
    ...(cpu !== undefined && { cpu: quantityOfMilli(cpu) }),
    ...(memory !== undefined && { memory: quantityOfInteger(memory) }),
  };
}

export function mapAmounts(amounts: Amounts, change: (amount: number, name: ResourceName) => number): Amounts {
  return Object.fromEntries(
    resourceNames.flatMap((name) => {
      const amount = amounts[name];
      return amount === undefined ? [] : [[name, change(amount, name)]];
    }),
  );
}

/** Returns amount * by / of, rounded down, without intermediate loss of precision. */
export function proportion(amount: number, by: number, of: number): number {
  return Number((BigInt(amount) * BigInt(by)) / BigInt(of));
}
