import { ownerReference } from '../../api/meta/accessors.ts';
import { sha256 } from '../../base/digest.ts';
import { referenceTo } from '../../client/event-recorder.ts';
import type { NewObject } from '../../client/resource.ts';
import type { PersistentVolume } from '../../generated/types/core-v1.ts';
import type { OwnerReference } from '../../generated/types/meta-v1.ts';
import {
  groupHandle,
  groupSecretName,
  groupSecretNamespace,
  type SnapshotInfo,
  type VolumeGroupSnapshot,
  type VolumeGroupSnapshotContent,
} from './group-types.ts';
import {
  deletionSecretName,
  deletionSecretNamespace,
  inGroupFinalizer,
  snapshotGroup,
  type SnapshotContentStatus,
  type VolumeSnapshot,
  type VolumeSnapshotContent,
} from './types.ts';

/** The name suffix of a member snapshot and its content. It is deterministic for a volume of a group. */
const suffixOf = ({ metadata }: VolumeGroupSnapshot, { volumeHandle = '' }: SnapshotInfo): string =>
  sha256(`${metadata.uid ?? ''}${volumeHandle}`).toString('hex');

export const memberName = (group: VolumeGroupSnapshot, info: SnapshotInfo): string =>
  `snapshot-${suffixOf(group, info)}`;
export const memberContentName = (group: VolumeGroupSnapshot, info: SnapshotInfo): string =>
  `snapcontent-${suffixOf(group, info)}`;

export const groupReference = (group: VolumeGroupSnapshot): OwnerReference =>
  ownerReference(group, group.apiVersion, 'VolumeGroupSnapshot');

/** Returns the VolumeSnapshot of a group member. Its source volume may no longer exist. */
export function newMember(
  group: VolumeGroupSnapshot,
  info: SnapshotInfo,
  volume: PersistentVolume | undefined,
): NewObject<VolumeSnapshot> {
  return {
    apiVersion: `${snapshotGroup}/v1`,
    kind: 'VolumeSnapshot',
    metadata: {
      name: memberName(group, info),
      namespace: group.metadata.namespace,
      ownerReferences: [groupReference(group)],
      finalizers: [inGroupFinalizer],
    },
    spec: { source: { persistentVolumeClaimName: volume?.spec.claimRef?.name ?? '' } },
  };
}

/** Returns the content of a group member. It has no class, because the driver used the group's class. */
export function newMemberContent(
  { spec, status, metadata }: VolumeGroupSnapshotContent,
  info: SnapshotInfo,
  {
    member,
    name,
    volume,
  }: {
    readonly member: VolumeSnapshot;
    readonly name: string;
    readonly volume: PersistentVolume | undefined;
  },
): NewObject<VolumeSnapshotContent> {
  const [secret, secretNamespace] = [groupSecretName, groupSecretNamespace].map((key) => metadata.annotations?.[key]);
  return {
    apiVersion: `${snapshotGroup}/v1`,
    kind: 'VolumeSnapshotContent',
    metadata: {
      name,
      annotations: {
        [groupHandle]: status?.volumeGroupSnapshotHandle ?? '',
        ...(secret !== undefined && { [deletionSecretName]: secret }),
        ...(secretNamespace !== undefined && { [deletionSecretNamespace]: secretNamespace }),
      },
    },
    spec: {
      volumeSnapshotRef: referenceTo(member),
      source: { volumeHandle: info.volumeHandle ?? '' },
      deletionPolicy: spec.deletionPolicy,
      driver: spec.driver,
      ...(volume !== undefined && { sourceVolumeMode: volume.spec.volumeMode ?? 'Filesystem' }),
    },
  };
}

/** Returns the content status of a group member, as reported by the driver. */
export function memberContentStatus(
  { status }: VolumeGroupSnapshotContent,
  { snapshotHandle = '', creationTime, restoreSize, readyToUse = false }: SnapshotInfo,
): SnapshotContentStatus {
  return {
    snapshotHandle,
    volumeGroupSnapshotHandle: status?.volumeGroupSnapshotHandle ?? '',
    readyToUse,
    ...(creationTime !== undefined && { creationTime }),
    ...(restoreSize !== undefined && { restoreSize }),
  };
}
