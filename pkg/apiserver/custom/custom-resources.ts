import { formatTime } from '../../api/meta/time.ts';
import { isPlaceholder } from '../../api/placeholders.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import type { Random } from '../../base/random.ts';
import { must } from '../../base/assert.ts';
import { linkSignal, type LinkedSignal } from '../../base/signals.ts';
import { WorkQueue, type ReconcileResult } from '../../base/workqueue.ts';
import { ObjectMirror } from '../storage/object-mirror.ts';
import { withOwnedStatus } from '../objects/managed-fields.ts';
import { finalizersOf, setMeta } from '../contracts/object-meta.ts';
import type { ResourceTable, ServedGroup, ServedResource } from '../resources/served-resource.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { StorageError, type Storage, type Stored } from '../storage/storage.ts';
import { CustomApiServices } from './api-services.ts';
import { approvalCondition } from './approval.ts';
import {
  cleanupFinalizer,
  definitionOf,
  isTrue,
  withCondition,
  type Definition,
} from '../../api/kinds/apiextensions/definition.ts';
import { deleteInstances, type TerminatingDefinition } from './instances.ts';
import { takenNames, withEstablished, withAcceptedNames } from './naming.ts';
import { isServed, rawResource, servedVersions, type ServingParts } from './served-versions.ts';
import { withStructuralCondition } from './structural-condition.ts';
import { compareVersions } from '../../api/compare-versions.ts';
import { sameJson } from '../../base/same-json.ts';

export interface CustomResourcesDeps {
  readonly storage: Storage;
  readonly table: ResourceTable;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly serving: ServingParts;
  readonly serverCount: number;
}

const definitions = storedAt('apiextensions.k8s.io', 'customresourcedefinitions');

interface ServedDefinition {
  definition: Definition;
  readonly resources: readonly ServedResource[];
  /** Ends the watches when the served form of the resource changes. */
  readonly retire: LinkedSignal;
}

function sameServing(a: Definition, b: Definition): boolean {
  if (a.object === b.object) return true;
  return a.uid === b.uid && sameJson(a.accepted, b.accepted) && sameJson(a.object['spec'], b.object['spec']);
}

/** The time that other API servers get to serve a new CRD before it is established. */
const otherServersMs = 5_000;
/** Interval between checks for custom objects that finalizers still hold. */
const instancesRecheckMs = 500;

/**
 * Processes CustomResourceDefinitions: accepts their names, establishes them, adds their resources to the table of
 * served resources, and removes the resources and their objects when a definition is deleted.
 *
 *   new -> NamesAccepted -> (served) Established
 *       -> deleted: Terminating, custom objects are deleted -> finalizer removed -> (not served) gone
 */
