import type { JsonObject } from '../../base/json.ts';
import { notFound, resourceName } from '../contracts/api-error.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';

/** Reads the namespace from the cache, or from storage if it is not cached yet. Throws 404. */
export async function namespaceOf({ storage }: Pick<ServerDeps, 'storage'>, name: string): Promise<JsonObject> {
  for (const match of ['any', 'latest'] as const) {
    const stored = await storage.get(storedAt('', 'namespaces'), { namespace: '', name }, { match });
    if (stored !== undefined) return stored.object;
  }
  throw notFound(resourceName('', 'namespaces'), name);
}
