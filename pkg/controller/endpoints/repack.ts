import type { EndpointAddress, EndpointPort, EndpointSubset } from '../../generated/types/core-v1.ts';
import { must } from '../../base/assert.ts';

export interface Row {
  readonly address: EndpointAddress;
  readonly ready: boolean;
  readonly ports: readonly EndpointPort[];
}

/** Returns the subsets that the controller would write for the same addresses and ports. */
export function repackSubsets(subsets: readonly EndpointSubset[]): readonly EndpointSubset[] {
  const rows = new Map<string, Row>();
  for (const { addresses = [], notReadyAddresses = [], ports = [] } of subsets) {
    const listed = [
      ...addresses.map((address) => ({ address, ready: true })),
      ...notReadyAddresses.map((address) => ({ address, ready: false })),
    ];
    for (const { address, ready } of listed) {
      const key = `${address.ip} ${address.targetRef?.uid} ${ready}`;
      const known = rows.get(key) ?? { address, ready, ports: [] };
      const newPorts = ports.filter((port) => !known.ports.some((other) => portKey(other) === portKey(port)));
      rows.set(key, { ...known, ports: [...known.ports, ...newPorts] });
    }
  }
  return groupByAddresses([...rows.values()]);
}

/** Returns one subset for each set of addresses, with all the ports that exactly those addresses serve. */
export function groupByAddresses(rows: readonly Row[]): readonly EndpointSubset[] {
  const sorted = rows.toSorted((a, b) => compareText(a.address.ip, b.address.ip));
  const served = sorted.flatMap((row, index) => row.ports.map((port) => ({ port, row, index })));
  const byPort = [...Map.groupBy(served, ({ port }) => portKey(port))].sort(([a], [b]) => compareText(a, b));
  const byAddresses = Map.groupBy(
    byPort.map(([, servers]) => servers),
    (servers) => servers.map(({ index }) => index).join(),
  );
  const subsets = [...byAddresses.values()].map((group) => ({
    ...addressesOf(must(group[0], 'a group has a port').map(({ row }) => row)),
    ports: group.map(([first]) => must(first, 'a port has a server').port),
  }));
  // A headless Service needs no ports.
  const portless = sorted.filter(({ ports }) => ports.length === 0);
  return portless.length === 0 ? subsets : [...subsets, addressesOf(portless)];
}

function addressesOf(rows: readonly Row[]): EndpointSubset {
  const addresses = rows.filter((row) => row.ready).map((row) => row.address);
  const notReadyAddresses = rows.filter((row) => !row.ready).map((row) => row.address);
  return {
    ...(addresses.length === 0 ? {} : { addresses }),
    ...(notReadyAddresses.length === 0 ? {} : { notReadyAddresses }),
  };
}

function compareText(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}

function portKey({ protocol = 'TCP', port, name = '' }: EndpointPort): string {
  return `${protocol} ${String(port).padStart(5, '0')} ${name}`;
}