export class CustomResources implements Runnable {
  readonly name = 'custom resources';
  readonly #deps: CustomResourcesDeps;
  readonly #known = new Map<string, Definition>();
  readonly #made = new Map<string, ServedDefinition>();
  readonly #mirror: ObjectMirror;
  /** One worker, because a name accepted for one CRD is unavailable to the next. */
  readonly #names: WorkQueue;
  readonly #cleanups: WorkQueue;
  readonly #apiServices: CustomApiServices;
  /** By CRD name: when the other API servers have had their time. */
  readonly #establishAtMs = new Map<string, number>();
  constructor(deps: CustomResourcesDeps) {
    this.#deps = deps;
    this.#names = new WorkQueue({ name: 'custom resource names', clock: deps.clock, logger: deps.logger, workers: 1 });
    this.#cleanups = new WorkQueue({
      name: 'custom resource cleanup',
      clock: deps.clock,
      logger: deps.logger,
      workers: 4,
    });
    this.#apiServices = new CustomApiServices(deps);
    this.#mirror = new ObjectMirror(
      deps.storage,
      definitions,
      (current, previous) => this.#changed(current, previous),
      deps,
    );
  }

  get synced(): boolean {
    return this.#mirror.synced;
  }

  async run(signal: AbortSignal): Promise<void> {
    const link = linkSignal(signal);
    void this.#mirror.waitForSync().then(() => this.#rebuild());
    await Promise.all([
      this.#mirror.run(link.signal),
      this.#names.run((name) => this.#accept(name), link.signal),
      this.#cleanups.run((name) => this.#finalize(name), link.signal),
      this.#apiServices.run(link.signal),
    ]);
    for (const made of this.#made.values()) made.retire.abort();
    link.unlink();
  }

  #changed(current: Stored | undefined, previous: Stored | undefined): void {
    const { key, object } = current ?? must(previous, 'a change has an object');
    if (current === undefined) this.#forget(key.name);
    else this.#known.set(key.name, definitionOf(current.object));
    this.#rebuild();
    const { group, deleted } = definitionOf(object);
    if (current !== undefined) (deleted ? this.#cleanups : this.#names).add(key.name);
    // Another CRD in the group may be waiting for a name that was just released.
    for (const other of this.#known.values())
      if (other.group === group && other.name !== key.name && !isTrue(other, 'NamesAccepted'))
        this.#names.add(other.name);
  }

  #forget(name: string): void {
    const definition = this.#known.get(name);
    this.#known.delete(name);
    this.#establishAtMs.delete(name);
    if (definition === undefined || !isServed(definition)) return;
    this.#deps.storage.release(rawResource(definition)).catch((err: unknown) => {
      this.#deps.logger.warn(
        { definition: name, cause: errorMessage(err) },
        'releasing the cache of a removed custom resource failed; it is kept until shutdown',
      );
    });
  }

  #serve(object: JsonObject): void {
    const definition = definitionOf(object);
    this.#known.set(definition.name, definition);
    this.#rebuild();
  }

  /** Updates the table immediately, before a client can observe that a CRD is established. */
  #rebuild(): void {
    const served = [...this.#known.values()].filter(isServed).sort((a, b) => (a.name < b.name ? -1 : 1));
    const resources = served.flatMap((definition) => this.#resourcesOf(definition));
    for (const [name, made] of this.#made) {
      if (this.#known.has(name)) continue;
      this.#made.delete(name);
      made.retire.abort();
    }
    const groups = new Map<string, Set<string>>();
    for (const { group, version } of resources) groups.set(group, (groups.get(group) ?? new Set()).add(version));
    const sorted = [...groups]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([group, versions]): ServedGroup => ({ group, versions: [...versions].sort(compareVersions) }));
    this.#deps.table.setCustom(resources, sorted);
    if (this.#mirror.synced) this.#apiServices.set(sorted);
  }

  /**
   * Reuses served resources until their CRD changes, because watches and converted objects depend on their identity.
   */
  #resourcesOf(definition: Definition): readonly ServedResource[] {
    const known = this.#made.get(definition.name);
    if (known !== undefined && sameServing(known.definition, definition)) {
      known.definition = definition;
      return known.resources;
    }
    known?.retire.abort();
    const retire = linkSignal();
    let resources: readonly ServedResource[] = [];
    try {
      const terminating = (): boolean => {
        const now = this.#known.get(definition.name) ?? definition;
        return now.deleted || isTrue(now, 'Terminating');
      };
      resources = servedVersions(definition, this.#deps.serving, { retired: retire.signal, terminating });
    } catch (err) {
      this.#deps.logger.error(
        { definition: definition.name, cause: errorMessage(err) },
        'custom resource definition not served; correct its schema',
      );
    }
    this.#made.set(definition.name, { definition, resources, retire });
    return resources;
  }

  async #accept(name: string): Promise<ReconcileResult | void> {
    const definition = this.#known.get(name);
    if (definition === undefined || definition.deleted) return;
    const now = formatTime(this.#deps.clock.nowMs());
    const others = [...this.#known.values()].filter((other) => other.name !== name);
    const withNames = (object: JsonObject): JsonObject => {
      const current = definitionOf(object);
      const next = withStructuralCondition(withAcceptedNames(current, takenNames(others, current.group), now), now);
      const approval = approvalCondition(object);
      return approval === undefined ? next : withCondition(next, approval, now);
    };
    // Every cluster installs these, and each write costs as much as their schemas are large. One write is enough.
    if (this.#deps.serverCount === 1 && isPlaceholder(definition.object) && !isTrue(definition, 'Established')) {
      this.#serve(withNames(definition.object));
      return this.#write(definition, (object) => withEstablished(withNames(object), now));
    }
    await this.#write(definition, withNames);
    const waitMs = this.#waitForOtherServersMs(definition);
    if (waitMs > 0) return { requeueAfterMs: waitMs };
    // The resource is now in the table, so the CRD can be established.
    await this.#write(definition, (object) => withEstablished(object, now));
  }

  #waitForOtherServersMs(definition: Definition): number {
    if (this.#deps.serverCount === 1 || isTrue(definition, 'Established')) return 0;
    const nowMs = this.#deps.clock.monotonicMs();
    return this.#establishAtMs.getOrInsertComputed(definition.name, () => nowMs + otherServersMs) - nowMs;
  }

  async #finalize(name: string): Promise<ReconcileResult | void> {
    const definition = this.#known.get(name);
    if (definition?.deleted !== true || !finalizersOf(definition.object).includes(cleanupFinalizer)) return;
    const now = formatTime(this.#deps.clock.nowMs());
    const condition = (status: 'True' | 'False', reason: string, message: string): Promise<void> =>
      this.#write(definition, (current) =>
        withCondition(current, { type: 'Terminating', status, reason, message }, now),
      );
    if (!isTrue(definition, 'Established')) {
      await condition('False', 'NeverEstablished', 'resource was never established');
    } else {
      await condition('True', 'InstanceDeletionInProgress', 'CustomResource deletion is in progress');
      try {
        const { storage, clock } = this.#deps;
        const terminating: TerminatingDefinition = {
          isKnown: () => isSame(definition, this.#known.get(name)?.object),
          isStored: async () => isSame(definition, (await storage.get(definitions, { namespace: '', name }))?.object),
        };
        const isEmpty = await deleteInstances(storage, rawResource(definition), clock, terminating);
        if (!isEmpty) return { requeueAfterMs: instancesRecheckMs };
      } catch (err) {
        await condition('True', 'InstanceDeletionFailed', `could not list instances: ${errorMessage(err)}`);
        throw err;
      }
      await condition('False', 'InstanceDeletionCompleted', 'removed all instances');
    }
    await this.#release(definition);
  }

  /** Removes the cleanup finalizer, and deletes the CRD if no other finalizer remains. */
  async #release(definition: Definition): Promise<void> {
    const key = { namespace: '', name: definition.name };
    const { storage } = this.#deps;
    const kept = (object: JsonObject): readonly string[] =>
      finalizersOf(object).filter((finalizer) => finalizer !== cleanupFinalizer);
    try {
      await storage.update(definitions, key, (current) => {
        if (current === undefined || !isSame(definition, current.object)) throw new StorageError('notFound', 'gone');
        const left = kept(current.object);
        return left.length === 0 ? current.object : setMeta(current.object, { finalizers: left });
      });
      await storage.delete(definitions, key, (current) => {
        if (!isSame(definition, current.object)) throw new StorageError('notFound', 'gone');
        if (kept(current.object).length > 0) throw new StorageError('conflict', 'other finalizers remain');
      });
    } catch (err) {
      if (!(err instanceof StorageError) || (err.code !== 'notFound' && err.code !== 'conflict')) throw err;
    }
  }

  async #write(definition: Definition, change: (object: JsonObject) => JsonObject): Promise<void> {
    const { name } = definition;
    try {
      const stored = await this.#deps.storage.update(definitions, { namespace: '', name }, (current) => {
        if (current === undefined || !isSame(definition, current.object)) throw new StorageError('notFound', 'gone');
        const next = change(current.object);
        return next === current.object
          ? next
          : withOwnedStatus(this.#deps, 'apiextensions.k8s.io', 'customresourcedefinitions', next, current.object);
      });
      // Update local state before the watch event arrives, because the next CRD in the queue depends on it.
      if (!isSame(definition, this.#known.get(name)?.object)) return;
      this.#serve(stored.object);
    } catch (err) {
      if (!(err instanceof StorageError) || err.code !== 'notFound') throw err;
    }
  }
}

/**
 * With several API servers, a CRD can be deleted and recreated while one server still processes the old one. A rollback
 * takes the deletion of a CRD back, and keeps its UID.
 */
function isSame({ uid, deleted }: Definition, object: JsonObject | undefined): boolean {
  if (object === undefined) return false;
  const other = definitionOf(object);
  return other.uid === uid && other.deleted === deleted;
}
