import type { Informer } from '../client/informer.ts';
import type { Service } from '../generated/types/core-v1.ts';
import type { EndpointSlice } from '../generated/types/discovery-v1.ts';
import { servicePorts, type ServicePortModel, type Viewpoint } from './service-model.ts';

/** The old and new ports of the Services that have changed. */
export interface PortChanges {
  readonly gone: readonly ServicePortModel[];
  readonly came: readonly ServicePortModel[];
}

/** Returns namespace/name of the Service that a slice belongs to. */
export function serviceKeyOf({ metadata }: EndpointSlice): string {
  return `${metadata.namespace}/${metadata.labels?.['kubernetes.io/service-name'] ?? ''}`;
}

const none: readonly ServicePortModel[] = [];

/**
 * The ports of all Services. Only changed Services are recomputed, because a cluster can have thousands and most
 * changes affect one.
 */
export class ServicePorts {
  readonly #services: Pick<Informer<Service>, 'get'>;
  readonly #slices: Pick<Informer<EndpointSlice>, 'byIndex'>;
  /** By namespace/name, without Services that have no ports. */
  readonly #ports = new Map<string, readonly ServicePortModel[]>();
  readonly #stale = new Set<string>();
  /** The ports that the changed Services had at the last `settle`. */
  readonly #before = new Map<string, readonly ServicePortModel[]>();
  /** The Services with a health port. */
  readonly #checked = new Set<string>();
  #zone: string | undefined;
  /** Undefined if it must be sorted again. */
  #sorted: readonly ServicePortModel[] | undefined;
  /** `slices` requires a 'service' index keyed by `serviceKeyOf`. */
  constructor(services: Pick<Informer<Service>, 'get'>, slices: Pick<Informer<EndpointSlice>, 'byIndex'>) {
    this.#services = services;
    this.#slices = slices;
  }

  get isEmpty(): boolean {
    return this.#ports.size === 0;
  }
  /** All ports, sorted by ID. */
  get all(): readonly ServicePortModel[] {
    this.#sorted ??= [...this.#ports.values()].flat().sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));
    return this.#sorted;
  }
  get withHealthPort(): readonly ServicePortModel[] {
    return [...this.#checked].flatMap((service) => this.#ports.get(service) ?? none);
  }

  /** Marks a Service (namespace/name) as changed, either itself or one of its slices. */
  touch(service: string): void {
    this.#stale.add(service);
  }

  /** Recomputes the changed Services and returns all changes since the last `settle`. */
  update(view: Viewpoint): PortChanges {
    if (view.zone !== this.#zone) for (const service of this.#ports.keys()) this.#stale.add(service);
    this.#zone = view.zone;
    for (const service of this.#stale) this.#compute(service, view);
    this.#stale.clear();
    return {
      gone: [...this.#before.values()].flat(),
      came: [...this.#before.keys()].flatMap((service) => this.#ports.get(service) ?? none),
    };
  }

  /** Call when the changes that `update` returned are in the kernel. */
  settle(): void {
    this.#before.clear();
  }

  #compute(name: string, view: Viewpoint): void {
    const service = this.#services.get(name);
    const ports = service === undefined ? none : servicePorts(service, this.#slices.byIndex('service', name), view);
    const old = this.#ports.get(name) ?? none;
    if (ports.length + old.length === 0) return;
    if (!this.#before.has(name)) this.#before.set(name, old);
    this.#sorted = undefined;
    if (ports.length === 0) this.#ports.delete(name);
    else this.#ports.set(name, ports);
    if (ports.some(({ healthPort }) => healthPort !== 0)) this.#checked.add(name);
    else this.#checked.delete(name);
  }
}
