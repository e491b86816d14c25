import type { ApiObject } from '../../client/resource.ts';
import type { Event } from '../../generated/types/core-v1.ts';
import type { Objects, ClusterState } from '../../recording/history/cluster-state.ts';
import { objectsOf } from './model.ts';

type StoredEvent = Event & ApiObject;

const timeOf = ({ lastTimestamp, eventTime, series, metadata }: StoredEvent): string =>
  series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? '';

/** Many causes ask for the events of many objects, and from one moment to the next there is seldom a new one. */
const known = new WeakMap<Objects, ReadonlyMap<string, readonly StoredEvent[]>>();

function byObject(cluster: ClusterState): ReadonlyMap<string, readonly StoredEvent[]> {
  const before = known.get(cluster.of('events'));
  if (before !== undefined) return before;
  const events = new Map<string, StoredEvent[]>();
  for (const [, event] of objectsOf<Event>(cluster, 'events')) {
    // Most events say that all went well. Of a volume claim they say what it waits for.
    if (event.type === 'Normal' && event.involvedObject?.kind !== 'PersistentVolumeClaim') continue;
    const { kind = '', namespace = '', name = '' } = event.involvedObject ?? {};
    const key = `${kind}/${namespace}/${name}`;
    const own = events.get(key);
    if (own === undefined) events.set(key, [event]);
    else own.push(event);
  }
  known.set(cluster.of('events'), events);
  return events;
}

/** What went wrong with an object, in the words of whoever noticed, the latest first. Events live for an hour, and not everybody may see them. */
export function eventsAbout(
  cluster: ClusterState,
  { kind, metadata }: Pick<ApiObject, 'kind' | 'metadata'>,
): readonly StoredEvent[] {
  const events = byObject(cluster).get(`${kind}/${metadata.namespace ?? ''}/${metadata.name ?? ''}`) ?? [];
  return [...events].sort((a, b) => timeOf(b).localeCompare(timeOf(a)));
}
