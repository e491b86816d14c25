// Generated from proto/. Do not edit.
import type { PersistentVolumeSpec, TopologySelectorTerm } from './core-v1.ts';
import type { LabelSelector, ListMeta, ObjectMeta, Time } from './meta-v1.ts';
import type { Quantity } from './resource.ts';

export type CSIDriver = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'CSIDriver';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: CSIDriverSpec;
};

/** A list of CSIDriver objects. */
export type CSIDriverList = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'CSIDriverList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly CSIDriver[];
};

export type CSIDriverSpec = {
  readonly attachRequired?: boolean | undefined;
  readonly podInfoOnMount?: boolean | undefined;
  readonly volumeLifecycleModes?: readonly string[] | undefined;
  readonly storageCapacity?: boolean | undefined;
  readonly fsGroupPolicy?: string | undefined;
  readonly tokenRequests?: readonly TokenRequest[] | undefined;
  readonly requiresRepublish?: boolean | undefined;
  readonly seLinuxMount?: boolean | undefined;
  readonly nodeAllocatableUpdatePeriodSeconds?: number | undefined;
  readonly serviceAccountTokenInSecrets?: boolean | undefined;
  readonly preventPodSchedulingIfMissing?: boolean | undefined;
};

export type CSINode = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'CSINode';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: CSINodeSpec;
  readonly status?: CSINodeStatus | undefined;
};

export type CSINodeDriver = {
  readonly name: string;
  readonly nodeID: string;
  readonly topologyKeys?: readonly string[] | undefined;
  readonly allocatable?: VolumeNodeResources | undefined;
};

export type CSINodeDriverRegistration = {
  readonly name: string;
  readonly nodeID: string;
};

/** A list of CSINode objects. */
export type CSINodeList = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'CSINodeList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly CSINode[];
};

export type CSINodeSpec = {
  readonly drivers: readonly CSINodeDriver[];
  /** Drivers that have registered on the node. */
  readonly driverRegistrations?: readonly CSINodeDriverRegistration[] | undefined;
};

export type CSINodeStatus = {
  readonly storageHealth?: readonly StorageHealth[] | undefined;
};

export type CSIStorageCapacity = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'CSIStorageCapacity';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly nodeTopology?: LabelSelector | undefined;
  readonly storageClassName: string;
  readonly capacity?: Quantity | undefined;
  readonly maximumVolumeSize?: Quantity | undefined;
};

/** A list of CSIStorageCapacity objects. */
export type CSIStorageCapacityList = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'CSIStorageCapacityList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly CSIStorageCapacity[];
};

export type StorageClass = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'StorageClass';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly provisioner: string;
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  readonly reclaimPolicy?: 'Delete' | 'Recycle' | 'Retain' | undefined;
  readonly mountOptions?: readonly string[] | undefined;
  readonly allowVolumeExpansion?: boolean | undefined;
  readonly volumeBindingMode?: string | undefined;
  readonly allowedTopologies?: readonly TopologySelectorTerm[] | undefined;
};

/** A list of StorageClass objects. */
export type StorageClassList = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'StorageClassList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly StorageClass[];
};

export type StorageHealth = {
  readonly name: string;
  readonly healthConditions?: readonly StorageHealthCondition[] | undefined;
};

export type StorageHealthCondition = {
  readonly status: 'StorageDegraded' | 'StorageHealthUnknown' | 'StorageHealthy' | 'StorageUnreachable';
  readonly reason: string;
  readonly message?: string | undefined;
  readonly accessMode?: 'ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOnce' | 'ReadWriteOncePod' | undefined;
  readonly volumeMode?: 'Block' | 'Filesystem' | undefined;
  readonly lastTransitionTime?: Time | undefined;
};

export type TokenRequest = {
  readonly audience: string;
  readonly expirationSeconds?: number | undefined;
};

export type VolumeAttachment = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'VolumeAttachment';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: VolumeAttachmentSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: VolumeAttachmentStatus;
};

/** A list of VolumeAttachment objects. */
export type VolumeAttachmentList = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'VolumeAttachmentList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly VolumeAttachment[];
};

export type VolumeAttachmentSource = {
  readonly persistentVolumeName?: string | undefined;
  readonly inlineVolumeSpec?: PersistentVolumeSpec | undefined;
};

export type VolumeAttachmentSpec = {
  readonly attacher: string;
  readonly source: VolumeAttachmentSource;
  readonly nodeName: string;
};

export type VolumeAttachmentStatus = {
  readonly attached: boolean;
  readonly attachmentMetadata?: Readonly<Record<string, string>> | undefined;
  readonly attachError?: VolumeError | undefined;
  readonly detachError?: VolumeError | undefined;
};

/** Settings of volumes that can be changed later. */
export type VolumeAttributesClass = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'VolumeAttributesClass';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly driverName: string;
  readonly parameters?: Readonly<Record<string, string>> | undefined;
};

/** A list of VolumeAttributesClass objects. */
export type VolumeAttributesClassList = {
  readonly apiVersion: 'storage.k8s.io/v1beta1';
  readonly kind: 'VolumeAttributesClassList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly VolumeAttributesClass[];
};

export type VolumeError = {
  readonly time?: Time | undefined;
  readonly message?: string | undefined;
  readonly errorCode?: number | undefined;
};

export type VolumeNodeResources = {
  readonly count?: number | undefined;
};
