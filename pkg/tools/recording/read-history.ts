import { SystemClock, type Timer } from '../../base/clock.ts';
import { linkSignal } from '../../base/signals.ts';
import { collectionPath, type ApiObject, type Resource } from '../../client/resource.ts';
import { namespaces, secrets } from '../../client/resources.ts';
import type { Transport } from '../../client/transport.ts';
import { decodeWatch } from '../../client/watch-stream.ts';
import { idOf, type ObjectId } from '../history/change.ts';
import type { History, NewChange } from '../history/history.ts';
import { SecretValues, type KnownSecrets, type SecretData } from '../history/secret-values.ts';
import { getJson } from './get-json.ts';
import { oldestRevision, oldestWatchable } from './oldest-revision.ts';
import { watchedResources } from '../history/watched-resources.ts';

/**
 * After a watch has caught up with the list, it may still deliver objects that were created and deleted. It ends after
 * two idle periods of this length. One is not enough, because on a busy host the timer can fire before pending data is
 * read.
 */
const quietMs = 50;

/** If watches stall for this long, the recording ends early. */
const deadlineMs = 10_000;

interface List {
  readonly metadata: { readonly resourceVersion: string };
  readonly items?: readonly ApiObject[];
}

/** These Secrets are large, and have only compressed copies of objects. */
const helmReleaseType = 'helm.sh/release.v1';

const clock = new SystemClock();

async function list(transport: Transport, resource: Resource, query: string, signal: AbortSignal): Promise<List> {
  const { status, body } = await getJson<List & { readonly message?: string }>(
    transport,
    collectionPath(resource) + query,
    signal,
  );
  if (status !== 200) throw new Error(`${collectionPath(resource)}: ${status} ${body.message ?? ''}`);
  return body;
}

export async function latestRevision(transport: Transport, signal: AbortSignal): Promise<number> {
  const { metadata } = await list(transport, namespaces, '?limit=1', signal);
  return Number(metadata.resourceVersion);
}

/** Returns the revision of each object that a watch from `first` must deliver to catch up with `now`. */
function pendingRevisions(resource: Resource, first: List, now: List): Map<ObjectId, number> {
  const id = (item: ApiObject): ObjectId => idOf(resource.plural, resource.group, item);
  const revisionOf = ({ metadata }: ApiObject): number => Number(metadata.resourceVersion);
  const gone = new Map((first.items ?? []).map((item) => [id(item), 0]));
  const changed = (now.items ?? []).filter((item) => {
    gone.delete(id(item));
    return revisionOf(item) > Number(first.metadata.resourceVersion);
  });
  return new Map([...gone, ...changed.map((item) => [id(item), revisionOf(item)] as const)]);
}

/** The history of one resource. */
interface Part {
  readonly initial: readonly (readonly [ObjectId, ApiObject])[];
  readonly changes: readonly NewChange[];
  /** False if the watch has ended before it caught up. */
  readonly isComplete: boolean;
  /** Set if changes are missing, because the server can watch only from this later revision. */
  readonly laterStart?: number;
}

async function follow(transport: Transport, resource: Resource, since: number, signal: AbortSignal): Promise<Part> {
  const { group, version, kind, plural } = resource;
  const first = await list(transport, resource, `?resourceVersion=${since}&resourceVersionMatch=Exact`, signal);
  const typed = { apiVersion: group === '' ? version : `${group}/${version}`, kind };
  const initial = (first.items ?? []).map((item) => [idOf(plural, group, item), { ...item, ...typed }] as const);
  const changes: NewChange[] = [];
  const missing = pendingRevisions(resource, first, await list(transport, resource, '', signal));
  const end = linkSignal(signal);
  let quiet: Timer | undefined;
  const wait = (times = 2): void => {
    quiet?.cancel();
    if (missing.size === 0) quiet = clock.after(quietMs, () => (times > 1 ? wait(times - 1) : end.abort()));
  };
  const path = `${collectionPath(resource)}?watch=1&resourceVersion=${since}`;
  try {
    const response = await transport.send({
      method: 'GET',
      path,
      headers: { accept: 'application/json' },
      signal: end.signal,
    });
    wait();
    for await (const { type, object } of decodeWatch<ApiObject>(response.body)) {
      const [id, revision] = [idOf(plural, group, object), Number(object.metadata.resourceVersion)];
      changes.push({ revision, id, ...(type !== 'DELETED' && { after: object }) });
      if ((missing.get(id) ?? Infinity) <= revision) missing.delete(id);
      wait();
    }
  } catch (err) {
    const laterStart = oldestWatchable(err);
    if (laterStart === undefined && !end.signal.aborted) throw err;
    // A resource that has not changed must not shorten the history of the others.
    if (laterStart !== undefined && missing.size > 0) return { initial, changes, isComplete: false, laterStart };
  } finally {
    quiet?.cancel();
    end.unlink();
  }
  return { initial, changes, isComplete: missing.size === 0 };
}

/** The history of several resources, from one revision. */
interface Parts {
  readonly parts: readonly Part[];
  readonly since: number;
}

async function followAll(
  transport: Transport,
  resources: readonly Resource[],
  since: number,
  signal: AbortSignal,
): Promise<Parts> {
  const parts = await Promise.all(resources.map((resource) => follow(transport, resource, since, signal)));
  const start = Math.max(...parts.map(({ laterStart = since }) => laterStart));
  return start > since ? followAll(transport, resources, start, signal) : { parts, since };
}

async function readParts(
  transport: Transport,
  resources: readonly Resource[],
  since: number | undefined,
): Promise<Parts> {
  const stop = linkSignal();
  const timer = clock.after(deadlineMs, () => stop.abort(new Error("timed out reading the cluster's history")));
  try {
    const { signal } = stop;
    const probe = `/api/v1/namespaces?limit=1&resourceVersion=${since}&resourceVersionMatch=Exact`;
    const isKnown = since !== undefined && (await getJson(transport, probe, signal)).status === 200;
    const from = isKnown ? since : await oldestRevision(transport, await latestRevision(transport, signal), signal);
    return await followAll(transport, resources, from, signal);
  } finally {
    timer.cancel();
  }
}

/**
 * Fills an empty history with the changes since a revision, or since the oldest one that is not compacted. API servers
 * keep all changes for a few minutes, so no earlier watch is needed.
 */
export async function readHistory(transport: Transport, history: History, since: number | undefined): Promise<void> {
  const { parts } = await readParts(transport, watchedResources, since);
  history.addInitial(parts.flatMap(({ initial }) => initial));
  const changes = parts.flatMap((part) => part.changes).sort((a, b) => a.revision - b.revision);
  for (const change of changes) history.add(change);
  history.estimateTimes();
}

/**
 * Reads the values of all Secrets, in order to hide them. A test may have changed or deleted a Secret after a program
 * has printed it, so this includes all versions that are not compacted. Returns undefined if they cannot be read.
 */
export async function readSecrets(transport: Transport): Promise<KnownSecrets | undefined> {
  const history = await readParts(transport, [secrets], undefined).catch(() => undefined);
  const [part] = history?.parts ?? [];
  if (history === undefined || part === undefined || !part.isComplete) return undefined;
  const values = new SecretValues();
  const versions = [...part.initial.map(([, secret]) => secret), ...part.changes.flatMap(({ after }) => after ?? [])];
  for (const secret of versions as readonly SecretData[]) {
    if (secret.type !== helmReleaseType) values.addSecret(secret);
  }
  return { values, sinceRevision: history.since };
}
