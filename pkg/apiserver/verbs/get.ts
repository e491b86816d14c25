import type { ApiResponse } from '../responses/exchange.ts';
import { keyFor, storageOf, type Target } from '../objects/target.ts';
import { parseVersion } from '../objects/list-options.ts';
import { badRequest, notFound } from '../contracts/api-error.ts';
import { queryBool } from '../contracts/request-info.ts';
import type { Stored } from '../storage/storage.ts';
import { objectReadError } from '../objects/unreadable-objects.ts';
import { hidePlaceholder } from './placeholders.ts';

/** Handles GET of an object. */
export async function get(target: Target): Promise<ApiResponse> {
  const { served, name, representation, exchange } = target;
  if (queryBool(exchange.info.query, 'export'))
    throw badRequest('the export parameter, deprecated since v1.14, is no longer supported');
  await hidePlaceholder(target);
  const stored = await read(target).catch((err: unknown) => {
    throw objectReadError(target, err);
  });
  if (stored === undefined) throw notFound(served, name);
  return { kind: 'stored', status: 200, stored, served, representation };
}

/** Without resourceVersion this is the latest state, with one a cached state that is not older. */
function read(target: Target): Promise<Stored | undefined> {
  const { server, exchange } = target;
  const [resource, key] = [storageOf(target), keyFor(target, target.name)];
  const revision = parseVersion(exchange.info.query.get('resourceVersion') ?? '');
  if (revision === undefined) return server.storage.get(resource, key, { match: 'latest' });
  const { signal } = exchange.cancellation;
  if (revision === 0) return server.storage.get(resource, key, { match: 'any', signal });
  return server.storage.get(resource, key, { match: 'notOlderThan', revision, signal });
}
