import { formatTime } from '../api/meta/time.ts';
import type { Event, ObjectReference } from '../generated/types/core-v1.ts';
import type { ApiClient, ClientDependencies } from './api-client.ts';
import { hasCode } from './client-error.ts';
import { EventQueue } from './event-queue.ts';
import type { ApiObject } from './resource.ts';
import { events } from './resources.ts';
import { copyString } from '../base/copy-string.ts';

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

/** Rate limit for events about one object from one source: a burst, then one in five minutes. The rest is dropped. */
const spamBurst = 25;
const spamRefillMs = 300_000;
/** Events whose count is remembered. The oldest are forgotten first and their count restarts. */
const rememberedMax = 4096;
const messageMax = 1024;
/** Events that differ only in their message are combined once there are this many. */
const similarMax = 10;
const similarWindowMs = 600_000;

interface Remembered {
  /** Undefined until the event is written for the first time. */
  name: string | undefined;
  /** Counts all recorded events, including those dropped by the rate limit. */
  count: number;
  written: number;
  /** The text of the last event that was not dropped. */
  text: EventText;
  readonly firstTimestamp: string;
}

interface Combined {
  /** Events with the same id are written as one event with a count. */
  readonly id: string;
  readonly text: EventText;
}

/**
 * Writes core/v1 Events in the background: `record` never waits and never fails. A repeated event increases the count
 * of the first one. Many events that differ only in their message are combined. An object that produces too many events
 * is rate-limited: the next event that is written carries the whole count. Undelivered events are lost when the process
 * ends.
 */
export class EventRecorder {
  readonly #client: ApiClient;
  readonly #source: EventSourceName;
  readonly #deps: ClientDependencies;
  readonly #remembered = new Map<string, Remembered>();
  readonly #budgets = new Map<string, { tokens: number; atMs: number }>();
  readonly #similar = new Map<string, { messages: Set<string>; atMs: number }>();
  readonly #queue: EventQueue;
  constructor(client: ApiClient, source: EventSourceName, deps: ClientDependencies) {
    this.#client = client;
    this.#source = source;
    this.#deps = deps;
    this.#queue = new EventQueue(deps);
  }

  /** `regarding` is an object, or a reference to one (with a fieldPath, for a container). */
  record(regarding: ApiObject | ObjectReference, given: EventText): void {
    // Messages are cached, and some include container output.
    const text =
      given.message.length > messageMax ? { ...given, message: copyString(given.message.slice(0, messageMax)) } : given;
    const reference = 'metadata' in regarding ? referenceTo(regarding) : regarding;
    const target = `${reference.kind}/${reference.namespace ?? ''}/${reference.name ?? ''}/${reference.uid ?? ''}`;
    const combined = this.#combine(target, reference, text);
    const remembered = this.#count(combined.id, combined.text);
    if (!this.#spend(target)) return;
    remembered.text = combined.text;
    this.#queue.add(combined.text.reason, () => this.#write(reference, remembered));
  }

  #count(id: string, text: EventText): Remembered {
    const known = this.#remembered.get(id) ?? {
      name: undefined,
      count: 0,
      written: 0,
      text,
      firstTimestamp: formatTime(this.#deps.clock.nowMs()),
    };
    known.count++;
    this.#remembered.set(id, known);
    trim(this.#remembered);
    return known;
  }

  /** Resolves when all recorded events are written or dropped. */
  flush(): Promise<void> {
    return this.#queue.flush();
  }

  async #write(reference: ObjectReference, remembered: Remembered): Promise<void> {
    const { count, name, text, firstTimestamp } = remembered;
    // The previous write may have included this event's count.
    if (remembered.written === count) return;
    const now = formatTime(this.#deps.clock.nowMs());
    const namespace = (reference.namespace ?? '') === '' ? 'default' : (reference.namespace as string);
    if (name !== undefined) {
      try {
        await this.#client.patch(
          events,
          { namespace, name },
          { type: 'merge', body: { count, lastTimestamp: now, message: text.message.slice(0, messageMax) } },
        );
        remembered.written = count;
        return;
      } catch (err) {
        if (!hasCode(err, 'notFound')) throw err;
      }
    }
    const created = await this.#client.create(
      events,
      this.#eventOf(reference, text, { namespace, count, firstTimestamp, lastTimestamp: now }),
    );
    remembered.name = created.metadata.name;
    remembered.written = count;
  }

  #eventOf(
    reference: ObjectReference,
    text: EventText,
    { namespace, ...times }: Pick<Event, 'count' | 'firstTimestamp' | 'lastTimestamp'> & { readonly namespace: string },
  ): Event {
    return {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: {
        namespace,
        name: this.#queue.nameFor(reference.name ?? ''),
        ...(text.annotations === undefined ? {} : { annotations: text.annotations }),
      },
      involvedObject: reference,
      reason: text.reason,
      message: text.message.slice(0, messageMax),
      source: this.#source,
      ...times,
      type: text.type,
      reportingComponent: this.#source.component,
      reportingInstance: this.#source.host ?? '',
      ...(text.action === undefined ? {} : { action: text.action }),
    } as Event;
  }

  #spend(target: string): boolean {
    const nowMs = this.#deps.clock.monotonicMs();
    const budget = this.#budgets.get(target) ?? { tokens: spamBurst, atMs: nowMs };
    const tokens = Math.min(spamBurst, budget.tokens + (nowMs - budget.atMs) / spamRefillMs);
    this.#budgets.set(target, { tokens: tokens >= 1 ? tokens - 1 : tokens, atMs: nowMs });
    trim(this.#budgets);
    return tokens >= 1;
  }

  #combine(target: string, reference: ObjectReference, text: EventText): Combined {
    const group = JSON.stringify([target, reference.fieldPath, text.type, text.reason]);
    const nowMs = this.#deps.clock.monotonicMs();
    const known = this.#similar.get(group);
    const current =
      known === undefined || nowMs - known.atMs > similarWindowMs
        ? { messages: new Set<string>(), atMs: nowMs }
        : known;
    this.#similar.set(group, current);
    trim(this.#similar);
    current.atMs = nowMs;
    current.messages.add(text.message);
    if (current.messages.size < similarMax) return { id: `${group}${text.message}`, text };
    // Remove one, so that the next new message is combined too.
    current.messages.delete(text.message);
    return { id: group, text: { ...text, message: `(combined from similar events): ${text.message}` } };
  }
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

function trim(map: Map<string, unknown>): void {
  for (const key of map.keys()) {
    if (map.size <= rememberedMax) return;
    map.delete(key);
  }
}
