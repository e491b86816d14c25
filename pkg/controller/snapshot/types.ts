import type { ApiObject, Resource } from '../../client/resource.ts';
import type { ObjectReference } from '../../generated/types/core-v1.ts';
import type { OwnerReference } from '../../generated/types/meta-v1.ts';

/** The volume snapshot API, snapshot.storage.k8s.io/v1. kubeadm installs its CRDs. */

export interface SnapshotError {
  readonly time?: string;
  readonly message?: string;
}

export interface VolumeSnapshotStatus {
  readonly boundVolumeSnapshotContentName?: string;
  readonly creationTime?: string;
  readonly readyToUse?: boolean;
  /** A quantity. */
  readonly restoreSize?: string | number;
  readonly error?: SnapshotError;
  readonly volumeGroupSnapshotName?: string;
}

export interface VolumeSnapshot extends ApiObject {
  readonly spec: {
    /** Exactly one is set. */
    readonly source: {
      readonly persistentVolumeClaimName?: string;
      readonly volumeSnapshotContentName?: string;
    };
    readonly volumeSnapshotClassName?: string;
  };
  readonly status?: VolumeSnapshotStatus;
}

/** The status that the csi-snapshotter sidecar reports. */
export interface SnapshotContentStatus {
  readonly snapshotHandle?: string;
  /** Nanoseconds since the Unix epoch, as a bigint if a number would lose precision. */
  readonly creationTime?: number | bigint;
  readonly restoreSize?: number | bigint;
  readonly readyToUse?: boolean;
  readonly error?: SnapshotError;
  readonly volumeGroupSnapshotHandle?: string;
}

export interface VolumeSnapshotContent extends ApiObject {
  readonly spec: {
    readonly volumeSnapshotRef: ObjectReference;
    /** The volume to snapshot, or a pre-provisioned snapshot. */
    readonly source: { readonly volumeHandle?: string; readonly snapshotHandle?: string };
    readonly driver: string;
    readonly deletionPolicy: 'Delete' | 'Retain';
    readonly volumeSnapshotClassName?: string;
    readonly sourceVolumeMode?: string;
  };
  readonly status?: SnapshotContentStatus;
}

/** A VolumeGroupSnapshotClass has the same fields. */
export interface VolumeSnapshotClass extends ApiObject {
  readonly driver: string;
  readonly deletionPolicy: 'Delete' | 'Retain';
  readonly parameters?: Readonly<Record<string, string>>;
}

export const snapshotGroup = 'snapshot.storage.k8s.io';

function row<T extends ApiObject>(plural: string, kind: string, namespaced: boolean): Resource<T> {
  return { group: snapshotGroup, version: 'v1', plural, kind, namespaced };
}

export const volumeSnapshots = row<VolumeSnapshot>('volumesnapshots', 'VolumeSnapshot', true);
export const volumeSnapshotContents = row<VolumeSnapshotContent>(
  'volumesnapshotcontents',
  'VolumeSnapshotContent',
  false,
);
export const volumeSnapshotClasses = row<VolumeSnapshotClass>('volumesnapshotclasses', 'VolumeSnapshotClass', false);

const domain = 'snapshot.storage.kubernetes.io';

/** Protects a content until the sidecar has deleted or retained the snapshot. */
export const contentFinalizer = `${domain}/volumesnapshotcontent-bound-protection`;
/** Protects a snapshot whose content will be deleted with it. */
export const boundFinalizer = `${domain}/volumesnapshot-bound-protection`;
/** Protects a snapshot while a PVC may be restored from it. */
export const sourceFinalizer = `${domain}/volumesnapshot-as-source-protection`;
/** Protects a member snapshot until its group is deleted. */
export const inGroupFinalizer = `${domain}/volumesnapshot-in-group-protection`;
/** Protects a PVC while a snapshot of it is being taken. */
export const sourceClaimFinalizer = `${domain}/pvc-as-source-protection`;

/** Tells the sidecar that it may delete the snapshot of a terminating content. */
export const beingDeleted = `${domain}/volumesnapshot-being-deleted`;
export const defaultClassAnnotation = `${domain}/is-default-class`;
export const deletionSecretName = `${domain}/deletion-secret-name`;
export const deletionSecretNamespace = `${domain}/deletion-secret-namespace`;

/** Returns the snapshot's reference to its group. */
export const groupOf = ({ metadata }: Pick<VolumeSnapshot, 'metadata'>): OwnerReference | undefined =>
  metadata.ownerReferences?.find(
    ({ kind, apiVersion }) => kind === 'VolumeGroupSnapshot' && apiVersion.startsWith('groupsnapshot.storage.k8s.io/'),
  );

/** The fields of a VolumeSnapshotContent or a VolumeGroupSnapshotContent that bind it. */
export interface AnyContent extends ApiObject {
  readonly spec: {
    readonly volumeSnapshotRef?: ObjectReference;
    readonly volumeGroupSnapshotRef?: ObjectReference;
    readonly source: { readonly snapshotHandle?: string; readonly groupSnapshotHandles?: object };
    readonly deletionPolicy: 'Delete' | 'Retain';
    readonly volumeSnapshotClassName?: string;
    readonly volumeGroupSnapshotClassName?: string;
  };
}

/** Reports whether the content belongs to this snapshot or group rather than an earlier one of the same name. */
export function pointsTo({ spec }: AnyContent, { metadata }: ApiObject): boolean {
  const { namespace, name, uid } = spec.volumeSnapshotRef ?? spec.volumeGroupSnapshotRef ?? {};
  return namespace === metadata.namespace && name === metadata.name && uid === metadata.uid;
}
