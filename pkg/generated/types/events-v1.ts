// Generated from proto/. Do not edit.
import type { EventSource, ObjectReference } from './core-v1.ts';
import type { ListMeta, MicroTime, ObjectMeta, Time } from './meta-v1.ts';

/** Report of something that happened to an object. Events expire after an hour. */
export type Event = {
  readonly apiVersion: 'events.k8s.io/v1';
  readonly kind: 'Event';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly eventTime: MicroTime;
  readonly series?: EventSeries | undefined;
  readonly reportingController?: string | undefined;
  readonly reportingInstance?: string | undefined;
  readonly action?: string | undefined;
  readonly reason?: string | undefined;
  /** Object that the event is about. */
  readonly regarding?: ObjectReference | undefined;
  readonly related?: ObjectReference | undefined;
  /** Description of the event in a readable sentence. */
  readonly note?: string | undefined;
  readonly type?: string | undefined;
  readonly deprecatedSource?: EventSource | undefined;
  readonly deprecatedFirstTimestamp?: Time | undefined;
  readonly deprecatedLastTimestamp?: Time | undefined;
  readonly deprecatedCount?: number | undefined;
};

/** A list of Event objects. */
export type EventList = {
  readonly apiVersion: 'events.k8s.io/v1';
  readonly kind: 'EventList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Event[];
};

export type EventSeries = {
  readonly count: number;
  readonly lastObservedTime: MicroTime;
};
