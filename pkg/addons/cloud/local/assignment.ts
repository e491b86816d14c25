/** The candidate nodes for one address. */
export interface AddressNeed {
  readonly address: string;
  /** The node that currently announces the addresses. */
  readonly current: string | undefined;
  /** Nodes that can serve the address's Service, in any order. */
  readonly usable: readonly string[];
}

/**
 * Assigns each address to a node: the current one if it is still usable, otherwise the one with the fewest addresses.
 * An address that no node can serve stays where it is.
 */
export function assignAddresses(needs: readonly AddressNeed[]): ReadonlyMap<string, string> {
  const result = new Map<string, string>();
  const load = new Map<string, number>();
  const give = (address: string, node: string): void => {
    result.set(address, node);
    load.set(node, (load.get(node) ?? 0) + 1);
  };
  const homeless = needs.filter(({ address, current, usable }) => {
    if (current === undefined || (usable.length > 0 && !usable.includes(current))) return true;
    give(address, current);
    return false;
  });
  for (const { address, usable } of homeless) {
    const [node] = [...usable].sort((a, b) => (load.get(a) ?? 0) - (load.get(b) ?? 0) || (a < b ? -1 : 1));
    if (node !== undefined) give(address, node);
  }
  return result;
}
