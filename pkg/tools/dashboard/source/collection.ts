import { ClientError } from '../../../client/client-error.ts';
import { apiVersionOf, collectionPath, type ApiObject, type Resource } from '../../../client/resource.ts';
import type { Transport } from '../../../client/transport.ts';
import { getJson } from '../../recording/get-json.ts';
import { idOf, type ObjectId } from '../../history/change.ts';

/** The objects of one resource, optionally narrowed to a namespace or a name. */
export interface Collection {
  readonly resource: Resource;
  readonly namespace?: string;
  readonly name?: string;
}

/** A collection at one revision. */
export interface Listing {
  readonly collection: Collection;
  /** 0 if the server does not report one. */
  readonly revision: number;
  readonly objects: readonly (readonly [ObjectId, ApiObject])[];
}

/** `unserved` means that the server does not have the resource. */
export type ListResult = Listing | 'forbidden' | 'unserved';

interface List {
  readonly metadata?: { readonly resourceVersion?: string };
  readonly items?: readonly ApiObject[] | null;
  readonly message?: string;
}

export function pathOf(
  { resource, namespace, name }: Collection,
  query: Readonly<Record<string, string>> = {},
): string {
  const params = new URLSearchParams(query);
  if (name !== undefined) params.set('fieldSelector', `metadata.name=${name.replace(/[\\,=]/g, '\\$&')}`);
  const text = params.toString();
  return collectionPath(resource, namespace) + (text === '' ? '' : `?${text}`);
}

/** Lists a collection, at the latest revision by default. Rejects with ClientError, except for 403 and 404. */
export async function listCollection(
  transport: Transport,
  collection: Collection,
  signal: AbortSignal,
  revision?: number,
): Promise<ListResult> {
  const query = revision === undefined ? {} : { resourceVersion: String(revision), resourceVersionMatch: 'Exact' };
  signal.throwIfAborted();
  const { status, body } = await getJson<List>(transport, pathOf(collection, query), AbortSignal.timeout(60_000));
  if (status === 403) return 'forbidden';
  if (status === 404) return 'unserved';
  if (status !== 200) {
    const message = body.message ?? `the server responded with status ${status}`;
    throw new ClientError('unavailable', message, { status, reason: '' });
  }
  const { resource } = collection;
  // List items have neither apiVersion nor kind.
  const type = { apiVersion: apiVersionOf(resource), kind: resource.kind };
  return {
    collection,
    revision: Number(body.metadata?.resourceVersion) || 0,
    objects: (body.items ?? []).map((item) => [idOf(resource.plural, resource.group, item), { ...item, ...type }]),
  };
}
