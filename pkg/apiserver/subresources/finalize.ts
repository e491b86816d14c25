import { namespaceFinalizerErrors } from '../../api/kinds/core/namespace.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { validatePart } from '../objects/write-steps.ts';
import { partOfObject } from './partial-update.ts';
import type { Subresource } from './subresource.ts';

function finalizers(object: JsonObject): readonly string[] {
  const spec = object['spec'];
  const value = isJsonObject(spec) ? spec['finalizers'] : undefined;
  return Array.isArray(value) ? (value as readonly string[]) : [];
}

/**
 * Returns namespaces/finalize. The namespace controller removes its finalizer from the spec with it once the namespace
 * is empty; removing the last finalizer deletes the namespace.
 */
export function finalizeSubresource(): Subresource {
  const { update } = partOfObject({
    prepare: (object, old) => ({
      ...object,
      spec: { ...(old['spec'] as JsonObject | undefined), finalizers: finalizers(object) },
      status: old['status'],
    }),
    validate: (served, object, old) =>
      validatePart(served, object, old, () => namespaceFinalizerErrors(object, (index) => `spec.finalizers[${index}]`)),
  });
  return { update };
}
