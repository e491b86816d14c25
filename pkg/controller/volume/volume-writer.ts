import { formatTime } from '../../api/meta/time.ts';
import { bindCompleted, boundByController, reservedFor } from '../../api/volumes.ts';
import { persistentVolumeClaims, persistentVolumes } from '../../client/resources.ts';
import type { PersistentVolume, PersistentVolumeClaim, PersistentVolumeStatus } from '../../generated/types/core-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import { equalStatus } from '../equal-status.ts';

/** An annotation that the external-resizer sets on a volume. */
const sizeBeforeExpansion = 'volume.alpha.kubernetes.io/pre-resize-capacity';

/** Makes the binder's writes. Each is sent only if it changes something, with the resourceVersion that was read. */
export class VolumeWriter {
  readonly #context: ControllerContext;
  constructor(context: ControllerContext) {
    this.#context = context;
  }

  async setPhase(
    volume: PersistentVolume,
    phase: NonNullable<PersistentVolumeStatus['phase']>,
    message: string,
    signal: AbortSignal,
  ): Promise<PersistentVolume> {
    const { status } = volume;
    if (status.phase === phase && (status.message ?? '') === message) return volume;
    const next = {
      ...(message === '' ? {} : { message }),
      phase,
      lastPhaseTransitionTime:
        status.phase === phase ? status.lastPhaseTransitionTime : formatTime(this.#context.clock.nowMs()),
    };
    return this.#context.client.update(
      persistentVolumes,
      { ...volume, status: next },
      { subresource: 'status', signal },
    );
  }

  async reserve(
    volume: PersistentVolume,
    claim: PersistentVolumeClaim,
    signal: AbortSignal,
  ): Promise<PersistentVolume> {
    const next = reservedFor(volume, claim);
    return next === volume ? volume : this.#context.client.update(persistentVolumes, next, { signal });
  }

  /**
   * Releases the volume: removes the whole reservation if this controller made it, or only the uid if a user made it.
   */
  async release(volume: PersistentVolume, signal: AbortSignal): Promise<PersistentVolume> {
    const { [boundByController]: ours, ...annotations } = volume.metadata.annotations ?? {};
    const { claimRef, ...spec } = volume.spec;
    const { uid: _, resourceVersion: __, ...userReference } = claimRef ?? {};
    return this.#context.client.update(
      persistentVolumes,
      {
        ...volume,
        metadata: { ...volume.metadata, annotations },
        spec: ours === undefined && claimRef !== undefined ? { ...spec, claimRef: userReference } : spec,
      },
      { signal },
    );
  }

  async bindClaim(claim: PersistentVolumeClaim, volume: PersistentVolume, signal: AbortSignal): Promise<void> {
    const { client } = this.#context;
    const annotations = {
      ...claim.metadata.annotations,
      [bindCompleted]: 'yes',
      ...(claim.spec.volumeName === volume.metadata.name ? {} : { [boundByController]: 'yes' }),
    };
    const bound = {
      ...claim,
      metadata: { ...claim.metadata, annotations },
      spec: { ...claim.spec, volumeName: volume.metadata.name },
    };
    const written = equalStatus(bound, claim) ? claim : await client.update(persistentVolumeClaims, bound, { signal });
    // After binding, these fields belong to the component that modifies the volume.
    const { volumeAttributesClassName, capacity } = volume.spec;
    // The file system has not been expanded yet. The claim's smaller capacity tells the kubelet to expand it.
    const storage = volume.metadata.annotations?.[sizeBeforeExpansion];
    const first = {
      capacity: storage === undefined ? capacity : { ...capacity, storage },
      ...(volumeAttributesClassName === undefined
        ? {}
        : { currentVolumeAttributesClassName: volumeAttributesClassName }),
    };
    const { accessModes } = volume.spec;
    const present = written.status.phase === 'Bound' ? {} : first;
    await this.setClaimStatus(written, { ...written.status, phase: 'Bound', accessModes, ...present }, signal);
  }

  async setClaimStatus(
    claim: PersistentVolumeClaim,
    status: PersistentVolumeClaim['status'],
    signal: AbortSignal,
  ): Promise<void> {
    if (equalStatus(claim.status, status)) return;
    await this.#context.client.update(persistentVolumeClaims, { ...claim, status }, { subresource: 'status', signal });
  }
}
