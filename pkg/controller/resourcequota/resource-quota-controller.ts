import { canUse } from '../../api/kinds/core/quota-usage.ts';
import { jsonText } from '../../base/json-text.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { linkSignal } from '../../base/signals.ts';
import type { ReconcileResult } from '../../base/workqueue.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import type { Informer } from '../../client/informer.ts';
import type { ApiObject, Resource, Persisted } from '../../client/resource.ts';
import {
  configMaps,
  customResourceDefinitions,
  persistentVolumeClaims,
  pods,
  replicationControllers,
  resourceQuotas,
  secrets,
  services,
} from '../../client/resources.ts';
import type { ResourceQuota } from '../../generated/types/core-v1.ts';
import type { DeviceClass } from '../../generated/types/resource-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { CountedCollections } from './counted-collections.ts';
import { PendingCharges } from './pending-charges.ts';
import { countedResource, deviceClaims, quotaStatus, sameQuantities, type Counted } from './usage.ts';

const listWaitMs = 5_000;
const recheckMs = 1_000;

/**
 * Keeps status.hard and status.used of every ResourceQuota up to date: when a quota is created or its limits change,
 * when a counted object is deleted or its usage changes, and every five minutes.
 */
export const resourceQuotaController: ControllerFactory = (context) => new ResourceQuotaController(context);

