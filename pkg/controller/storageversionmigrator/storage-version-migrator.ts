import type { Features } from '../../api/features/features.ts';
import { parseTime } from '../../api/meta/time.ts';
import { sameTyped } from '../../base/same-json.ts';
import type { ReconcileResult } from '../../base/workqueue.ts';
import { hasCode, readOrUndefined } from '../../client/client-error.ts';
import { discoverResources } from '../../client/discovery.ts';
import type { Informer } from '../../client/informer.ts';
import type { Persisted, Resource } from '../../client/resource.ts';
import { customResourceDefinitions } from '../../client/resources.ts';
import type { CustomResourceDefinition } from '../../generated/types/apiextensions-v1.ts';
import type { StorageVersionMigration } from '../../generated/types/storagemigration-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { equalStatus } from '../equal-status.ts';
import { ControllerLoop, retryBackoff } from '../loop.ts';
import { OwnWrites } from '../own-writes.ts';
import {
  asEnded,
  asRunning,
  definitionAtEnd,
  definitionAtStart,
  isRunning,
  nextMigration,
  type Outcome,
  migrationOutcome,
  targetOf,
} from './migration-status.ts';
import { rewriteObjects } from './rewrite-objects.ts';

type Migration = Persisted<StorageVersionMigration>;

/** Before 1.37 there is only a beta version, which the API server must enable with a flag. */
export function migrationsIn(features: Features): Resource<StorageVersionMigration> {
  return {
    group: 'storagemigration.k8s.io',
    version: features.atLeast('1.37') ? 'v1' : 'v1beta1',
    plural: 'storageversionmigrations',
    kind: 'StorageVersionMigration',
    namespaced: false,
  };
}

const requiredVerbs = ['update', 'patch', 'list'];
/** How long after its creation a migration waits for its resource to appear in discovery. */
const discoveryGraceMs = 60_000;
const recheckMs = 2_000;

/**
 * Runs StorageVersionMigrations, one at a time for each resource. Each sync takes one step: it marks the migration as
 * running, records the current resource version, or rewrites the objects and ends the migration.
 */
