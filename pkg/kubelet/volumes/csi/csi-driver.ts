import type { Clock } from '../../../base/clock.ts';
import type { CallOptions } from '../../../cri/client/cri-channel.ts';
import {
  csiDescriptor,
  type NodeExpandVolumeRequest,
  type NodeGetCapabilitiesResponse,
  type NodeGetInfoResponse,
  type NodeGetVolumeStatsResponse,
  type NodePublishVolumeRequest,
  type NodeServiceCapability_RPC_Type as Capability,
  type NodeStageVolumeRequest,
} from '../../../generated/grpc/csi.ts';
import { PluginChannel } from '../../plugins/plugin-channel.ts';

/** Mounting can include a file system check. */
const callMs = 120_000;

/** The node service of one storage driver. Rejects with CriError, whose message has gRPC's code. */
export interface CsiDriver {
  info(options?: CallOptions): Promise<NodeGetInfoResponse>;
  capabilities(): Promise<ReadonlySet<Capability>>;
  stage(request: NodeStageVolumeRequest): Promise<void>;
  unstage(volumeId: string, stagingPath: string): Promise<void>;
  publish(request: NodePublishVolumeRequest): Promise<void>;
  unpublish(volumeId: string, targetPath: string): Promise<void>;
  expand(request: NodeExpandVolumeRequest): Promise<void>;
  stats(volumeId: string, volumePath: string): Promise<NodeGetVolumeStatsResponse>;
  close(): void;
}

export class SocketCsiDriver implements CsiDriver {
  readonly #channel: PluginChannel;
  #capabilities: Promise<ReadonlySet<Capability>> | undefined;
  constructor(endpoint: string, clock: Clock) {
    this.#channel = new PluginChannel(endpoint, { descriptor: csiDescriptor, package: 'csi.v1', name: 'Node' }, clock);
  }

  #call<T>(method: string, request: object, options?: CallOptions): Promise<T> {
    return this.#channel.call<T>(method, request, callMs, options);
  }

  async info(options?: CallOptions): Promise<NodeGetInfoResponse> {
    return this.#call('NodeGetInfo', {}, options);
  }
  /** Cached, because a driver that changes registers again. */
  async capabilities(): Promise<ReadonlySet<Capability>> {
    this.#capabilities ??= this.#call<NodeGetCapabilitiesResponse>('NodeGetCapabilities', {}).then(
      ({ capabilities }) => new Set((capabilities ?? []).map(({ rpc }) => rpc?.type ?? 'UNKNOWN')),
      (err: unknown) => {
        this.#capabilities = undefined;
        throw err;
      },
    );
    return this.#capabilities;
  }
  async stage(request: NodeStageVolumeRequest): Promise<void> {
    await this.#call('NodeStageVolume', request);
  }
  async unstage(volumeId: string, stagingPath: string): Promise<void> {
    await this.#call('NodeUnstageVolume', { volume_id: volumeId, staging_target_path: stagingPath });
  }
  async publish(request: NodePublishVolumeRequest): Promise<void> {
    await this.#call('NodePublishVolume', request);
  }
  async unpublish(volumeId: string, targetPath: string): Promise<void> {
    await this.#call('NodeUnpublishVolume', { volume_id: volumeId, target_path: targetPath });
  }
  async expand(request: NodeExpandVolumeRequest): Promise<void> {
    await this.#call('NodeExpandVolume', request);
  }
  async stats(volumeId: string, volumePath: string): Promise<NodeGetVolumeStatsResponse> {
    return this.#call('NodeGetVolumeStats', { volume_id: volumeId, volume_path: volumePath });
  }
  close(): void {
    this.#channel.close();
  }
}
