// Generated from proto/. Do not edit.
import type { ListMeta, ObjectMeta, Time } from './meta-v1.ts';

/** Sends a group and version to another API server. */
export type APIService = {
  readonly apiVersion: 'apiregistration.k8s.io/v1';
  readonly kind: 'APIService';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: APIServiceSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: APIServiceStatus;
};

export type APIServiceCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of APIService objects. */
export type APIServiceList = {
  readonly apiVersion: 'apiregistration.k8s.io/v1';
  readonly kind: 'APIServiceList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly APIService[];
};

export type APIServiceSpec = {
  readonly service?: ServiceReference | undefined;
  readonly group?: string | undefined;
  readonly version?: string | undefined;
  readonly insecureSkipTLSVerify?: boolean | undefined;
  readonly caBundle?: string | undefined;
  readonly groupPriorityMinimum: number;
  readonly versionPriority: number;
};

export type APIServiceStatus = {
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly APIServiceCondition[] | undefined;
};

export type ServiceReference = {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly port?: number | undefined;
};
