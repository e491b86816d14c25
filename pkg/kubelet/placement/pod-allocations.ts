import { readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { errorCode, errorMessage, isNotFound } from '../../base/errors.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import { sameJson } from '../../base/same-json.ts';
import type { Pod, PodCondition, ResourceRequirements } from '../../generated/types/core-v1.ts';
import { formatTime } from '../../api/meta/time.ts';
import { containerResizes } from '../pod/container-resize.ts';
import {
  hasNoAmounts,
  type PodAmounts,
  podAmountsOf,
  type PodRecord,
  resizedVolumes,
  sameAmounts,
  sameResources,
  withAmounts,
} from '../pod/allocated-resources.ts';
import { podUid } from '../contracts/labels.ts';
import { resizeConditions, type ResizeConditions, resizeMessage } from '../pod/resize-conditions.ts';
import { byResizePriority, checkResize, type ResizeRequest, type ResizeRules } from '../pod/resize-verdict.ts';
import { containerAmounts, requirementsOf } from '../pod/resources.ts';
import { isRunning, latestContainer, type PodRuntimeState } from '../pod/runtime-state.ts';
import type { PodEvents } from '../contracts/events.ts';
import { writeStateFile } from '../contracts/state-file.ts';

const recordFile = 'resources.json';
const nothing: PodAmounts = { containers: {} };

interface Entry {
  record: PodRecord;
  conditions: ResizeConditions;
  /** Whether the record must be written to its file. */
  unsaved: boolean;
}

export interface PodAllocationsDeps extends ServiceDependencies {
  /** Returns the pod's directory, where its record is stored. */
  readonly podDir: (uid: string) => string;
  readonly events: PodEvents;
  readonly allocatable: Readonly<Record<string, string>>;
  readonly resizeRules?: ResizeRules;
}

/**
 * Tracks the resources allocated to each pod and those applied to its containers. A pod's spec can change at any time,
 * so everything that runs uses the allocated resources. Decisions are synchronous, so that two pods never get the same
 * capacity.
 */
export class PodAllocations {
  readonly #deps: PodAllocationsDeps;
  readonly #entries = new Map<string, Entry>();
  constructor(deps: PodAllocationsDeps) {
    this.#deps = deps;
  }

  /** Loads the allocations of an earlier kubelet. */
  load(pod: Pod): void {
    const uid = podUid(pod);
    const record = this.#entries.has(uid) ? undefined : this.#read(uid);
    if (record !== undefined)
      this.#entries.set(uid, { record, conditions: resizeConditions(pod.status?.conditions), unsaved: false });
  }

  #read(uid: string): PodRecord | undefined {
    const file = path.join(this.#deps.podDir(uid), recordFile);
    try {
      return JSON.parse(readFileSync(file, 'utf8')) as PodRecord;
    } catch (err) {
      if (isNotFound(err)) return undefined;
      // A record that merely cannot be read now may be intact, so the pod is retried.
      if (errorCode(err) !== undefined) throw err;
      this.#deps.logger.warn(
        { file, cause: errorMessage(err) },
        "failed to read the pod's allocated resources; using its spec",
      );
      return undefined;
    }
  }

  /**
   * Allocates the resources of the spec to an admitted pod, unless it already has an allocation. Running containers
   * without a record are assumed to have these resources: they were started by another kubelet, or this one exited
   * right after starting them.
   */
  grant(pod: Pod, state: PodRuntimeState): void {
    const uid = podUid(pod);
    const entry = this.#entries.get(uid) ?? {
      record: { granted: podAmountsOf(pod), held: nothing },
      conditions: {},
      unsaved: true,
    };
    this.#entries.set(uid, entry);
    const { volumes } = podAmountsOf(pod);
    if (volumes !== undefined && entry.record.held.volumes === undefined) {
      entry.record = { granted: { ...entry.record.granted, volumes }, held: { ...entry.record.held, volumes } };
      entry.unsaved = true;
    }
    const { held } = entry.record;
    const { spec } = this.granted(pod);
    const adopted = [...(spec.initContainers ?? []), ...spec.containers]
      .filter(({ name }) => held.containers[name] === undefined && isRunning(latestContainer(state, name)))
      .map(({ name, resources }) => [name, requirementsOf(containerAmounts(resources, spec.resources))] as const);
    if (adopted.length === 0) return;
    entry.record = {
      ...entry.record,
      held: { ...held, containers: { ...held.containers, ...Object.fromEntries(adopted) } },
    };
    entry.unsaved = true;
  }

  /** Returns the pod with the allocated resources instead of those in its spec. */
  granted(pod: Pod): Pod {
    return withAmounts(pod, this.#entries.get(podUid(pod))?.record.granted);
  }
  held(uid: string): PodAmounts {
    return this.#entries.get(uid)?.record.held ?? nothing;
  }
  conditions(uid: string): readonly PodCondition[] {
    const { pending, inProgress } = this.#entries.get(uid)?.conditions ?? {};
    return [pending, inProgress].filter((condition) => condition !== undefined);
  }
  forget(uid: string): void {
    this.#entries.delete(uid);
  }
  /** Returns the allocated and last applied resources of all pods, in spec format. */
  all(): { readonly granted: ReadonlyMap<string, PodAmounts>; readonly actuated: ReadonlyMap<string, PodAmounts> } {
    const records = [...this.#entries].map(([uid, { record }]) => [uid, record] as const);
    return {
      granted: new Map(records.map(([uid, { granted }]) => [uid, granted])),
      actuated: new Map(records.map(([uid, record]) => [uid, actuatedOf(record)])),
    };
  }

  /** Reports whether the pod has a pending resize, or one that has just been reverted. */
  isWaiting(pod: Pod): boolean {
    const entry = this.#entries.get(podUid(pod));
    return (
      entry !== undefined &&
      (entry.conditions.pending !== undefined || !sameAmounts(entry.record.granted, podAmountsOf(pod)))
    );
  }

  /** Reports whether the pod's resize is deferred until other pods release resources. */
  isDeferred(pod: Pod): boolean {
    return this.#entries.get(podUid(pod))?.conditions.pending?.reason === 'Deferred';
  }

  /**
   * Decides all pending resizes, in order of priority. `pods`: all pods that use resources of this node. Returns the
   * uids of changed pods.
   */
  decideResizes(pods: readonly Pod[]): readonly string[] {
    const requests = pods
      .filter((pod) => this.isWaiting(pod))
      .map(
        (wanted): ResizeRequest => ({
          wanted,
          granted: this.granted(wanted),
          waitingSince: this.#entries.get(podUid(wanted))?.conditions.pending?.lastTransitionTime,
        }),
      );
    return requests
      .sort(byResizePriority)
      .filter((request) => this.#decideResize(request, pods))
      .map(({ wanted }) => podUid(wanted));
  }

  #decideResize({ wanted, granted, waitingSince }: ResizeRequest, pods: readonly Pod[]): boolean {
    const entry = this.#entries.get(podUid(wanted)) as Entry;
    const { pending, ...others } = entry.conditions;
    if (wanted === granted) {
      entry.conditions = others;
      return pending !== undefined;
    }
    const rejection = checkResize(
      { wanted, granted, waitingSince },
      pods.filter((pod) => podUid(pod) !== podUid(wanted)).map((pod) => this.granted(pod)),
      this.#deps.allocatable,
      this.#deps.resizeRules,
    );
    const generation = wanted.metadata.generation ?? 0;
    if (rejection !== undefined) {
      const known = pending?.reason === rejection.reason && pending.observedGeneration === generation;
      if (known && pending.message === rejection.message) return false;
      entry.conditions = {
        ...others,
        pending: this.#condition(
          'PodResizePending',
          generation,
          rejection,
          pending?.reason === rejection.reason ? pending.lastTransitionTime : undefined,
        ),
      };
      if (!known)
        this.#deps.events.pod(
          wanted,
          'Warning',
          `Resize${rejection.reason}`,
          resizeMessage(`Pod resize ${rejection.reason}`, wanted, generation, rejection.message),
        );
      return true;
    }
    entry.record = { ...entry.record, granted: podAmountsOf(wanted) };
    entry.unsaved = true;
    entry.conditions = { inProgress: this.#condition('PodResizeInProgress', generation) };
    this.#deps.events.pod(wanted, 'Normal', 'ResizeStarted', resizeMessage('Pod resize started', wanted, generation));
    return true;
  }

  #condition(
    type: string,
    observedGeneration: number,
    why: { readonly reason?: string; readonly message?: string } = {},
    since?: string,
  ): PodCondition {
    const now = formatTime(this.#deps.clock.nowMs());
    return { type, observedGeneration, status: 'True', lastProbeTime: now, lastTransitionTime: since ?? now, ...why };
  }

  /** Compares the running containers with the allocation and reports a finished resize. */
  observe(pod: Pod, state: PodRuntimeState): void {
    const entry = this.#entries.get(podUid(pod));
    if (entry === undefined) return;
    const granted = this.granted(pod);
    const { held } = entry.record;
    const { inProgress, ...others } = entry.conditions;
    const running = containerResizes(granted, state, held);
    const isResizing = running.length > 0 || resizedVolumes(held, entry.record.granted).length > 0;
    if (isResizing || !sameResources(held.pod, granted.spec.resources)) {
      if (inProgress === undefined && (isResizing || held.pod !== undefined))
        entry.conditions = {
          ...others,
          inProgress: this.#condition('PodResizeInProgress', pod.metadata.generation ?? 0),
        };
    } else if (inProgress !== undefined) {
      entry.conditions = others;
      const generation = inProgress.observedGeneration ?? 0;
      this.#deps.events.pod(
        pod,
        'Normal',
        'ResizeCompleted',
        resizeMessage('Pod resize completed', granted, generation),
      );
    }
  }

  /** Reports that a resize failed; it will be retried. */
  failed(pod: Pod, message: string): void {
    const entry = this.#entries.get(podUid(pod));
    if (entry === undefined) return;
    const { inProgress } = entry.conditions;
    if (inProgress?.message === message) return;
    const generation = inProgress?.observedGeneration ?? pod.metadata.generation ?? 0;
    entry.conditions = {
      ...entry.conditions,
      inProgress: this.#condition(
        'PodResizeInProgress',
        generation,
        { reason: 'Error', message },
        inProgress?.lastTransitionTime,
      ),
    };
    this.#deps.events.pod(
      pod,
      'Warning',
      'ResizeError',
      resizeMessage('Pod resize error', this.granted(pod), generation, message),
    );
  }

  /** Records the current resources of a container. */
  async holdContainer(uid: string, name: string, resources: ResourceRequirements): Promise<void> {
    await this.#hold(uid, (held) => ({ ...held, containers: { ...held.containers, [name]: resources } }));
  }
  /** Records the current resources of the pod's cgroup. */
  async holdPod(uid: string, resources: ResourceRequirements | undefined): Promise<void> {
    if (!sameResources(this.held(uid).pod, resources))
      await this.#hold(uid, ({ pod: _, ...others }) => ({
        ...others,
        ...(resources === undefined ? {} : { pod: resources }),
      }));
  }
  /** Records the current size limit of a volume in memory. */
  async holdVolume(uid: string, name: string, sizeLimit: string): Promise<void> {
    await this.#hold(uid, (held) => ({ ...held, volumes: { ...held.volumes, [name]: sizeLimit } }));
  }

  async #hold(uid: string, change: (held: PodAmounts) => PodAmounts): Promise<void> {
    const entry = this.#entries.get(uid);
    if (entry === undefined) return;
    const held = change(entry.record.held);
    entry.unsaved ||= !sameJson(held, entry.record.held);
    entry.record = { ...entry.record, held };
    await this.save(uid);
  }

  /**
   * Writes the record to disk. Must be called before the allocation is applied. Each pod is processed by one worker at
   * a time, so writes never overlap.
   */
  async save(uid: string): Promise<void> {
    const entry = this.#entries.get(uid);
    if (entry?.unsaved !== true) return;
    entry.unsaved = false;
    // After a restart, `grant` derives the same record from the spec.
    if (hasNoAmounts(entry.record.granted)) return;
    const file = path.join(this.#deps.podDir(uid), recordFile);
    try {
      await mkdir(path.dirname(file), { recursive: true, mode: 0o750 });
      await writeStateFile(file, entry.record);
    } catch (err) {
      entry.unsaved = true;
      throw err;
    }
  }
}

/** Applied resources contain effective limits. Where they equal the allocation, its original strings are returned. */
function actuatedOf({ granted, held }: PodRecord): PodAmounts {
  const containers = Object.entries(held.containers).map(([name, applied]) => {
    const own = granted.containers[name];
    return [name, sameResources(applied, requirementsOf(containerAmounts(own, granted.pod))) ? (own ?? {}) : applied];
  });
  return { ...held, containers: Object.fromEntries(containers) as PodAmounts['containers'] };
}
