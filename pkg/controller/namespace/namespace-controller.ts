import { backoffMs, type BackoffOptions } from '../../base/backoff.ts';
import type { ReconcileResult } from '../../base/workqueue.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { namespaces, pods } from '../../client/resources.ts';
import type { Informer } from '../../client/informer.ts';
import type { Namespace } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { deletionConditions } from './deletion-conditions.ts';
import { type ContentProgress, deleteContent, isStillBlocked } from './namespace-content.ts';
import { sameTyped } from '../../base/same-json.ts';

const finalizer = 'kubernetes';
/**
 * Upstream waits this long before it empties a namespace. Objects whose creation was already admitted get stored
 * meanwhile, and `kubectl delete -f` still finds those that its manifest lists after the namespace.
 */
const firstDelayMs = { usual: 5000, fastTimers: 1000 } as const;
/** The checks of content that waits for finalizers. Upstream's interval is eight seconds. */
const recheckBackoff: BackoffOptions = { baseMs: 1000, factor: 2, maxMs: 8000, jitter: 0 };

/** The last attempt to empty a namespace, if it had no errors but left objects behind. */
interface Wait {
  readonly progress: ContentProgress;
  readonly sinceMs: number;
  checks: number;
}

/** Deletes the content of namespaces that are being deleted, then removes their finalizer. */
class NamespaceController {
  readonly #context: ControllerContext;
  readonly #namespaces: Informer<Namespace>;
  readonly #waits = new Map<string, Wait>();
  /** When each terminating namespace may be emptied, by its UID. */
  readonly #dueMs = new Map<string | undefined, number>();
  readonly loop: ControllerLoop;
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#namespaces = context.informers.informer(namespaces);
    this.loop = new ControllerLoop(context, {
      name: 'namespace-controller',
      workers: 10,
      retryMaxMs: 60_000,
      waitFor: [this.#namespaces],
      reconcile: (name, signal) => this.#reconcile(name, signal),
    });
    this.#namespaces.onChange(({ kind, object, previous }) => {
      const { uid, deletionTimestamp } = object.metadata;
      // A rollback can bring a namespace back to life.
      if (kind === 'deleted' || deletionTimestamp === undefined) this.#dueMs.delete(uid);
      if (deletionTimestamp === undefined) return;
      if (kind === 'updated' && sameTyped(withoutStatus(object), withoutStatus(previous))) return;
      this.#waits.delete(object.metadata.name);
      this.loop.queue.add(object.metadata.name);
    });
    // Most pods terminate well before their grace period expires.
    const podInformer = context.informers.informer(pods);
    podInformer.onChange(({ kind, object }) => {
      const { namespace = '' } = object.metadata;
      if (kind !== 'deleted' || this.#namespaces.get(namespace)?.metadata.deletionTimestamp === undefined) return;
      if (podInformer.countIn(namespace) === 0) this.loop.queue.add(namespace);
    });
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    const wait = this.#waits.get(name);
    this.#waits.delete(name);
    const cached = this.#namespaces.get(name);
    if (cached?.metadata.deletionTimestamp === undefined) return undefined;
    const delayMs = this.#remainingDelayMs(cached);
    if (delayMs > 0) return { requeueAfterMs: delayMs };
    if (wait !== undefined && (await this.#keepsWaiting(name, wait, signal))) return this.#recheckLater(name, wait);

    const { client, clock } = this.#context;
    const namespace = await client.get(namespaces, { name }, { signal }).catch(ignoreCodes('notFound'));
    if (namespace?.metadata.uid !== cached.metadata.uid || !namespace.spec?.finalizers?.includes(finalizer)) {
      return undefined;
    }
    const progress = await deleteContent(client, name, signal);
    const conditions = deletionConditions(namespace.status?.conditions ?? [], progress, clock.nowMs());
    const updated = await writeConditions(this.#context, namespace, conditions, signal);
    if (updated === undefined) return undefined;
    const problems = [...progress.failures, ...progress.undiscovered];
    if (problems.length > 0) throw new Error(`failed to empty namespace ${name}: ${problems.join(', ')}`);
    if (progress.blockers.length > 0) {
      return this.#recheckLater(name, { progress, sinceMs: clock.monotonicMs(), checks: wait?.checks ?? 0 });
    }
    const finalizers = (updated.spec?.finalizers ?? []).filter((other) => other !== finalizer);
    await client
      .update(namespaces, { ...updated, spec: { ...updated.spec, finalizers } }, { subresource: 'finalize', signal })
      .catch(ignoreCodes('notFound'));
    return undefined;
  }

  #remainingDelayMs({ metadata }: Namespace): number {
    const { clock, tuning } = this.#context;
    const delayMs = tuning.fastTimers ? firstDelayMs.fastTimers : firstDelayMs.usual;
    return this.#dueMs.getOrInsert(metadata.uid, clock.monotonicMs() + delayMs) - clock.monotonicMs();
  }

  /** A whole attempt lists every resource, so it is repeated only after a change, or once in each period. */
  async #keepsWaiting(name: string, { progress, sinceMs }: Wait, signal: AbortSignal): Promise<boolean> {
    const { client, clock, tuning } = this.#context;
    if (clock.monotonicMs() - sinceMs >= (tuning.namespacePeriodMs || Infinity)) return false;
    return isStillBlocked(client, name, progress.blockers, signal);
  }

  #recheckLater(name: string, wait: Wait): ReconcileResult {
    wait.checks++;
    this.#waits.set(name, wait);
    const waitMs = Math.max(backoffMs(recheckBackoff, wait.checks), (wait.progress.graceSeconds / 2) * 1000);
    return { requeueAfterMs: Math.min(waitMs, this.#context.tuning.namespacePeriodMs || Infinity) };
  }
}

export const namespaceController: ControllerFactory = (context) => new NamespaceController(context).loop;

/** Leaves out what the controller's own status updates change. */
function withoutStatus({ metadata, spec }: Namespace): object {
  return { ...metadata, resourceVersion: '', managedFields: [], spec };
}

/** Writes the conditions and returns the updated namespace; undefined when it is gone. */
async function writeConditions(
  context: ControllerContext,
  namespace: Namespace,
  conditions: NonNullable<Namespace['status']['conditions']>,
  signal: AbortSignal,
): Promise<Namespace | undefined> {
  if (sameTyped(conditions, namespace.status?.conditions ?? [])) return namespace;
  const status = { ...namespace.status, phase: 'Terminating' as const, conditions };
  return context.client
    .update(namespaces, { ...namespace, status }, { subresource: 'status', signal })
    .catch(ignoreCodes('notFound'));
}
