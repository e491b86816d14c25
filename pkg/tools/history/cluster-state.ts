import type { ApiObject } from '../../client/resource.ts';
import { resourceOf, type ObjectId } from './change.ts';

export type Objects = ReadonlyMap<ObjectId, ApiObject>;

const none: Objects = new Map();

interface Origin {
  /** A weak reference, so that a state does not retain all earlier ones. */
  readonly from: WeakRef<Objects>;
  readonly ids: ReadonlySet<ObjectId>;
}

const origins = new WeakMap<Objects, Origin>();

/**
 * Returns the IDs that may differ between two maps of one resource, or undefined if `to` was not derived from `from`.
 */
export function differingIds(from: Objects, to: Objects): ReadonlySet<ObjectId> | undefined {
  if (from === to) return new Set();
  const origin = origins.get(to);
  return origin?.from.deref() === from ? origin.ids : undefined;
}

/**
 * An immutable snapshot of all objects. A derived state shares the maps of unchanged resources, so results can be
 * cached by map identity.
 *
 *     a = {pods: P, nodes: N}     a.with([['pods/default/web', object]]) = {pods: P', nodes: N}
 */
export class ClusterState {
  readonly #resources = new Map<string, Objects>();

  constructor(objects: Iterable<readonly [ObjectId, ApiObject]> = []) {
    this.#put(objects);
  }

  get(id: ObjectId): ApiObject | undefined {
    return this.of(resourceOf(id)).get(id);
  }

  has(id: ObjectId): boolean {
    return this.get(id) !== undefined;
  }

  /** Returns the objects of one resource, such as `pods` or `deployments.apps`. */
  of(resource: string): Objects {
    return this.#resources.get(resource) ?? none;
  }

  /** The names of the resources in this state. */
  get resources(): Iterable<string> {
    return this.#resources.keys();
  }

  *[Symbol.iterator](): Generator<readonly [ObjectId, ApiObject]> {
    for (const objects of this.#resources.values()) yield* objects;
  }

  /** Returns a new state with the changes applied in order. An undefined object is a deletion. */
  with(changes: Iterable<readonly [ObjectId, ApiObject | undefined]>): ClusterState {
    const next = new ClusterState();
    for (const [resource, objects] of this.#resources) next.#resources.set(resource, objects);
    next.#put(changes);
    return next;
  }

  #put(changes: Iterable<readonly [ObjectId, ApiObject | undefined]>): void {
    const touched = new Map<string, { readonly objects: Map<ObjectId, ApiObject>; readonly ids: Set<ObjectId> }>();
    for (const [id, object] of changes) {
      const resource = resourceOf(id);
      const own = touched.get(resource) ?? { objects: new Map(this.of(resource)), ids: new Set() };
      touched.set(resource, own);
      own.ids.add(id);
      if (object === undefined) own.objects.delete(id);
      else own.objects.set(id, object);
    }
    for (const [resource, { objects, ids }] of touched) {
      origins.set(objects, { from: new WeakRef(this.of(resource)), ids });
      this.#resources.set(resource, objects);
    }
  }
}
