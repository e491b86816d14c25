import type { ReconcileResult } from '../../base/workqueue.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { namespaces, pods } from '../../client/resources.ts';
import type { Persisted } from '../../client/resource.ts';
import type { Namespace } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import { deletionConditions } from './deletion-conditions.ts';
import { deleteContent } from './namespace-content.ts';
import { sameTyped } from '../../base/same-json.ts';

const finalizer = 'kubernetes';
const recheckMs = 1000;

/** Deletes the content of namespaces that are being deleted, then removes their finalizer. */
export const namespaceController: ControllerFactory = (context) => {
  const informer = context.informers.informer(namespaces);
  const podInformer = context.informers.informer(pods);
  const loop = new ControllerLoop(context, {
    name: 'namespace-controller',
    workers: 10,
    waitFor: [informer],
    reconcile: (name, signal) => reconcile(context, informer.get(name), signal),
  });
  enqueueChanges(informer, loop.queue, (namespace) =>
    namespace.metadata.deletionTimestamp === undefined ? undefined : namespace.metadata.name,
  );
  // Most pods terminate well before their grace period expires.
  podInformer.onChange(({ kind, object }) => {
    const { namespace = '' } = object.metadata;
    if (kind !== 'deleted' || informer.get(namespace)?.metadata.deletionTimestamp === undefined) return;
    if (podInformer.countIn(namespace) === 0) loop.queue.add(namespace);
  });
  return loop;
};

async function reconcile(
  context: ControllerContext,
  cached: Persisted<Namespace> | undefined,
  signal: AbortSignal,
): Promise<ReconcileResult | void> {
  if (cached?.metadata.deletionTimestamp === undefined) return undefined;
  const name = cached.metadata.name;
  const namespace = await context.client.get(namespaces, { name }, { signal }).catch(ignoreCodes('notFound'));
  if (namespace?.metadata.uid !== cached.metadata.uid || !(namespace?.spec?.finalizers ?? []).includes(finalizer))
    return undefined;
  const progress = await deleteContent(context.client, name, signal);
  const done = progress.remaining.size === 0 && progress.failures.length === 0 && progress.undiscovered.length === 0;
  const updated = await writeConditions(
    context,
    namespace as Namespace,
    deletionConditions(namespace?.status?.conditions ?? [], progress, context.clock.nowMs()),
    signal,
  );
  if (updated === undefined) return undefined;
  const waitMs = Math.min((progress.graceSeconds / 2) * 1000, context.tuning.namespacePeriodMs || Infinity);
  if (!done) return { requeueAfterMs: Math.max(recheckMs, waitMs) };
  const finalizers = (updated.spec?.finalizers ?? []).filter((other) => other !== finalizer);
  await context.client
    .update(namespaces, { ...updated, spec: { ...updated.spec, finalizers } }, { subresource: 'finalize', signal })
    .catch(ignoreCodes('notFound'));
  return undefined;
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
