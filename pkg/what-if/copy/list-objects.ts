import { sleep, type Clock } from '../../base/clock.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ClientError } from '../../client/client-error.ts';
import type { ApiObject, Resource } from '../../client/resource.ts';
import { CopyError } from './copy-error.ts';

const pageSize = 500;
const attemptsMax = 3;
const retryMs = 300;

/** What the server gave, or why it gave nothing. */
export type Listed =
  | { readonly kind: 'listed'; readonly objects: readonly ApiObject[] }
  | { readonly kind: 'refused'; readonly why: string };

async function allPages(
  client: ApiClient,
  resource: Resource,
  limit: number | undefined,
  signal: AbortSignal,
): Promise<readonly ApiObject[]> {
  const objects: ApiObject[] = [];
  for (let token: string | undefined; ; ) {
    const page = await client.list(resource, limit === undefined ? {} : { limit, continue: token }, { signal });
    objects.push(...page.items);
    token = page.continue;
    if (token === undefined) return objects;
  }
}

/**
 * Lists a collection, a page at a time. Only 403 and 404 give `refused`. After any other failure the objects are unknown,
 * not absent, so the list is repeated and then rejects.
 */
export async function listObjects(
  { client, clock }: { readonly client: ApiClient; readonly clock: Clock },
  resource: Resource,
  signal: AbortSignal,
): Promise<Listed> {
  let limit: number | undefined = pageSize;
  for (let attempt = 1; ; attempt++) {
    try {
      return { kind: 'listed', objects: await allPages(client, resource, limit, signal) };
    } catch (err) {
      if (!(err instanceof ClientError) || err.status === 0 || err.code === 'unauthorized') throw err;
      if (err.status === 403 || err.status === 404) return { kind: 'refused', why: err.message };
      if (attempt === attemptsMax)
        throw new CopyError(`cannot list ${resource.plural}, so there is no answer: ${err.message}`, { cause: err });
      // A paged list expires when the server compacts the revision at which it began.
      if (err.code === 'gone') limit = undefined;
      else await sleep(clock, attempt * retryMs, { signal });
    }
  }
}
