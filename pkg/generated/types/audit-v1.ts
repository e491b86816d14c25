// Generated from proto/. Do not edit.
import type { UserInfo } from './authentication-v1.ts';
import type { ListMeta, MicroTime, ObjectMeta, Status } from './meta-v1.ts';
import type { Unknown } from './runtime.ts';

export type AuthenticationMetadata = {
  readonly impersonationConstraint?: string | undefined;
};

export type Event = {
  readonly apiVersion: 'audit.k8s.io/v1';
  readonly kind: 'Event';
  readonly level: string;
  readonly auditID: string;
  readonly stage: string;
  readonly requestURI: string;
  readonly verb: string;
  readonly user: UserInfo;
  readonly impersonatedUser?: UserInfo | undefined;
  readonly authenticationMetadata?: AuthenticationMetadata | undefined;
  readonly sourceIPs?: readonly string[] | undefined;
  readonly userAgent?: string | undefined;
  readonly objectRef?: ObjectReference | undefined;
  readonly responseStatus?: Status | undefined;
  readonly requestObject?: Unknown | undefined;
  readonly responseObject?: Unknown | undefined;
  readonly requestReceivedTimestamp?: MicroTime | undefined;
  readonly stageTimestamp?: MicroTime | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
};

/** A list of Event objects. */
export type EventList = {
  readonly apiVersion: 'audit.k8s.io/v1';
  readonly kind: 'EventList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Event[];
};

export type GroupResources = {
  readonly group?: string | undefined;
  readonly resources?: readonly string[] | undefined;
  readonly resourceNames?: readonly string[] | undefined;
};

export type ObjectReference = {
  readonly resource?: string | undefined;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly uid?: string | undefined;
  readonly apiGroup?: string | undefined;
  readonly apiVersion?: string | undefined;
  readonly resourceVersion?: string | undefined;
  readonly subresource?: string | undefined;
};

export type Policy = {
  readonly apiVersion: 'audit.k8s.io/v1';
  readonly kind: 'Policy';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly rules: readonly PolicyRule[];
  readonly omitStages?: readonly string[] | undefined;
  readonly omitManagedFields?: boolean | undefined;
};

/** A list of Policy objects. */
export type PolicyList = {
  readonly apiVersion: 'audit.k8s.io/v1';
  readonly kind: 'PolicyList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Policy[];
};

export type PolicyRule = {
  readonly level: string;
  readonly users?: readonly string[] | undefined;
  readonly userGroups?: readonly string[] | undefined;
  readonly verbs?: readonly string[] | undefined;
  readonly resources?: readonly GroupResources[] | undefined;
  readonly namespaces?: readonly string[] | undefined;
  readonly nonResourceURLs?: readonly string[] | undefined;
  readonly omitStages?: readonly string[] | undefined;
  readonly omitManagedFields?: boolean | undefined;
};
