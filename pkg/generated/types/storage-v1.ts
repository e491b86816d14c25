// Generated from proto/. Do not edit.
import type { PersistentVolumeSpec, TopologySelectorTerm } from './core-v1.ts';
import type { LabelSelector, ListMeta, ObjectMeta, Time } from './meta-v1.ts';
import type { Quantity } from './resource.ts';

/** CSI driver and its capabilities. */
export type CSIDriver = {
  readonly apiVersion: 'storage.k8s.io/v1';
  readonly kind: 'CSIDriver';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: CSIDriverSpec;
};

/** A list of CSIDriver objects. */
export type CSIDriverList = {
  readonly apiVersion: 'storage.k8s.io/v1';
  readonly kind: 'CSIDriverList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly CSIDriver[];
};

export type CSIDriverSpec = {
  /** Whether volumes must be attached before they are mounted. */
  readonly attachRequired?: boolean | undefined;
  /** Whether the driver is told which pod a volume is for. */
  readonly podInfoOnMount?: boolean | undefined;
  /** Persistent, Ephemeral or both. */
  readonly volumeLifecycleModes?: readonly string[] | undefined;
  /** Whether the scheduler looks at the capacity that the driver reports. */
  readonly storageCapacity?: boolean | undefined;
  /** Whether the owner of files is changed to the pod's fsGroup. */
  readonly fsGroupPolicy?: string | undefined;
  readonly tokenRequests?: readonly TokenRequest[] | undefined;
  readonly requiresRepublish?: boolean | undefined;
  readonly seLinuxMount?: boolean | undefined;
  readonly nodeAllocatableUpdatePeriodSeconds?: number | undefined;
  readonly serviceAccountTokenInSecrets?: boolean | undefined;
  readonly preventPodSchedulingIfMissing?: boolean | undefined;
};

/** The storage drivers on a node. */
export type CSINode = {
  readonly apiVersion: 'storage.k8s.io/v1';
  readonly kind: 'CSINode';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: CSINodeSpec;
  /** Storage health of the node, as its CSI drivers report it. */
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
  readonly apiVersion: 'storage.k8s.io/v1';
  readonly kind: 'CSINodeList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly CSINode[];
};

export type CSINodeSpec = {
  /** Drivers on this node. */
  readonly drivers: readonly CSINodeDriver[];
  /** Drivers that have registered on the node. */
  readonly driverRegistrations?: readonly CSINodeDriverRegistration[] | undefined;
};

export type CSINodeStatus = {
  readonly storageHealth?: readonly StorageHealth[] | undefined;
};

/** How much a driver can still provide in a part of the cluster. */
export type CSIStorageCapacity = {
  readonly apiVersion: 'storage.k8s.io/v1';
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
  readonly apiVersion: 'storage.k8s.io/v1';
  readonly kind: 'CSIStorageCapacityList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly CSIStorageCapacity[];
};

/** Class of storage, with its provisioner and parameters. */
export type StorageClass = {
  readonly apiVersion: 'storage.k8s.io/v1';
  readonly kind: 'StorageClass';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Provisioner of the volumes. */
  readonly provisioner: string;
  /** Settings for it. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** Delete (the default) or Retain, for the volumes made. */
  readonly reclaimPolicy?: 'Delete' | 'Recycle' | 'Retain' | undefined;
  /** Options for mounting its volumes. */
  readonly mountOptions?: readonly string[] | undefined;
  /** Whether claims of this class can be expanded. */
  readonly allowVolumeExpansion?: boolean | undefined;
  /** Immediate (the default), or WaitForFirstConsumer to wait until a pod needs it. */
  readonly volumeBindingMode?: 'Immediate' | 'WaitForFirstConsumer' | undefined;
  /** Topologies in which volumes may be provisioned. */
  readonly allowedTopologies?: readonly TopologySelectorTerm[] | undefined;
};

/** A list of StorageClass objects. */
export type StorageClassList = {
  readonly apiVersion: 'storage.k8s.io/v1';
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

/** A volume that is, or is to be, attached to a node. */
export type VolumeAttachment = {
  readonly apiVersion: 'storage.k8s.io/v1';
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
  readonly apiVersion: 'storage.k8s.io/v1';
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
  /** The driver that attaches it. */
  readonly attacher: string;
  /** The volume. */
  readonly source: VolumeAttachmentSource;
  /** The node. */
  readonly nodeName: string;
};

export type VolumeAttachmentStatus = {
  /** Whether it is attached. */
  readonly attached: boolean;
  readonly attachmentMetadata?: Readonly<Record<string, string>> | undefined;
  readonly attachError?: VolumeError | undefined;
  readonly detachError?: VolumeError | undefined;
};

/** Settings of volumes that can be changed later. */
export type VolumeAttributesClass = {
  readonly apiVersion: 'storage.k8s.io/v1';
  readonly kind: 'VolumeAttributesClass';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** The driver that knows the parameters. */
  readonly driverName: string;
  /** Parameters of the volumes, which the driver defines. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
};

/** A list of VolumeAttributesClass objects. */
export type VolumeAttributesClassList = {
  readonly apiVersion: 'storage.k8s.io/v1';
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
