import { readOrUndefined } from '../../client/client-error.ts';
import type { Informer } from '../../client/informer.ts';
import type { PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import type { SnapshotWriter } from './snapshot-writer.ts';
import {
  beingDeleted,
  boundFinalizer,
  groupOf,
  inGroupFinalizer,
  pointsTo,
  snapshotGroup,
  sourceFinalizer,
  type VolumeSnapshot,
  type VolumeSnapshotContent,
  volumeSnapshotContents,
  volumeSnapshots,
} from './types.ts';

export interface SnapshotDeletionDeps {
  readonly context: ControllerContext;
  readonly contents: Informer<VolumeSnapshotContent>;
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly writer: SnapshotWriter;
}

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

/**
 * Deletes a snapshot, waiting while a PVC is being restored from it. The content is marked for deletion by the driver,
 * and deleted if its deletionPolicy is Delete. The snapshot is removed last.
 */
export class SnapshotDeletion {
  readonly #deps: SnapshotDeletionDeps;
  constructor(deps: SnapshotDeletionDeps) {
    this.#deps = deps;
  }

  async sync(snapshot: VolumeSnapshot, signal: AbortSignal): Promise<void> {
    // Its group must be deleted first.
    if (snapshot.metadata.finalizers?.includes(inGroupFinalizer) === true) return;
    const { context, claims, writer } = this.#deps;
    const { namespace, name = '' } = snapshot.metadata;
    const content = await this.#contentOf(snapshot, signal);
    if (content === undefined) {
      await writer.dropFinalizers(volumeSnapshots, snapshot, [sourceFinalizer, boundFinalizer], signal);
      return;
    }
    const isAwaited = claims
      .list(namespace)
      .some((claim) => claim.status.phase === 'Pending' && restoredSnapshot(claim) === `${namespace ?? ''}/${name}`);
    if (isAwaited) {
      const message = 'Snapshot is being used to restore a PVC';
      writer.record(snapshot, { type: 'Warning', reason: 'SnapshotDeletePending', message });
      return;
    }
    const key = { name: content.metadata.name ?? '' };
    if (content.metadata.annotations?.[beingDeleted] === undefined) {
      const body = { metadata: { annotations: { [beingDeleted]: 'yes' } } };
      await context.client.patch(volumeSnapshotContents, key, { type: 'merge', body }, { signal });
    }
    const isDeleted = content.spec.deletionPolicy === 'Delete';
    if (isDeleted && content.metadata.deletionTimestamp === undefined)
      await context.client.delete(volumeSnapshotContents, key, { preconditions: { uid: content.metadata.uid } });
    await writer.dropFinalizers(
      volumeSnapshots,
      snapshot,
      isDeleted ? [sourceFinalizer] : [sourceFinalizer, boundFinalizer],
      signal,
    );
  }

  /** Falls back to the API server, because the content may be too new for the cache. */
  async #contentOf(snapshot: VolumeSnapshot, signal: AbortSignal): Promise<VolumeSnapshotContent | undefined> {
    const { context, contents } = this.#deps;
    const isOfClaim = snapshot.spec.source.persistentVolumeClaimName !== undefined;
    const name = snapshot.status?.boundVolumeSnapshotContentName ?? (isOfClaim ? contentNameOf(snapshot) : '');
    if (name === '') return undefined;
    const content =
      contents.get(name) ?? (await readOrUndefined(context.client.get(volumeSnapshotContents, { name }, { signal })));
    return content !== undefined && pointsTo(content, snapshot) ? content : undefined;
  }
}
