import { sleep, type Clock } from '../../../base/clock.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { ClientError } from '../../../client/client-error.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import { CopyError } from './copy-error.ts';

const pageSize = 500;
const attemptsMax = 3;
const retryMs = 300;

/** The listed objects, or the reason why the server denied the list. */
export type Listed =
  | { readonly kind: 'listed'; readonly objects: readonly ApiObject[] }
  | { readonly kind: 'denied'; readonly reason: string };

/**
 * Lists a collection in pages. Only 403 and 404 return `denied`. After any other error the objects are unknown rather
 * than absent, so the list is retried and finally rejects.
 */
export async function listObjects(
  { client, clock }: { readonly client: ApiClient; readonly clock: Clock },
  resource: Resource,
  signal: AbortSignal,
): Promise<Listed> {
  let limit: number | undefined = pageSize;
  for (let attempt = 1; ; attempt++) {
    try {
      const objects: ApiObject[] = [];
      for await (const page of client.pages(resource, limit === undefined ? {} : { limit }, { signal }))
        objects.push(...page.items);
      return { kind: 'listed', objects };
    } catch (err) {
      if (!(err instanceof ClientError) || err.status === 0 || err.code === 'unauthorized') throw err;
      if (err.status === 403 || err.status === 404) return { kind: 'denied', reason: err.message };
      if (attempt === attemptsMax)
        throw new CopyError(`failed to list ${resource.plural}: ${err.message}`, { cause: err });
      // A paginated list expires when the server compacts its revision. Retry without pagination.
      if (err.code === 'gone') limit = undefined;
      else await sleep(clock, attempt * retryMs, { signal });
    }
  }
}
