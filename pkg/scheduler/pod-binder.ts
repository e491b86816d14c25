import { errorMessage } from '../base/errors.ts';
import type { ApiClient, ClientDependencies } from '../client/api-client.ts';
import { keyOf } from '../client/resource.ts';
import { pods as podResource } from '../client/resources.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { StepTimer } from './instruments.ts';
import type { VolumePlan } from './plugins/volume-binding.ts';
import { withRetries } from './with-retries.ts';
import type { ClaimPlan, DeviceClaims } from './framework/device-claims.ts';
import type { PodEvents } from './framework/pod-events.ts';
import { schedulerOf } from './framework/profile.ts';
import type { VolumeBinder } from './volume-binder.ts';

/**
 * The maximum number of concurrent requests. Otherwise a slow API server would receive all pods at once, each scheduled
 * from an outdated cache.
 */
const requestsMax = 50;

export interface Placement {
  readonly pod: Pod;
  readonly nodeName: string;
  readonly volumes: VolumePlan;
  readonly claims: ClaimPlan;
  /** Pending writes for the pod. A PodScheduled=False update must not arrive after the binding. */
  readonly after?: Promise<void> | undefined;
  /** Runs before volumes or devices are bound, which may take long. It must not reject. */
  readonly announce?: (() => Promise<void>) | undefined;
  /** The previous attempt ended with an error. The queue's back-off then replaces the quick retries. */
  readonly hasFailed?: boolean;
  /** The timeout for binding volumes. Defaults to ten minutes. */
  readonly volumesMaxMs?: number | undefined;
}

export interface PodBinderDependencies extends ClientDependencies {
  readonly client: ApiClient;
  readonly volumes: VolumeBinder;
  readonly claims: Pick<DeviceClaims, 'bind'>;
  readonly events: Pick<PodEvents, 'record'>;
}

/**
 * Binds pods concurrently with the next scheduling cycles. Volumes and devices are bound first, because the kubelet
 * expects them.
 */
export class PodBinder {
  readonly #deps: PodBinderDependencies;
  readonly #running = new Set<Promise<void>>();
  #requests = 0;
  #wake: (() => void) | undefined;
  constructor(deps: PodBinderDependencies) {
    this.#deps = deps;
  }

  /** Calls `ended` with the cause if the pod must be scheduled again, and without one if it is bound. */
  start(placement: Placement, ended: (cause: string | undefined) => void, signal: AbortSignal): void {
    const running = this.#place(placement, signal)
      .then((cause) => {
        if (cause !== undefined || !signal.aborted) ended(cause);
      })
      .finally(() => this.#running.delete(running));
    this.#running.add(running);
  }

  /** Resolves when another pod may be bound. Pods that wait for their volumes or devices do not count. */
  async room(): Promise<void> {
    while (this.#requests >= requestsMax)
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
  }

  /** Resolves when all bindings have finished. */
  async idle(): Promise<void> {
    await Promise.allSettled(this.#running);
  }

  /** Returns why the pod could not be bound, or undefined if it was, or if the signal aborted. */
  async #place(
    { pod, nodeName, volumes, claims, after, announce, hasFailed = false, volumesMaxMs }: Placement,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const steps = new StepTimer(schedulerOf(pod), this.#deps.clock);
    const waitsFor = volumes.volumes.length + volumes.claims.length + claims.writes.length + claims.awaited.length;
    if (waitsFor > 0 || claims.extraResources !== undefined) {
      await announce?.();
      let step = 'PreBind plugin "VolumeBinding": binding volumes';
      try {
        await this.#deps.volumes.bind(pod, volumes, signal, volumesMaxMs);
        step = 'PreBind plugin "DynamicResources"';
        await this.#deps.claims.bind(pod, nodeName, claims, signal);
      } catch (err) {
        if (signal.aborted) return undefined;
        steps.ended('PreBind', 'Error');
        return `running ${step}: ${errorMessage(err)}`;
      }
    }
    if (after !== undefined) await after;
    steps.ended('PreBind', 'Success');
    this.#requests++;
    try {
      const cause = await this.#bind(pod, nodeName, hasFailed, signal);
      steps.ended('Bind', cause === undefined ? 'Success' : 'Error');
      return cause;
    } finally {
      this.#requests--;
      this.#wake?.();
    }
  }

  async #bind(pod: Pod, nodeName: string, hasFailed: boolean, signal: AbortSignal): Promise<string | undefined> {
    const { client, events, clock } = this.#deps;
    const { name = '', namespace, uid } = pod.metadata;
    const target = { apiVersion: 'v1', kind: 'Node', name: nodeName };
    const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name, namespace, uid }, target };
    const bind = (): Promise<unknown> =>
      client.createSubresource(podResource, { namespace, name }, 'binding', binding, { signal });
    try {
      await (hasFailed ? bind() : withRetries(clock, bind, { signal }));
    } catch (err) {
      return signal.aborted ? undefined : `running Bind plugin "DefaultBinder": ${errorMessage(err)}`;
    }
    const note = `Successfully assigned ${keyOf(pod)} to ${nodeName}`;
    events.record(pod, { type: 'Normal', reason: 'Scheduled', note, action: 'Binding' });
    return undefined;
  }
}
