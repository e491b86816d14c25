import { metadataOf } from '../../api/meta/accessors.ts';
import { formatTime } from '../../api/meta/time.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Clock } from '../../base/clock.ts';
import { finalizersOf, setMeta } from '../contracts/object-meta.ts';
import { StorageError, type Storage, type StorageResource, type Stored } from '../storage/storage.ts';

const pageMax = 500;
const uidOf = (object: JsonObject): unknown => metadataOf(object)['uid'];

/** Tells whether a CRD is still the one whose deletion started the cleanup. */
export interface TerminatingDefinition {
  /** Asks the server's mirror, which is cheap but can lag. */
  isKnown(): boolean;
  isStored(): Promise<boolean>;
}

/**
 * Deletes all objects of a terminating CRD. Objects with finalizers are only marked for deletion. Resolves to true if
 * none remains. Stops early if the CRD is gone, replaced or rolled back.
 */
export async function deleteInstances(
  storage: Storage,
  resource: StorageResource,
  clock: Clock,
  definition: TerminatingDefinition,
): Promise<boolean> {
  let isEmpty = true;
  let after: { readonly namespace: string; readonly name: string } | undefined;
  for (;;) {
    const page = await storage.list(resource, {
      match: 'latest',
      limit: pageMax,
      ...(after === undefined ? {} : { after }),
    });
    // Checked after listing, so the list cannot contain objects of a recreated CRD with the same name.
    if (!(await definition.isStored())) return false;
    for (const item of page.items) {
      if (!definition.isKnown()) return false;
      if (await deleteInstance(storage, resource, item, clock, definition)) isEmpty = false;
    }
    if (page.next === undefined) return isEmpty;
    after = page.next;
  }
}

/** Resolves to true if the object remains. */
async function deleteInstance(
  storage: Storage,
  resource: StorageResource,
  { key, object, revision }: Stored,
  clock: Clock,
  definition: TerminatingDefinition,
): Promise<boolean> {
  for (;;) {
    const current = await storage.get(resource, key);
    if (current === undefined || uidOf(current.object) !== uidOf(object)) return false;
    // A rollback restores an object with its UID, after it has restored the CRD.
    if (current.revision !== revision && !(await definition.isStored())) return true;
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
        if (now?.revision !== current.revision) throw new StorageError('conflict', 'changed meanwhile');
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
