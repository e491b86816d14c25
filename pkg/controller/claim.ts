import { controllerOf } from '../api/meta/accessors.ts';
import { matchesLabels, type Requirement } from '../api/selectors/label-selector.ts';
import { AggregateFailure } from './aggregate-failure.ts';
import type { ApiClient } from '../client/api-client.ts';
import { ignoreCodes } from '../client/client-error.ts';
import type { Informer } from '../client/informer.ts';
import type { ApiObject, Resource } from '../client/resource.ts';
import { controllerReferenceTo } from './pod-control.ts';

/** Name of the index that `controllerIndexValues` fills. */
export const controllerIndex = 'controller';

/** Indexes objects by the uid of their controller, and objects without a controller by their namespace. */
export function controllerIndexValues(object: ApiObject): readonly string[] {
  return [controllerOf(object)?.uid ?? `orphans/${object.metadata.namespace ?? ''}`];
}

export interface Claimer<T extends ApiObject> {
  readonly client: ApiClient;
  readonly resource: Resource<T>;
  readonly informer: Informer<T>;
  readonly owner: ApiObject;
  readonly selector: readonly Requirement[];
  /**
   * Reads the owner from the server, not from the cache: an owner that is deleted or being deleted must not adopt
   * anything.
   */
  readonly readOwner: (signal: AbortSignal) => Promise<ApiObject>;
  /** Excludes objects that match the selector but do not belong to the owner, for example because of their names. */
  readonly accepts?: (object: T) => boolean;
  /** Selects the objects that may be adopted or released. By default, all may. */
  readonly mayChangeOwner?: (object: T) => boolean;
  /** Added to an object in the write that adopts it, and removed in the write that releases it. */
  readonly finalizer?: string;
}

/**
 * Returns all objects that the owner controls, after reconciling ownership: matching objects without a controller are
 * adopted, and controlled objects that no longer match are released. Objects of other controllers are never touched.
 * Every object is tried; the failures are then thrown together as an AggregateFailure.
 */
export async function claimObjects<T extends ApiObject>(
  claimer: Claimer<T>,
  signal: AbortSignal,
): Promise<readonly T[]> {
  const { informer, owner, selector, accepts = () => true, mayChangeOwner = () => true } = claimer;
  const matches = (object: T): boolean => matchesLabels(selector, object.metadata.labels) && accepts(object);
  const claimed: T[] = [];
  const failures: unknown[] = [];
  const owned = informer
    .byIndex(controllerIndex, owner.metadata.uid ?? '')
    .filter((object) => object.metadata.namespace === owner.metadata.namespace);
  const orphans = informer.byIndex(controllerIndex, `orphans/${owner.metadata.namespace ?? ''}`);
  for (const object of owned) {
    if (matches(object)) claimed.push(object);
    else if (owner.metadata.deletionTimestamp === undefined && mayChangeOwner(object))
      await release(claimer, object, signal).catch((err: unknown) => failures.push(err));
  }
  let mayAdopt: boolean | undefined;
  for (const object of orphans) {
    if (
      owner.metadata.deletionTimestamp !== undefined ||
      object.metadata.deletionTimestamp !== undefined ||
      !matches(object) ||
      !mayChangeOwner(object)
    )
      continue;
    mayAdopt ??= await isOwnerLive(claimer, signal);
    if (!mayAdopt) break;
    await adopt(claimer, object, signal).then(
      (adopted) => {
        if (adopted) claimed.push(object);
      },
      (err: unknown) => failures.push(err),
    );
  }
  if (failures.length > 0) throw new AggregateFailure('objects could not be adopted or released', failures);
  return claimed;
}

async function isOwnerLive(
  { owner, readOwner }: Pick<Claimer<ApiObject>, 'owner' | 'readOwner'>,
  signal: AbortSignal,
): Promise<boolean> {
  const live = await readOwner(signal);
  return live.metadata.uid === owner.metadata.uid && live.metadata.deletionTimestamp === undefined;
}

async function adopt<T extends ApiObject>(
  { client, resource, owner, finalizer }: Claimer<T>,
  object: T,
  signal: AbortSignal,
): Promise<boolean> {
  const body = {
    metadata: {
      ownerReferences: [controllerReferenceTo(owner)],
      uid: object.metadata.uid,
      ...(finalizer === undefined ? {} : { finalizers: [finalizer] }),
    },
  };
  return patchOwner(client, resource, object, body, signal);
}

async function release<T extends ApiObject>(
  { client, resource, owner, finalizer }: Claimer<T>,
  object: T,
  signal: AbortSignal,
): Promise<void> {
  const held = finalizer === undefined ? {} : { '$deleteFromPrimitiveList/finalizers': [finalizer] };
  const body = {
    metadata: { ownerReferences: [{ $patch: 'delete', uid: owner.metadata.uid }], uid: object.metadata.uid, ...held },
  };
  await patchOwner(client, resource, object, body, signal);
}

/** Returns false when the object is gone or was replaced by another one of the same name. */
async function patchOwner<T extends ApiObject>(
  client: ApiClient,
  resource: Resource<T>,
  object: T,
  body: object,
  signal: AbortSignal,
): Promise<boolean> {
  const key = { namespace: object.metadata.namespace, name: object.metadata.name ?? '' };
  const written = client.patch(resource, key, { type: 'strategic', body }, { signal });
  return (await written.catch(ignoreCodes('notFound', 'invalid'))) !== undefined;
}
