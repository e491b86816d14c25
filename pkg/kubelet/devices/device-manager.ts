import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { quantityToInteger } from '../../api/quantity.ts';
import { errorCode, errorMessage } from '../../base/errors.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import type { Device } from '../../generated/grpc/kubelet.ts';
import type { Container, Pod, ResourceStatus } from '../../generated/types/core-v1.ts';
import type { Demand, Place } from '../pod/device-provider.ts';
import { leftByInit, mostAtOnce } from '../pinning/pod-shares.ts';
import { podUid } from '../contracts/labels.ts';
import { KeyedMutex } from '../contracts/keyed-mutex.ts';
import { readCheckpoint, writeCheckpoint } from './checkpoint.ts';
import { type ContainerDevices, containerDevices } from './container-devices.ts';
import { byNumaNode, fromEntry, type Grant, toEntry } from './device-grants.ts';
import { DeviceOffers, isHealthy } from './device-offers.ts';
import type { DevicePlugin } from './device-plugin.ts';

const checkpointFile = 'kubelet_internal_checkpoint';

const unhealthy = (resource: string): Error =>
  new Error(`previously allocated devices are no longer healthy; cannot allocate unhealthy devices ${resource}`);

export interface DeviceManagerDeps extends ServiceDependencies {
  /** The directory of plugin sockets, which also holds the checkpoint. */
  readonly directory: string;
  /** The uids of the pods that may use devices; undefined until all pods of the node are known. */
  readonly activePods: () => ReadonlySet<string> | undefined;
  /** Called when the node's resources may have changed. */
  readonly onChange: () => void;
  /** Called when a pod's devices appear, disappear or change health. */
  readonly onPodChange: (uid: string) => void;
  /** Reports whether this container is running. */
  readonly runs: (uid: string, container: string) => boolean;
  /** Called when a pod cannot start again because its devices are gone. */
  readonly onLost: (uid: string, cause: Error) => void;
}

/**
 * Allocates device plugin resources to containers. A container keeps its devices for the lifetime of the pod, across
 * kubelet restarts. Allocation is serialized, so that no device is allocated twice.
 */
export class DeviceManager {
  readonly offers: DeviceOffers;
  readonly #deps: DeviceManagerDeps;
  readonly #turns = new KeyedMutex();
  #grants: readonly Grant[] = [];
  /**
   * Allocations from a previous kubelet for containers that have not run since. The node's devices may have changed.
   */
  readonly #former = new WeakSet<Grant>();
  constructor(deps: DeviceManagerDeps) {
    this.#deps = deps;
    this.offers = new DeviceOffers(deps.clock, (resource, changed) => this.#offersChanged(resource, changed));
  }

  /** Must be called before pods are admitted. */
  async load(): Promise<void> {
    await mkdir(this.#deps.directory, { recursive: true, mode: 0o750 });
    try {
      const data = await readCheckpoint(path.join(this.#deps.directory, checkpointFile));
      this.#grants = (data?.PodDeviceEntries ?? []).map(fromEntry);
      for (const grant of this.#grants) this.#former.add(grant);
      for (const resource of Object.keys(data?.RegisteredDevices ?? {})) this.offers.expect(resource);
    } catch (err) {
      // A corrupt checkpoint is overwritten, as upstream does. One that merely cannot be read now may be intact.
      if (errorCode(err) !== undefined) throw err;
      this.#deps.logger.warn({ cause: errorMessage(err) }, 'failed to read the device checkpoint');
    }
  }

  /** Resolves when all pending checkpoint writes have finished. */
  async settled(): Promise<void> {
    await this.#turns.take('checkpoint', async () => Promise.resolve());
  }

  async #save(): Promise<void> {
    const registered = this.offers.resources().map((name) => [name, this.offers.healthy(name) ?? []] as const);
    const data = {
      PodDeviceEntries: this.#grants.length === 0 ? null : this.#grants.map(toEntry),
      RegisteredDevices: Object.fromEntries(registered),
    };
    await this.#turns.take('checkpoint', async () =>
      writeCheckpoint(path.join(this.#deps.directory, checkpointFile), data),
    );
  }

  #offersChanged(resource: string, changed: readonly string[]): void {
    this.#deps.onChange();
    this.#save().catch((err: unknown) => {
      this.#deps.logger.warn({ cause: errorMessage(err) }, 'failed to write the device checkpoint');
    });
    for (const grant of this.#grants)
      if (grant.resource === resource && this.#deps.runs(grant.podUid, grant.container)) this.#former.delete(grant);
    const ids = new Set(changed);
    const pods = this.#grants.filter((grant) => grant.resource === resource && grant.ids.some((id) => ids.has(id)));
    for (const uid of new Set(pods.map((grant) => grant.podUid))) this.#deps.onPodChange(uid);
  }

  /**
   * Whether the resource comes from a device plugin, as opposed to an extended resource patched into the node status.
   */
  manages(resource: string): boolean {
    return this.offers.get(resource) !== undefined || this.#grants.some((grant) => grant.resource === resource);
  }

  /** Returns the device resources that a container requests, with their counts. */
  #wanted({ resources }: Container): readonly (readonly [string, number])[] {
    return Object.entries(resources?.limits ?? {})
      .filter(([name]) => this.manages(name))
      .map(([name, quantity]) => [name, Number(quantityToInteger(quantity))] as const)
      .filter(([, count]) => count > 0);
  }

  /**
   * Allocates devices to all containers of a new pod, or rejects and allocates none if there are too few. `place` is
   * called first for each container and returns its preferred NUMA nodes.
   */
  async allocate(pod: Pod, place: Place = () => undefined): Promise<void> {
    const [init, main] = [pod.spec.initContainers ?? [], pod.spec.containers];
    if (![...init, ...main].some((container) => this.#wanted(container).length > 0)) {
      for (const container of [...init, ...main]) place(container);
      return;
    }
    await this.#turns.take('pods', async () => {
      this.#releaseEnded();
      try {
        for (const container of [...init, ...main]) {
          const nodes = place(container);
          await this.#allocateContainer(pod, container, nodes);
        }
        await this.#save();
      } catch (err) {
        this.#grants = this.#grants.filter((grant) => grant.podUid !== podUid(pod));
        throw err;
      }
    });
  }

  #releaseEnded(): void {
    const active = this.#deps.activePods();
    if (active !== undefined) this.#grants = this.#grants.filter((grant) => active.has(grant.podUid));
  }

  #grantsOf(uid: string, container: string): readonly Grant[] {
    return this.#grants.filter((grant) => grant.podUid === uid && grant.container === container);
  }

