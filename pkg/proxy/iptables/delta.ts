import type { IptablesTable } from '../../base/iptables/iptables.ts';
import { isServiceChain } from './chain-names.ts';
import type { Chains, RuleSet } from './chains.ts';

export const nothingApplied: RuleSet = { nat: new Map(), filter: new Map(), ruleCounts: { nat: 0, filter: 0 } };

/** Changes to a table in addition to its rules. */
export interface Extras {
  /** Unknown chains found in the kernel. */
  readonly leftovers?: readonly string[];
  /** Chains that must exist, without rules. */
  readonly empty?: readonly string[];
  /** Lines that insert rules into chains that we do not own. */
  readonly insertions?: readonly string[];
}

/**
 * Adds the input for `iptables-restore --noflush` that changes `applied` to `wanted`, or nothing if they are equal.
 * Declaring a chain flushes it, so only changed chains are included. They are written in reverse alphabetical order,
 * because both backends insert each chain into a sorted list with a linear search. With 5,000 Services this reduces
 * iptables-nft-restore from 16 s to 4 s, and iptables-legacy-restore by a quarter.
 */
function addTable(
  text: string[],
  table: IptablesTable,
  applied: Chains,
  wanted: Chains,
  { leftovers = [], empty = [], insertions = [] }: Extras = {},
): void {
  const changed = [...wanted.keys()].filter((name) => applied.get(name) !== wanted.get(name));
  const present = [...applied.keys(), ...leftovers];
  const gone = new Set(present.filter((name) => !wanted.has(name) && isServiceChain(name)));
  if (changed.length + gone.size + empty.length + insertions.length === 0) return;
  changed.sort().reverse();
  text.push(`*${table}\n`);
  for (const names of [changed, gone, empty]) for (const name of names) text.push(`:${name} - [0:0]\n`);
  for (const name of changed) text.push(wanted.get(name) ?? '');
  for (const line of insertions) text.push(`${line}\n`);
  for (const name of gone) text.push(`-X ${name}\n`);
  text.push('COMMIT\n');
}

const noChains: Chains = new Map();

/**
 * Returns undefined if there are no changes. The nat table comes first, so that an address is rejected only once it is
 * no longer served.
 */
export function ruleDelta(
  applied: RuleSet,
  wanted: RuleSet,
  extras: Partial<Readonly<Record<IptablesTable, Extras>>> = {},
): string | undefined {
  const text: string[] = [];
  addTable(text, 'nat', applied.nat, wanted.nat, extras.nat);
  addTable(text, 'filter', applied.filter, wanted.filter, extras.filter);
  addTable(text, 'mangle', noChains, noChains, extras.mangle);
  return text.length === 0 ? undefined : text.join('');
}
