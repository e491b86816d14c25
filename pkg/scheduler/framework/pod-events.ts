import { formatMicroTime } from '../../api/meta/time.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { hasCode } from '../../client/client-error.ts';
import { EventQueue } from '../../client/event-queue.ts';
import { referenceTo } from '../../client/event-recorder.ts';
import type { Resource } from '../../client/resource.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { Event } from '../../generated/types/events-v1.ts';
import { schedulerOf } from './profile.ts';

export interface PodEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly action: string;
  readonly note: string;
  /** The pod that caused the event. */
  readonly related?: Pod;
}

const seriesEvents: Resource<Event> = {
  group: 'events.k8s.io',
  version: 'v1',
  plural: 'events',
  kind: 'Event',
  namespaced: true,
};

/** Events that are remembered to extend their series; the oldest are forgotten first. */
const rememberedMax = 4096;
const noteMax = 1024;
/** The interval between updates of a long series. */
const refreshMs = 1_800_000;

interface Series {
  readonly namespace: string;
  readonly name: string;
  count: number;
  writtenAtMs: number;
}

/**
 * Writes the scheduler's events in the events.k8s.io/v1 format: with one timestamp instead of a first and a last one,
 * and as a series if an event repeats for the same version of the pod. `record` never waits and never fails;
 * undelivered events are lost when the process ends.
 */
export class PodEvents {
  readonly #client: ApiClient;
  readonly #hostname: string;
  readonly #deps: ClientDependencies;
  readonly #series = new Map<string, Series>();
  readonly #queue: EventQueue;
  constructor(client: ApiClient, hostname: string, deps: ClientDependencies) {
    this.#client = client;
    this.#hostname = hostname;
    this.#deps = deps;
    this.#queue = new EventQueue(deps);
  }

  record(pod: Pod, event: PodEvent): void {
    this.#queue.add(event.reason, () => this.#write(pod, event));
  }

  /** Resolves when all recorded events are written or dropped. */
  flush(): Promise<void> {
    return this.#queue.flush();
  }

  async #write(pod: Pod, event: PodEvent): Promise<void> {
    const key = JSON.stringify([
      event.type,
      event.action,
      event.reason,
      pod.metadata.uid,
      pod.metadata.resourceVersion,
      event.related?.metadata.uid,
    ]);
    const known = this.#series.get(key);
    if (known !== undefined && (await this.#repeat(known))) return;
    const nowMs = this.#deps.clock.nowMs();
    const { namespace = 'default', name = '' } = pod.metadata;
    const controller = schedulerOf(event.related ?? pod);
    const created = await this.#client.create(seriesEvents, {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      metadata: { namespace, name: this.#queue.nameFor(name) },
      eventTime: formatMicroTime(nowMs),
      reportingController: controller,
      reportingInstance: `${controller}-${this.#hostname}`,
      action: event.action,
      reason: event.reason,
      regarding: referenceTo(pod),
      ...(event.related === undefined ? {} : { related: referenceTo(event.related) }),
      note: shortened(event.note),
      type: event.type,
    });
    this.#series.delete(key);
    this.#series.set(key, { namespace, name: created.metadata.name, count: 1, writtenAtMs: nowMs });
    const oldest = this.#series.keys().next();
    if (this.#series.size > rememberedMax && oldest.done !== true) this.#series.delete(oldest.value);
  }

  /** Returns false if the event no longer exists and must be created again. */
  async #repeat(series: Series): Promise<boolean> {
    series.count++;
    const nowMs = this.#deps.clock.nowMs();
    if (series.count > 2 && nowMs - series.writtenAtMs < refreshMs) return true;
    series.writtenAtMs = nowMs;
    try {
      await this.#client.patch(seriesEvents, series, {
        type: 'strategic',
        body: { series: { count: series.count, lastObservedTime: formatMicroTime(nowMs) } },
      });
      return true;
    } catch (err) {
      if (hasCode(err, 'notFound')) return false;
      throw err;
    }
  }
}

function shortened(note: string): string {
  const bytes = Buffer.from(note);
  // Drop a partial character left by truncation.
  return bytes.length <= noteMax ? note : `${bytes.toString('utf8', 0, noteMax - 4).replace(/\uFFFD$/, '')} ...`;
}
