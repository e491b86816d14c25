import { dataVersionResource } from '../../../apiserver/storage/data-version.ts';
import { storeKey } from '../../../apiserver/storage/keys.ts';
import type { ObjectKey, StorageResource } from '../../../apiserver/storage/storage.ts';
import { isJsonObject, type JsonObject } from '../../../base/json.ts';
import type { Snapshot } from '../../../libraries/embedded/core-types.ts';

/**
 * The JSON format of a cluster in browser storage and in shared links. It is stable: later versions may add optional
 * fields, and must read states without them.
 */
export interface BrowserState {
  /** The cluster's time, which may be ahead of the system clock. */
  readonly nowMs: number;
  readonly resources: readonly {
    readonly resource: Omit<StorageResource, 'translator'>;
    /** The key is stored separately because some objects, such as the node port allocation, have no name. */
    readonly objects: readonly { readonly key: ObjectKey; readonly object: JsonObject }[];
  }[];
}

/** Fields that differ between the bootstrap objects of two clusters. */
const volatileFields = /^uid$|[tT]ime(stamp)?$/;

function stableJson(object: unknown): string {
  return JSON.stringify(object, (key, value: unknown) => {
    // Managed fields are ordered by their time.
    if (key === 'managedFields' && Array.isArray(value)) return value.map(stableJson).sort();
    return volatileFields.test(key) ? undefined : value;
  });
}

/**
 * Converts a snapshot for saving. Objects that are unchanged from `baseline` are omitted, because a new cluster
 * recreates them.
 */
export function toSavedState(snapshot: Snapshot, nowMs: number, baseline?: Snapshot): BrowserState {
  const resources = [...snapshot].map(([prefix, { resource, items }]) => {
    const { translator: _, ...described } = resource;
    // The version is always saved, because a new cluster of a later release may have another.
    const others = prefix === dataVersionResource.prefix ? undefined : baseline?.get(prefix)?.items;
    const objects = [...items].flatMap(([text, { key, object }]) => {
      const other = others?.get(text)?.object;
      return other !== undefined && stableJson(other) === stableJson(object) ? [] : [{ key, object }];
    });
    return { resource: described, objects };
  });
  return { nowMs, resources: resources.filter(({ objects }) => objects.length > 0) };
}

/** Converts a saved state back into a snapshot. Throws if it is malformed. */
export function fromSavedState({ resources }: BrowserState): Snapshot {
  return new Map(
    resources.map(({ resource, objects }) => {
      const items = objects.map(({ key, object }) => {
        if (!isJsonObject(object))
          throw new Error(`invalid saved state: an entry of ${resource.name} is not an object`);
        return [storeKey(resource, key), { key, object }] as const;
      });
      return [resource.prefix, { resource, items: new Map(items) }];
    }),
  );
}
