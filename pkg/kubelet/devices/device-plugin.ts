import type { Clock } from '../../base/clock.ts';
import type {
  AllocateResponse,
  ContainerAllocateResponse,
  Device,
  DevicePluginOptions,
  ListAndWatchResponse,
  PreferredAllocationResponse,
} from '../../generated/grpc/kubelet.ts';
import { PluginChannel } from '../plugins/plugin-channel.ts';

export const devicePluginVersion = 'v1beta1';

const optionsMs = 10_000;
/** Generous, because a plugin may reset a device before reuse. */
const allocateMs = 120_000;
const preStartMs = 30_000;

/** A client for one device plugin. Rejects with CriError, whose message includes the gRPC code. */
export class DevicePlugin {
  readonly #channel: PluginChannel;
  constructor(endpoint: string, clock: Clock) {
    this.#channel = new PluginChannel(endpoint, { package: devicePluginVersion, name: 'DevicePlugin' }, clock);
  }

  async options(): Promise<DevicePluginOptions> {
    return this.#channel.call('GetDevicePluginOptions', {}, optionsMs);
  }
  /** Reports all devices initially and after every change. Settles when the plugin disconnects. */
  async watch(onDevices: (devices: readonly Device[]) => void): Promise<void> {
    await this.#channel.receive<ListAndWatchResponse>('ListAndWatch', ({ devices }) => onDevices(devices ?? []));
  }
  /** Returns the plugin's preferred allocation, if it has one. */
  async preferred(
    available: readonly string[],
    included: readonly string[],
    count: number,
  ): Promise<readonly string[]> {
    const request = {
      container_requests: [
        { available_deviceIDs: available, must_include_deviceIDs: included, allocation_size: count },
      ],
    };
    const { container_responses: responses } = await this.#channel.call<PreferredAllocationResponse>(
      'GetPreferredAllocation',
      request,
      optionsMs,
    );
    return responses?.[0]?.deviceIDs ?? [];
  }
  async allocate(ids: readonly string[]): Promise<ContainerAllocateResponse> {
    const request = { container_requests: [{ devices_ids: ids }] };
    const { container_responses: responses } = await this.#channel.call<AllocateResponse>(
      'Allocate',
      request,
      allocateMs,
    );
    if (responses?.[0] === undefined) throw new Error('no containers return in allocation response');
    return responses[0];
  }
  async preStart(ids: readonly string[]): Promise<void> {
    await this.#channel.call('PreStartContainer', { devices_ids: ids }, preStartMs);
  }
  close(): void {
    this.#channel.close();
  }
}
