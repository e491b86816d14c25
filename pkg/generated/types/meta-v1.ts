// Generated from proto/. Do not edit.
import type { JsonValue } from '../../base/json.ts';
import type { RawExtension } from './runtime.ts';

export type APIGroup = {
  readonly apiVersion: 'v1';
  readonly kind: 'APIGroup';
  readonly name: string;
  readonly versions: readonly GroupVersionForDiscovery[];
  readonly preferredVersion?: GroupVersionForDiscovery | undefined;
  readonly serverAddressByClientCIDRs?: readonly ServerAddressByClientCIDR[] | undefined;
};

export type APIGroupList = {
  readonly apiVersion: 'v1';
  readonly kind: 'APIGroupList';
  readonly groups: readonly APIGroup[];
};

export type APIResource = {
  readonly name: string;
  readonly singularName: string;
  readonly namespaced: boolean;
  readonly group?: string | undefined;
  readonly version?: string | undefined;
  readonly kind: string;
  readonly verbs: Verbs;
  readonly shortNames?: readonly string[] | undefined;
  readonly categories?: readonly string[] | undefined;
  readonly storageVersionHash?: string | undefined;
};

export type APIResourceList = {
  readonly apiVersion: 'v1';
  readonly kind: 'APIResourceList';
  readonly groupVersion: string;
  readonly resources: readonly APIResource[];
};

export type APIVersions = {
  readonly apiVersion: 'v1';
  readonly kind: 'APIVersions';
  readonly versions: readonly string[];
  readonly serverAddressByClientCIDRs: readonly ServerAddressByClientCIDR[];
};

export type ApplyOptions = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly dryRun?: readonly string[] | undefined;
  readonly force: boolean;
  readonly fieldManager: string;
};

export type Condition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** metadata.generation that this condition was computed from. */
  readonly observedGeneration?: number | undefined;
  /** Time of the last change of status. */
  readonly lastTransitionTime: Time;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason: string;
  /** Details of the condition in a readable sentence. */
  readonly message: string;
};

export type CreateOptions = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly dryRun?: readonly string[] | undefined;
  readonly fieldManager?: string | undefined;
  readonly fieldValidation?: string | undefined;
};

/** How to delete. */
export type DeleteOptions = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  /** Grace period in seconds; 0 deletes at once. */
  readonly gracePeriodSeconds?: number | undefined;
  /** Must hold for the object to be deleted. */
  readonly preconditions?: Preconditions | undefined;
  readonly orphanDependents?: boolean | undefined;
  /** What happens to dependents: Orphan, Background or Foreground. */
  readonly propagationPolicy?: string | undefined;
  readonly dryRun?: readonly string[] | undefined;
  readonly ignoreStoreReadErrorWithClusterBreakingPotential?: boolean | undefined;
};

export type Duration = string;

export type FieldSelectorRequirement = {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[] | undefined;
};

/** A set of fields, as nested keys: f:<name>, k:<keys of a list element>, v:<value>. */
export type FieldsV1 = JsonValue;

export type GetOptions = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly resourceVersion?: string | undefined;
};

export type GroupKind = {
  readonly group: string;
  readonly kind: string;
};

export type GroupResource = {
  readonly group: string;
  readonly resource: string;
};

export type GroupVersion = {
  readonly group: string;
  readonly version: string;
};

export type GroupVersionForDiscovery = {
  readonly groupVersion: string;
  readonly version: string;
};

export type GroupVersionKind = {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
};

export type GroupVersionResource = {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
};

/** Selects objects by their labels. matchLabels and matchExpressions must both hold; an empty one selects everything. */
export type LabelSelector = {
  /** Labels that must have these values. */
  readonly matchLabels?: Readonly<Record<string, string>> | undefined;
  /** Further conditions. */
  readonly matchExpressions?: readonly LabelSelectorRequirement[] | undefined;
};

export type LabelSelectorRequirement = {
  /** The label. */
  readonly key: string;
  /** In, NotIn, Exists or DoesNotExist. */
  readonly operator: string;
  /** What to compare with; empty for Exists and DoesNotExist. */
  readonly values?: readonly string[] | undefined;
};

/** A list of  objects. */
export type List = {
  readonly apiVersion: 'v1';
  readonly kind: 'List';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly RawExtension[];
};

export type ListMeta = {
  readonly selfLink?: string | undefined;
  /** State of the whole list; a watch can begin there. */
  readonly resourceVersion?: string | undefined;
  /** Token to read on where this answer ended. */
  readonly continue?: string | undefined;
  /** About how many are left. */
  readonly remainingItemCount?: number | undefined;
  readonly shardInfo?: ShardInfo | undefined;
};

export type ListOptions = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly watch?: boolean | undefined;
  readonly allowWatchBookmarks?: boolean | undefined;
  readonly resourceVersion?: string | undefined;
  readonly resourceVersionMatch?: string | undefined;
  readonly timeoutSeconds?: number | undefined;
  readonly limit?: number | undefined;
  readonly continue?: string | undefined;
  readonly sendInitialEvents?: boolean | undefined;
  readonly shardSelector?: string | undefined;
};

export type ManagedFieldsEntry = {
  /** Subject of the binding. */
  readonly manager?: string | undefined;
  /** Apply or Update. */
  readonly operation?: string | undefined;
  /** The version that the fields are written in. */
  readonly apiVersion?: string | undefined;
  /** Time of the last change. */
  readonly time?: Time | undefined;
  /** FieldsV1. */
  readonly fieldsType?: string | undefined;
  /** The fields: f: for a member, k: and v: for items of a list. */
  readonly fieldsV1?: FieldsV1 | undefined;
  /** The subresource that it was written through. */
  readonly subresource?: string | undefined;
};

