import { backoffMs, type BackoffOptions } from '../../base/backoff.ts';
import { sleep } from '../../base/clock.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { runServices } from '../../base/lifecycle.ts';
import { type Reconcile, type ReconcileResult, WorkQueue } from '../../base/workqueue.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ClientError, ignoreCodes } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import { patchUnchanged } from '../../client/patch-unchanged.ts';
import type { ApiObject, ObjectKey, Resource } from '../../client/resource.ts';
import { customResourceDefinitions } from '../../client/resources.ts';
import type { OwnerReference } from '../../generated/types/meta-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { retryBackoff } from '../loop.ts';
import { AbsentOwners } from './absent-owners.ts';
import {
  blockers,
  foregroundFinalizer,
  decide,
  orphanFinalizer,
  OwnerGraph,
  type GraphEffects,
  type GraphNode,
  type OwnerState,
} from './graph.ts';
import { Monitors } from './monitors.ts';

/** The checks whether the first lists are complete. They slow down while discovery keeps failing. */
const syncBackoff: BackoffOptions = { baseMs: 50, factor: 1.05, maxMs: 5000, jitter: 0 };
/** An owner that exists but is not watched may be deleted unnoticed. */
const unobservedBackoff: BackoffOptions = { ...retryBackoff, baseMs: 30_000 };

