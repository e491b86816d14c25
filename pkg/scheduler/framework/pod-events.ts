import { formatMicroTime } from '../../api/meta/time.ts';
import { checkQualifiedName } from '../../api/names.ts';
import { sleep } from '../../base/clock.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { ClientError, readOrUndefined } from '../../client/client-error.ts';
import { EventQueue } from '../../client/event-queue.ts';
import { recordersOf, referenceTo, type EventRecorder } from '../../client/event-recorder.ts';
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

/** Events that are remembered to extend their series; the least recent are forgotten first. */
const rememberedMax = 4096;
/** Pods are bound concurrently, so a single writer would fall behind. */
const writersMax = 16;
const noteMax = 1024;
const controllerMax = 63;
const instanceMax = 128;
/** The interval between updates of a long series. */
const refreshMs = 1_800_000;
/** A series ends when its event has not repeated for this long. */
const finishMs = 360_000;

interface Series {
  /** The first event. */
  readonly event: Event;
  count: number;
  observedAtMs: number;
  /** The count and the time of the last write that was queued. */
  queued: { readonly count: number; readonly atMs: number };
  /** Whether an earlier attempt may have created the event. */
  mayExist: boolean;
}

/**
 * Writes the scheduler's events in the events.k8s.io/v1 format: with one timestamp instead of a first and a last one,
 * and as a series if an event repeats for the same version of the pod. A series is written when it starts, every 30
 * minutes, and when it ends. `record` never waits and never fails. See `EventQueue` for retries. If that API is
 * turned off, the events go to the core API.
 */
export class PodEvents {
  readonly #client: ApiClient;
  readonly #hostname: string;
  readonly #deps: ClientDependencies;
  readonly #series = new UntilRollback(() => new Map<string, Series>());
  readonly #queue: EventQueue;
  readonly #coreRecorder: (component: string) => EventRecorder;
  #isFinishing = false;
  constructor(client: ApiClient, hostname: string, deps: ClientDependencies) {
    this.#client = client;
    this.#hostname = hostname;
    this.#deps = deps;
    this.#queue = new EventQueue(client, deps, writersMax);
    this.#coreRecorder = recordersOf(client, deps);
  }

  record(pod: Pod, event: PodEvent): void {
    const { uid, resourceVersion } = pod.metadata;
    const { type, action, reason, related } = event;
    const key = JSON.stringify([type, action, reason, uid, resourceVersion, related?.metadata.uid]);
    const nowMs = this.#deps.clock.nowMs();
    const series = this.#series.value.get(key) ?? {
      event: this.#eventOf(pod, event),
      count: 0,
      observedAtMs: nowMs,
      queued: { count: 0, atMs: nowMs },
      mayExist: false,
    };
    series.count++;
    series.observedAtMs = nowMs;
    this.#series.value.delete(key);
    this.#series.value.set(key, series);
    if (this.#series.value.size > rememberedMax) this.#finish(this.#series.value.keys().next().value as string);
    if (series.count <= 2 || nowMs - series.queued.atMs >= refreshMs) this.#enqueue(series);
    else this.#finishLater();
  }

  /** Resolves when all recorded events are written or dropped. */
  flush(): Promise<void> {
    return this.#queue.flush();
  }

  /** Polls only while a series has repetitions that are not written. */
  #finishLater(): void {
    if (this.#isFinishing) return;
    this.#isFinishing = true;
    const { clock } = this.#deps;
    const finishIdle = (): void => {
      this.#isFinishing = false;
      for (const [key, { count, queued, observedAtMs }] of this.#series.value)
        if (clock.nowMs() - observedAtMs >= finishMs) this.#finish(key);
        else if (count > queued.count) this.#finishLater();
    };
    sleep(clock, finishMs, { signal: this.#client.closed }).then(finishIdle, () => undefined);
  }

  #finish(key: string): void {
    const series = this.#series.value.get(key);
    this.#series.value.delete(key);
    if (series !== undefined && series.count > series.queued.count) this.#enqueue(series);
  }

  #enqueue(series: Series): void {
    series.queued = { count: series.count, atMs: this.#deps.clock.nowMs() };
    const { type, reason = '', regarding } = series.event;
    const write = (): Promise<void> => this.#write(series);
    this.#queue.add({ type: type as PodEvent['type'], reason, object: regarding?.name ?? '', write });
  }

  async #write(series: Series): Promise<void> {
    const { event, count, observedAtMs, mayExist } = series;
    const body = count < 2 ? {} : { series: { count, lastObservedTime: formatMicroTime(observedAtMs) } };
    const { namespace, name = '' } = event.metadata;
    series.mayExist = true;
    const update = (): Promise<Event> =>
      this.#client.patch(seriesEvents, { namespace, name }, { type: 'strategic', body });
    if (mayExist && (await readOrUndefined(update())) !== undefined) return;
    try {
      await this.#client.create(seriesEvents, { ...event, ...body });
    } catch (err) {
      if (!isUnservedApi(err)) throw err;
      await this.#writeCoreEvent(event);
    }
  }

  async #writeCoreEvent({
    regarding = {},
    reportingController = '',
    type,
    reason = '',
    note = '',
  }: Event): Promise<void> {
    const recorder = this.#coreRecorder(reportingController);
    recorder.record(regarding, { type: type as PodEvent['type'], reason, message: note });
    await recorder.flush();
  }

  #eventOf(pod: Pod, event: PodEvent): Event {
    const { namespace = 'default', name = '' } = pod.metadata;
    const controller = reporterName(schedulerOf(event.related ?? pod));
    return {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      metadata: { namespace, name: this.#queue.nameFor(name) },
      eventTime: formatMicroTime(this.#deps.clock.nowMs()),
      reportingController: controller,
      reportingInstance: `${controller}-${this.#hostname}`.slice(0, instanceMax),
      action: event.action,
      reason: event.reason,
      regarding: referenceTo(pod),
      ...(event.related === undefined ? {} : { related: referenceTo(event.related) }),
      note: shortened(event.note),
      type: event.type,
    };
  }
}

/** The error for a missing namespace names it. */
function isUnservedApi(err: unknown): boolean {
  return err instanceof ClientError && err.code === 'notFound' && err.details?.name === undefined;
}

/** A reporter must be a qualified name, but the name of a profile can be any text. */
function reporterName(profile: string): string {
  if (checkQualifiedName(profile).length === 0) return profile;
  const name = profile.replace(/[^\w.-]/g, '-').slice(0, controllerMax);
  return /[a-z\d](.*[a-z\d])?/i.exec(name)?.[0] ?? 'scheduler';
}

function shortened(note: string): string {
  const bytes = Buffer.from(note);
  // Drop a partial character left by truncation.
  return bytes.length <= noteMax ? note : `${bytes.toString('utf8', 0, noteMax - 4).replace(/\uFFFD$/, '')} ...`;
}
