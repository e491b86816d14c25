import { storeKey } from '../../apiserver/storage/keys.ts';
import type { ObjectKey, StorageResource } from '../../apiserver/storage/storage.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { Snapshot } from '../core-types.ts';

/**
 * A cluster as browsers keep it and links hold it, for years: later versions may add members, and read what has none of them.
 * It is plain JSON.
 */
export interface SavedState {
  /** The cluster's time, which may be ahead of the computer's. */
  readonly nowMs: number;
  readonly resources: readonly {
    readonly resource: Omit<StorageResource, 'translator'>;
    /** Not every object says its name itself: the one with the node ports does not. */
    readonly objects: readonly { readonly key: ObjectKey; readonly object: JsonObject }[];
  }[];
}

/** Two clusters have the same objects from the start, but not of the same moment. */
const ofTheMoment = /^uid$|[tT]ime(stamp)?$/;
const lasting = (object: JsonObject): string =>
  JSON.stringify(object, (key, value: unknown) => (ofTheMoment.test(key) ? undefined : value));

/** With `plain`, what a new cluster has as well is left out: the next one makes it by itself. */
export function savedStateOf(snapshot: Snapshot, nowMs: number, plain?: Snapshot): SavedState {
  const resources = [...snapshot].map(([prefix, { resource, items }]) => {
    const { translator: _, ...described } = resource;
    const others = plain?.get(prefix)?.items;
    const objects = [...items].flatMap(([text, { key, object }]) => {
      const other = others?.get(text)?.object;
      return other !== undefined && lasting(other) === lasting(object) ? [] : [{ key, object }];
    });
    return { resource: described, objects };
  });
  return { nowMs, resources: resources.filter(({ objects }) => objects.length > 0) };
}

/** Throws for what is no SavedState. */
export function snapshotOf({ resources }: SavedState): Snapshot {
  return new Map(
    resources.map(({ resource, objects }) => {
      const items = objects.map(({ key, object }) => {
        if (!isJsonObject(object)) throw new Error(`one of the ${resource.name} is no object`);
        return [storeKey(resource, key), { key, object }] as const;
      });
      return [resource.prefix, { resource, items: new Map(items) }];
    }),
  );
}
