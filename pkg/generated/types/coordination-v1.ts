// Generated from proto/. Do not edit.
import type { ListMeta, MicroTime, ObjectMeta } from './meta-v1.ts';

/** Lock that its holder renews: used for leader election and heartbeats of nodes. */
export type Lease = {
  readonly apiVersion: 'coordination.k8s.io/v1';
  readonly kind: 'Lease';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: LeaseSpec;
};

/** A list of Lease objects. */
export type LeaseList = {
  readonly apiVersion: 'coordination.k8s.io/v1';
  readonly kind: 'LeaseList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Lease[];
};

export type LeaseSpec = {
  /** Identity of the holder. */
  readonly holderIdentity?: string | undefined;
  /** Time without a renewal after which others may acquire the lease. */
  readonly leaseDurationSeconds?: number | undefined;
  /** When the holder got it. */
  readonly acquireTime?: MicroTime | undefined;
  /** When the holder last renewed it. */
  readonly renewTime?: MicroTime | undefined;
  /** Number of changes of the holder. */
  readonly leaseTransitions?: number | undefined;
  readonly strategy?: string | undefined;
  readonly preferredHolder?: string | undefined;
};
