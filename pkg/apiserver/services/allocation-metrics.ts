import { Counter } from '../../base/metrics/instruments.ts';

export type AddressProblem = 'invalid' | 'outOfRange' | 'repair' | 'duplicate' | 'leak' | 'unknown';
export type PortProblem = 'outOfRange' | 'repair' | 'duplicate' | 'leak' | 'full';

const addresses = 'kube_apiserver_clusterip_allocator';
const ports = 'kube_apiserver_nodeport_allocator';

/** Counts allocations and repairs. The metrics have upstream's names. A scope is `static` or `dynamic`. */
export class AllocationMetrics {
  readonly addressesTaken = new Counter(`${addresses}_allocation_total`, 'Cluster addresses that were allocated.', [
    'cidr',
    'scope',
  ]);
  readonly addressesFailed = new Counter(
    `${addresses}_allocation_errors_total`,
    'Cluster addresses that could not be allocated.',
    ['cidr', 'scope'],
  );
  readonly addressesAllocated = new Counter(
    `${addresses}_allocated_ips`,
    'Cluster addresses in use, as of the last check.',
    ['cidr'],
    'gauge',
  );
  readonly addressesAvailable = new Counter(
    `${addresses}_available_ips`,
    'Cluster addresses that are free, as of the last check.',
    ['cidr'],
    'gauge',
  );
  readonly portsTaken = new Counter(`${ports}_allocation_total`, 'Node ports that were allocated.', ['scope']);
  readonly portsFailed = new Counter(`${ports}_allocation_errors_total`, 'Node ports that could not be allocated.', [
    'scope',
  ]);
  readonly portsAllocated = new Counter(
    `${ports}_allocated_ports`,
    'Node ports in use, as of the last check.',
    [],
    'gauge',
  );
  readonly portsAvailable = new Counter(
    `${ports}_available_ports`,
    'Node ports that are free, as of the last check.',
    [],
    'gauge',
  );
  readonly addressProblems = new Counter(
    'apiserver_clusterip_repair_ip_errors_total',
    'Inconsistent cluster IP allocations by kind of error.',
    ['type'],
  );
  readonly portProblems = new Counter(
    'apiserver_nodeport_repair_port_errors_total',
    'Inconsistent node port allocations by kind of error.',
    ['type'],
  );
  readonly repairsFailed = new Counter(
    'apiserver_clusterip_repair_reconcile_errors_total',
    'Failed checks of the allocations.',
  );
}
