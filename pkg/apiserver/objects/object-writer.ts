import { formatTime } from '../../api/meta/time.ts';
import { at } from '../../api/behavior.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { StorageError, type ObjectKey, type Stored } from '../storage/storage.ts';

/** Returns the object to store, or `current` itself to leave it unchanged. */
export type ReconcileObject = (current: JsonObject, wanted: JsonObject) => JsonObject;

/** Creates missing objects and keeps existing ones as users have changed them. */
export const keepExisting: ReconcileObject = (current) => current;

type WriterDeps = Pick<ServerDeps, 'storage' | 'clock' | 'random'>;

export function objectKeyOf(object: JsonObject): ObjectKey {
  return { namespace: String(at(object, 'metadata', 'namespace') ?? ''), name: String(at(object, 'metadata', 'name')) };
}

/** Adds the metadata that the API server sets on objects created by a request. */
export function newObject(object: JsonObject, deps: Pick<ServerDeps, 'clock' | 'random'>): JsonObject {
  const metadata = object['metadata'];
  return {
    ...object,
    metadata: {
      ...(isJsonObject(metadata) ? metadata : {}),
      uid: deps.random.uuid(),
      creationTimestamp: formatTime(deps.clock.nowMs()),
    },
  };
}

const parallelMax = 16;

/**
 * Creates or updates every object of one resource according to `reconcile`, at most `parallelMax` at a time. Lists
 * once, then writes only what differs. A new cluster gets all objects in one step.
 */
export async function ensureObjects(
  deps: WriterDeps,
  group: string,
  plural: string,
  objects: readonly JsonObject[],
  reconcile: ReconcileObject,
): Promise<void> {
  const resource = storedAt(group, plural);
  const { items } = await deps.storage.list(resource, { match: 'latest' });
  const idOf = ({ namespace, name }: ObjectKey): string => `${namespace}/${name}`;
  const existing = new Map(items.map(({ key, object }) => [idOf(key), object]));
  const currentOf = (wanted: JsonObject): JsonObject | undefined => existing.get(idOf(objectKeyOf(wanted)));
  if (objects.every((wanted) => currentOf(wanted) === undefined)) {
    const all = objects.map((wanted) => ({ key: objectKeyOf(wanted), object: newObject(wanted, deps) }));
    if ((await deps.storage.createAll?.(resource, all)) === true) return;
  }
  const todo = objects.filter((wanted) => {
    const current = currentOf(wanted);
    return current === undefined || reconcile(current, wanted) !== current;
  });
  for (let i = 0; i < todo.length; i += parallelMax) {
    await Promise.all(
      todo
        .slice(i, i + parallelMax)
        .map((wanted) =>
          currentOf(wanted) === undefined
            ? createOrEnsure(deps, group, plural, wanted, reconcile)
            : ensureObject(deps, group, plural, wanted, reconcile),
        ),
    );
  }
}

/** Creates an object that was just found missing, tolerating a concurrent create by another server. */
async function createOrEnsure(
  deps: WriterDeps,
  group: string,
  plural: string,
  wanted: JsonObject,
  reconcile: ReconcileObject,
): Promise<Stored | undefined> {
  try {
    return await deps.storage.create(storedAt(group, plural), objectKeyOf(wanted), newObject(wanted, deps));
  } catch (err) {
    if (err instanceof StorageError && err.code === 'exists')
      return ensureObject(deps, group, plural, wanted, reconcile);
    throw err;
  }
}

export async function ensureObject(
  deps: WriterDeps,
  group: string,
  plural: string,
  wanted: JsonObject,
  reconcile: ReconcileObject,
  options: { readonly ttlSeconds?: number } = {},
): Promise<Stored | undefined> {
  try {
    return await deps.storage.update(
      storedAt(group, plural),
      objectKeyOf(wanted),
      (current) => (current === undefined ? newObject(wanted, deps) : reconcile(current.object, wanted)),
      options,
    );
  } catch (err) {
    if (err instanceof StorageError && err.code === 'exists') return undefined;
    throw err;
  }
}
