import { parseCidr } from '../../api/addresses.ts';
import { at } from '../../api/behavior.ts';
import { type IpFamily, ipFamily } from '../../base/ip-address.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { Storage } from '../storage/storage.ts';
import { ServiceRange } from './service-range.ts';

/** The object that is created from the flag; its networks are used first. */
const defaultName = 'kubernetes';
/** Limit of cached parsed networks. */
const knownMax = 1000;

/**
 * Returns the networks for service addresses: those of all ServiceCIDRs that are ready and not being deleted. Until
 * there is such an object, those of the flag. The IP families are fixed by the flag while the server runs.
 */
export class ServiceNetworks {
  readonly configured: readonly ServiceRange[];
  readonly #storage: Storage;
  readonly #known = new Map<string, ServiceRange>();
  constructor(configured: readonly ServiceRange[], storage: Storage) {
    this.configured = configured;
    this.#storage = storage;
  }

  get families(): readonly IpFamily[] {
    return this.configured.map((range) => range.family);
  }

  /** Returns the networks of a family, that of the flag first. */
  async usable(family: IpFamily): Promise<readonly ServiceRange[]> {
    const objects = await this.#objects();
    if (objects.length === 0) return this.configured.filter((range) => range.family === family);
    return this.#ranges(objects.filter(isUsable)).filter((range) => range.family === family);
  }

  /** Reports whether an address is in any network, ready or not. */
  async covers(address: string): Promise<boolean> {
    const objects = await this.#objects();
    const ranges = objects.length === 0 ? this.configured : this.#ranges(objects);
    return ipFamily(address) !== undefined && ranges.some((range) => range.contains(address));
  }

  async all(): Promise<readonly ServiceRange[]> {
    const objects = await this.#objects();
    return objects.length === 0 ? this.configured : this.#ranges(objects);
  }

  async #objects(): Promise<readonly JsonObject[]> {
    const { items } = await this.#storage.list(storedAt('networking.k8s.io', 'servicecidrs'), { match: 'any' });
    return items
      .map(({ object }) => object)
      .sort((a, b) => Number(nameOf(b) === defaultName) - Number(nameOf(a) === defaultName));
  }

  #ranges(objects: readonly JsonObject[]): readonly ServiceRange[] {
    const texts = objects.flatMap((object) => {
      const cidrs = at(object, 'spec', 'cidrs');
      return Array.isArray(cidrs)
        ? cidrs.filter((text): text is string => typeof text === 'string' && parseCidr(text) !== undefined)
        : [];
    });
    return [...new Set(texts)].map((text) => this.#range(text));
  }

  #range(text: string): ServiceRange {
    const known = this.#known.get(text);
    if (known !== undefined) return known;
    if (this.#known.size >= knownMax) this.#known.clear();
    const range = new ServiceRange(text);
    this.#known.set(text, range);
    return range;
  }
}

function nameOf(object: JsonObject): unknown {
  return at(object, 'metadata', 'name');
}

/** A network without the condition counts as ready: the controller that sets it may not be running. */
function isUsable(object: JsonObject): boolean {
  if (at(object, 'metadata', 'deletionTimestamp') !== undefined) return false;
  const conditions = at(object, 'status', 'conditions');
  const ready = Array.isArray(conditions)
    ? conditions.find((condition) => isJsonObject(condition) && condition['type'] === 'Ready')
    : undefined;
  return ready === undefined || at(ready, 'status') === 'True';
}
