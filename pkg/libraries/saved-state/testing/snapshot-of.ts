import type { JsonObject } from '../../../base/json.ts';
import type { Snapshot } from '../../embedded/control-plane.ts';

/** Returns a snapshot with the objects of one resource, such as "pods". */
export function snapshotOf(name: string, ...objects: readonly object[]): Snapshot {
  const resource = { name, prefix: `/registry/${name}`, group: '', kind: '', namespaced: true, storageVersion: 'v1' };
  const items = objects.map(
    (object, index) =>
      [String(index), { key: { namespace: '', name: String(index) }, object: object as JsonObject }] as const,
  );
  return new Map([[resource.prefix, { resource, items: new Map(items) }]]);
}
