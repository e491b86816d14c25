import type { ApiClient } from './api-client.ts';
import type { ApiObject, Resource } from './resource.ts';

/** Sends a merge patch that fails with a conflict if the object has changed since it was read. */
export async function patchUnchanged<T extends ApiObject>(
  client: ApiClient,
  resource: Resource<T>,
  { metadata }: ApiObject,
  change: { readonly metadata?: object; readonly [field: string]: unknown },
  signal: AbortSignal,
  subresource?: 'status',
): Promise<T> {
  const { name = '', namespace, resourceVersion } = metadata;
  const body = { ...change, metadata: { ...change.metadata, resourceVersion } };
  return client.patch(resource, { name, namespace }, { type: 'merge', body, subresource }, { signal });
}
