import type { ApiObject, Resource } from '../../client/resource.ts';
import type { ObjectReference } from '../../generated/types/core-v1.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import type { SnapshotContentStatus, SnapshotError, VolumeSnapshotClass } from './types.ts';

/** The volume group snapshot API, groupsnapshot.storage.k8s.io/v1. kubeadm installs its CRDs. */

export interface VolumeGroupSnapshotStatus {
  readonly boundVolumeGroupSnapshotContentName?: string;
  readonly creationTime?: string;
  readonly readyToUse?: boolean;
  readonly error?: SnapshotError;
}

export interface VolumeGroupSnapshot extends ApiObject {
  readonly spec: {
    /** Exactly one is set. */
    readonly source: { readonly selector?: LabelSelector; readonly volumeGroupSnapshotContentName?: string };
    readonly volumeGroupSnapshotClassName?: string;
  };
  readonly status?: VolumeGroupSnapshotStatus;
}

/** One snapshot of a group, as the driver reports it. */
export interface SnapshotInfo extends Omit<SnapshotContentStatus, 'error' | 'volumeGroupSnapshotHandle'> {
  readonly volumeHandle?: string;
}

export interface VolumeGroupSnapshotContent extends ApiObject {
  readonly spec: {
    readonly volumeGroupSnapshotRef: ObjectReference;
    /** The volumes to snapshot, or a pre-provisioned group snapshot. */
    readonly source: {
      readonly volumeHandles?: readonly string[];
      readonly groupSnapshotHandles?: {
        readonly volumeGroupSnapshotHandle: string;
        readonly volumeSnapshotHandles: readonly string[];
      };
    };
    readonly driver: string;
    readonly deletionPolicy: 'Delete' | 'Retain';
    readonly volumeGroupSnapshotClassName?: string;
  };
  readonly status?: {
    readonly volumeGroupSnapshotHandle?: string;
    readonly creationTime?: string;
    readonly readyToUse?: boolean;
    readonly error?: SnapshotError;
    readonly volumeSnapshotInfoList?: readonly SnapshotInfo[];
  };
}

export const groupSnapshotGroup = 'groupsnapshot.storage.k8s.io';

function row<T extends ApiObject>(plural: string, kind: string, namespaced: boolean): Resource<T> {
  return { group: groupSnapshotGroup, version: 'v1', plural, kind, namespaced };
}

export const volumeGroupSnapshots = row<VolumeGroupSnapshot>('volumegroupsnapshots', 'VolumeGroupSnapshot', true);
export const volumeGroupSnapshotContents = row<VolumeGroupSnapshotContent>(
  'volumegroupsnapshotcontents',
  'VolumeGroupSnapshotContent',
  false,
);
export const volumeGroupSnapshotClasses = row<VolumeSnapshotClass>(
  'volumegroupsnapshotclasses',
  'VolumeGroupSnapshotClass',
  false,
);

const domain = 'groupsnapshot.storage.kubernetes.io';

/** Protects a content until the sidecar has deleted or retained the snapshots. */
export const groupContentFinalizer = `${domain}/volumegroupsnapshotcontent-bound-protection`;
/** Protects a group until its content is deleted or retained. */
export const groupFinalizer = `${domain}/volumegroupsnapshot-bound-protection`;

/** Tells the sidecar that it may delete the snapshots of a terminating content. */
export const groupBeingDeleted = `${domain}/volumegroupsnapshot-being-deleted`;
export const defaultGroupClass = `${domain}/is-default-class`;
export const groupSecretName = `${domain}/deletion-secret-name`;
export const groupSecretNamespace = `${domain}/deletion-secret-namespace`;
/** Marks the content of a group member, so that the sidecar does not take the snapshot again. */
export const groupHandle = `${groupSnapshotGroup}/volumeGroupSnapshotHandle`;

/** Returns the name of a group's dynamically provisioned content. */
export const groupContentNameOf = ({ metadata }: VolumeGroupSnapshot): string =>
  `groupsnapcontent-${metadata.uid ?? ''}`;
