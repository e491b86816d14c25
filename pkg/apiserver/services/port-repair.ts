import type { JsonObject } from '../../base/json.ts';
import type { AllocationMetrics, PortProblem } from './allocation-metrics.ts';
import type { PortAllocator } from './port-allocator.ts';
import type { RepairEvents } from './repair-events.ts';
import { asService, nodePortsOf } from './service-shape.ts';

const component = 'portallocator-repair-controller';
/** A port without a service is released after this many checks in a row: it may belong to a write in flight. */
const leakChecks = 3;

/** Brings the bitmap of node ports in line with the ports of the services. */
export class PortRepair {
  readonly #parts: {
    readonly ports: PortAllocator;
    readonly metrics: AllocationMetrics;
    readonly events: RepairEvents;
  };
  /** Number of checks in a row that found a port allocated but unused. */
  #leaks: ReadonlyMap<number, number> = new Map();
  constructor(parts: {
    readonly ports: PortAllocator;
    readonly metrics: AllocationMetrics;
    readonly events: RepairEvents;
  }) {
    this.#parts = parts;
  }

  async pass(services: readonly JsonObject[]): Promise<void> {
    const { ports, metrics } = this.#parts;
    const { first, last } = ports.range;
    const recorded = await ports.taken();
    const inUse = new Set<number>();
    for (const object of services) {
      for (const port of nodePortsOf(asService(object).spec)) {
        if (port < first || port > last)
          await this.#report(
            object,
            'outOfRange',
            'PortOutOfRange',
            `Port ${String(port)} is not within the port range ${String(first)}-${String(last)}; please recreate service`,
          );
        else if (inUse.has(port))
          await this.#report(
            object,
            'duplicate',
            'PortAlreadyAllocated',
            `Port ${String(port)} was assigned to multiple services; please recreate service`,
          );
        else if (!recorded.has(port))
          await this.#report(object, 'repair', 'PortNotAllocated', `Port ${String(port)} is not allocated; repairing`);
        inUse.add(port);
      }
    }
    const leaks = new Map(
      [...recorded].filter((port) => !inUse.has(port)).map((port) => [port, (this.#leaks.get(port) ?? 0) + 1]),
    );
    for (const count of leaks.values()) if (count >= leakChecks) metrics.portProblems.add(['leak']);
    await ports.replace(inUse, (port) => (leaks.get(port) ?? 0) < leakChecks);
    this.#leaks = new Map([...leaks].filter(([, count]) => count < leakChecks));
    const taken = (await ports.taken()).size;
    metrics.portsAllocated.set([], taken);
    metrics.portsAvailable.set([], last - first + 1 - taken);
  }

  async #report(service: JsonObject, kind: PortProblem, reason: string, note: string): Promise<void> {
    this.#parts.metrics.portProblems.add([kind]);
    await this.#parts.events.warn(component, service, { reason, action: 'PortAllocation', note });
  }
}
