import { ApiError, badRequest } from '../contracts/api-error.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import { storageOf, type Target } from '../objects/target.ts';
import {
  decodeContinue,
  encodeContinue,
  parseVersion,
  readListQuery,
  type ContinuePoint,
  type ListQuery,
} from '../objects/list-options.ts';
import { readSelection, type Selection } from '../objects/selection.ts';
import { StorageError, type ListOptions, type ListResult } from '../storage/storage.ts';
import { allowsUnsafeDeletion, listReadError } from '../objects/unreadable-objects.ts';
import { UnreadableListError } from '../storage/unreadable.ts';

const staleContinue =
  'The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.';
const staleVersion = 'The resourceVersion for the provided list is too old.';

/** Handles GET of a collection. */
export async function list(target: Target): Promise<ApiResponse> {
  const { query } = target.exchange.info;
  return readPage(
    target,
    readListQuery(query, false),
    readSelection(target.served, query, target.server.table.features),
  );
}

/** Reads one page of a collection; deletecollection uses it as well. */
export async function readPage(
  target: Target,
  query: ListQuery,
  selection: Selection,
): Promise<Extract<ApiResponse, { readonly kind: 'list' }>> {
  const { served, representation, namespace } = target;
  const result = await readStoredPage(target, query, selection);
  const token =
    result.next === undefined
      ? undefined
      : encodeContinue({ revision: result.revision, after: result.next }, namespace === '');
  return {
    kind: 'list',
    served,
    representation,
    list: {
      items: result.items,
      revision: String(result.revision),
      ...(token === undefined ? {} : { continueToken: token }),
      ...(token === undefined || result.remaining === undefined ? {} : { remaining: result.remaining }),
      shard: selection.shard,
    },
  };
}

async function readStoredPage(target: Target, query: ListQuery, selection: Selection): Promise<ListResult> {
  const { served, exchange, namespace } = target;
  const point =
    query.continueToken === '' ? undefined : decodeContinue(query.continueToken, served.namespaced, namespace);
  if (point !== undefined && !['', '0'].includes(query.resourceVersion))
    throw badRequest('specifying resource version is not allowed when using continue');
  const version = parseVersion(query.resourceVersion);
  const limit = limitOf(target, query, selection);
  const options: ListOptions = {
    ...(namespace === '' ? {} : { namespace }),
    ...matchOf({ ...query, limit }, version, point),
    ...(limit === undefined ? {} : { limit }),
    ...(point === undefined ? {} : { after: point.after }),
    ...(selection.matches === undefined ? {} : { filter: selection.matches }),
    ...(isSingle(target, selection) ? { name: selection.name } : {}),
    field: selection.field,
    signal: exchange.cancellation.signal,
  };
  try {
    return await listStored(target, options);
  } catch (err) {
    if (err instanceof StorageError && err.code === 'compacted') throw expired(point, namespace);
    throw err;
  }
}

async function listStored(target: Target, options: ListOptions): Promise<ListResult> {
  const { storage } = target.server;
  try {
    return await storage.list(storageOf(target), options);
  } catch (err) {
    if (!(err instanceof StorageError && err.code === 'corrupt' && allowsUnsafeDeletion(target))) throw err;
    // Only the unreadable objects in the requested range are errors.
    return storage.list(storageOf(target), { ...options, bypassesCache: true }).catch((again: unknown) => {
      throw again instanceof UnreadableListError ? listReadError(target, again) : again;
    });
  }
}

/** Reports whether the name selects a single object. Objects in other namespaces may have the same name. */
function isSingle(
  { served, namespace }: Target,
  selection: Selection,
): selection is Selection & { readonly name: string } {
  return selection.name !== undefined && (namespace !== '' || !served.namespaced);
}

/** Returns the page size. Reads from the cache are not paginated, nor is the single object that a name selects. */
function limitOf(target: Target, query: ListQuery, selection: Selection): number | undefined {
  const single = query.continueToken === '' && isSingle(target, selection);
  return single || query.resourceVersion === '0' ? undefined : query.limit;
}

function matchOf(
  query: ListQuery,
  version: number | undefined,
  point: ContinuePoint | undefined,
): Pick<ListOptions, 'match' | 'revision'> {
  if (point !== undefined)
    return point.revision < 0 ? { match: 'latest' } : { match: 'exact', revision: point.revision };
  if (version === undefined) return { match: 'latest' };
  if (query.match === 'Exact') return { match: 'exact', revision: version };
  if (version === 0) return { match: 'any' };
  if (query.match === '' && query.limit !== undefined) return { match: 'exact', revision: version };
  return { match: 'notOlderThan', revision: version };
}

/**
 * Returns the 410 for an old version. A paginated list gets a new token in it, to continue with inconsistent results.
 */
function expired(point: ContinuePoint | undefined, namespace: string): ApiError {
  if (point === undefined) return new ApiError(410, 'Expired', staleVersion);
  const err = new ApiError(410, 'Expired', staleContinue);
  err.statusMetadata = { continue: encodeContinue({ revision: -1, after: point.after }, namespace === '') };
  return err;
}
