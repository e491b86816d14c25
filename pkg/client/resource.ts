import { checkPathSegment } from '../api/names.ts';
import type { ObjectMeta } from '../generated/types/meta-v1.ts';
import { ClientError } from './client-error.ts';

/** The fields of every API object. */
export interface ApiObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
}

/** An object that the API server has stored, and which therefore has a name and a UID. */
export type Persisted<T extends ApiObject> = T & { readonly metadata: { readonly name: string; readonly uid: string } };

/** The API path and kind of a resource. `T` exists only at compile time. */
export interface Resource<T extends ApiObject = ApiObject> {
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly kind: string;
  readonly namespaced: boolean;
  /** Request only metadata; all other fields are absent from the response. */
  readonly metadataOnly?: boolean;
  /** Never set; carries the type of the objects. */
  readonly type?: T;
}

/** An object to create: the server fills in the omitted fields. */
export type NewObject<T extends ApiObject> = { readonly [K in keyof T as K extends 'status' ? never : K]: T[K] };

export interface ObjectKey {
  readonly namespace?: string | undefined;
  readonly name: string;
}

export function apiVersionOf(resource: Pick<Resource, 'group' | 'version'>): string {
  return resource.group === '' ? resource.version : `${resource.group}/${resource.version}`;
}

/** Returns /api/v1/namespaces/x/pods, /apis/apps/v1/deployments ...; without a namespace the path of all namespaces. */
export function collectionPath(resource: Resource, namespace?: string): string {
  const root = resource.group === '' ? `/api/${resource.version}` : `/apis/${resource.group}/${resource.version}`;
  const scope =
    resource.namespaced && namespace !== undefined && namespace !== ''
      ? `/namespaces/${encodeURIComponent(namespace)}`
      : '';
  return `${root}${scope}/${resource.plural}`;
}

export function objectPath(resource: Resource, key: ObjectKey, subresource?: string): string {
  if (key.name === '') throw new TypeError(`a name is required for ${resource.plural}`);
  if (resource.namespaced && (key.namespace ?? '') === '')
    throw new TypeError(`a namespace is required for ${resource.plural}`);
  // Names come from references in objects that users write. Servers decode the path before they split it: `x%2Fproxy`
  // would send this client's credentials to the pod or Service x.
  const [fault] = checkPathSegment(key.name);
  if (fault !== undefined)
    throw new ClientError('invalid', `invalid resource name ${JSON.stringify(key.name)}: [${fault}]`, {
      status: 0,
      reason: 'BadRequest',
    });
  const path = `${collectionPath(resource, key.namespace)}/${encodeURIComponent(key.name)}`;
  return subresource === undefined ? path : `${path}/${subresource}`;
}

/** "namespace/name", or "name" for cluster-scoped objects: the key of caches and queues. */
export function keyOf(object: { readonly metadata: ObjectMeta }): string {
  const { namespace, name = '' } = object.metadata;
  return namespace === undefined || namespace === '' ? name : `${namespace}/${name}`;
}
