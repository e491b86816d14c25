import { partsOf, type ObjectId } from '../../history/change.ts';

/**
 * Reports whether an object concerns a namespace, or any if that is empty. Cluster-scoped objects concern every
 * namespace, except for the Namespace objects themselves.
 */
export function concerns(id: ObjectId, scope: string): boolean {
  if (scope === '') return true;
  const { resource, namespace, name } = partsOf(id);
  return resource === 'namespaces' ? name === scope : namespace === '' || namespace === scope;
}

/** Returns `namespace/name`, or only the name if the scope implies the namespace. */
export function scopedName(id: ObjectId, scope: string): string {
  const { namespace, name } = partsOf(id);
  return namespace === '' || namespace === scope ? name : `${namespace}/${name}`;
}
