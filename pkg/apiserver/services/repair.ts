import { sleep, type Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import type { Random } from '../../base/random.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { Storage } from '../storage/storage.ts';
import type { AddressAllocator } from './address-allocator.ts';
import { AddressRepair } from './address-repair.ts';
import { AllocationMetrics } from './allocation-metrics.ts';
import type { PortAllocator } from './port-allocator.ts';
import { PortRepair } from './port-repair.ts';
import { RepairEvents } from './repair-events.ts';

const intervalMs = 3 * 60_000;
const retryMs = 1000;

export interface AllocationRepairParts {
  readonly storage: Storage;
  readonly addresses: AddressAllocator;
  readonly ports: PortAllocator;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics?: AllocationMetrics;
}

/** Makes the allocated addresses and ports consistent with the Services again, after a crash between two writes. */
export class AllocationRepair implements Runnable {
  readonly name = 'service allocation repair';
  readonly #parts: AllocationRepairParts;
  readonly #metrics: AllocationMetrics;
  readonly #addresses: AddressRepair;
  readonly #ports: PortRepair;
  constructor(parts: AllocationRepairParts) {
    this.#parts = parts;
    this.#metrics = parts.metrics ?? new AllocationMetrics();
    const shared = { ...parts, metrics: this.#metrics, events: new RepairEvents(parts) };
    this.#addresses = new AddressRepair(shared);
    this.#ports = new PortRepair(shared);
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let waitMs = intervalMs;
      try {
        await this.pass();
      } catch (err) {
        waitMs = retryMs;
        this.#metrics.repairsFailed.add();
        this.#parts.logger.warn({ cause: errorMessage(err) }, 'checking service allocations failed; will retry');
      }
      await sleep(this.#parts.clock, waitMs, { signal }).catch(() => undefined);
    }
  }

  /** Runs one check of all services. */
  async pass(): Promise<void> {
    const { items } = await this.#parts.storage.list(storedAt('', 'services'), {
      match: 'latest',
    });
    const services = items.map(({ object }) => object);
    await this.#addresses.pass(services);
    await this.#ports.pass(services);
  }
}
