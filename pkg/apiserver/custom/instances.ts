import { metadataOf } from '../../api/meta/accessors.ts';
import { formatTime } from '../../api/meta/time.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Clock } from '../../base/clock.ts';
import { finalizersOf, setMeta } from '../contracts/object-meta.ts';
import { StorageError, type Storage, type StorageResource, type Stored } from '../storage/storage.ts';

const pageMax = 500;
const uidOf = (object: JsonObject): unknown => metadataOf(object)['uid'];

/**
 * Deletes all objects of a terminating CRD. Objects with finalizers are only marked for deletion. Resolves to the
 * number of remaining objects, or 0 if the CRD no longer exists.
 */
export async function deleteInstances(
  storage: Storage,
  resource: StorageResource,
  clock: Clock,
  definitionExists: () => Promise<boolean>,
): Promise<number> {
  let left = 0;
  let after: { readonly namespace: string; readonly name: string } | undefined;
  for (;;) {
    const page = await storage.list(resource, {
      match: 'latest',
      limit: pageMax,
      ...(after === undefined ? {} : { after }),
    });
    // Checked after listing, so the list cannot contain objects of a recreated CRD with the same name.
    if (!(await definitionExists())) return 0;
    for (const item of page.items) if (await deleteInstance(storage, resource, item, clock)) left++;
    if (page.next === undefined) return left;
    after = page.next;
  }
}

/** Resolves to true if the object remains. */
async function deleteInstance(
  storage: Storage,
  resource: StorageResource,
  { key, object }: Stored,
  clock: Clock,
): Promise<boolean> {
  for (;;) {
    const current = await storage.get(resource, key);
    if (current === undefined || uidOf(current.object) !== uidOf(object)) return false;
    const held = finalizersOf(current.object).filter(
      (finalizer) => finalizer !== 'orphan' && finalizer !== 'foregroundDeletion',
    );
    try {
      if (held.length === 0) {
        await storage.delete(resource, key, (now) => {
          if (now.revision !== current.revision) throw new StorageError('conflict', 'changed meanwhile');
        });
        return false;
      }
      await storage.update(resource, key, (now) => {
        if (now === undefined || uidOf(now.object) !== uidOf(object)) throw new StorageError('notFound', 'gone');
        const { deletionTimestamp, generation } = metadataOf(now.object);
        if (typeof deletionTimestamp === 'string') return now.object;
        return setMeta(now.object, {
          deletionTimestamp: formatTime(clock.nowMs()),
          deletionGracePeriodSeconds: 0,
          ...(typeof generation === 'number' ? { generation: generation + 1 } : {}),
        });
      });
      return true;
    } catch (err) {
      if (!(err instanceof StorageError) || (err.code !== 'conflict' && err.code !== 'notFound')) throw err;
    }
  }
}
