// Generated from proto/. Do not edit.
import type { ListMeta, MicroTime, ObjectMeta } from './meta-v1.ts';

export type Lease = {
  readonly apiVersion: 'coordination.k8s.io/v1beta1';
  readonly kind: 'Lease';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: LeaseSpec;
};

/** Candidate for the leadership that a Lease stands for. */
export type LeaseCandidate = {
  readonly apiVersion: 'coordination.k8s.io/v1beta1';
  readonly kind: 'LeaseCandidate';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: LeaseCandidateSpec;
};

/** A list of LeaseCandidate objects. */
export type LeaseCandidateList = {
  readonly apiVersion: 'coordination.k8s.io/v1beta1';
  readonly kind: 'LeaseCandidateList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly LeaseCandidate[];
};

export type LeaseCandidateSpec = {
  readonly leaseName: string;
  readonly pingTime?: MicroTime | undefined;
  readonly renewTime?: MicroTime | undefined;
  readonly binaryVersion: string;
  readonly emulationVersion?: string | undefined;
  readonly strategy: string;
};

/** A list of Lease objects. */
export type LeaseList = {
  readonly apiVersion: 'coordination.k8s.io/v1beta1';
  readonly kind: 'LeaseList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Lease[];
};

export type LeaseSpec = {
  readonly holderIdentity?: string | undefined;
  readonly leaseDurationSeconds?: number | undefined;
  readonly acquireTime?: MicroTime | undefined;
  readonly renewTime?: MicroTime | undefined;
  readonly leaseTransitions?: number | undefined;
  readonly strategy?: string | undefined;
  readonly preferredHolder?: string | undefined;
};
