import { canonicalIp } from '../../api/addresses.ts';
import { at } from '../../api/behavior.ts';
import { formatTime } from '../../api/meta/time.ts';
import type { Clock } from '../../base/clock.ts';
import { CodedError } from '../../base/errors.ts';
import type { IpFamily } from '../../base/ip-address.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Random } from '../../base/random.ts';
import { metaText } from '../contracts/object-meta.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { StorageError, type Storage, type StorageResource } from '../storage/storage.ts';
import type { ServiceRange } from './service-range.ts';
import { AllocationMetrics } from './allocation-metrics.ts';
import { ServiceNetworks } from './service-networks.ts';

export type AllocationErrorCode = 'taken' | 'outside' | 'full';

export class AllocationError extends CodedError<AllocationErrorCode> {
  override readonly name = 'AllocationError';
}

export interface ServiceName {
  readonly namespace: string;
  readonly name: string;
}

export const ipAllocatorName = 'ipallocator.k8s.io';
/** After this many addresses in a row that are taken, the range counts as full. */
const triesMax = 4096;
/** How long a request that creates a Service may take. */
const requestMaxMs = 60_000;

export interface AddressAllocatorDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics?: AllocationMetrics;
}

/**
 * Allocates cluster IPs. An IPAddress object records which Service has the address of that name. Creating the object
 * allocates the address, so several servers can allocate from one range, and no state is lost at a restart.
 */
export class AddressAllocator {
  readonly networks: ServiceNetworks;
  readonly #storage: Storage;
  readonly #deps: AddressAllocatorDeps;
  readonly #metrics: AllocationMetrics;
  constructor(ranges: readonly ServiceRange[], storage: Storage, deps: AddressAllocatorDeps) {
    this.networks = new ServiceNetworks(ranges, storage);
    this.#storage = storage;
    this.#deps = deps;
    this.#metrics = deps.metrics ?? new AllocationMetrics();
  }

  /** Allocates a given address. Throws `taken` and `outside`. A dry run only checks that the address is in a range. */
  async take(family: IpFamily, address: string, service: ServiceName, dryRun: boolean): Promise<string> {
    const name = canonicalIp(address) ?? address;
    const ranges = await this.networks.usable(family);
    const range = ranges.find((candidate) => candidate.contains(name));
    if (range === undefined) {
      throw new AllocationError(
        'outside',
        dryRun && ranges[0] !== undefined
          ? `the provided IP (${name}) is not in the valid range. The range of valid IPs is ${ranges[0].text}`
          : 'the provided network does not match the current range',
      );
    }
    if (dryRun) return name;
    if (!(await this.#create(family, name, service))) {
      this.#metrics.addressesFailed.add([range.text, 'static']);
      throw new AllocationError('taken', 'provided IP is already allocated');
    }
    this.#metrics.addressesTaken.add([range.text, 'static']);
    return name;
  }

  /**
   * Allocates any free address. A dry run returns the address of the network, which no Service can have. Throws `full`.
   */
  async takeAny(family: IpFamily, service: ServiceName, dryRun: boolean): Promise<string> {
    const ranges = await this.networks.usable(family);
    if (dryRun && ranges[0] !== undefined) return ranges[0].at(0n);
    for (const range of ranges) {
      let tries = 0;
      for (const address of range.candidates(this.#deps.random)) {
        if (await this.#create(family, address, service)) {
          this.#metrics.addressesTaken.add([range.text, 'dynamic']);
          return address;
        }
        if (++tries >= triesMax) break;
      }
      this.#metrics.addressesFailed.add([range.text, 'dynamic']);
    }
    throw new AllocationError('full', 'range is full');
  }

  /** Releases an address if it belongs to the service. */
  async release(address: string, service: ServiceName): Promise<void> {
    await this.#remove(address, (object) => isFor(object, service));
  }

  /** Replaces a wrong record, for repairs. */
  async replace(family: IpFamily, address: string, service: ServiceName): Promise<void> {
    await this.#remove(address, () => true);
    await this.record(family, address, service);
  }

  /**
   * Creates a missing record. If another service has created one meanwhile, it stays: the next repair reports the
   * conflict.
   */
  async record(family: IpFamily, address: string, service: ServiceName): Promise<void> {
    const name = canonicalIp(address) ?? address;
    await this.#storage
      .create(addresses(), { namespace: '', name }, this.#object(family, name, service))
      .catch((err: unknown) => {
        if (!(err instanceof StorageError) || err.code !== 'exists') throw err;
      });
  }

  async #remove(address: string, when: (object: JsonObject) => boolean): Promise<void> {
    try {
      await this.#storage.delete(
        addresses(),
        { namespace: '', name: canonicalIp(address) ?? address },
        ({ object }) => {
          if (!when(object)) throw new StorageError('conflict', 'allocated to another service');
        },
      );
    } catch (err) {
      if (!(err instanceof StorageError) || (err.code !== 'notFound' && err.code !== 'conflict')) throw err;
    }
  }

  /**
   * Returns false when another service has the address. An object that a crash has left behind for this service is
   * reused, once no other request that creates the same service can still need it.
   */
  async #create(family: IpFamily, address: string, service: ServiceName): Promise<boolean> {
    const key = { namespace: '', name: address };
    const existing = await this.#storage.get(addresses(), key, { match: 'any' });
    if (existing !== undefined) {
      const ageMs = this.#deps.clock.nowMs() - Date.parse(metaText(existing.object, 'creationTimestamp'));
      return isFor(existing.object, service) && ageMs > requestMaxMs && !(await this.#serviceExists(service));
    }
    try {
      await this.#storage.create(addresses(), key, this.#object(family, address, service));
      return true;
    } catch (err) {
      if (err instanceof StorageError && err.code === 'exists') return false;
      throw err;
    }
  }

  async #serviceExists({ namespace, name }: ServiceName): Promise<boolean> {
    return (await this.#storage.get(storedAt('', 'services'), { namespace, name })) !== undefined;
  }

  #object(family: IpFamily, address: string, { namespace, name }: ServiceName): JsonObject {
    return {
      kind: 'IPAddress',
      apiVersion: 'networking.k8s.io/v1',
      metadata: {
        name: address,
        uid: this.#deps.random.uuid(),
        creationTimestamp: formatTime(this.#deps.clock.nowMs()),
        labels: addressLabels(family),
      },
      spec: { parentRef: { resource: 'services', namespace, name } },
    };
  }
}

export function addressLabels(family: IpFamily): { readonly [key: string]: string } {
  return { 'ipaddress.kubernetes.io/ip-family': family, 'ipaddress.kubernetes.io/managed-by': ipAllocatorName };
}

export function addresses(): StorageResource {
  return storedAt('networking.k8s.io', 'ipaddresses');
}

export function isFor(object: JsonObject, { namespace, name }: ServiceName): boolean {
  return (
    at(object, 'spec', 'parentRef', 'resource') === 'services' &&
    at(object, 'spec', 'parentRef', 'namespace') === namespace &&
    at(object, 'spec', 'parentRef', 'name') === name
  );
}
