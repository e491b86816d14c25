import { splitKey } from '../api/meta/accessors.ts';
import { ignoreCodes } from '../client/client-error.ts';
import type { Informer } from '../client/informer.ts';
import { keyOf, type ApiObject } from '../client/resource.ts';
import type { DeleteOptions } from '../generated/types/meta-v1.ts';
import type { ControllerContext } from './contracts.ts';
import { ControllerLoop, enqueueChanges } from './loop.ts';

interface Expiry<T> {
  readonly name: string;
  /** Returns the time at which to delete an object, or undefined to keep it. */
  readonly expiresAtMs: (object: T) => number | undefined;
  /** By default, the only precondition is the UID. */
  readonly deleteOptions?: (object: T) => Partial<DeleteOptions>;
}

/** Returns a loop that deletes each object of an informer when it expires. */
export function expiryLoop<T extends ApiObject>(
  context: ControllerContext,
  informer: Informer<T>,
  { name, expiresAtMs, deleteOptions }: Expiry<T>,
): ControllerLoop {
  const loop = new ControllerLoop(context, {
    name,
    waitFor: [informer],
    reconcile: async (key, signal) => {
      const object = informer.get(key);
      const dueMs = object && expiresAtMs(object);
      if (object === undefined || dueMs === undefined) return undefined;
      const leftMs = dueMs - context.clock.nowMs();
      if (leftMs > 0) return { requeueAfterMs: leftMs };
      const options = deleteOptions?.(object) ?? { preconditions: { uid: object.metadata.uid } };
      await context.client.delete(informer.resource, splitKey(key), options, { signal }).catch(ignoreCodes('notFound'));
      return undefined;
    },
  });
  enqueueChanges(informer, loop.queue, keyOf);
  return loop;
}
