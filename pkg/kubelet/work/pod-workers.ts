import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import type { Random } from '../../base/random.ts';
import type { StepRecorder } from '../../base/tracing/step.ts';
import { WorkQueue, type ReconcileResult } from '../../base/workqueue.ts';
import { isPodTerminal, isStaticPod } from '../../api/pod.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { PodBoots } from '../checkpoint/pod-boots.ts';
import type { ApiPods } from '../cluster/api-pods.ts';
import type { WatchedKind } from '../cluster/watched-objects.ts';
import { podPullSecrets } from '../images/pull-secrets.ts';
import { admissionRejections, podWork } from '../contracts/instruments.ts';
import type { NodeFacts } from '../pod/downward.ts';
import type { PodPlacement } from '../placement/pod-placement.ts';
import { withSourceAnnotations } from '../pod/source-annotations.ts';
import { deadlineExceeded, type PodTermination } from '../pod/termination.ts';
import { errorText } from '../contracts/error-text.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { formatPod, podNamespace, podUid } from '../contracts/labels.ts';
import { RetrySchedule } from '../contracts/retry-schedule.ts';
import { type PodRuntimeState, sameStates } from '../pod/runtime-state.ts';
import { hasStarted, observeStart } from './start-latency.ts';
import type { StartRetries } from './start-retries.ts';
import { traceSync } from './trace-sync.ts';
import { isEdited, needsSync } from './pod-changes.ts';
import { PodCleanup, type PodCleanupDeps } from './pod-cleanup.ts';
import type { TriggerReceiver } from './pod-triggers.ts';
import { hasEnded, type PodRecords, type RestartRequest, type WorkRecord } from './pod-records.ts';
import { PodReporter, type PodReporterDeps } from './pod-reporter.ts';
import { type PodFit, NodeCapacity, type NodeCapacityDeps } from './node-capacity.ts';
import type { ContainerKiller } from '../runtime/container-killer.ts';
import { unenforcedSettings, type NodeAbilities } from '../pod/unenforced-settings.ts';
import type { PodRuntime, SyncOutcome } from '../runtime/pod-runtime.ts';
import { removeDeadContainers } from '../runtime/dead-containers.ts';
import type { ManifestPods } from '../sources/manifest-pods.ts';
import { VolumeSetUpError } from '../volumes/pod-volumes.ts';
import { firstRefreshMs, referencesObject } from '../volumes/referenced-objects.ts';

/** Interval between syncs of an unchanged pod, with jitter. */
const resyncMs = 60_000;
const workersMax = 1000;
/** The interval at which a pod that waits for other pods to terminate is checked. */
const waitCheckMs = 500;
/** All pods are also synced as soon as the network is ready. */
const networkRetryMs = 10_000;
/** Upstream waits 10 to 15 seconds after every failure. */
const stepBackoff = { baseMs: 250, factor: 2, maxMs: 30_000, jitter: 0 };
/** Upstream's maximum for volume operations. */
const volumeBackoff = { ...stepBackoff, maxMs: 122_000 };
const firstWarnedFailure = 5;
const warnEveryFailures = 100;
const endingError = new Error('the pod is terminating');

/** The node's state as needed by pod workers. */
export interface NodeView extends PodFit {
  readonly hostIps: () => readonly string[];
  readonly facts: (podIps: readonly string[]) => NodeFacts;
  /** Returns undefined if the pod network is ready. */
  readonly networkProblem: () => string | undefined;
}