class ResourceQuotaController implements Runnable {
  readonly name = 'resourcequota-controller';
  readonly #context: ControllerContext;
  readonly #quotas: Informer<ResourceQuota>;
  readonly #informers: readonly Informer<ApiObject>[];
  readonly #extraCollections: CountedCollections;
  readonly #loop: ControllerLoop;
  /** Shared informers that this controller has added its handler to. */
  readonly #followed = new Set<Informer<ApiObject>>();
  /** Informers that a sync has already waited for. */
  readonly #overdue = new WeakSet<Informer<ApiObject>>();
  /** The quotas whose spec or usage has changed since their last count. */
  readonly #changed = new Set<string>();
  readonly #pendingCharges: PendingCharges;
  constructor(context: ControllerContext) {
    const { informers, clock, random, logger } = context;
    this.#context = context;
    this.#pendingCharges = new PendingCharges(clock);
    this.#quotas = informers.informer(resourceQuotas);
    const counted = [
      pods,
      services,
      persistentVolumeClaims,
      configMaps,
      secrets,
      replicationControllers,
    ] as readonly Resource[];
    this.#informers = counted.map((resource) => informers.informer(resource));
    this.#loop = new ControllerLoop(context, {
      name: this.name,
      retryMaxMs: 300_000,
      waitFor: [this.#quotas, ...this.#informers],
      reconcile: (key, signal) => this.#reconcile(key, signal),
    });
    this.#extraCollections = new CountedCollections(context.reader, { clock, random, logger }, this.#follow);
    for (const informer of this.#informers) this.#follow(informer);
    this.#quotas.onChange(({ kind, object, previous }) => {
      if (kind === 'deleted') {
        this.#pendingCharges.forget(keyOf(object));
        // Quotas can limit the number of quotas, too.
        this.#recountAfterDeletion(resourceQuotas, object);
      } else if (previous === undefined || jsonText(previous.spec) !== jsonText(object.spec)) {
        this.#queueChanged(object);
      }
    });
    // Objects of a new kind are rejected until the quotas that name it have a usage. Discovery follows the CRD shortly.
    informers.informer({ ...customResourceDefinitions, metadataOnly: true }).onChange(({ object }) => {
      for (const quota of this.#quotas.list()) {
        if (quota.spec?.hard?.[`count/${object.metadata.name}`] !== undefined) {
          this.#loop.queue.addAfter(keyOf(quota), recheckMs);
        }
      }
    });
  }

  readonly #follow = (informer: Informer<ApiObject>): void => {
    // The API server charges a new object in the write itself.
    informer.onChange(({ kind, object, previous }) => {
      if (kind === 'deleted') this.#recountAfterDeletion(informer.resource, object);
      else if (previous !== undefined) this.#recountIfChanged(informer.resource, previous, object);
    });
  };

  async run(signal: AbortSignal): Promise<void> {
    try {
      await this.#loop.run(signal);
    } finally {
      await this.#extraCollections.close();
    }
  }

  /** Returns the quotas of the object's namespace that limit its resource. */
  #limitingQuotas({ group, plural }: Omit<Counted, 'objects'>, object: ApiObject): readonly Persisted<ResourceQuota>[] {
    return this.#quotas
      .list(object.metadata.namespace ?? '')
      .filter((quota) => Object.keys(quota.spec?.hard ?? {}).some((name) => canUse(group, plural, name)));
  }

  #queueChanged(quota: Persisted<ResourceQuota>): void {
    this.#changed.add(keyOf(quota));
    this.#loop.queue.add(keyOf(quota));
  }

  #recountAfterDeletion(resource: Omit<Counted, 'objects'>, object: ApiObject): void {
    const { features } = this.#context;
    for (const quota of this.#limitingQuotas(resource, object)) {
      const before = quotaStatus(quota, [{ ...resource, objects: [object] }], { features });
      const after = quotaStatus(quota, [{ ...resource, objects: [] }], { features });
      if (sameQuantities(before.used, after.used)) this.#loop.queue.add(keyOf(quota));
      else this.#queueChanged(quota);
    }
  }

  /** Compares the usage itself, so that every field that affects it or a scope is covered. */
  #recountIfChanged(resource: Omit<Counted, 'objects'>, previous: ApiObject, object: ApiObject): void {
    const { clock, features } = this.#context;
    for (const quota of this.#limitingQuotas(resource, object)) {
      // Without a time, the previous pod counts even if its grace period has ended since the last recount.
      const before = quotaStatus(quota, [{ ...resource, objects: [previous] }], { features });
      const after = quotaStatus(quota, [{ ...resource, objects: [object] }], { features, nowMs: clock.nowMs() });
      if (!sameQuantities(before.used, after.used)) this.#queueChanged(quota);
    }
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | undefined> {
    const hasChanged = this.#changed.delete(key);
    try {
      return await this.#recount(key, hasChanged, signal);
    } catch (err) {
      if (hasChanged) this.#changed.add(key);
      throw err;
    }
  }

  async #recount(key: string, hasChanged: boolean, signal: AbortSignal): Promise<ReconcileResult | undefined> {
    const quota = this.#quotas.get(key);
    if (quota === undefined) return undefined;
    const extra = await this.#extraInformers(quota, signal);
    const classes = extra.some((informer) => isOf(informer, deviceClaims))
      ? await this.#extraCollections.find('resource.k8s.io', 'deviceclasses', signal)
      : undefined;
    await this.#awaitLists(classes === undefined ? extra : [...extra, classes], signal);
    const unlisted = extra.filter(
      (informer) => !informer.synced || (isOf(informer, deviceClaims) && classes?.synced === false),
    );
    const collections = [...this.#alwaysCounted, ...extra]
      .filter((informer) => !unlisted.includes(informer))
      .map((informer): Counted => ({ ...informer.resource, objects: informer.list(quota.metadata.namespace) }));
    const status = quotaStatus(quota, collections, {
      classes: (classes?.list() ?? []) as readonly DeviceClass[],
      nowMs: this.#context.clock.nowMs(),
      features: this.#context.features,
    });
    const waitMs = hasChanged ? 0 : this.#pendingCharges.waitMs(key, quota, status.used);
    if (waitMs > 0) return { requeueAfterMs: waitMs };
    const isRecounted = !sameQuantities((quota.status?.used ?? {}) as never, status.used);
    if (isRecounted || !sameQuantities(quota.status?.hard as never, status.hard)) {
      // The update fails with a conflict when the API server charged the quota in the meantime; the retry includes that
      // charge.
      await this.#context.client
        .update(resourceQuotas, { ...quota, status } as ResourceQuota, { subresource: 'status', signal })
        .catch(ignoreCodes('notFound'));
    }
    // The count can miss an object that is charged but not stored yet, so it is repeated soon.
    if (isRecounted && quota.status?.used !== undefined) return { requeueAfterMs: recheckMs };
    const requeueAfterMs = unlisted.length > 0 ? listWaitMs : this.#context.tuning.quotaPeriodMs;
    return requeueAfterMs > 0 ? { requeueAfterMs } : undefined;
  }

  /** Returns the shared informer of this resource, if another controller has one, and subscribes to its changes. */
  #sharedInformer(counted: { readonly group: string; readonly plural: string }): Informer<ApiObject> | undefined {
    const informer = this.#context.informers.find({ ...counted, version: 'v1', kind: '', namespaced: true });
    if (informer !== undefined && !this.#followed.has(informer)) {
      this.#followed.add(informer);
      this.#follow(informer);
    }
    return informer;
  }

  /** Returns the informers of the resources that the quota names, apart from those that are always counted. */
  async #extraInformers(quota: ResourceQuota, signal: AbortSignal): Promise<readonly Informer<ApiObject>[]> {
    const found: Informer<ApiObject>[] = [];
    for (const name of Object.keys(quota.spec?.hard ?? {})) {
      const counted = countedResource(name);
      if (counted === undefined || [...this.#alwaysCounted, ...found].some((known) => isOf(known, counted))) continue;
      const informer =
        this.#sharedInformer(counted) ?? (await this.#extraCollections.find(counted.group, counted.plural, signal));
      if (informer !== undefined) found.push(informer);
    }
    return found;
  }

  get #alwaysCounted(): readonly Informer<ApiObject>[] {
    return [...this.#informers, this.#quotas as unknown as Informer<ApiObject>];
  }

  /**
   * Waits for new informers, but only briefly and once for each. A resource that cannot be listed, for example because
   * its conversion webhook is down, would otherwise occupy a worker for every quota that names it.
   */
  async #awaitLists(informers: readonly Informer<ApiObject>[], signal: AbortSignal): Promise<void> {
    const pending = informers.filter((informer) => !informer.synced && !this.#overdue.has(informer));
    if (pending.length === 0) return;
    const link = linkSignal(signal);
    const timer = this.#context.clock.after(listWaitMs, () => link.abort());
    await Promise.allSettled(pending.map((informer) => informer.waitForSync({ signal: link.signal })));
    timer.cancel();
    link.unlink();
    for (const informer of pending) this.#overdue.add(informer);
  }
}

function isOf({ resource }: Informer<ApiObject>, { group, plural }: Omit<Counted, 'objects'>): boolean {
  return resource.group === group && resource.plural === plural;
}

function keyOf({ metadata }: Persisted<ResourceQuota>): string {
  return `${metadata.namespace ?? ''}/${metadata.name}`;
}