  /** Returns the devices of init containers that complete before this container starts. */
  #reusable(pod: Pod, container: Container, resource: string): readonly string[] {
    return leftByInit(pod, container, (name) =>
      this.#grantsOf(podUid(pod), name).flatMap((grant) => (grant.resource === resource ? grant.ids : [])),
    );
  }

  /**
   * Returns the demand of a container, or of the whole pod, for devices with NUMA topology. If it already has devices,
   * only those count as free.
   */
  demands(pod: Pod, container?: Container): readonly Demand[] {
    const { initContainers = [], containers } = pod.spec;
    const own = container === undefined ? [...initContainers, ...containers] : [container];
    const resources = new Set(own.flatMap((each) => this.#wanted(each).map(([resource]) => resource)));
    return [...resources].flatMap((resource) => {
      const devices = this.offers.get(resource)?.devices ?? new Map<string, Device>();
      const nodes = (ids: Iterable<string>): readonly (readonly number[])[] =>
        [...ids].map((id) => (devices.get(id)?.topology?.nodes ?? []).map((node) => Number(node.ID ?? 0)));
      const all = nodes(devices.keys());
      if (all.every((each) => each.length === 0)) return [];
      const countOf = (each: Container): number => new Map(this.#wanted(each)).get(resource) ?? 0;
      const grants = this.#grants.filter((grant) => grant.resource === resource);
      const held = grants.filter(
        (grant) => grant.podUid === podUid(pod) && (container === undefined || grant.container === container.name),
      );
      const inUse = new Set(grants.flatMap(({ ids }) => ids));
      const free = (this.offers.healthy(resource) ?? []).filter((id) => !inUse.has(id));
      return {
        count: container === undefined ? mostAtOnce(pod, countOf) : countOf(container),
        all,
        free: nodes(held.length === 0 ? free : new Set(held.flatMap(({ ids }) => ids))),
        reusable: container === undefined || held.length > 0 ? [] : nodes(this.#reusable(pod, container, resource)),
      };
    });
  }

  async #allocateContainer(pod: Pod, container: Container, nodes?: readonly number[]): Promise<void> {
    const uid = podUid(pod);
    for (const [resource, count] of this.#wanted(container)) {
      const held = this.#grantsOf(uid, container.name).find((grant) => grant.resource === resource);
      if (held !== undefined && held.ids.length !== count)
        throw new Error(
          `pod "${uid}" container "${container.name}" changed request for resource "${resource}" from ${held.ids.length} to ${count}`,
        );
      const offer = this.offers.get(resource);
      if (held !== undefined && offer?.isReported !== true) continue;
      const healthy = this.offers.healthy(resource);
      if (offer === undefined || healthy === undefined)
        throw new Error(`cannot allocate unregistered device ${resource}`);
      if (healthy.length === 0)
        throw new Error(`no healthy devices present; cannot allocate unhealthy devices ${resource}`);
      if (held !== undefined) {
        if (held.ids.every((id) => healthy.includes(id))) continue;
        throw unhealthy(resource);
      }
      const reusable = this.#reusable(pod, container, resource);
      const ids = await this.#choose(resource, count, { healthy, reusable, nodes });
      const { plugin } = offer;
      if (plugin === undefined) throw new Error(`the device plugin for ${resource} is disconnected`);
      const response = await plugin.allocate(ids);
      const devices = ids.map((id) => offer.devices.get(id) ?? { ID: id });
      this.#grants = [
        ...this.#grants,
        { podUid: uid, container: container.name, resource, ids, byNode: byNumaNode(devices), response },
      ];
    }
  }

  /**
   * Prefers devices of completed init containers, then those on the requested NUMA nodes, then the plugin's preference.
   */
  async #choose(
    resource: string,
    count: number,
    from: {
      readonly healthy: readonly string[];
      readonly reusable: readonly string[];
      readonly nodes: readonly number[] | undefined;
    },
  ): Promise<readonly string[]> {
    const inUse = new Set(this.#grants.filter((grant) => grant.resource === resource).flatMap(({ ids }) => ids));
    const again = from.reusable.slice(0, count);
    const needed = count - again.length;
    if (needed === 0) return again;
    const available = from.healthy.filter((id) => !inUse.has(id));
    if (available.length < needed)
      throw new Error(
        `requested number of devices unavailable for ${resource}. Requested: ${needed}, Available: ${available.length}`,
      );
    const isClose = (id: string): boolean =>
      this.offers
        .get(resource)
        ?.devices.get(id)
        ?.topology?.nodes?.some(({ ID }) => from.nodes?.includes(Number(ID ?? 0))) === true;
    const close = available.filter(isClose);
    // The plugin chooses among the aligned devices or, if they are too few, chooses the remainder.
    const hasEnough = close.length > needed;
    const certain = hasEnough ? again : [...again, ...close];
    if (certain.length === count) return certain;
    const choice = hasEnough ? close : available;
    const preferred = await this.#preferred(resource, [...again, ...choice], certain, count);
    const ordered = new Set([...certain, ...preferred.filter((id) => choice.includes(id)), ...choice]);
    return [...ordered].slice(0, count);
  }

  async #preferred(
    resource: string,
    available: readonly string[],
    included: readonly string[],
    count: number,
  ): Promise<readonly string[]> {
    const { plugin, options } = this.offers.get(resource) ?? {};
    if (plugin === undefined || options?.get_preferred_allocation_available !== true) return [];
    try {
      return await plugin.preferred(available, included, count);
    } catch (err) {
      throw new Error(`device plugin GetPreferredAllocation rpc failed with err: ${errorMessage(err)}`, { cause: err });
    }
  }

  /** Prepares the container's devices for its start. Rejects while a plugin has not confirmed that they exist. */
  async forContainer(pod: Pod, container: Container): Promise<ContainerDevices> {
    const uid = podUid(pod);
    const wanted = this.#wanted(container);
    for (const [resource] of wanted)
      if (this.offers.get(resource)?.isReported !== true)
        throw new Error(
          `device plugin for resource ${resource} has not yet reported devices; deferring container start`,
        );
    const grants = (): readonly Grant[] => this.#grantsOf(uid, container.name);
    if (wanted.some(([resource]) => !grants().some((grant) => grant.resource === resource))) {
      // The plugin registered after the pod was admitted.
      await this.#turns.take('pods', async () => this.#allocateContainer(pod, container));
      await this.#save();
    }
    for (const grant of grants()) this.#assertPresent(grant);
    for (const { resource, ids } of grants()) await this.#preStart(resource, ids);
    return containerDevices(grants().map(({ response }) => response));
  }

  /** A container whose devices disappeared in a reboot never gets them back, so its pod fails. */
  #assertPresent(grant: Grant): void {
    const { podUid: uid, resource, ids } = grant;
    const healthy = new Set(this.offers.healthy(resource));
    if (this.#former.has(grant) && !ids.every((id) => healthy.has(id))) {
      const cause = unhealthy(resource);
      this.#deps.onLost(uid, cause);
      throw cause;
    }
    this.#former.delete(grant);
  }

  async #preStart(resource: string, ids: readonly string[]): Promise<void> {
    const offer = this.offers.get(resource);
    if (offer?.options.pre_start_required !== true) return;
    const plugin: DevicePlugin | undefined = offer.plugin;
    try {
      if (plugin === undefined) throw new Error(`the device plugin for ${resource} is disconnected`);
      await plugin.preStart(ids);
    } catch (err) {
      throw new Error(`device plugin PreStartContainer rpc failed with err: ${errorMessage(err)}`, { cause: err });
    }
  }

  /** Returns the health of a container's devices, for the pod's status. */
  status(uid: string, container: string): readonly ResourceStatus[] {
    return this.#grantsOf(uid, container).map(({ resource, ids }) => ({
      name: resource,
      resources: [...ids].sort().map((id) => {
        const device = this.offers.get(resource)?.devices.get(id);
        return { resourceID: id, health: device === undefined || isHealthy(device) ? 'Healthy' : 'Unhealthy' };
      }),
    }));
  }

  grants(uid: string, container: string): readonly Grant[] {
    return this.#grantsOf(uid, container);
  }
}
