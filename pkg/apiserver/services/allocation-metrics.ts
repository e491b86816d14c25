import { Counter } from '../../base/metrics/instruments.ts';
import type { Registry } from '../../base/metrics/registry.ts';

export type AllocationScope = 'static' | 'dynamic';

/** Counts allocations and repairs. The metrics have upstream's names. */
export interface AllocationMetrics {
  addressTaken(cidr: string, scope: AllocationScope): void;
  addressFailed(cidr: string, scope: AllocationScope): void;
  addressCounts(cidr: string, allocated: number, available: number): void;
  portTaken(scope: AllocationScope): void;
  portFailed(scope: AllocationScope): void;
  portCounts(allocated: number, available: number): void;
  addressRepaired(kind: AddressProblem): void;
  portRepaired(kind: PortProblem): void;
  repairFailed(): void;
}

export type AddressProblem = 'invalid' | 'outOfRange' | 'repair' | 'duplicate' | 'leak' | 'unknown';
export type PortProblem = 'outOfRange' | 'repair' | 'duplicate' | 'leak' | 'full';

const nothing = (): void => undefined;

export const noMetrics: AllocationMetrics = {
  addressTaken: nothing,
  addressFailed: nothing,
  addressCounts: nothing,
  portTaken: nothing,
  portFailed: nothing,
  portCounts: nothing,
  addressRepaired: nothing,
  portRepaired: nothing,
  repairFailed: nothing,
};

export function allocationMetrics(registry: Registry): AllocationMetrics {
  const addresses = 'kube_apiserver_clusterip_allocator';
  const ports = 'kube_apiserver_nodeport_allocator';
  const taken = new Counter(`${addresses}_allocation_total`, 'Cluster addresses that were allocated.', [
    'cidr',
    'scope',
  ]);
  const failed = new Counter(`${addresses}_allocation_errors_total`, 'Cluster addresses that could not be allocated.', [
    'cidr',
    'scope',
  ]);
  const allocated = new Counter(
    `${addresses}_allocated_ips`,
    'Cluster addresses in use, as of the last check.',
    ['cidr'],
    'gauge',
  );
  const available = new Counter(
    `${addresses}_available_ips`,
    'Cluster addresses that are free, as of the last check.',
    ['cidr'],
    'gauge',
  );
  const portsTaken = new Counter(`${ports}_allocation_total`, 'Node ports that were allocated.', ['scope']);
  const portsFailed = new Counter(`${ports}_allocation_errors_total`, 'Node ports that could not be allocated.', [
    'scope',
  ]);
  const portsAllocated = new Counter(
    `${ports}_allocated_ports`,
    'Node ports in use, as of the last check.',
    [],
    'gauge',
  );
  const portsAvailable = new Counter(
    `${ports}_available_ports`,
    'Node ports that are free, as of the last check.',
    [],
    'gauge',
  );
  const addressProblems = new Counter(
    'apiserver_clusterip_repair_ip_errors_total',
    'Inconsistent cluster IP allocations by kind of error.',
    ['type'],
  );
  const portProblems = new Counter(
    'apiserver_nodeport_repair_port_errors_total',
    'Inconsistent node port allocations by kind of error.',
    ['type'],
  );
  const failures = new Counter(
    'apiserver_clusterip_repair_reconcile_errors_total',
    'Failed checks of the allocations.',
  );
  registry.register(
    taken,
    failed,
    allocated,
    available,
    portsTaken,
    portsFailed,
    portsAllocated,
    portsAvailable,
    addressProblems,
    portProblems,
    failures,
  );
  return {
    addressTaken: (cidr, scope) => {
      taken.add([cidr, scope]);
    },
    addressFailed: (cidr, scope) => {
      failed.add([cidr, scope]);
    },
    addressCounts: (cidr, used, free) => {
      allocated.set([cidr], used);
      available.set([cidr], free);
    },
    portTaken: (scope) => {
      portsTaken.add([scope]);
    },
    portFailed: (scope) => {
      portsFailed.add([scope]);
    },
    portCounts: (used, free) => {
      portsAllocated.set([], used);
      portsAvailable.set([], free);
    },
    addressRepaired: (type) => {
      addressProblems.add([type]);
    },
    portRepaired: (type) => {
      portProblems.add([type]);
    },
    repairFailed: () => {
      failures.add();
    },
  };
}
