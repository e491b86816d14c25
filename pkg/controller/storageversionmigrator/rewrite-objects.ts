import type { ApiClient } from '../../client/api-client.ts';
import { ClientError, hasCode } from '../../client/client-error.ts';
import { apiVersionOf, type ObjectKey, type Resource } from '../../client/resource.ts';

const pageSize = 500;

interface Candidate extends ObjectKey {
  readonly resourceVersion: string;
}

export interface Rewrite {
  readonly resource: Resource;
  /** Objects that were written after this resource version already have the current storage version. */
  readonly checkpoint: bigint;
  readonly fieldManager: string;
  /** Checked before each object. */
  readonly isCancelled: () => boolean;
}

export type RewriteResult =
  | { readonly kind: 'done' | 'cancelled' }
  /** `transient`: a later attempt may succeed. */
  | {
      readonly kind: 'transient' | 'failed';
      readonly remaining: number;
      readonly total: number;
      readonly error: ClientError;
    };

/** Lists all objects before the first write, because a continue token may expire during a long migration. */
async function listCandidates(
  client: ApiClient,
  { resource, checkpoint }: Rewrite,
  signal: AbortSignal,
): Promise<{ readonly candidates: readonly Candidate[]; readonly total: number }> {
  const candidates: Candidate[] = [];
  let total = 0;
  for await (const page of client.pages({ ...resource, metadataOnly: true }, { limit: pageSize }, { signal })) {
    total += page.items.length;
    for (const { metadata } of page.items) {
      const { namespace, name, resourceVersion = '0' } = metadata;
      if (BigInt(resourceVersion) <= checkpoint) candidates.push({ namespace, name, resourceVersion });
    }
  }
  return { candidates, total };
}

/** Sends an empty patch for each object, so that the API server stores it in the current version and encryption key. */
export async function rewriteObjects(client: ApiClient, rewrite: Rewrite, signal: AbortSignal): Promise<RewriteResult> {
  const { resource, fieldManager } = rewrite;
  const { candidates, total } = await listCandidates(client, rewrite, signal);
  for (const [index, { resourceVersion, ...key }] of candidates.entries()) {
    if (rewrite.isCancelled()) return { kind: 'cancelled' };
    const body = { apiVersion: apiVersionOf(resource), kind: resource.kind, metadata: { resourceVersion } };
    try {
      await client.patch(resource, key, { type: 'merge', body, fieldManager }, { signal });
    } catch (error) {
      // An object that was updated or deleted in the meantime needs no migration.
      if (hasCode(error, 'conflict', 'notFound')) continue;
      if (!(error instanceof ClientError)) throw error;
      const isTransient = hasCode(error, 'unavailable', 'tooManyRequests') || error.status === 500;
      return { kind: isTransient ? 'transient' : 'failed', remaining: candidates.length - index, total, error };
    }
  }
  return { kind: 'done' };
}
