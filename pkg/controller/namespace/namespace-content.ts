import { errorMessage } from '../../base/errors.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ClientError, hasCode, ignoreCodes } from '../../client/client-error.ts';
import { discoverResources, type ListedResource } from '../../client/discovery.ts';
import type { ApiObject } from '../../client/resource.ts';
import { slowestGrace } from './grace.ts';
import type { DeletionProgress } from './deletion-conditions.ts';

/** Number of resources that are deleted in parallel. */
const parallelMax = 8;

export interface ContentProgress extends DeletionProgress {
  /** Seconds until all remaining pods should have terminated. */
  readonly graceSeconds: number;
  /** The resources that still have objects. */
  readonly blockers: readonly Blocker[];
}

export interface Blocker {
  readonly resource: ListedResource;
  /** See `summaryOf`. */
  readonly summary: string;
}

/** Returns what a namespace's conditions say about these objects: their number and their finalizers. */
function summaryOf(objects: readonly ApiObject[]): string {
  return `${objects.length} ${objects.flatMap(({ metadata }) => metadata.finalizers ?? []).join()}`;
}

/** Whether another attempt would find the same objects in the way. This takes one request for each resource. */
export async function isStillBlocked(
  client: ApiClient,
  namespace: string,
  blockers: readonly Blocker[],
  signal: AbortSignal,
): Promise<boolean> {
  for (const { resource, summary } of blockers) {
    const list = await client.list({ ...resource, metadataOnly: true }, { namespace }, { signal });
    if (summaryOf(list.items) !== summary) return false;
  }
  return true;
}

/** Deletes all objects in a namespace, pods first, and returns what remains. */
export async function deleteContent(
  client: ApiClient,
  namespace: string,
  signal: AbortSignal,
): Promise<ContentProgress> {
  const { resources, failed } = await discoverResources(client, { signal });
  const deletable = resources.filter(
    ({ namespaced, preferred, verbs }) => namespaced && preferred && verbs.includes('delete') && verbs.includes('list'),
  );
  const progress = {
    undiscovered: failed,
    failures: [] as string[],
    remaining: new Map<string, number>(),
    finalizers: new Map<string, number>(),
    graceSeconds: 0,
    blockers: [] as Blocker[],
  };
  const note = (resource: ListedResource, left: readonly ApiObject[]): void => {
    if (left.length === 0) return;
    progress.remaining.set(`${resource.plural}.${resource.group}`, left.length);
    progress.blockers.push({ resource, summary: summaryOf(left) });
    for (const finalizer of left.flatMap(({ metadata }) => metadata.finalizers ?? []))
      progress.finalizers.set(finalizer, (progress.finalizers.get(finalizer) ?? 0) + 1);
    if (resource.group === '' && resource.plural === 'pods') progress.graceSeconds = slowestGrace(left);
  };
  const empty = async (resource: ListedResource): Promise<void> => {
    try {
      note(resource, await deleteCollection(client, resource, namespace, signal));
    } catch (err) {
      if (!hasCode(err, 'notFound') && !(err instanceof ClientError && err.status === 405))
        progress.failures.push(errorMessage(err));
    }
  };
  const pods = deletable.filter(({ group, plural }) => group === '' && plural === 'pods');
  for (const resource of pods) await empty(resource);
  // Keep the policies that protect pods while any pod may remain.
  if (progress.remaining.size > 0 || progress.failures.length > 0) return progress;
  const rest = deletable.filter((resource) => !pods.includes(resource));
  await Promise.all(
    Array.from({ length: parallelMax }, async () => {
      for (let next = rest.shift(); next !== undefined; next = rest.shift()) await empty(next);
    }),
  );
  return progress;
}

/** Deletes all objects of one resource and returns those that remain. */
async function deleteCollection(
  client: ApiClient,
  resource: ListedResource,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly ApiObject[]> {
  const metadata = { ...resource, metadataOnly: true };
  const list = async (): Promise<readonly ApiObject[]> =>
    (await client.list(metadata, { namespace }, { signal })).items;
  const before = await list();
  if (before.length === 0) return [];
  if (resource.verbs.includes('deletecollection')) {
    await client.deleteCollection(
      resource,
      { namespace },
      { propagationPolicy: 'Background' },
      { signal, deadlineMs: 60_000 },
    );
  } else {
    for (const {
      metadata: { name = '' },
    } of before) {
      await client
        .delete(resource, { namespace, name }, { propagationPolicy: 'Background' }, { signal })
        .catch(ignoreCodes('notFound'));
    }
  }
  return list();
}