class StorageVersionMigrator {
  readonly name = 'storage-version-migrator-controller';
  readonly #context: ControllerContext;
  readonly #migrations: Informer<StorageVersionMigration>;
  readonly #ownWrites: OwnWrites;
  /** The discovered resource of each running migration, by its UID. A retry then needs no discovery. */
  readonly #resources = new Map<string, Resource>();
  readonly loop: ControllerLoop;
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#ownWrites = new OwnWrites(context.clock);
    this.#migrations = context.informers.informer(migrationsIn(context.features), {
      indexes: { target: (migration) => [targetOf(migration)] },
    });
    this.loop = new ControllerLoop(context, {
      name: this.name,
      waitFor: [this.#migrations],
      reconcile: (target, signal) => this.#reconcile(target, signal),
    });
    this.#migrations.onChange(({ kind, object, previous }) => {
      if (kind === 'deleted' || !isRunning(object)) this.#resources.delete(object.metadata.uid);
      // The report of a transient error must not end the back-off.
      if (kind === 'updated' && sameTyped(withoutMessages(object), withoutMessages(previous))) return;
      this.loop.queue.add(targetOf(object));
    });
  }

  async #reconcile(target: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    if (!this.#ownWrites.areSeen(target)) return { requeueAfterMs: recheckMs };
    const migration = nextMigration(this.#migrations.byIndex('target', target));
    if (migration === undefined) return undefined;
    const outcome = migrationOutcome(migration);
    if (outcome !== undefined) return this.#end(migration, outcome, signal);
    if (isRunning(migration)) return this.#migrate(migration, signal);
    const nowMs = this.#context.clock.nowMs();
    await this.#updateDefinition(migration, (crd) => definitionAtStart(crd, migration.metadata.name, nowMs), signal);
    return this.#write(migration, asRunning(migration, nowMs), signal);
  }

  async #migrate(migration: Migration, signal: AbortSignal): Promise<ReconcileResult | void> {
    const resource = this.#resources.get(migration.metadata.uid);
    if (resource === undefined) return this.#discover(migration, signal);
    const checkpoint = migration.status.resourceVersion ?? '';
    try {
      if (checkpoint === '') await this.#recordCheckpoint(migration, resource, signal);
      else await this.#rewrite(migration, resource, BigInt(checkpoint), signal);
    } catch (err) {
      // The version may no longer be served.
      if (hasCode(err, 'notFound')) this.#resources.delete(migration.metadata.uid);
      throw err;
    }
  }

  /** Finds the migration's resource, and then takes the next step. */
  async #discover(migration: Migration, signal: AbortSignal): Promise<ReconcileResult | void> {
    const { client, clock } = this.#context;
    const fail = (message: string): Promise<void> => this.#end(migration, { kind: 'Failed', message }, signal);
    const { group = '', resource: plural } = migration.spec.resource;
    const { resources, failed } = await discoverResources(client, { signal });
    const resource = resources.find((each) => each.preferred && each.group === group && each.plural === plural);
    if (resource === undefined) {
      const ageMs = clock.nowMs() - (parseTime(migration.metadata.creationTimestamp) ?? 0);
      const mayAppear = ageMs < discoveryGraceMs || failed.some((version) => version.startsWith(`${group}/`));
      if (!mayAppear) return fail('resource does not exist in discovery');
      // Waiting as long as the migration is old doubles the delay each time.
      return { requeueAfterMs: Math.min(Math.max(recheckMs, ageMs), retryBackoff.maxMs) };
    }
    if (!requiredVerbs.every((verb) => resource.verbs.includes(verb))) {
      const verbs = requiredVerbs.join(' ');
      return fail(`resource "${resourceText(resource)}" does not support discovery operations: [${verbs}]`);
    }
    // The migration may have been deleted during discovery.
    if (this.#migrations.get(migration.metadata.name)?.metadata.uid !== migration.metadata.uid) return undefined;
    this.#resources.set(migration.metadata.uid, resource);
    return this.#migrate(migration, signal);
  }

  async #recordCheckpoint(migration: Migration, resource: Resource, signal: AbortSignal): Promise<void> {
    const { client } = this.#context;
    const { resourceVersion } = await client.list({ ...resource, metadataOnly: true }, { limit: 1 }, { signal });
    if (!/^[1-9]\d*$/.test(resourceVersion)) {
      const cause = `resource version is not well formed: ${resourceVersion}`;
      const message = `latest resourceVersion for ${resourceText(resource)} is not valid: ${cause}`;
      return this.#end(migration, { kind: 'Failed', message }, signal);
    }
    return this.#write(migration, { ...migration, status: { ...migration.status, resourceVersion } }, signal);
  }

  async #rewrite(migration: Migration, resource: Resource, checkpoint: bigint, signal: AbortSignal): Promise<void> {
    const { name, uid } = migration.metadata;
    const isCancelled = (): boolean => this.#migrations.get(name)?.metadata.uid !== uid;
    const rewrite = { resource, checkpoint, fieldManager: this.name, isCancelled };
    const result = await rewriteObjects(this.#context.client, rewrite, signal);
    if (result.kind === 'done') return this.#end(migration, { kind: 'Succeeded' }, signal);
    if (!('error' in result)) return undefined;
    const { remaining, total, error } = result;
    if (result.kind === 'failed') {
      const message = `${remaining}/${total} not yet migrated. migration encountered unhandled error: ${error.message}`;
      return this.#end(migration, { kind: 'Failed', message }, signal);
    }
    const progress = `, ${remaining}/${total} objects not yet migrated; transient error: ${error.message}`;
    await this.#write(migration, asRunning(migration, this.#context.clock.nowMs(), progress), signal);
    throw error;
  }

  /** Updates the CRD first, so that a client that waits for the outcome finds the final `storedVersions`. */
  async #end(migration: Migration, outcome: Outcome, signal: AbortSignal): Promise<void> {
    const nowMs = this.#context.clock.nowMs();
    await this.#updateDefinition(migration, (crd) => definitionAtEnd(crd, outcome, nowMs), signal);
    await this.#write(migration, asEnded(migration, outcome, nowMs), signal);
  }

  /** Does nothing if the migrated resource has no CRD. */
  async #updateDefinition(
    migration: Migration,
    change: (crd: CustomResourceDefinition) => object | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { client } = this.#context;
    const key = { name: targetOf(migration) };
    const crd = await readOrUndefined(client.get(customResourceDefinitions, key, { signal }));
    const status = crd && change(crd);
    if (crd === undefined || status === undefined) return;
    const body = { metadata: { resourceVersion: crd.metadata.resourceVersion }, status };
    const patch = { type: 'merge', subresource: 'status', fieldManager: 'migration-runner-controller', body } as const;
    await client.patch(customResourceDefinitions, key, patch, { signal });
  }

  async #write(migration: Migration, next: Migration, signal: AbortSignal): Promise<void> {
    if (equalStatus(next.status, migration.status)) return;
    const { client, features } = this.#context;
    const written = await readOrUndefined(
      client.update(migrationsIn(features), next, { subresource: 'status', signal }),
    );
    if (written !== undefined) this.#ownWrites.note(targetOf(migration), this.#migrations, written);
  }
}

export const storageVersionMigrator: ControllerFactory = (context) => new StorageVersionMigrator(context).loop;

function resourceText({ group, version, plural }: Resource): string {
  return `${group}/${version}, Resource=${plural}`;
}

function withoutMessages({ metadata, status }: Migration): object {
  const conditions = status.conditions?.map((condition) => `${condition.type} ${condition.status}`);
  return { uid: metadata.uid, checkpoint: status.resourceVersion, conditions };
}
