import type { ApiObject } from '../../client/resource.ts';

/** `deployments.apps/default/web`, `nodes//worker-1`: plural and group, namespace, name. */
export type ObjectId = string;

/** The lanes of the timeline, in their order. `server` is what the API server writes for itself. */
export const roles = ['person', 'controller', 'scheduler', 'node', 'server'] as const;

export type Role = (typeof roles)[number];

export interface Author {
  readonly role: Role;
  /** `kubernetes-admin`, `ReplicaSet controller`, `worker-1`: as people call it. Empty if nobody told. */
  readonly name: string;
}

/** One write that the store kept. */
export interface Change {
  /** Unique, and larger for every later change of any object. */
  readonly revision: number;
  /** Milliseconds since 1970 by the API server's clock; never before that of an earlier revision. */
  readonly at: number;
  readonly id: ObjectId;
  readonly verb: 'create' | 'update' | 'delete';
  /** Absent for a creation. */
  readonly before?: ApiObject;
  /** Absent for a deletion. */
  readonly after?: ApiObject;
  readonly author: Author;
}

/** What an API server tells about a write that the objects themselves do not: who, and exactly when. */
export interface Writer {
  readonly revision: number;
  readonly at: number;
  readonly user: string;
  /** `kubectl`, `kube-scheduler`: the first word of User-Agent. */
  readonly agent: string;
}

/** `pods`, `deployments.apps`: how ids begin. */
export function resourceName({ plural, group }: { readonly plural: string; readonly group: string }): string {
  return group === '' ? plural : `${plural}.${group}`;
}

export function idOf(plural: string, group: string, { metadata }: Pick<ApiObject, 'metadata'>): ObjectId {
  return `${resourceName({ plural, group })}/${metadata.namespace ?? ''}/${metadata.name ?? ''}`;
}

/** `pods/default/web`: `pods`. */
export const resourceOf = (id: ObjectId): string => id.slice(0, id.indexOf('/'));

export interface IdParts {
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
}

export function partsOf(id: ObjectId): IdParts {
  const [resource = '', namespace = '', ...name] = id.split('/');
  return { resource, namespace, name: name.join('/') };
}
