import { hasCode } from '../../client/client-error.ts';
import type { Informer } from '../../client/informer.ts';
import type { PersistentVolume } from '../../generated/types/core-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import type { SnapshotInfo, VolumeGroupSnapshot, VolumeGroupSnapshotContent } from './group-types.ts';
import {
  memberContentName,
  memberContentStatus,
  memberName,
  newMember,
  newMemberContent,
  groupReference,
} from './member-objects.ts';
import {
  groupOf,
  inGroupFinalizer,
  type VolumeSnapshot,
  type VolumeSnapshotContent,
  volumeSnapshotContents,
  volumeSnapshots,
} from './types.ts';

export interface GroupMembersDeps {
  readonly context: ControllerContext;
  readonly snapshots: Informer<VolumeSnapshot>;
  readonly contents: Informer<VolumeSnapshotContent>;
  readonly volumes: Informer<PersistentVolume>;
}

/**
 * Creates a VolumeSnapshot and a VolumeSnapshotContent for each member of a group, so that PVCs can be restored from
 * it.
 */
export class GroupMembers {
  readonly #deps: GroupMembersDeps;
  constructor(deps: GroupMembersDeps) {
    this.#deps = deps;
  }

  /** Creates missing objects. Returns true if all exist, or the driver has not reported any snapshot yet. */
  async make(group: VolumeGroupSnapshot, content: VolumeGroupSnapshotContent, signal: AbortSignal): Promise<boolean> {
    const { volumeGroupSnapshotHandle: handle, volumeSnapshotInfoList: list = [] } = content.status ?? {};
    if (handle === undefined) return true;
    const made = await Promise.all(list.map((info) => this.#makeOne(group, content, info, signal)));
    return made.every(Boolean);
  }

  async #makeOne(
    group: VolumeGroupSnapshot,
    groupContent: VolumeGroupSnapshotContent,
    info: SnapshotInfo,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { context, snapshots, contents } = this.#deps;
    const { client } = context;
    const volume = this.#volumeOf(groupContent.spec.driver, info);
    const member = snapshots.get(`${group.metadata.namespace ?? ''}/${memberName(group, info)}`);
    const name = memberContentName(group, info);
    const content = contents.get(name);
    try {
      if (member === undefined) await client.create(volumeSnapshots, newMember(group, info, volume), { signal });
      else if (content === undefined) {
        const made = newMemberContent(groupContent, info, { member, name, volume });
        await client.create(volumeSnapshotContents, made, { signal });
      } else if (content.status?.snapshotHandle === undefined) {
        const patch = {
          type: 'merge',
          subresource: 'status',
          body: { status: memberContentStatus(groupContent, info) },
        } as const;
        await client.patch(volumeSnapshotContents, { name }, patch, { signal });
      } else return true;
    } catch (err) {
      // The cache does not have it yet.
      if (!hasCode(err, 'alreadyExists')) throw err;
    }
    return false;
  }

  #volumeOf(driver: string, { volumeHandle }: SnapshotInfo): PersistentVolume | undefined {
    return this.#deps.volumes
      .list()
      .find(({ spec: { csi } }) => csi?.driver === driver && csi.volumeHandle === volumeHandle);
  }

  /** Adopts snapshots that the user bound individually to contents of this group. */
  async adopt(
    group: VolumeGroupSnapshot,
    { spec, status }: VolumeGroupSnapshotContent,
    signal: AbortSignal,
  ): Promise<void> {
    const { context, snapshots, contents } = this.#deps;
    const handle = status?.volumeGroupSnapshotHandle;
    if (handle === undefined) return;
    for (const content of contents.list()) {
      if (content.spec.driver !== spec.driver || content.status?.volumeGroupSnapshotHandle !== handle) continue;
      const { namespace = '', name = '', uid } = content.spec.volumeSnapshotRef;
      const member = snapshots.get(`${namespace}/${name}`);
      if (member === undefined || member.metadata.uid !== uid || groupOf(member) !== undefined) continue;
      if (namespace !== group.metadata.namespace) continue;
      const { resourceVersion, ownerReferences = [], finalizers = [] } = member.metadata;
      const metadata = {
        resourceVersion,
        ownerReferences: [...ownerReferences, groupReference(group)],
        finalizers: [...finalizers, inGroupFinalizer],
      };
      const patch = { type: 'merge', body: { metadata } } as const;
      await context.client.patch(volumeSnapshots, { namespace, name }, patch, { signal });
    }
  }
}
