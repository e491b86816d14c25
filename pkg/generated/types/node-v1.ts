// Generated from proto/. Do not edit.
import type { Toleration } from './core-v1.ts';
import type { ListMeta, ObjectMeta } from './meta-v1.ts';
import type { Quantity } from './resource.ts';

export type Overhead = {
  readonly podFixed?: Readonly<Record<string, Quantity>> | undefined;
};

/** Handler of the container runtime that pods can select. */
export type RuntimeClass = {
  readonly apiVersion: 'node.k8s.io/v1';
  readonly kind: 'RuntimeClass';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Name of the handler in the container runtime. */
  readonly handler: string;
  readonly overhead?: Overhead | undefined;
  readonly scheduling?: Scheduling | undefined;
};

/** A list of RuntimeClass objects. */
export type RuntimeClassList = {
  readonly apiVersion: 'node.k8s.io/v1';
  readonly kind: 'RuntimeClassList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly RuntimeClass[];
};

export type Scheduling = {
  readonly nodeSelector?: Readonly<Record<string, string>> | undefined;
  readonly tolerations?: readonly Toleration[] | undefined;
};
