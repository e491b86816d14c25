import type { ApiClient } from '../../client/api-client.ts';
import { hasCode, readOrUndefined } from '../../client/client-error.ts';
import { collectionPath, objectPath, type ApiObject, type NewObject } from '../../client/resource.ts';
import { controllerRevisions } from '../../client/resources.ts';
import { derivedName } from '../../client/derived-name.ts';
import { tryEach } from '../../client/try-each.ts';
import type { ControllerRevision } from '../../generated/types/apps-v1.ts';
import type { PodTemplateSpec } from '../../generated/types/core-v1.ts';
import { byCreation } from '../by-creation.ts';
import { controllerReferenceTo } from '../pod-control.ts';
import { isUnsorted, revisionHash, sameRevision, sortedText, templatePatch } from './revision-data.ts';

export const revisionHashLabel = 'controller-revision-hash';
/** Maximum length of the owner's name in a revision's name, so that the hash still fits. */
const ownerNameMax = 223;

/** Oldest first. */
export function byRevision(a: ControllerRevision, b: ControllerRevision): number {
  if (a.revision !== b.revision) return a.revision < b.revision ? -1 : 1;
  return byCreation(a, b);
}

export function hashLabelOf(revision: ControllerRevision): string {
  return revision.metadata.labels?.[revisionHashLabel] ?? revision.metadata.name ?? '';
}

export interface RevisionRequest {
  readonly owner: ApiObject;
  readonly template: PodTemplateSpec;
  readonly labels: Readonly<Record<string, string>>;
  /** The label of the revision that holds the hash. */
  readonly hashLabel: string;
  readonly collisionCount: number | undefined;
  readonly revisions: readonly ControllerRevision[];
}

/**
 * Returns the revision that holds `template`: an existing one, promoted to the newest if necessary, or a new one.
 * Returns 'collision' when the name is taken by other data: the caller increments the collision count and retries.
 */
export async function ensureRevision(
  client: ApiClient,
  request: RevisionRequest,
  signal: AbortSignal,
): Promise<ControllerRevision | 'collision'> {
  const { owner, template, labels, hashLabel, collisionCount, revisions } = request;
  const data = templatePatch(template);
  const sorted = [...revisions].sort(byRevision);
  const newest = Number(sorted.at(-1)?.revision ?? 0);
  const existing = sorted.filter((revision) => sameRevision(revision, data)).at(-1);
  if (existing !== undefined) {
    const current = { ...existing, revision: existing.revision === newest ? newest : newest + 1 };
    if (isUnsorted(existing)) return replace(client, current, signal);
    return existing.revision === current.revision ? existing : put(client, current, signal);
  }
  const hash = revisionHash(data, collisionCount);
  const { namespace, annotations } = owner.metadata;
  const name = derivedName(owner.metadata.name ?? '', `-${hash}`, ownerNameMax + 1 + hash.length);
  const metadata = {
    namespace,
    name,
    labels: { ...labels, [hashLabel]: hash },
    ...(annotations === undefined ? {} : { annotations }),
    ownerReferences: [controllerReferenceTo(owner)],
  };
  try {
    return await post(
      client,
      { apiVersion: 'apps/v1', kind: 'ControllerRevision', metadata, data, revision: newest + 1 },
      signal,
    );
  } catch (err) {
    if (!hasCode(err, 'alreadyExists')) throw err;
    const taken = await client.get(controllerRevisions, { namespace, name }, { signal });
    return sameRevision(taken, data) ? taken : 'collision';
  }
}

/** Sends the body as text, as `put` does, because the order of the keys in `data` matters. */
function post(
  client: ApiClient,
  revision: NewObject<ControllerRevision>,
  signal: AbortSignal,
): Promise<ControllerRevision> {
  return client.raw('POST', collectionPath(controllerRevisions, revision.metadata.namespace), sortedText(revision), {
    signal,
  });
}

function put(client: ApiClient, revision: ControllerRevision, signal: AbortSignal): Promise<ControllerRevision> {
  const { namespace, name = '' } = revision.metadata;
  return client.raw('PUT', objectPath(controllerRevisions, { namespace, name }), sortedText(revision), { signal });
}

/**
 * Recreates a revision with sorted data, because the data is immutable. The name and the labels are kept: pods refer to
 * the revision by them.
 */
async function replace(
  client: ApiClient,
  revision: ControllerRevision,
  signal: AbortSignal,
): Promise<ControllerRevision> {
  const { namespace, name = '', uid, labels, annotations, ownerReferences } = revision.metadata;
  await client.delete(controllerRevisions, { namespace, name }, { preconditions: { uid } }, { signal });
  return post(client, { ...revision, metadata: { namespace, name, labels, annotations, ownerReferences } }, signal);
}

/**
 * Returns the revisions beyond the history limit, oldest first, without those that a pod or the status still refers to.
 * A negative limit, which a StatefulSet may have, keeps all revisions.
 */
export function expiredRevisions(
  revisions: readonly ControllerRevision[],
  live: ReadonlySet<string>,
  limit: number,
): readonly ControllerRevision[] {
  if (limit < 0) return [];
  const unused = [...revisions]
    .sort(byRevision)
    .filter((revision) => !live.has(hashLabelOf(revision)) && !live.has(revision.metadata.name ?? ''));
  return unused.slice(0, Math.max(0, unused.length - limit));
}

export async function removeRevisions(
  client: ApiClient,
  revisions: readonly ControllerRevision[],
  signal: AbortSignal,
): Promise<void> {
  // A name is derived from the content, so the same content may have been recreated.
  await tryEach(revisions, ({ metadata: { namespace, name = '', uid } }) =>
    readOrUndefined(client.delete(controllerRevisions, { namespace, name }, { preconditions: { uid } }, { signal })),
  );
}
