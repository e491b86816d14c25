import type { ApiObject } from '../../client/resource.ts';

/** The resource, namespace and name of an object: `deployments.apps/default/web` or `nodes//worker-1`. */
export type ObjectId = string;

/** The kinds of authors, in the order of the timeline's lanes. `server` is the API server itself. */
export const roles = ['person', 'controller', 'scheduler', 'node', 'server'] as const;

export type Role = (typeof roles)[number];

export interface Author {
  readonly role: Role;
  /** A display name such as `kubernetes-admin`, `ReplicaSet controller` or `worker-1`. Empty if unknown. */
  readonly name: string;
}

/** One persisted write. */
export interface Change {
  /** The resourceVersion, which increases across all objects. */
  readonly revision: number;
  /** Unix time in milliseconds on the API server's clock. It never decreases from one revision to the next. */
  readonly at: number;
  readonly id: ObjectId;
  readonly verb: 'create' | 'update' | 'delete';
  /** Absent for a creation. */
  readonly before?: ApiObject;
  /** Absent for a deletion. */
  readonly after?: ApiObject;
  readonly author: Author;
}

/** The user and exact time of a write, as reported by Coxswain's API server. */
export interface Writer {
  readonly revision: number;
  readonly at: number;
  readonly user: string;
  /** The first word of the User-Agent header, such as `kubectl` or `kube-scheduler`. */
  readonly agent: string;
}

/** Returns the first segment of an ObjectId, such as `pods` or `deployments.apps`. */
export function resourceName({ plural, group }: { readonly plural: string; readonly group: string }): string {
  return group === '' ? plural : `${plural}.${group}`;
}

export function idOf(plural: string, group: string, { metadata }: Pick<ApiObject, 'metadata'>): ObjectId {
  return `${resourceName({ plural, group })}/${metadata.namespace ?? ''}/${metadata.name ?? ''}`;
}

/** Returns `pods` for `pods/default/web`. */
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
