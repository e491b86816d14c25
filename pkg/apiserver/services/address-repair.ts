import { canonicalIp } from '../../api/addresses.ts';
import { at } from '../../api/behavior.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import type { Clock } from '../../base/clock.ts';
import { ipFamily } from '../../base/ip-address.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { Storage, Stored } from '../storage/storage.ts';
import {
  addressLabels,
  addresses,
  isFor,
  ipAllocatorName,
  type AddressAllocator,
  type ServiceName,
} from './address-allocator.ts';
import type { AddressProblem, AllocationMetrics } from './allocation-metrics.ts';
import type { RepairProblem, RepairEvents } from './repair-events.ts';
import { asService, clusterIps } from './service-shape.ts';

/** An address without a service is kept this long: its service may not have been stored yet. */
const graceMs = 60_000;
const component = 'ipallocator-repair-controller';

interface Parts {
  readonly storage: Storage;
  readonly addresses: AddressAllocator;
  readonly clock: Clock;
  readonly metrics: AllocationMetrics;
  readonly events: RepairEvents;
}

/**
 * Checks that every address of a service has a record for it, and that every record has its service. Reports as an
 * event what cannot be repaired.
 */
export class AddressRepair {
  readonly #parts: Parts;
  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async pass(services: readonly JsonObject[]): Promise<void> {
    const { storage, addresses: allocator, clock, metrics } = this.#parts;
    const records = new Map(
      (await storage.list(addresses(), { match: 'latest' })).items.map((stored) => [stored.key.name, stored]),
    );
    const byName = new Map(services.map((object) => [keyOf(nameOf(object)), object]));
    const used = new Set<string>();
    for (const object of services) {
      for (const address of clusterIps(asService(object).spec)) {
        used.add(`${canonicalIp(address) ?? address} ${keyOf(nameOf(object))}`);
        await this.#check(object, address, records, byName);
      }
    }
    for (const { object, key } of records.values()) {
      const created = Date.parse(String(metadataOf(object)['creationTimestamp']));
      const parent = {
        namespace: String(at(object, 'spec', 'parentRef', 'namespace')),
        name: String(at(object, 'spec', 'parentRef', 'name')),
      };
      if (
        at(metadataOf(object)['labels'], 'ipaddress.kubernetes.io/managed-by') !== ipAllocatorName ||
        used.has(`${key.name} ${keyOf(parent)}`) ||
        clock.nowMs() - created < graceMs
      )
        continue;
      metrics.addressProblems.add(['leak']);
      await allocator.release(key.name, parent);
    }
    for (const range of await allocator.networks.all()) {
      const taken = [...records.keys()].filter((address) => range.contains(address)).length;
      const free = range.size - BigInt(taken);
      metrics.addressesAllocated.set([range.text], taken);
      metrics.addressesAvailable.set([range.text], Number(free < 0n ? 0n : free));
    }
  }

  async #check(
    service: JsonObject,
    address: string,
    records: ReadonlyMap<string, Stored>,
    byName: ReadonlyMap<string, JsonObject>,
  ): Promise<void> {
    const { addresses: allocator } = this.#parts;
    const family = ipFamily(address);
    const name = nameOf(service);
    const own = keyOf(name);
    if (family === undefined) {
      await this.#report(service, 'invalid', {
        reason: 'ClusterIPNotValid',
        action: 'ClusterIPValidation',
        note: `Cluster IP ${address} is not a valid IP; please recreate Service`,
      });
      return;
    }
    const shown = `[${family}]: ${address}`;
    const problem = (reason: string, note: string): RepairProblem => ({ reason, action: 'ClusterIPAllocation', note });
    if (!(await allocator.networks.covers(address))) {
      await this.#report(
        service,
        'outOfRange',
        problem(
          'ClusterIPOutOfRange',
          `Cluster IP ${shown} is not within any configured Service CIDR; please recreate service`,
        ),
      );
      return;
    }
    const record = records.get(canonicalIp(address) ?? address);
    if (record === undefined) {
      await this.#report(
        service,
        'repair',
        problem('ClusterIPNotAllocated', `Cluster IP ${shown} is not allocated; repairing`),
      );
      await allocator.record(family, address, name);
      return;
    }
    if (isFor(record.object, name)) {
      if (hasLabels(record.object, addressLabels(family))) return;
      this.#parts.metrics.addressProblems.add(['repair']);
      await allocator.replace(family, address, name);
      return;
    }
    const owner = byName.get(
      `${String(at(record.object, 'spec', 'parentRef', 'namespace'))}/${String(at(record.object, 'spec', 'parentRef', 'name'))}`,
    );
    const isServices =
      (at(record.object, 'spec', 'parentRef', 'group') ?? '') === '' &&
      at(record.object, 'spec', 'parentRef', 'resource') === 'services';
    if (!isServices || owner === undefined) {
      await this.#report(
        service,
        'repair',
        problem('ClusterIPNotAllocated', `the ClusterIP ${shown} for Service ${own} has a wrong reference; repairing`),
      );
      await allocator.replace(family, address, name);
    } else if (clusterIps(asService(owner).spec).includes(address)) {
      await this.#report(
        service,
        'duplicate',
        problem(
          'ClusterIPAlreadyAllocated',
          `Cluster IP [${family}]:${address} was assigned to multiple services; please recreate service`,
        ),
      );
    }
  }

  async #report(service: JsonObject, kind: AddressProblem, problem: RepairProblem): Promise<void> {
    this.#parts.metrics.addressProblems.add([kind]);
    await this.#parts.events.warn(component, service, problem);
  }
}

function nameOf(object: JsonObject): ServiceName {
  const { namespace, name } = metadataOf(object);
  return { namespace: String(namespace ?? ''), name: String(name ?? '') };
}

function keyOf({ namespace, name }: ServiceName): string {
  return `${namespace}/${name}`;
}

function hasLabels(object: JsonObject, wanted: { readonly [key: string]: string }): boolean {
  const labels = metadataOf(object)['labels'];
  return isJsonObject(labels) && Object.entries(wanted).every(([key, value]) => labels[key] === value);
}