export interface PodWorkerDeps extends PodReporterDeps, NodeCapacityDeps, PodCleanupDeps {
  readonly random: Random;
  readonly logger: Logger;
  /** If unset, the dashboard does not show the steps of this kubelet. */
  readonly steps?: StepRecorder | undefined;
  /** The time of the snapshot, if the node was restored from one. */
  readonly savedAtMs?: number | undefined;
  readonly runtime: PodRuntime;
  readonly killer: ContainerKiller;
  readonly startRetries: StartRetries;
  readonly boots: Pick<PodBoots, 'save'>;
  readonly placement: Pick<PodPlacement, 'admit' | 'release'>;
  readonly removeContainer: (id: string) => Promise<void>;
  readonly removeSandbox: (id: string) => Promise<void>;
  readonly node: NodeView;
  /** If absent, the node can apply every pod setting. */
  readonly abilities?: NodeAbilities;
  /** The pods of the current manifests. A manifest may return before its old containers are gone. */
  readonly manifests: Pick<ManifestPods, 'withUid'>;
  /** Written only by this class. */
  readonly records: PodRecords;
  readonly api: Pick<ApiPods, 'statusOf' | 'deleteNow' | 'copyOf'>;
}

/** Syncs all pods of this node: one step at a time for each pod, independently of the others. */
export class PodWorkers implements Runnable, TriggerReceiver {
  readonly name = 'pod workers';
  readonly #deps: PodWorkerDeps;
  readonly #queue: WorkQueue;
  readonly #records: PodRecords;
  readonly #reporter: PodReporter;
  readonly #capacity: NodeCapacity;
  readonly #clearance: PodCleanup;
  /** The pods whose sync waits for the end of a rollback's hold. Undefined if there is no hold. */
  #held: Set<string> | undefined;
  constructor(deps: PodWorkerDeps) {
    this.#deps = deps;
    this.#records = deps.records;
    this.#reporter = new PodReporter(deps);
    this.#capacity = new NodeCapacity(deps, this.#records, {
      end: (uid, ending) => this.end(uid, ending),
      wake: (uid) => this.#queue.add(uid),
    });
    this.#clearance = new PodCleanup(deps, (record, state) => this.#publish(record, state));
    this.#queue = new WorkQueue({
      name: 'pods',
      clock: deps.clock,
      logger: deps.logger,
      workers: workersMax,
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#queue.run(async (uid) => this.#reconcile(uid, signal), signal);
  }

  /** Adds or updates a pod from the API server. */
  updateFromApi(pod: Pod): void {
    // The pod has come back. It starts when its former containers are gone.
    if (this.#records.get(podUid(pod))?.removed === true) return;
    this.update(withSourceAnnotations(pod, this.#records.get(podUid(pod))?.pod, this.#deps.clock.nowMs()));
  }

  /** Adds or updates a pod from its source. */
  update(pod: Pod): void {
    const uid = podUid(pod);
    const record = this.#records.get(uid);
    if (record === undefined) {
      this.#records.add(pod, this.#deps.clock.monotonicMs() + firstRefreshMs(pod), new RetrySchedule(this.#deps));
      this.#records.changed(uid);
      this.#queue.add(uid);
      return;
    }
    const before = record.pod;
    record.pod = pod;
    const grace = pod.metadata.deletionGracePeriodSeconds;
    // A container may already be stopping after a failed probe, with a longer grace period than the pod now has.
    if (grace !== undefined) this.#deps.killer.shortenGracePeriod(uid, grace);
    if (pod.metadata.deletionTimestamp !== undefined) record.ending.abort(endingError);
    this.#records.changed(uid);
    if (isEdited(before, pod)) {
      this.#deps.prober.probeUnready(uid);
      // Downward API volumes show its labels, annotations and resources.
      this.volumesChanged(uid);
    } else if (needsSync(before, pod)) {
      this.#queue.add(uid);
    }
  }

  /**
   * Call when the pod no longer exists in its source: it is terminated if necessary and then forgotten. `last` is its
   * last known state.
   */
  remove(uid: string, last?: Pod): void {
    const record = this.#records.get(uid);
    if (record === undefined) return;
    if (last !== undefined) record.pod = withSourceAnnotations(last, record.pod, this.#deps.clock.nowMs());
    record.removed = true;
    if (!isStaticPod(record.pod)) this.#deps.statuses.abandon(uid);
    record.ending.abort(endingError);
    if (record.stage === 'terminating')
      this.#deps.killer.shortenGracePeriod(uid, last?.metadata.deletionGracePeriodSeconds ?? 0);
    this.#queue.add(uid);
  }

  /**
   * Fails a pod that the node cannot keep, even if it is being deleted. Returns false if it has terminated or the
   * kubelet is already terminating it; in that case the first reason and the shortest grace period apply.
   */
  end(uid: string, ending: PodTermination): boolean {
    const record = this.#records.get(uid);
    if (record === undefined || record.stage === 'terminated') return false;
    if (ending.graceSecondsMax !== undefined) this.#deps.killer.shortenGracePeriod(uid, ending.graceSecondsMax);
    if (record.verdict !== undefined) {
      const seconds = Math.min(record.verdict.graceSecondsMax ?? Infinity, ending.graceSecondsMax ?? Infinity);
      if (seconds !== Infinity) record.verdict = { ...record.verdict, graceSecondsMax: seconds };
      return false;
    }
    // A succeeded pod stays succeeded while its sidecars stop.
    if (record.status?.phase === 'Succeeded') return false;
    record.verdict = ending;
    record.ending.abort(endingError);
    this.#queue.add(uid);
    return true;
  }
  /** Whether the pod's containers have exited, and its volumes and cgroup are gone. */
  hasEnded(uid: string): boolean {
    return this.#records.get(uid)?.cleaned !== false;
  }
  /** Whether a terminated pod's final status has been written. */
  isReported(uid: string): boolean {
    return this.#records.get(uid)?.reported !== false;
  }
  /** Returns the pods that have not terminated, with their allocated resources. */
  active(): readonly Pod[] {
    return this.#records.active().map((pod) => this.#deps.allocations.granted(pod));
  }
  /** Removes the containers and logs of terminated pods. Their API objects remain. */
  async removeEnded(): Promise<void> {
    for (const record of this.#records.all().filter(({ cleaned }) => cleaned))
      await this.#clearance.removeContainers(record);
  }

  /** Defers the syncs of the API server's pods until `release`. They can still terminate. */
  hold(): void {
    this.#held ??= new Set();
  }
  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const uid of held) this.#queue.add(uid);
  }
  /** Empties the pod's sandbox. When there is no hold, the pod then starts as if it had just arrived. */
  clear(uid: string, request: RestartRequest): void {
    const record = this.#records.get(uid);
    if (record === undefined) return;
    record.restart = request;
    record.ending.abort(endingError);
    this.#deps.statuses.abandon(uid);
    this.#queue.add(uid);
  }

  syncSoon(uid: string): void {
    const record = this.#records.get(uid);
    if (record === undefined) return;
    // Its worker is waiting for the containers to exit. Until then they may become unready, and Services must stop
    // sending them traffic.
    if (record.stage === 'terminating' && record.status !== undefined) this.#publish(record, this.#deps.cache.get(uid));
    this.#queue.add(uid);
  }
  /** Call this when a ConfigMap or Secret has changed, to update the pods that mount it. */
  objectChanged(kind: WatchedKind, namespace: string, name: string): void {
    for (const { pod, uid } of this.#records.all())
      if (podNamespace(pod) === namespace && referencesObject(pod, kind, name)) this.volumesChanged(uid);
  }
  volumesChanged(uid: string): void {
    const record = this.#records.get(uid);
    if (record === undefined) return;
    record.volumesDueMs = 0;
    this.#syncWithoutBackoff(record);
  }
  probeChanged(uid: string): void {
    const record = this.#records.get(uid);
    // Its sync may be blocked on an image pull, a hook or another container's exit. Newer state must wait for that
    // sync: a container does not count as running before its postStart hook has finished.
    if (record?.stage === 'syncing' && record.shown !== undefined) this.#publish(record, record.shown);
    this.syncSoon(uid);
  }
  syncAllSoon(): void {
    for (const record of this.#records.all()) this.#syncWithoutBackoff(record);
  }
  has(uid: string): boolean {
    return this.#records.get(uid) !== undefined;
  }
  pods(): readonly Pod[] {
    return this.#records.pods();
  }
  /** Omits the pods that no longer exist in their source, and are only being cleaned up. */
  desiredPods(): readonly Pod[] {
    return this.pods().filter((pod) => this.#records.get(podUid(pod))?.removed === false);
  }
  /** Returns the newest pod with this name. A force-deleted predecessor may still be terminating. */
  find(namespace: string, name: string): Pod | undefined {
    return this.#records.find(namespace, name);
  }

  /** Call this after a change from outside, which may have removed the cause of a failure. */
  #syncWithoutBackoff({ uid, retry }: WorkRecord): void {
    retry.reset();
    this.#deps.runtime.retryNow(uid);
    this.#queue.add(uid);
  }

  async #reconcile(uid: string, signal: AbortSignal): Promise<ReconcileResult> {
    const record = this.#records.get(uid);
    if (record === undefined) return {};
    const { clock } = this.#deps;
    const startMs = clock.monotonicMs();
    let delayMs: number;
    try {
      delayMs = await this.#step(record);
    } catch (err) {
      // The pod is already queued and terminates in its next sync.
      if (err === endingError || signal.aborted) return {};
      delayMs = this.#backOff(record, err);
    }
    const deadlineMs = record.stage === 'syncing' ? this.#deadlineMs(record) : undefined;
    // A step that began after the deadline has failed before it could end the pod, and keeps its back-off.
    if (deadlineMs !== undefined && deadlineMs + clock.monotonicMs() - startMs > 0) {
      delayMs = Math.min(delayMs, deadlineMs);
    }
    return delayMs === Infinity ? {} : { requeueAfterMs: Math.max(1, delayMs) };
  }

  /** Records a failed step, and returns the time until the next attempt. */
  #backOff({ pod, retry }: WorkRecord, err: unknown): number {
    const isVolumeError = err instanceof KubeletError && err.code === 'volume';
    const delayMs = retry.fail(isVolumeError ? volumeBackoff : stepBackoff);
    const { failures } = retry;
    const level = failures % warnEveryFailures === firstWarnedFailure ? 'warn' : 'debug';
    this.#deps.logger[level](
      { pod: formatPod(pod), failures, cause: errorMessage(err) },
      'failed to sync pod; retrying',
    );
    return delayMs;
  }

  /** Returns the time until the pod's next step, or Infinity if it waits for a change. */
  async #step(record: WorkRecord): Promise<number> {
    const { clock } = this.#deps;
    if (record.restart !== undefined && !record.removed) {
      await this.#restartInPlace(record);
      return Infinity;
    }
    if (record.stage === 'syncing') {
      const type = record.admitted ? 'sync' : 'create';
      const delayMs = await podWork.time(
        clock,
        () => [type],
        () => traceSync(this.#deps, record.pod, () => this.#sync(record)),
      );
      if (delayMs !== undefined) return delayMs;
    }
    if (record.stage === 'terminating') {
      await podWork.time(
        clock,
        () => ['kill'],
        () => this.#clearance.terminate(record, () => this.#capacity.decideResizes()),
      );
      record.retry.reset();
    }
    if (await this.#clearance.finish(record)) this.#forget(record);
    record.retry.reset();
    return Infinity;
  }

  async #restartInPlace(record: WorkRecord): Promise<void> {
    if (record.restart === 'shutdown requested') await this.#shutDown(record);
    if (record.restart !== 'cleared') await this.#clearance.clear(record);
    record.restart = 'cleared';
    if (record.removed || this.#deferIfHeld(record)) return;
    this.#capacity.forget(record.uid);
    this.#clearance.forget(record.uid);
    this.#forget(record);
    // If the checkpoint has failed, the pod's status still shows the former containers.
    const successor = this.#records.get(record.uid);
    if (successor !== undefined) successor.clearedAtMs = this.#deps.clock.nowMs();
  }

  async #shutDown({ uid, pod }: WorkRecord): Promise<void> {
    const { cache, killer, prober, boots } = this.#deps;
    prober.forgetPod(uid);
    await killer.killAll(uid, await cache.refresh(uid), { pod, isForCheckpoint: true });
    await boots.save(pod);
  }

  #deferIfHeld({ uid, pod }: WorkRecord): boolean {
    if (this.#held === undefined || isStaticPod(pod)) return false;
    this.#held.add(uid);
    return true;
  }

  #forget({ uid, pod }: WorkRecord): void {
    this.#records.delete(uid);
    for (const successor of this.#records.namesakes(pod)) this.#queue.add(successor.uid);
    const again = this.#deps.manifests.withUid(uid);
    if (again !== undefined) this.update(again);
    // A rollback, or a restore of etcd, can bring a pod back while it is being removed.
    const restored = isStaticPod(pod) ? undefined : this.#deps.api.copyOf(pod);
    if (restored !== undefined) this.updateFromApi(restored);
  }

  /** Returns the time until the next sync, or undefined if the pod must be terminated. */
  async #sync(record: WorkRecord): Promise<number | undefined> {
    const { pod, uid } = record;
    const { cache, node, allocations, startRetries } = this.#deps;
    if (
      record.removed ||
      pod.metadata.deletionTimestamp !== undefined ||
      isPodTerminal(pod) ||
      record.verdict !== undefined
    )
      return this.#end(record);
    if (this.#deferIfHeld(record)) return Infinity;
    if (this.#records.waitsForPredecessor(record)) return waitCheckMs;
    // Only the kubelet creates sandboxes, so there is no need to query the runtime for a new pod.
    const state = !record.admitted && cache.lacks(uid) ? cache.get(uid) : await cache.refresh(uid);
    if (startRetries.appliesTo(record, state)) return startRetries.discardFailures(record, state);
    allocations.load(pod);
    const savedAtMs = record.clearedAtMs ?? this.#deps.savedAtMs;
    record.history.findLost(pod, state, { nowMs: this.#deps.clock.nowMs(), savedAtMs });
    if (state.sandboxes.length > 0) record.admitted = true;
    const isNew = !record.admitted;
    const rejection = record.admitted ? undefined : await this.#capacity.admit(record);
    if (rejection !== undefined) {
      this.#deps.events.pod(pod, 'Warning', rejection.reason, rejection.message);
      admissionRejections.add([rejection.reason]);
      return this.#end(record, rejection);
    }
    if (isNew && this.#deps.abilities !== undefined)
      for (const { reason, message } of unenforcedSettings(pod, this.#deps.abilities))
        this.#deps.events.pod(pod, 'Warning', reason, message);
    if (this.#capacity.isWaiting(uid)) return waitCheckMs;
    record.admitted = true;
    allocations.grant(pod, state);
    if (allocations.isWaiting(pod)) this.#capacity.decideResizes();
    await allocations.save(uid);
    this.#publish(record, state);
    if (hasEnded(record)) return this.#end(record);
    const deadlineMs = this.#deadlineMs(record);
    if (deadlineMs !== undefined && deadlineMs <= 0) {
      this.#deps.events.pod(pod, 'Normal', deadlineExceeded.reason, deadlineExceeded.message);
      return this.#end(record, deadlineExceeded);
    }
    const problem = pod.spec.hostNetwork === true ? undefined : node.networkProblem();
    if (problem !== undefined) {
      this.#deps.events.pod(pod, 'Warning', 'NetworkNotReady', `network is not ready: ${problem}`);
      return networkRetryMs;
    }
    if (record.retry.remainingMs > 0) return record.retry.remainingMs;
    // Failed attempts can leave containers and sandboxes behind too.
    const outcome = await this.#advance(record, state).finally(() => removeDeadContainers(cache.get(uid), this.#deps));
    record.retry.reset();
    if (outcome.isFinished === true || hasEnded(record)) return this.#end(record);
    await this.#refreshVolumes(record);
    if (!sameStates(state, cache.get(uid))) return 0;
    return Math.min(outcome.retryAfterMs ?? Infinity, record.volumesDueMs - this.#deps.clock.monotonicMs());
  }

  #end(record: WorkRecord, verdict?: WorkRecord['verdict']): undefined {
    record.verdict ??= verdict;
    record.stage = 'terminating';
    record.retry.reset();
    this.#capacity.forget(record.uid);
    return undefined;
  }

  #deadlineMs({ pod, status }: WorkRecord): number | undefined {
    const seconds = pod.spec.activeDeadlineSeconds;
    const start = status?.startTime;
    return seconds === undefined || start === undefined
      ? undefined
      : Date.parse(start) + seconds * 1000 - this.#deps.clock.nowMs();
  }

  async #advance(record: WorkRecord, state: PodRuntimeState): Promise<SyncOutcome> {
    const { uid } = record;
    const { volumes, cgroups, node, runtime, events, allocations } = this.#deps;
    const pod = allocations.granted(record.pod);
    const settingUp = [
      cgroups.ensure(pod).catch((err: unknown) => {
        const message = `unable to ensure pod container exists: ${errorText(err)}`;
        events.pod(pod, 'Warning', 'FailedToCreatePodContainer', message);
        throw err;
      }),
      volumes.setUp(pod, node.facts(state.sandboxes[0]?.ips ?? []), record.ending.signal).catch((err: unknown) => {
        record.ending.signal.throwIfAborted();
        const problems =
          err instanceof VolumeSetUpError ? err.problems : [{ reason: 'FailedMount', message: errorText(err) }];
        for (const { reason, message } of problems) events.pod(pod, 'Warning', reason, message);
        throw err;
      }),
    ] as const;
    // Wait for both to settle before the next attempt.
    await Promise.allSettled(settingUp);
    const [cgroupParent, ready] = await Promise.all(settingUp);
    const outcome = await runtime.sync(
      {
        pod: volumes.withVolumeGroups(pod),
        cgroupParent,
        volumes: ready,
        persistentNames: volumes.persistentNames(uid),
        facts: node.facts,
        podDir: volumes.podDir(uid),
        ...podPullSecrets(pod, this.#deps.objects, events, this.#deps.settings.features),
        restartCount: (name) => record.history.nextRestartCount(name),
        signal: record.ending.signal,
      },
      record.history.withLost(state),
      (current) => this.#publish(record, current),
    );
    this.#publish(record, this.#deps.cache.get(uid));
    return outcome;
  }

  /**
   * Refreshes live volumes. Runs after the containers were synced; failures are only reported, since the mounted
   * content remains usable.
   */
  async #refreshVolumes(record: WorkRecord): Promise<void> {
    const { clock, random, volumes, node, events, cache } = this.#deps;
    const nowMs = clock.monotonicMs();
    if (nowMs < record.volumesDueMs) return;
    record.volumesDueMs = nowMs + resyncMs * (0.75 + 0.5 * random.next());
    const problems = await volumes.refresh(record.pod, node.facts(cache.get(record.uid).sandboxes[0]?.ips ?? []));
    for (const { reason, message } of problems) events.pod(record.pod, 'Warning', reason, message);
  }

  #publish(record: WorkRecord, state: PodRuntimeState): void {
    // A checkpoint must find the status from before the shutdown.
    if (record.restart !== undefined && !record.removed) return;
    const hadStarted = hasStarted(record.status ?? record.pod.status);
    record.shown = state;
    record.status = this.#reporter.report(record, state);
    if (record.stage === 'syncing' && !hadStarted && hasStarted(record.status)) {
      const { clock, images } = this.#deps;
      observeStart(record.pod, record.status, { nowMs: clock.nowMs(), pullingMs: images.pullingMs(record.uid) });
    }
    this.#records.changed(record.uid);
  }
}
