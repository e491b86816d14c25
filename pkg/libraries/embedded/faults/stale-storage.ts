import { ApiError } from '../../../apiserver/contracts/api-error.ts';
import { queryBool, type RequestInfo } from '../../../apiserver/contracts/request-info.ts';
import type { Storage } from '../../../apiserver/storage/storage.ts';
import { overrideStorage } from './override-storage.ts';

const isWatchList = ({ verb, query }: RequestInfo): boolean =>
  verb === 'watch' && queryBool(query, 'sendInitialEvents');

/** Returns true for reads that may get old data, and for streaming lists, whose fallback is such a read. */
export const acceptsStale = (info: RequestInfo): boolean =>
  isWatchList(info) || (['get', 'list', 'watch'].includes(info.verb) && info.query.get('resourceVersion') === '0');

/**
 * Serves a read with resourceVersion=0 from an old revision, like an API server whose cache is behind. A streaming list
 * is always current, so it is rejected as by a server without that feature; client-go then lists with resourceVersion=0.
 */
export function staleStorage(storage: Storage, info: RequestInfo, revision: number): Storage {
  if (isWatchList(info))
    throw new ApiError(
      422,
      'Invalid',
      'sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled',
    );
  const list: Storage['list'] = (resource, options) => storage.list(resource, { ...options, match: 'exact', revision });
  return overrideStorage(storage, {
    list,
    get: async (resource, { namespace, name }) =>
      (await list(resource, { namespace, match: 'any' })).items.find(({ key }) => key.name === name),
    async *watch(resource, options) {
      const { items } = await list(resource, { namespace: options.namespace ?? '', match: 'any' });
      for (const stored of items) yield { type: 'ADDED', stored };
      yield* storage.watch(resource, { ...options, fromRevision: revision, initialEvents: false });
    },
  });
}
