import type { Clock, Timer } from '../../base/clock.ts';
import type { Device, DevicePluginOptions } from '../../generated/grpc/kubelet.ts';
import type { DevicePlugin } from './device-plugin.ts';

/** A resource is forgotten after its plugin has been disconnected for this long. */
const forgetMs = 300_000;

interface Offer {
  /** Undefined while the plugin is gone. */
  plugin: DevicePlugin | undefined;
  options: DevicePluginOptions;
  devices: ReadonlyMap<string, Device>;
  /** Whether a plugin has listed its devices since this kubelet started. */
  isReported: boolean;
  isForgotten: boolean;
  timer: Timer | undefined;
}

export const isHealthy = ({ health }: Device): boolean => health === 'Healthy';

/** The devices that plugins offer on this node, by resource. */
export class DeviceOffers {
  readonly #clock: Clock;
  /** Called with the IDs of devices that appeared, disappeared or changed health. */
  readonly #onChange: (resource: string, changed: readonly string[]) => void;
  readonly #offers = new Map<string, Offer>();
  constructor(clock: Clock, onChange: (resource: string, changed: readonly string[]) => void) {
    this.#clock = clock;
    this.#onChange = onChange;
  }

  /** Restores a resource from the checkpoint. It has no devices until its plugin registers again. */
  expect(resource: string): void {
    this.#set(resource, undefined, {});
  }

  connect(resource: string, plugin: DevicePlugin, options: DevicePluginOptions): void {
    this.#offers.get(resource)?.plugin?.close();
    this.#set(resource, plugin, options);
  }

  #set(resource: string, plugin: DevicePlugin | undefined, options: DevicePluginOptions): void {
    const old = this.#offers.get(resource);
    old?.timer?.cancel();
    this.#offers.set(resource, {
      plugin,
      options,
      devices: old?.devices ?? new Map(),
      isReported: old?.isReported ?? false,
      isForgotten: false,
      timer: plugin === undefined ? this.#clock.after(forgetMs, () => this.#forget(resource)) : undefined,
    });
  }

  #forget(resource: string): void {
    const offer = this.#offers.get(resource);
    if (offer === undefined) return;
    offer.isForgotten = true;
    offer.devices = new Map();
    this.#onChange(resource, []);
  }

  /** Stores the plugin's device list, unless another plugin has replaced it. */
  report(resource: string, plugin: DevicePlugin, devices: readonly Device[]): void {
    const offer = this.#offers.get(resource);
    if (offer?.plugin !== plugin) return;
    const before = offer.devices;
    const isFirst = !offer.isReported;
    offer.devices = new Map(devices.map((device) => [device.ID ?? '', device]));
    offer.isReported = true;
    const ids = new Set([...before.keys(), ...offer.devices.keys()]);
    const changed = [...ids].filter((id) => isFirst || before.get(id)?.health !== offer.devices.get(id)?.health);
    this.#onChange(resource, changed);
  }

  /** Marks all devices of a disconnected plugin as unhealthy. */
  disconnect(resource: string, plugin: DevicePlugin): void {
    plugin.close();
    const offer = this.#offers.get(resource);
    if (offer?.plugin !== plugin) return;
    offer.plugin = undefined;
    offer.devices = new Map([...offer.devices].map(([id, device]) => [id, { ...device, health: 'Unhealthy' }]));
    offer.timer = this.#clock.after(forgetMs, () => this.#forget(resource));
    this.#onChange(resource, [...offer.devices.keys()]);
  }

  get(resource: string): Readonly<Offer> | undefined {
    const offer = this.#offers.get(resource);
    return offer?.isForgotten === true ? undefined : offer;
  }
  /** The ids of healthy devices in the plugin's order; undefined if no plugin offers this resource. */
  healthy(resource: string): readonly string[] | undefined {
    const offer = this.get(resource);
    return offer && [...offer.devices].filter(([, device]) => isHealthy(device)).map(([id]) => id);
  }
  resources(): readonly string[] {
    return [...this.#offers.keys()].filter((resource) => this.get(resource) !== undefined);
  }

  /** Capacity counts all devices, and allocatable counts healthy ones. A forgotten resource has none. */
  amounts(): { readonly capacity: Record<string, string>; readonly allocatable: Record<string, string> } {
    const names = [...this.#offers.keys()].sort();
    return {
      capacity: Object.fromEntries(names.map((name) => [name, String(this.#offers.get(name)?.devices.size ?? 0)])),
      allocatable: Object.fromEntries(names.map((name) => [name, String(this.healthy(name)?.length ?? 0)])),
    };
  }

  close(): void {
    for (const { plugin, timer } of this.#offers.values()) {
      timer?.cancel();
      plugin?.close();
    }
    this.#offers.clear();
  }
}
