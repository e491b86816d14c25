import { ageOf, parseTime } from '../../api/meta/time.ts';
import type { Event } from '../../generated/types/core-v1.ts';
import type { Server } from '../server/server.ts';
import type { Lines } from './lines.ts';
import { itemsOf } from '../server/object.ts';

/** The involved object of events. Without a kind, events are selected by UID. */
export interface EventSubject {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly kind?: string;
  readonly uid: string | undefined;
}

/** Returns undefined if the user may not list events. */
export async function eventsOf(server: Server, subject: EventSubject): Promise<readonly Event[] | undefined> {
  const { name, namespace, kind, uid } = subject;
  const fields = { name, namespace: namespace ?? '', kind, uid };
  const fieldSelector = Object.entries(fields)
    .flatMap(([field, value]) => (value === undefined ? [] : [`involvedObject.${field}=${value}`]))
    .join(',');
  try {
    const list = await server.list({ kind: await server.kind('events'), namespace }, { fieldSelector });
    return itemsOf<Event>(list);
  } catch {
    return undefined;
  }
}

/** Formats an age, with the count for a repeated event: `3s (x4 over 2m)`. */
export function eventAge(
  { eventTime, firstTimestamp, lastTimestamp, series, count = 0 }: Event,
  nowMs: number,
): string {
  const first = ageOf(eventTime ?? firstTimestamp, nowMs);
  if (series !== undefined && series !== null)
    return `${ageOf(series.lastObservedTime, nowMs)} (x${series.count ?? 0} over ${first})`;
  return count > 1 ? `${ageOf(lastTimestamp, nowMs)} (x${count} over ${first})` : first;
}

export function eventLines(lines: Lines, events: readonly Event[], nowMs: number): void {
  if (events.length === 0) {
    lines.add(0, 'Events:', '<none>');
    return;
  }
  const lastSeen = ({ lastTimestamp }: Event): number => parseTime(lastTimestamp) ?? 0;
  lines.add(0, 'Events:');
  lines.add(1, 'Type', 'Reason', 'Age', 'From', 'Message');
  lines.add(1, '----', '------', '----', '----', '-------');
  for (const event of [...events].sort((a, b) => lastSeen(a) - lastSeen(b))) {
    const { type, reason, source, reportingComponent, message = '', involvedObject } = event;
    const from = source?.component === undefined || source.component === '' ? reportingComponent : source.component;
    const field = involvedObject.fieldPath ?? '';
    const reported = `${field === '' ? '' : `${field}: `}${message.trim()}`;
    lines.add(1, type, reason, eventAge(event, nowMs), from, reported);
  }
}
