import type { Clock } from '../../../base/clock.ts';
import { CriError, type CriErrorCode } from '../../../cri/client/cri-error.ts';
import type { NodePublishVolumeRequest, NodeStageVolumeRequest } from '../../../generated/grpc/csi.ts';
import { storageLabels, storageWork } from '../../contracts/instruments.ts';
import type { CsiDrivers } from './csi-drivers.ts';
import { createStaging, removeStaging } from './staging.ts';
import { createPublishFiles, removePublishFiles, type VolumeRecord } from './volume-records.ts';
import type { NodeVolume, Publication, VolumeStates } from './volume-states.ts';

/** After any other code, the operation may still be running or may have succeeded. */
const finalCodes: ReadonlySet<CriErrorCode> = new Set([
  'notFound',
  'unimplemented',
  'invalidArgument',
  'outOfRange',
  'failedPrecondition',
  'failed',
]);

function isFinalError(err: unknown): boolean {
  return err instanceof CriError && finalCodes.has(err.code);
}

export interface VolumeOperationsDeps {
  readonly drivers: Pick<CsiDrivers, 'need'>;
  readonly clock: Clock;
}

/**
 * The driver calls that change the state of a volume. A record is written before each call and removed after the
 * reverse call, so the kubelet may exit at any point. The caller runs one operation at a time for each volume.
 *
 * A reverse call waits for its driver even if nothing is mounted, as upstream does. Only the driver knows what else it
 * holds, such as the connection of a block device or the data of an inline volume.
 */
export class VolumeOperations {
  readonly #deps: VolumeOperationsDeps;
  readonly #states: VolumeStates;
  constructor(deps: VolumeOperationsDeps, states: VolumeStates) {
    this.#deps = deps;
    this.#states = states;
  }

  async stage(volume: NodeVolume, label: string, request: NodeStageVolumeRequest): Promise<void> {
    const driver = this.#deps.drivers.need(volume.driver);
    await createStaging(volume.stagingPath, {
      driverName: volume.driver,
      volumeHandle: volume.handle,
      ...(label !== '' && { seLinuxMountContext: label }),
    });
    volume.label = label;
    if (volume.state === 'unmounted') volume.state = 'uncertain';
    try {
      await driver.stage(request);
      volume.state = 'mounted';
    } catch (err) {
      // If the driver has left a mount or files behind, the removal fails and the volume stays uncertain.
      if (volume.state === 'uncertain' && isFinalError(err)) await this.#markUnstaged(volume).catch(() => undefined);
      throw err;
    }
  }

  async unstage(volume: NodeVolume): Promise<void> {
    if (volume.state === 'unmounted') return;
    volume.state = 'unconfirmed';
    await this.#timed('unmount_device', volume, async () => {
      const driver = this.#deps.drivers.need(volume.driver);
      // Upstream's kubelet also writes a record for a driver that does not stage.
      if ((await driver.capabilities()).has('STAGE_UNSTAGE_VOLUME')) {
        await driver.unstage(volume.handle, volume.stagingPath);
      }
      await this.#markUnstaged(volume);
    });
  }

  async #markUnstaged(volume: NodeVolume): Promise<void> {
    await removeStaging(volume.stagingPath);
    volume.state = 'unmounted';
  }

  async publish(publication: Publication, record: VolumeRecord, request: NodePublishVolumeRequest): Promise<void> {
    const driver = this.#deps.drivers.need(publication.volume.driver);
    // This precedes the first `await`, so that the pod's directory is not removed under the call.
    if (publication.state === 'unmounted') publication.state = 'uncertain';
    publication.isPublishing = true;
    try {
      if (publication.state !== 'mounted') await createPublishFiles(publication.paths, record);
      await driver.publish(request);
      publication.state = 'mounted';
    } catch (err) {
      if (publication.state === 'uncertain' && isFinalError(err)) {
        await this.#markUnpublished(publication).catch(() => undefined);
      }
      throw err;
    } finally {
      publication.isPublishing = false;
    }
  }

  async unpublish(publication: Publication): Promise<void> {
    if (publication.state === 'unmounted') return;
    const { volume, paths } = publication;
    publication.state = 'unconfirmed';
    await this.#timed('volume_unmount', volume, async () => {
      const driver = this.#deps.drivers.need(volume.driver);
      await driver.unpublish(volume.handle, paths.target);
      await this.#markUnpublished(publication);
    });
  }

  async #markUnpublished(publication: Publication): Promise<void> {
    const { volume, paths } = publication;
    const isShared = this.#states
      .mounts(volume)
      .some((other) => other !== publication && other.paths.name === paths.name);
    await removePublishFiles(paths, !isShared);
    publication.state = 'unmounted';
  }

  async #timed(operation: string, { driver }: NodeVolume, work: () => Promise<void>): Promise<void> {
    await storageWork.time(this.#deps.clock, storageLabels(operation, `kubernetes.io/csi:${driver}`), work);
  }
}
