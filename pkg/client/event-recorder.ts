import { formatTime } from '../api/meta/time.ts';
import { wellFormed } from '../api/text.ts';
import { copyString } from '../base/memory/copy-string.ts';
import { UntilRollback } from '../base/rollbacks.ts';
import type { Event, ObjectReference } from '../generated/types/core-v1.ts';
import type { ApiClient, ClientDependencies } from './api-client.ts';
import { readOrUndefined } from './client-error.ts';
import { countDroppedEvent } from './dropped-events.ts';
import { EventQueue } from './event-queue.ts';
import type { ApiObject, ObjectKey } from './resource.ts';
import { events } from './resources.ts';

export interface EventText {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
  /** Kept for events.k8s.io readers; core/v1 clients do not show it. */
  readonly action?: string;
  /** Machine-readable details. A repeated event keeps the annotations of the first one. */
  readonly annotations?: Readonly<Record<string, string>>;
}

export interface EventSourceName {
  readonly component: string;
  readonly host?: string;
}

/** Rate limit for the events of one type about one object: a burst, then one in five minutes. The rest is dropped. */
const spamBurst = 25;
const spamRefillMs = 300_000;
/** Events whose count is remembered. The least recent are forgotten first and their count restarts. */
const rememberedMax = 4096;
const messageMax = 1024;
/** Events that differ only in their message are combined once there are this many. */
const similarMax = 10;
const similarWindowMs = 600_000;

interface Remembered {
  /** Chosen before the first attempt to write, so that a retry does not create a duplicate. */
  name: string | undefined;
  /** Counts all recorded events, including those dropped by the rate limit. */
  count: number;
  written: number;
  /** The text of the last event that was not dropped. */
  text: EventText;
  readonly firstTimestamp: string;
  lastTimestamp: string;
}

interface Combined {
  /** Events with the same id are written as one event with a count. */
  readonly id: string;
  readonly text: EventText;
}

/**
 * Writes core/v1 Events in the background: `record` never waits and never fails. A repeated event increases the count
 * of the first one. Many events that differ only in their message are combined. An object that produces too many events
 * is rate-limited: the next event that is written carries the whole count. Normal events and Warnings have separate
 * limits. See `EventQueue` for retries.
 */
export class EventRecorder {
  readonly #client: ApiClient;
  readonly #source: EventSourceName;
  readonly #deps: ClientDependencies;
  readonly #remembered = new UntilRollback(() => new Map<string, Remembered>());
  readonly #budgets = new UntilRollback(() => new Map<string, { tokens: number; atMs: number }>());
  readonly #similar = new UntilRollback(() => new Map<string, { messages: Set<string>; atMs: number }>());
  readonly #queue: EventQueue;
  constructor(client: ApiClient, source: EventSourceName, deps: ClientDependencies) {
    this.#client = client;
    this.#source = source;
    this.#deps = deps;
    this.#queue = new EventQueue(client, deps);
  }

  /** `regarding` is an object, or a reference to one (with a fieldPath, for a container). */
  record(regarding: ApiObject | ObjectReference, given: EventText): void {
    // Messages are cached, and some include container output.
    const text = { ...given, message: truncated(given.message) };
    const reference = 'metadata' in regarding ? referenceTo(regarding) : regarding;
    const target = `${reference.kind}/${reference.namespace ?? ''}/${reference.name ?? ''}/${reference.uid ?? ''}`;
    const combined = this.#combine(target, reference, text);
    const remembered = this.#count(combined.id, combined.text);
    if (!this.#spend(`${target}/${text.type}`)) {
      countDroppedEvent('rate_limited');
      return;
    }
    remembered.text = combined.text;
    const { type, reason } = text;
    this.#queue.add({ type, reason, object: reference.name ?? '', write: () => this.#write(reference, remembered) });
  }

  #count(id: string, text: EventText): Remembered {
    const now = formatTime(this.#deps.clock.nowMs());
    const known = this.#remembered.value.get(id) ?? {
      name: undefined,
      count: 0,
      written: 0,
      text,
      firstTimestamp: now,
      lastTimestamp: now,
    };
    known.count++;
    known.lastTimestamp = now;
    remember(this.#remembered.value, id, known);
    return known;
  }

