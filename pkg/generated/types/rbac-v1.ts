// Generated from proto/. Do not edit.
import type { LabelSelector, ListMeta, ObjectMeta } from './meta-v1.ts';

export type AggregationRule = {
  /** ClusterRoles whose rules are gathered here, by their labels. */
  readonly clusterRoleSelectors?: readonly LabelSelector[] | undefined;
};

/** Permissions in the whole cluster or, when a RoleBinding refers to it, in one namespace. */
export type ClusterRole = {
  readonly apiVersion: 'rbac.authorization.k8s.io/v1';
  readonly kind: 'ClusterRole';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Permissions. They are additive: no rule denies anything. */
  readonly rules?: readonly PolicyRule[] | undefined;
  /** Collects the rules of other cluster roles by their labels; rules is then written by a controller. */
  readonly aggregationRule?: AggregationRule | undefined;
};

/** Gives a cluster role to users, groups and service accounts everywhere. */
export type ClusterRoleBinding = {
  readonly apiVersion: 'rbac.authorization.k8s.io/v1';
  readonly kind: 'ClusterRoleBinding';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Users, groups and service accounts that get the role. */
  readonly subjects?: readonly Subject[] | undefined;
  /** The cluster role. It cannot change. */
  readonly roleRef: RoleRef;
};

/** A list of ClusterRoleBinding objects. */
export type ClusterRoleBindingList = {
  readonly apiVersion: 'rbac.authorization.k8s.io/v1';
  readonly kind: 'ClusterRoleBindingList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ClusterRoleBinding[];
};

/** A list of ClusterRole objects. */
export type ClusterRoleList = {
  readonly apiVersion: 'rbac.authorization.k8s.io/v1';
  readonly kind: 'ClusterRoleList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ClusterRole[];
};

export type PolicyRule = {
  /** get, list, watch, create, update, patch, delete, deletecollection and others; '*' all. */
  readonly verbs: readonly string[];
  /** API groups; "" is the legacy group, '*' all. */
  readonly apiGroups?: readonly string[] | undefined;
  /** Resources, such as pods or pods/log; '*' all. */
  readonly resources?: readonly string[] | undefined;
  /** Only objects of these names; all when empty. */
  readonly resourceNames?: readonly string[] | undefined;
  /** Paths that are no resources, such as /healthz; only in cluster roles. */
  readonly nonResourceURLs?: readonly string[] | undefined;
};

/** Permissions in one namespace. */
export type Role = {
  readonly apiVersion: 'rbac.authorization.k8s.io/v1';
  readonly kind: 'Role';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Permissions. They are additive: no rule denies anything. */
  readonly rules?: readonly PolicyRule[] | undefined;
};

/** Gives a role to users, groups and service accounts in its namespace. */
export type RoleBinding = {
  readonly apiVersion: 'rbac.authorization.k8s.io/v1';
  readonly kind: 'RoleBinding';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Users, groups and service accounts that get the role. */
  readonly subjects?: readonly Subject[] | undefined;
  /** The role. It cannot change. */
  readonly roleRef: RoleRef;
};

/** A list of RoleBinding objects. */
export type RoleBindingList = {
  readonly apiVersion: 'rbac.authorization.k8s.io/v1';
  readonly kind: 'RoleBindingList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly RoleBinding[];
};

/** A list of Role objects. */
export type RoleList = {
  readonly apiVersion: 'rbac.authorization.k8s.io/v1';
  readonly kind: 'RoleList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Role[];
};

export type RoleRef = {
  /** rbac.authorization.k8s.io. */
  readonly apiGroup?: string | undefined;
  /** Role or ClusterRole. */
  readonly kind: string;
  /** The role. */
  readonly name: string;
};

export type Subject = {
  /** User, Group or ServiceAccount. */
  readonly kind: string;
  /** "" for service accounts, rbac.authorization.k8s.io for users and groups. */
  readonly apiGroup?: string | undefined;
  /** Subject of the binding. */
  readonly name: string;
  /** Namespace of a service account. */
  readonly namespace?: string | undefined;
};
