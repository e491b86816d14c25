import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ClientError, hasCode } from '../../client/client-error.ts';
import { pods } from '../../client/resources.ts';
import { strategicMergePatchBetween } from '../../api/patch/strategic-diff.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ContainerStatus, Pod, PodCondition, PodStatus } from '../../generated/types/core-v1.ts';
import { withForeignConditions } from '../pod/conditions.ts';
import { withFinalInitStates } from '../pod/final-states.ts';
import { formatPod, podUid } from '../contracts/labels.ts';
import { writeStatus } from '../contracts/status-patch.ts';
import { sameJson } from '../../base/same-json.ts';
import { countEnded, podStart } from '../contracts/instruments.ts';

/** The number of statuses written in parallel. */
const writersMax = 10;
/**
 * How often a rejected final status is retried. An authorizer or webhook that is starting up may reject it at first.
 */
const refusalsMax = 5;

/**
 * While the API is unreachable, the status of only one pod is retried at this interval; the others follow when it
 * succeeds.
 */
const awayRetryMs = 1000;

/**
 * How long status updates of a starting pod are batched. A pod runs soon after it gets its IP, and an intermediate
 * write would delay the one that clients wait for.
 */
const startingMs = 200;
/** The same while no container's status has changed. On a busy node, containers start this long after their sandbox. */
const sandboxMs = 1000;
/**
 * How long the exit of a deleted pod's last container waits for the final status, which follows when the sandbox has
 * stopped. Upstream writes only that status, however long it takes.
 */
const endingMs = 3000;

