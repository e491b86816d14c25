import { apiVersionOf, type ApiObject, type Resource } from '../../../client/resource.ts';
import type { Transport } from '../../../client/transport.ts';
import { isOtherResource, trimmed } from '../../diagnosis/client/other-resources.ts';
import { idOf, resourceName, type ObjectId } from '../../history/change.ts';
import { getJson } from '../../recording/get-json.ts';
import { pathOf } from './collection.ts';
import { listableResources } from './discovery.ts';

type Entry = readonly [ObjectId, ApiObject];

/** The present state of the resources that have no history but can have problems, mainly custom resources. */
export interface OtherObjects {
  readonly objects: readonly Entry[];
  /** The resources that are forbidden, unavailable or too large. */
  readonly unlisted: readonly string[];
}

interface List {
  readonly metadata?: { readonly continue?: string };
  readonly items?: readonly ApiObject[] | null;
}

const pageSize = 500;
const concurrency = 4;
const timeoutMs = 30_000;

/** Lists those resources in a namespace, or in all if it is undefined. Rejects if discovery fails. */
export async function listOtherObjects(
  transport: Transport,
  namespace: string | undefined,
  stop: AbortSignal,
  bytesMax = 32 * 2 ** 20,
): Promise<OtherObjects> {
  const signal = (): AbortSignal => AbortSignal.timeout(timeoutMs);
  const pending = (await listableResources(transport, signal())).filter(
    (resource) => isOtherResource(resource) && (resource.namespaced || namespace === undefined),
  );
  let bytes = 0;
  const list = async (resource: Resource): Promise<readonly Entry[] | undefined> => {
    const entries: Entry[] = [];
    const type = { apiVersion: apiVersionOf(resource), kind: resource.kind };
    for (let token = ''; bytes <= bytesMax && !stop.aborted;) {
      const query = { limit: String(pageSize), ...(token && { continue: token }) };
      const path = pathOf({ resource, ...(namespace !== undefined && { namespace }) }, query);
      const { status, body } = await getJson<List>(transport, path, signal());
      if (status !== 200) return undefined;
      bytes += JSON.stringify(body).length;
      for (const item of body.items ?? []) {
        const { managedFields: _, ...metadata } = item.metadata;
        entries.push([idOf(resource.plural, resource.group, item), trimmed({ ...item, ...type, metadata })]);
      }
      token = body.metadata?.continue ?? '';
      if (token === '') return entries;
    }
    return undefined;
  };
  const lists = new Map<string, readonly Entry[] | undefined>();
  const work = async (): Promise<void> => {
    for (let resource = pending.shift(); resource !== undefined && !stop.aborted; resource = pending.shift())
      lists.set(resourceName(resource), await list(resource).catch(() => undefined));
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  const names = [...lists.keys()].sort();
  return {
    objects: names.flatMap((name) => lists.get(name) ?? []),
    unlisted: names.filter((name) => lists.get(name) === undefined),
  };
}
