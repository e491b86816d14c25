import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import type { PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { SnapshotWriter } from './snapshot-writer.ts';
import {
  boundFinalizer,
  groupOf,
  inGroupFinalizer,
  snapshotGroup,
  sourceFinalizer,
  type VolumeSnapshot,
  type VolumeSnapshotContent,
  volumeSnapshots,
} from './types.ts';

/**
 * Returns the name of the content for a snapshot of a PVC. Contents of group members are named before the snapshots
 * exist.
 */
export const contentNameOf = (snapshot: VolumeSnapshot): string =>
  groupOf(snapshot) === undefined
    ? `snapcontent-${snapshot.metadata.uid ?? ''}`
    : (snapshot.metadata.name ?? '').replace(/^snapshot-/, 'snapcontent-');

/** Returns the snapshot that the claim is restored from. */
export function restoredSnapshot({ metadata, spec }: PersistentVolumeClaim): string | undefined {
  const source = spec.dataSource ?? spec.dataSourceRef;
  return source?.kind === 'VolumeSnapshot' && source.apiGroup === snapshotGroup
    ? `${metadata.namespace ?? ''}/${source.name}`
    : undefined;
}

/** Reports whether a PVC is waiting for the snapshot's data. */
export function isBeingRestored(claims: Informer<PersistentVolumeClaim>, snapshot: VolumeSnapshot): boolean {
  return claims
    .list(snapshot.metadata.namespace)
    .some((claim) => claim.status.phase === 'Pending' && restoredSnapshot(claim) === keyOf(snapshot));
}

/**
 * Deletes a snapshot, waiting while a PVC is being restored from it. The content is marked for deletion by the driver,
 * and deleted if its deletionPolicy is Delete. The snapshot is removed last.
 */
export async function deleteSnapshot(
  writer: SnapshotWriter<VolumeSnapshot, VolumeSnapshotContent>,
  claims: Informer<PersistentVolumeClaim>,
  snapshot: VolumeSnapshot,
  signal: AbortSignal,
): Promise<void> {
  // Its group must be deleted first.
  if (snapshot.metadata.finalizers?.includes(inGroupFinalizer) === true) return;
  const isOfClaim = snapshot.spec.source.persistentVolumeClaimName !== undefined;
  const name = snapshot.status?.boundVolumeSnapshotContentName ?? (isOfClaim ? contentNameOf(snapshot) : '');
  const content = name === '' ? undefined : await writer.findContent(snapshot, name, signal);
  if (content !== undefined && isBeingRestored(claims, snapshot)) {
    const message = 'Snapshot is being used to restore a PVC';
    writer.record(snapshot, { type: 'Warning', reason: 'SnapshotDeletePending', message });
    return;
  }
  if (content !== undefined) await writer.releaseContent(content, signal);
  const dropped = content?.spec.deletionPolicy === 'Delete' ? [sourceFinalizer] : [sourceFinalizer, boundFinalizer];
  await writer.dropFinalizers(volumeSnapshots, snapshot, dropped, signal);
}