function allContainerStatuses(status: PodStatus): readonly ContainerStatus[] {
  return [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
}

/** Returns how long a status can wait, because the next one is about to replace it. */
function batchingMs(pod: Pod, status: PodStatus, previous: PodStatus): number {
  if (status.phase !== previous.phase) return 0;
  const containers = allContainerStatuses(status);
  if (status.phase === 'Pending') return sameJson(containers, allContainerStatuses(previous)) ? sandboxMs : startingMs;
  if (status.phase !== 'Running' || pod.metadata.deletionTimestamp === undefined) return 0;
  return containers.every(({ state }) => state?.terminated) ? endingMs : 0;
}

/** An informer that is further behind only causes a conflict. */
const replacedMax = 8;

const versionOf = ({ metadata }: Pod): string => `${metadata.uid ?? ''} ${metadata.resourceVersion ?? ''}`;

interface LastWrite {
  readonly status: PodStatus;
  /** The resulting pod. It is used while the informer has one of the versions in `over`. */
  readonly answer: Pod;
  /** The versions that our writes have replaced. */
  readonly over: readonly string[];
}

/** Returns the pod in the API, for a static pod its mirror pod; undefined if there is none. */
export type ApiCopy = (pod: Pod) => Pod | undefined;

const ownedFields = [
  'observedGeneration',
  'phase',
  'conditions',
  'message',
  'reason',
  'hostIP',
  'hostIPs',
  'podIP',
  'podIPs',
  'startTime',
  'initContainerStatuses',
  'containerStatuses',
  'ephemeralContainerStatuses',
  'qosClass',
  'allocatedResources',
  'resources',
] as const;

/**
 * Returns the strategic merge patch from `from` to `to`, or undefined if they are equal. Fields and conditions that the
 * kubelet does not own are not changed.
 */
export function statusPatch(from: PodStatus | undefined, to: PodStatus): JsonObject | undefined {
  const own = Object.fromEntries(ownedFields.map((field) => [field, to[field]]));
  const wanted = { ...from, ...own, conditions: nextConditions(from?.conditions, to.conditions ?? []) };
  const patch = strategicMergePatchBetween((from ?? {}) as JsonObject, wanted, 'io.k8s.api.core.v1.PodStatus');
  return Object.keys(patch).length === 0 ? undefined : patch;
}

/** Combines our conditions with those of others. A different order alone is not a change. */
function nextConditions(
  from: readonly PodCondition[] | undefined,
  to: readonly PodCondition[],
): readonly PodCondition[] | undefined {
  const all = withForeignConditions(to, from);
  return all.length === (from ?? []).length &&
    all.every((condition) =>
      sameJson(
        condition,
        from?.find(({ type }) => type === condition.type),
      ),
    )
    ? from
    : all;
}

/** Writes pod statuses to the API: always the latest one, at once, retried until it succeeds or the pod is gone. */
export class StatusWriter implements Runnable {
  readonly name = 'status writer';
  readonly #logger: Logger;
  readonly #queue: WorkQueue;
  readonly #latest = new Map<string, { readonly pod: Pod; readonly status: PodStatus; readonly seenMs: number }>();
  readonly #clock: Clock;
  readonly #answers = new Map<string, LastWrite>();
  /** How often the last status of a terminated pod was rejected in a row. */
  readonly #rejections = new Map<string, number>();
  /** Pods whose status could not be written because the API was unreachable. Only the first one is retried. */
  readonly #unanswered = new Set<string>();
  readonly #abandoned = new Set<string>();
  #client: ApiClient | undefined;
  #apiCopy: ApiCopy = () => undefined;
  constructor(deps: ServiceDependencies) {
    this.#logger = deps.logger;
    this.#clock = deps.clock;
    this.#queue = new WorkQueue({
      name: 'pod status',
      clock: deps.clock,
      logger: deps.logger,
      workers: writersMax,
      backoff: { baseMs: 100, factor: 2, maxMs: 10_000, jitter: 0 },
    });
  }

  connect(client: ApiClient, apiCopy: ApiCopy): void {
    this.#client = client;
    this.#apiCopy = apiCopy;
    for (const uid of this.#latest.keys()) this.#queue.add(uid);
  }

  disconnect(): void {
    this.#client = undefined;
  }

  set(pod: Pod, status: PodStatus): void {
    const uid = podUid(pod);
    const before = this.#latest.get(uid);
    // It is written or queued already, and must not shorten the back-off after a failed write.
    if (before !== undefined && sameJson(before.status, status)) return;
    const delayMs = before === undefined ? 0 : batchingMs(pod, status, before.status);
    const seenMs = before?.seenMs ?? this.#clock.monotonicMs();
    countEnded(before?.status ?? pod.status, status);
    if (before?.status.phase === 'Pending' && status.phase === 'Running')
      podStart.observeMs(this.#clock.monotonicMs() - seenMs);
    this.#latest.set(uid, { pod, status, seenMs });
    if (this.#client !== undefined) this.#queue.addAfter(uid, delayMs);
  }
  get(uid: string): PodStatus | undefined {
    return this.#latest.get(uid)?.status;
  }
  /** Call when the pod in the API appeared or changed: its status may have been overwritten. */
  recheck(uid: string): void {
    const latest = this.#latest.get(uid);
    if (latest === undefined || this.#client === undefined) return;
    // The event may only report our own last write, which must not end the batching.
    this.#queue.addAfter(uid, batchingMs(latest.pod, latest.status, latest.status));
  }
  /** Call when the pod was deleted or cleared. If it returns with its UID, it must not get the status of its end. */
  abandon(uid: string): void {
    this.#abandoned.add(uid);
  }
  forget(uid: string): void {
    this.#abandoned.delete(uid);
    this.#latest.delete(uid);
    this.#answers.delete(uid);
    this.#rejections.delete(uid);
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#queue.run(async (uid, abort) => {
      try {
        await this.flush(uid, abort);
      } catch (err) {
        if (!hasCode(err, 'unavailable')) {
          this.#answered(uid);
          throw err;
        }
        // The informers already report that the API is unreachable; do not log it for each pod.
        this.#unanswered.add(uid);
        const [first] = this.#unanswered;
        return uid === first ? { requeueAfterMs: awayRetryMs } : {};
      }
      this.#answered(uid);
      return {};
    }, signal);
  }

  #answered(uid: string): void {
    this.#unanswered.delete(uid);
    for (const other of this.#unanswered) this.#queue.add(other);
    this.#unanswered.clear();
  }

  /**
   * Writes the pod's latest status now. Resolves when the API has it or the pod does not exist there. Rejects if the
   * API is unreachable or rejects it.
   */
  async flush(uid: string, signal?: AbortSignal): Promise<void> {
    const latest = this.#latest.get(uid);
    const client = this.#client;
    if (latest === undefined || client === undefined || this.#abandoned.has(uid)) return;
    const copy = this.#apiCopy(latest.pod);
    if (copy === undefined) return;
    const known = this.#answers.get(uid);
    const behind = known?.over.indexOf(versionOf(copy)) ?? -1;
    const [seen, over] = known !== undefined && behind !== -1 ? [known.answer, known.over.slice(behind)] : [copy, []];
    // A webhook may have changed our write. Repeating it would only bring another answer like this one.
    if (known?.status === latest.status && versionOf(known.answer) === versionOf(seen)) return;
    // The pod can be abandoned while a write conflicts with that of a rollback.
    const patch = (stored: Pod): JsonObject | undefined =>
      this.#abandoned.has(uid) ? undefined : statusPatch(stored.status, withFinalInitStates(stored, latest.status));
    try {
      const answer = await writeStatus(client, { resource: pods, seen, patch }, { signal });
      if (answer !== seen && this.#latest.has(uid))
        this.#answers.set(uid, { status: latest.status, answer, over: [...over, versionOf(seen)].slice(-replacedMax) });
    } catch (err) {
      if (!hasCode(err, 'notFound')) throw err;
    }
  }

  /**
   * Like `flush`, for a terminated pod before it is deleted from the API. If the status is rejected repeatedly, the
   * call resolves with a warning in the log, so that the pod can still be deleted.
   */
  async flushLast(uid: string): Promise<void> {
    try {
      await this.flush(uid);
    } catch (err) {
      const rejections = isRefusal(err) ? (this.#rejections.get(uid) ?? 0) + 1 : 0;
      this.#rejections.set(uid, rejections);
      if (rejections < refusalsMax) throw err;
      const pod = this.#latest.get(uid)?.pod;
      this.#logger.warn(
        { pod: pod === undefined ? uid : formatPod(pod), cause: errorMessage(err) },
        'final pod status was rejected; deleting the pod anyway',
      );
    }
  }
}

/** Whether the API rejected the status. */
function isRefusal(err: unknown): boolean {
  return (
    err instanceof ClientError && err.status > 0 && !hasCode(err, 'unavailable', 'unauthorized', 'tooManyRequests')
  );
}
