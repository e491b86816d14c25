import { dropManagedFields } from '../../../client/informer.ts';
import type { ApiObject } from '../../../client/resource.ts';

/** Drops large fields that the controller does not use. */
export function trimObject<T extends ApiObject>(object: T): T {
  const { annotations, ...metadata } = dropManagedFields(object).metadata;
  const { 'kubectl.kubernetes.io/last-applied-configuration': _, ...kept } = annotations ?? {};
  return { ...object, metadata: { ...metadata, annotations: kept } };
}