/** A time in RFC 3339, to the microsecond. */
export type MicroTime = string;

export type ObjectMeta = {
  /** Its name, unique for the kind in the namespace. It cannot change. */
  readonly name?: string | undefined;
  /** Beginning of a name that the server completes, where name is absent. */
  readonly generateName?: string | undefined;
  /** Its namespace; default when a request does not say. */
  readonly namespace?: string | undefined;
  readonly selfLink?: string | undefined;
  /** Unique over space and time, other than the name. Set by the server. */
  readonly uid?: string | undefined;
  /** Changes with every change of the object. Compare for equality only. */
  readonly resourceVersion?: string | undefined;
  /** Counts the changes of spec. Set by the server. */
  readonly generation?: number | undefined;
  /** CreationTimestamp is a timestamp: when the server stored the object first. Set by the server. */
  readonly creationTimestamp?: Time | undefined;
  /** Time at which the object is deleted, set when deletion is requested. */
  readonly deletionTimestamp?: Time | undefined;
  /** Grace period in seconds, set by the server when deletion is requested. */
  readonly deletionGracePeriodSeconds?: number | undefined;
  /** Keys and values to select objects by. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** Arbitrary metadata by key. Annotations cannot be selected by. */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  /** Objects it belongs to; when all of them are gone, it is deleted. */
  readonly ownerReferences?: readonly OwnerReference[] | undefined;
  /** Each must be removed by its owner before the object is gone. */
  readonly finalizers?: readonly string[] | undefined;
  /** Field managers and the fields that each of them owns, for server-side apply. */
  readonly managedFields?: readonly ManagedFieldsEntry[] | undefined;
};

export type OwnerReference = {
  /** Group and version of the owner. */
  readonly apiVersion: string;
  /** Kind of the owner. */
  readonly kind: string;
  /** Name of the owner. */
  readonly name: string;
  /** Uid of the owner. An owner of the same name with another uid is not the owner. */
  readonly uid: string;
  /** Whether that owner is the one that manages it. */
  readonly controller?: boolean | undefined;
  /** The owner waits for this object when it is deleted in the foreground. */
  readonly blockOwnerDeletion?: boolean | undefined;
};

export type PartialObjectMetadata = {
  readonly apiVersion: 'meta.k8s.io/v1';
  readonly kind: 'PartialObjectMetadata';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
};

/** A list of PartialObjectMetadata objects. */
export type PartialObjectMetadataList = {
  readonly apiVersion: 'meta.k8s.io/v1';
  readonly kind: 'PartialObjectMetadataList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly PartialObjectMetadata[];
};

export type Patch = {
};

export type PatchOptions = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly dryRun?: readonly string[] | undefined;
  readonly force?: boolean | undefined;
  readonly fieldManager?: string | undefined;
  readonly fieldValidation?: string | undefined;
};

export type Preconditions = {
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
};

export type RootPaths = {
  readonly paths: readonly string[];
};

export type ServerAddressByClientCIDR = {
  readonly clientCIDR: string;
  readonly serverAddress: string;
};

export type ShardInfo = {
  readonly selector: string;
};

/** The answer to a request that has no object to return, or that failed. */
export type Status = {
  readonly apiVersion: 'v1';
  readonly kind: 'Status';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** Success or Failure. */
  readonly status?: string | undefined;
  /** Description of the event in a readable sentence. */
  readonly message?: string | undefined;
  /** Reason for the event, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** More about it, by reason. */
  readonly details?: StatusDetails | undefined;
  /** The HTTP status. */
  readonly code?: number | undefined;
};

export type StatusCause = {
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly field?: string | undefined;
};

export type StatusDetails = {
  readonly name?: string | undefined;
  readonly group?: string | undefined;
  readonly kind?: string | undefined;
  readonly uid?: string | undefined;
  readonly causes?: readonly StatusCause[] | undefined;
  readonly retryAfterSeconds?: number | undefined;
};

export type Table = {
  readonly apiVersion: 'meta.k8s.io/v1';
  readonly kind: 'Table';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  readonly columnDefinitions: readonly TableColumnDefinition[];
  readonly rows: readonly TableRow[];
};

export type TableColumnDefinition = {
  readonly name: string;
  readonly type: string;
  readonly format: string;
  readonly description: string;
  readonly priority: number;
};

export type TableOptions = {
  readonly apiVersion: 'meta.k8s.io/v1';
  readonly kind: 'TableOptions';
  readonly includeObject?: string | undefined;
};

export type TableRow = {
  readonly cells: readonly unknown[];
  readonly conditions?: readonly TableRowCondition[] | undefined;
  readonly object?: RawExtension | undefined;
};

export type TableRowCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A time in RFC 3339, to the second. */
export type Time = string;

export type Timestamp = {
  readonly seconds: number;
  readonly nanos: number;
};

export type TypeMeta = {
  readonly kind?: string | undefined;
  readonly apiVersion?: string | undefined;
};

export type UpdateOptions = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly dryRun?: readonly string[] | undefined;
  readonly fieldManager?: string | undefined;
  readonly fieldValidation?: string | undefined;
};

export type Verbs = JsonValue;

/** One change in a watch. */
export type WatchEvent = {
  readonly type: string;
  readonly object: RawExtension;
};
