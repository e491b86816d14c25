import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { tryEach } from '../../client/try-each.ts';
import type { PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import {
  groupContentNameOf,
  groupFinalizer,
  type VolumeGroupSnapshot,
  type VolumeGroupSnapshotContent,
  volumeGroupSnapshots,
} from './group-types.ts';
import { isBeingRestored } from './snapshot-deletion.ts';
import type { SnapshotWriter } from './snapshot-writer.ts';
import { groupOf, inGroupFinalizer, type VolumeSnapshot, volumeSnapshots } from './types.ts';

export interface GroupDeletionDeps {
  readonly context: ControllerContext;
  readonly groups: Informer<VolumeGroupSnapshot>;

  readonly snapshots: Informer<VolumeSnapshot>;
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly writer: SnapshotWriter<VolumeGroupSnapshot, VolumeGroupSnapshotContent>;
}

/**
 * Deletes a group snapshot, waiting while a PVC is being restored from one of its members. The content is marked for
 * deletion by the driver, and deleted if its deletionPolicy is Delete. The group is removed next. Its member snapshots
 * cannot be deleted individually and are removed last.
 */
export class GroupDeletion {
  readonly #deps: GroupDeletionDeps;
  constructor(deps: GroupDeletionDeps) {
    this.#deps = deps;
  }

  async sync(group: VolumeGroupSnapshot, signal: AbortSignal): Promise<void> {
    if (group.metadata.finalizers?.includes(groupFinalizer) !== true) return;
    const { context, snapshots, claims, writer } = this.#deps;
    const members = snapshots
      .list(group.metadata.namespace)
      .filter((snapshot) => groupOf(snapshot)?.uid === group.metadata.uid);
    const awaited = members.find((member) => isBeingRestored(claims, member));
    if (awaited !== undefined) {
      const message = `Snapshot ${keyOf(awaited)} belonging to VolumeGroupSnapshot ${keyOf(group)} is being used to restore a PVC`;
      writer.record(group, { type: 'Warning', reason: 'SnapshotDeletePending', message });
      return;
    }
    const contentName = group.status?.boundVolumeGroupSnapshotContentName ?? groupContentNameOf(group);
    const content = await writer.findContent(group, contentName, signal);
    if (content !== undefined) await writer.releaseContent(content, signal);
    await tryEach(members, async ({ metadata: { namespace, name, uid, deletionTimestamp } }) => {
      if (deletionTimestamp === undefined)
        await context.client.delete(volumeSnapshots, { namespace, name }, { preconditions: { uid } });
    });
    if (content?.spec.deletionPolicy !== 'Delete')
      await writer.dropFinalizers(volumeGroupSnapshots, group, [groupFinalizer], signal);
  }

  /** Releases a deleted member snapshot once its group is gone. */
  async syncMember(snapshot: VolumeSnapshot, signal: AbortSignal): Promise<void> {
    const { groups, writer } = this.#deps;
    const { metadata } = snapshot;
    if (metadata.deletionTimestamp === undefined || metadata.finalizers?.includes(inGroupFinalizer) !== true) return;
    const owner = groupOf(snapshot);
    const group = groups.get(`${metadata.namespace ?? ''}/${owner?.name ?? ''}`);
    if (group === undefined || group.metadata.uid !== owner?.uid)
      await writer.dropFinalizers(volumeSnapshots, snapshot, [inGroupFinalizer], signal);
    else if (group.metadata.deletionTimestamp === undefined) {
      const message = `deletion of the individual volume snapshot ${keyOf(snapshot)} is not allowed as it belongs to group snapshot ${keyOf(group)}. Deleting the group snapshot will trigger the deletion of all the individual volume snapshots that are part of the group.`;
      writer.record(snapshot, { type: 'Warning', reason: 'SnapshotDeletePending', message });
    }
  }
}
