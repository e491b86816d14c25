import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { isPodTerminal } from '../../api/pod.ts';
import { formatTime, parseTime } from '../../api/meta/time.ts';
import { hasCode, readOrUndefined } from '../../client/client-error.ts';
import { keyOf } from '../../client/resource.ts';
import { nodes, pods } from '../../client/resources.ts';
import { tryAll, tryEach } from '../../client/try-each.ts';
import type { Node, Pod } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { splitKey } from '../../api/meta/accessors.ts';

const periodMs = 20_000;
/** Time for which a node must be missing before its pods are deleted. */
const quarantineMs = 40_000;

export interface PodRemoval {
  readonly pod: Pod;
  /** Set when the pod's node is gone: the message of its DisruptionTarget condition. */
  readonly disruptionMessage?: string;
}

/**
 * Returns the pods to delete: pods on nodes that no longer exist, deleted pods that were never scheduled, deleted pods
 * on nodes that are out of service, and finished pods beyond `terminatedMax`; 0 keeps them all.
 */
export function podsToRemove(
  all: readonly Pod[],
  node: (name: string) => Node | undefined,
  lost: (name: string) => boolean,
  terminatedMax: number,
): readonly PodRemoval[] {
  const removals: PodRemoval[] = [];
  for (const pod of all) {
    const { nodeName = '' } = pod.spec;
    const deleted = pod.metadata.deletionTimestamp !== undefined;
    if (nodeName !== '' && lost(nodeName)) removals.push({ pod, disruptionMessage: 'PodGC: node no longer exists' });
    else if (deleted && (nodeName === '' || isOutOfService(node(nodeName)))) removals.push({ pod });
  }
  if (terminatedMax <= 0) return removals;
  const removed = new Set(removals.map(({ pod }) => pod));
  const surplus = surplusTerminated(all, terminatedMax).filter((pod) => !removed.has(pod));
  return [...removals, ...surplus.map((pod) => ({ pod }))];
}

/** Returns the finished pods beyond `max`: first those that were evicted, which have no results, then the oldest. */
export function surplusTerminated(all: readonly Pod[], max: number): readonly Pod[] {
  const finished = all.filter(isPodTerminal);
  const created = (pod: Pod): number => parseTime(pod.metadata.creationTimestamp) ?? 0;
  return finished
    .sort(
      (a, b) =>
        Number(isEvicted(b)) - Number(isEvicted(a)) ||
        created(a) - created(b) ||
        ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1),
    )
    .slice(0, Math.max(0, finished.length - max));
}

function isEvicted({ status }: Pod): boolean {
  return status.phase === 'Failed' && status.reason === 'Evicted';
}

/** Whether the pod has ended and is deleted without a grace period. Another deletion would change nothing. */
function awaitsFinalizers(pod: Pod): boolean {
  const { deletionGracePeriodSeconds, finalizers = [] } = pod.metadata;
  return deletionGracePeriodSeconds === 0 && finalizers.length > 0 && isPodTerminal(pod);
}

function isOutOfService(node: Node | undefined): boolean {
  const ready = node?.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
  return !ready && (node?.spec?.taints?.some(({ key }) => key === 'node.kubernetes.io/out-of-service') ?? false);
}

/** Deletes pods that no other component deletes. */
export const podGcController =
  (terminatedMax: number): ControllerFactory =>
  (context): Runnable => {
    const podInformer = context.informers.informer(pods);
    const nodeInformer = context.informers.informer(nodes);
    const missingSinceMs = new Map<string, number>();
    const candidates = (): readonly Pod[] => podInformer.list().filter((pod) => !awaitsFinalizers(pod));
    const pass = async (signal: AbortSignal): Promise<void> => {
      const nowMs = context.clock.monotonicMs();
      const missing = new Set(
        candidates()
          .map((pod) => pod.spec.nodeName ?? '')
          .filter((name) => name !== '' && nodeInformer.get(name) === undefined),
      );
      for (const name of missingSinceMs.keys()) if (!missing.has(name)) missingSinceMs.delete(name);
      const lost = new Set<string>();
      const findLost = async (name: string): Promise<void> => {
        const sinceMs = missingSinceMs.get(name) ?? nowMs;
        missingSinceMs.set(name, sinceMs);
        if (nowMs - sinceMs >= quarantineMs && (await isAbsent(context, name, signal))) lost.add(name);
      };
      const removals = (): readonly PodRemoval[] =>
        podsToRemove(
          candidates(),
          (name) => nodeInformer.get(name),
          (name) => lost.has(name),
          terminatedMax,
        );
      await tryAll(
        () => tryEach(missing, findLost),
        () => tryEach(removals(), (removal) => remove(context, removal, signal)),
      );
    };
    return {
      name: 'pod-garbage-collector-controller',
      run: async (signal) => {
        await Promise.all([podInformer, nodeInformer].map((informer) => informer.waitForSync({ signal }))).catch(
          () => undefined,
        );
        while (!signal.aborted) {
          await pass(signal).catch((err: unknown) => {
            if (!signal.aborted) context.logger.warn({ cause: errorMessage(err) }, 'failed to delete some pods');
          });
          await sleep(context.clock, periodMs, { signal }).catch(() => undefined);
        }
      },
    };
  };

async function isAbsent(context: ControllerContext, name: string, signal: AbortSignal): Promise<boolean> {
  return (await readOrUndefined(context.client.get(nodes, { name }, { signal }))) === undefined;
}

async function remove(
  context: ControllerContext,
  { pod, disruptionMessage }: PodRemoval,
  signal: AbortSignal,
): Promise<void> {
  const key = splitKey(keyOf(pod));
  try {
    // No kubelet will report this pod's termination. Without this update, a pod held by a finalizer would appear to run
    // forever.
    if (!isPodTerminal(pod)) {
      const { generation, uid } = pod.metadata;
      const condition = {
        type: 'DisruptionTarget',
        observedGeneration: generation,
        status: 'True',
        reason: 'DeletionByPodGC',
        message: disruptionMessage,
        lastTransitionTime: formatTime(context.clock.nowMs()),
      };
      await context.client.patch(
        pods,
        key,
        {
          type: 'strategic',
          body: {
            metadata: { uid },
            status: {
              phase: 'Failed',
              observedGeneration: generation,
              ...(disruptionMessage === undefined ? {} : { conditions: [condition] }),
            },
          },
          subresource: 'status',
        },
        { signal },
      );
    }
    await context.client.delete(
      pods,
      key,
      { gracePeriodSeconds: 0, preconditions: { uid: pod.metadata.uid } },
      { signal },
    );
  } catch (err) {
    if (!hasCode(err, 'notFound', 'conflict')) throw err;
  }
}