  /** Resolves when all recorded events are written or dropped. */
  flush(): Promise<void> {
    return this.#queue.flush();
  }

  async #write(reference: ObjectReference, remembered: Remembered): Promise<void> {
    const { count, text, firstTimestamp, lastTimestamp } = remembered;
    // The previous write may have included this event's count.
    if (remembered.written === count) return;
    const mayExist = remembered.name !== undefined;
    remembered.name ??= this.#queue.nameFor(reference.name ?? '');
    const namespace = (reference.namespace ?? '') === '' ? 'default' : (reference.namespace as string);
    const key = { namespace, name: remembered.name };
    const body = { count, lastTimestamp, message: text.message };
    const updated = mayExist && (await readOrUndefined(this.#client.patch(events, key, { type: 'merge', body })));
    if (updated === false || updated === undefined)
      await this.#client.create(events, this.#eventOf(reference, text, key, { count, firstTimestamp, lastTimestamp }));
    remembered.written = count;
  }

  #eventOf(
    reference: ObjectReference,
    text: EventText,
    key: ObjectKey,
    times: Pick<Event, 'count' | 'firstTimestamp' | 'lastTimestamp'>,
  ): Event {
    return {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: {
        ...key,
        ...(text.annotations === undefined ? {} : { annotations: text.annotations }),
      },
      involvedObject: reference,
      reason: text.reason,
      message: text.message,
      source: this.#source,
      ...times,
      type: text.type,
      reportingComponent: this.#source.component,
      reportingInstance: this.#source.host ?? '',
      ...(text.action === undefined ? {} : { action: text.action }),
    } as Event;
  }

  #spend(key: string): boolean {
    const nowMs = this.#deps.clock.monotonicMs();
    const budget = this.#budgets.value.get(key) ?? { tokens: spamBurst, atMs: nowMs };
    const tokens = Math.min(spamBurst, budget.tokens + (nowMs - budget.atMs) / spamRefillMs);
    remember(this.#budgets.value, key, { tokens: tokens >= 1 ? tokens - 1 : tokens, atMs: nowMs });
    return tokens >= 1;
  }

  #combine(target: string, reference: ObjectReference, text: EventText): Combined {
    const group = JSON.stringify([target, reference.fieldPath, text.type, text.reason]);
    const nowMs = this.#deps.clock.monotonicMs();
    const known = this.#similar.value.get(group);
    const current =
      known === undefined || nowMs - known.atMs > similarWindowMs
        ? { messages: new Set<string>(), atMs: nowMs }
        : known;
    remember(this.#similar.value, group, current);
    current.atMs = nowMs;
    current.messages.add(text.message);
    if (current.messages.size < similarMax) return { id: `${group}${text.message}`, text };
    // Remove one, so that the next new message is combined too.
    current.messages.delete(text.message);
    return { id: group, text: { ...text, message: truncated(`(combined from similar events): ${text.message}`) } };
  }
}

function truncated(message: string): string {
  return message.length > messageMax ? copyString(wellFormed(message.slice(0, messageMax))) : message;
}

export function referenceTo(object: ApiObject): ObjectReference {
  const { name, namespace, uid, resourceVersion } = object.metadata;
  return {
    kind: object.kind,
    ...(namespace === undefined ? {} : { namespace }),
    name,
    uid,
    apiVersion: object.apiVersion,
    resourceVersion,
  };
}

/** Returns a function that gives each component one recorder, because counts and rate limits belong to the recorder. */
export function recordersOf(client: ApiClient, deps: ClientDependencies): (component: string) => EventRecorder {
  const recorders = new Map<string, EventRecorder>();
  return (component) => {
    const recorder = recorders.get(component) ?? new EventRecorder(client, { component }, deps);
    recorders.set(component, recorder);
    return recorder;
  };
}

/** Stores the entry as the most recent one, and forgets the least recent one if the map is full. */
function remember<T>(map: Map<string, T>, key: string, value: T): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > rememberedMax) map.delete(map.keys().next().value as string);
}