/** Deletes objects whose owners are all gone, and carries out foreground deletion and orphaning. */
class GarbageCollector implements Runnable {
  readonly name = 'garbage-collector-controller';
  readonly #context: ControllerContext;
  readonly #client: ApiClient;
  readonly #graph = new OwnerGraph();
  readonly #checks: WorkQueue;
  readonly #orphans: WorkQueue;
  readonly #monitors: Monitors;
  readonly #absent = new AbsentOwners();
  /** How often each unobserved owner has been looked up, by its UID. */
  readonly #lookups = new Map<string, number>();
  readonly #events: EventRecorder;
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#events = context.recorder(this.name);
    this.#client = context.client;
    const { clock, logger, random, workers = 20 } = context;
    this.#checks = new WorkQueue({ name: 'garbage collector', clock, logger, workers, backoff: retryBackoff });
    this.#orphans = new WorkQueue({
      name: 'garbage collector orphans',
      clock,
      logger,
      workers: 2,
      backoff: retryBackoff,
    });
    this.#monitors = new Monitors(
      { client: context.reader, shared: context.informers, deps: { clock, logger, random } },
      ({ kind, object }) => {
        this.#enqueue(kind === 'deleted' ? this.#forget(object) : this.#graph.observe(object));
      },
    );
    context.informers
      .informer({ ...customResourceDefinitions, metadataOnly: true })
      .onChange(() => this.#monitors.refreshSoon());
  }

  run(signal: AbortSignal): Promise<void> {
    return runServices(
      [
        { name: 'monitors', run: (inner) => this.#monitors.run(inner) },
        { name: 'checks', run: (inner) => this.#work(this.#checks, (uid, last) => this.#check(uid, last), inner) },
        { name: 'orphans', run: (inner) => this.#work(this.#orphans, (uid, last) => this.#orphan(uid, last), inner) },
      ],
      signal,
    );
  }

  async #work(queue: WorkQueue, reconcile: Reconcile, signal: AbortSignal): Promise<void> {
    for (let check = 1; !this.#monitors.synced && !signal.aborted; check++) {
      await sleep(this.#context.clock, backoffMs(syncBackoff, check), { signal }).catch(() => undefined);
    }
    await queue.run(reconcile, signal);
  }

  #enqueue({ check, orphan, misplaced = [] }: GraphEffects): void {
    for (const uid of check) this.#checks.add(uid);
    for (const uid of orphan) this.#orphans.add(uid);
    for (const { dependent, reference } of misplaced) {
      const { apiVersion, kind, namespace, name, uid } = dependent;
      const owner = `[${reference.apiVersion}/${reference.kind}, namespace: ${namespace}, name: ${reference.name}, uid: ${reference.uid}]`;
      this.#events.record(
        { apiVersion, kind, namespace, name, uid },
        {
          type: 'Warning',
          reason: 'OwnerRefInvalidNamespace',
          message: `ownerRef ${owner} does not exist in namespace ${JSON.stringify(namespace)}`,
        },
      );
    }
  }

  #forget({ apiVersion, kind, metadata: { uid = '', namespace = '', name = '' } }: ApiObject): GraphEffects {
    this.#absent.add({ apiVersion, kind, name, uid }, namespace);
    return this.#graph.forget(uid);
  }

  async #check(uid: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    const node = this.#graph.node(uid);
    const lookups = this.#lookups.get(uid) ?? 0;
    this.#lookups.delete(uid);
    if (node === undefined || (node.beingDeleted && !node.awaitsDependents)) return;
    if (node.virtual) return this.#lookFor(uid, lookups + 1, signal);
    const resource = this.#resourceOf(node);
    const object = await this.#read(resource, keyIn(resource, node), signal);
    if (object === undefined || object.metadata.uid !== uid) {
      // The watch reports the deletion too.
      this.#absent.add(node, node.namespace);
      this.#enqueue(this.#graph.forget(uid));
      return;
    }
    if (node.awaitsDependents) {
      await this.#finishForeground(resource, node, signal);
      return;
    }
    const owners = object.metadata.ownerReferences ?? [];
    if (owners.length === 0 || object.metadata.deletionTimestamp !== undefined) return;
    // A cluster-scoped object cannot have a namespaced owner: the reference has no namespace, so
    // the object is kept.
    if (node.namespace === '' && owners.some((owner) => this.#resourceOf(owner).namespaced)) return;
    const states = new Map<string, OwnerState>();
    for (const owner of owners) states.set(owner.uid, await this.#ownerState(owner, node.namespace, signal));
    const decision = decide(object, states, this.#graph.dependentsOf(uid));
    if (decision.kind === 'dropReferences') await this.#dropReferences(resource, object, decision.uids, signal);
    if (decision.kind !== 'delete') return;
    if (decision.unblock) {
      await this.#unblockOwners(resource, object, signal);
      return { requeueAfterMs: 0 };
    }
    this.#context.logger.debug(
      { kind: object.kind, namespace: object.metadata.namespace, name: object.metadata.name, policy: decision.policy },
      'deleting an object without owners',
    );
    const { resourceVersion } = object.metadata;
    await this.#ignoreNotFound(
      this.#client.delete(
        resource,
        keyIn(resource, node),
        { preconditions: { uid, resourceVersion }, propagationPolicy: decision.policy },
        { signal },
      ),
    );
  }

  /** Looks up an unobserved owner under each distinct reference of its dependents. */
  async #lookFor(uid: string, lookups: number, signal: AbortSignal): Promise<ReconcileResult | void> {
    const responses = await Promise.allSettled(
      this.#graph.claims(uid).map(({ reference, namespace }) => this.#ownerState(reference, namespace, signal)),
    );
    // Dependents with mismatched references were enqueued when the owner was observed.
    if (this.#graph.node(uid)?.virtual !== true) return;
    const absent = responses.filter((response) => response.status === 'fulfilled' && response.value === 'dangling');
    if (absent.length === responses.length) {
      this.#enqueue(this.#graph.forget(uid));
      return;
    }
    if (absent.length > 0) for (const dependent of this.#graph.dependentsOf(uid)) this.#checks.add(dependent.uid);
    for (const response of responses) if (response.status === 'rejected') throw response.reason;
    this.#lookups.set(uid, lookups);
    return { requeueAfterMs: backoffMs(unobservedBackoff, lookups) };
  }

  async #ownerState(owner: OwnerReference, namespace: string, signal: AbortSignal): Promise<OwnerState> {
    if (this.#absent.has(owner, namespace)) return 'dangling';
    const resource = this.#resourceOf(owner);
    if (resource.namespaced && namespace === '') return 'dangling';
    const found = await this.#read(resource, keyIn(resource, { namespace, name: owner.name }), signal);
    if (found === undefined || found.metadata.uid !== owner.uid) {
      this.#absent.add(owner, resource.namespaced ? namespace : '');
      return 'dangling';
    }
    return found.metadata.deletionTimestamp !== undefined &&
      found.metadata.finalizers?.includes(foregroundFinalizer) === true
      ? 'waiting'
      : 'solid';
  }

  async #finishForeground(resource: Resource, node: GraphNode, signal: AbortSignal): Promise<void> {
    const blocking = blockers(node.uid, this.#graph.dependentsOf(node.uid));
    if (blocking.length === 0) await this.#removeFinalizer(resource, node, foregroundFinalizer, signal);
    for (const dependent of blocking) if (!dependent.awaitsDependents) this.#checks.add(dependent.uid);
  }

  /** Removes the owner references from the dependents, then the finalizer from the owner. */
  async #orphan(uid: string, signal: AbortSignal): Promise<void> {
    const node = this.#graph.node(uid);
    if (node === undefined || !node.orphansDependents) return;
    // Dependents of a newly installed kind may not be known yet. They would keep their references and be deleted.
    if (!this.#monitors.synced) throw new Error('not all resources have been listed; the owner is kept until then');
    await Promise.all(
      this.#graph.dependentsOf(uid).map(async (dependent) => {
        const resource = this.#resourceOf(dependent);
        const body = { metadata: { uid: dependent.uid, ownerReferences: [{ $patch: 'delete', uid }] } };
        await this.#ignoreNotFound(this.#patchReferences(resource, keyIn(resource, dependent), body, [uid], signal));
      }),
    );
    await this.#removeFinalizer(this.#resourceOf(node), node, orphanFinalizer, signal);
  }

  async #dropReferences(
    resource: Resource,
    object: ApiObject,
    uids: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const body = {
      metadata: { uid: object.metadata.uid, ownerReferences: uids.map((uid) => ({ $patch: 'delete', uid })) },
    };
    const key = { namespace: object.metadata.namespace, name: object.metadata.name ?? '' };
    await this.#ignoreNotFound(this.#patchReferences(resource, key, body, uids, signal));
  }

  /**
   * Custom resources do not support strategic merge patches: for them the whole list is replaced, guarded by the
   * resourceVersion.
   */
  async #patchReferences(
    resource: Resource,
    key: ObjectKey,
    body: object,
    uids: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    try {
      await this.#client.patch(resource, key, { type: 'strategic', body }, { signal });
    } catch (err) {
      if (!(err instanceof ClientError) || err.status !== 415) throw err;
      const live = await this.#client.get(resource, key, { signal });
      const ownerReferences = (live.metadata.ownerReferences ?? []).filter(({ uid }) => !uids.includes(uid));
      await patchUnchanged(this.#client, resource, live, { metadata: { ownerReferences } }, signal);
    }
  }

  async #unblockOwners(resource: Resource, object: ApiObject, signal: AbortSignal): Promise<void> {
    const { uid, ownerReferences = [] } = object.metadata;
    const released = ownerReferences.map((owner) => ({ ...owner, blockOwnerDeletion: false }));
    await this.#ignoreNotFound(
      patchUnchanged(this.#client, resource, object, { metadata: { uid, ownerReferences: released } }, signal),
    );
  }

  async #removeFinalizer(resource: Resource, node: GraphNode, finalizer: string, signal: AbortSignal): Promise<void> {
    const key = keyIn(resource, node);
    const live = await this.#read(resource, key, signal);
    if (live?.metadata.uid !== node.uid || live.metadata.finalizers?.includes(finalizer) !== true) return;
    const finalizers = live.metadata.finalizers.filter((other) => other !== finalizer);
    await this.#ignoreNotFound(patchUnchanged(this.#client, resource, live, { metadata: { finalizers } }, signal));
  }

  #resourceOf({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): Resource {
    const resource = this.#monitors.resourceOf(apiVersion, kind);
    if (resource === undefined)
      throw new Error(`the server does not serve ${kind} in ${apiVersion}; keeping objects that it owns`);
    return resource;
  }

  async #read(resource: Resource, key: ObjectKey, signal: AbortSignal): Promise<ApiObject | undefined> {
    return this.#client.get(resource, key, { signal }).catch(ignoreCodes('notFound'));
  }

  async #ignoreNotFound(request: Promise<unknown>): Promise<void> {
    await request.catch(ignoreCodes('notFound'));
  }
}

/**
 * Returns the key of an owner. A reference names no namespace: a namespaced owner is in the namespace of its dependent.
 */
function keyIn(
  resource: Resource,
  { namespace, name }: { readonly namespace: string; readonly name: string },
): ObjectKey {
  return resource.namespaced ? { namespace, name } : { name };
}

export const garbageCollector: ControllerFactory = (context) => new GarbageCollector(context);
