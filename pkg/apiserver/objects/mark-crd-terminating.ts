import type { JsonObject } from '../../base/json.ts';
import { finalizersOf, setMeta } from '../contracts/object-meta.ts';
import { cleanupFinalizer, withCondition } from '../../api/kinds/apiextensions/definition.ts';

/** Marks a CustomResourceDefinition as deleted. Its finalizer keeps it until its custom objects are gone. */
export function markCrdTerminating(object: JsonObject, now: string): JsonObject {
  const finalizers = finalizersOf(object);
  const held = setMeta(object, {
    deletionTimestamp: now,
    finalizers: finalizers.includes(cleanupFinalizer) ? finalizers : [...finalizers, cleanupFinalizer],
  });
  return withCondition(
    held,
    {
      type: 'Terminating',
      status: 'True',
      reason: 'InstanceDeletionPending',
      message: 'CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon',
    },
    now,
  );
}
