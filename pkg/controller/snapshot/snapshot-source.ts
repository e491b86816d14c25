import { directoryProvisioner, isDirectoryVolume } from '../../api/claim-directories.ts';
import type { Informer } from '../../client/informer.ts';
import type { Persisted } from '../../client/resource.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { VolumeSnapshot } from './types.ts';
import { SnapshotInputError } from './snapshot-input-error.ts';

/** The source volume of a snapshot, with its driver and handle. */
export interface SnapshotSource {
  readonly volume: PersistentVolume;
  readonly driver: string;
  readonly handle: string;
}

/** Returns the driver that can snapshot the volume and the volume's handle, or undefined if there is none. */
function driverOf(volume: Persisted<PersistentVolume>): Omit<SnapshotSource, 'volume'> | undefined {
  const { csi } = volume.spec;
  if (csi !== undefined) return { driver: csi.driver, handle: csi.volumeHandle };
  return isDirectoryVolume(volume) ? { driver: directoryProvisioner, handle: volume.metadata.name } : undefined;
}

/** Returns the volume of the PVC that a snapshot names. Throws SnapshotInputError if there is no usable one. */
export function snapshotSource(
  { metadata, spec }: VolumeSnapshot,
  claims: Pick<Informer<PersistentVolumeClaim>, 'get'>,
  volumes: Pick<Informer<PersistentVolume>, 'get'>,
): SnapshotSource {
  const { namespace = '', name = '' } = metadata;
  const claimName = spec.source.persistentVolumeClaimName ?? '';
  const claim = claims.get(`${namespace}/${claimName}`);
  if (claim === undefined)
    throw new SnapshotInputError(
      `failed to retrieve PVC ${claimName} from the lister: "persistentvolumeclaim \\"${claimName}\\" not found"`,
    );
  return claimSource(claim, volumes, `snapshot:${namespace}/${name}`);
}

/** Returns the volume of a PVC. Throws SnapshotInputError, which may name `requester`, if there is no usable one. */
export function claimSource(
  claim: PersistentVolumeClaim,
  volumes: Pick<Informer<PersistentVolume>, 'get'>,
  requester: string,
): SnapshotSource {
  const { name: claimName = '' } = claim.metadata;
  if (claim.status.phase !== 'Bound')
    throw new SnapshotInputError(`the PVC ${claimName} is not yet bound to a PV, will not attempt to take a snapshot`);
  const volumeName = claim.spec.volumeName ?? '';
  const volume = volumes.get(volumeName);
  if (volume === undefined)
    throw new SnapshotInputError(
      `failed to retrieve PV ${volumeName} from the API server: "persistentvolumes \\"${volumeName}\\" not found"`,
    );
  if (volume.spec.claimRef?.uid !== claim.metadata.uid)
    throw new SnapshotInputError('claim in dataSource not bound or invalid');
  const found = driverOf(volume);
  if (found === undefined) throw new SnapshotInputError(`snapshotting non-CSI volumes is not supported, ${requester}`);
  return { volume, ...found };
}
