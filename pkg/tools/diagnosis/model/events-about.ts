import type { ApiObject } from '../../../client/resource.ts';
import type { Event } from '../../../generated/types/core-v1.ts';
import type { Objects, ClusterState } from '../../history/cluster-state.ts';
import { objectsOf } from './model.ts';

type StoredEvent = Event & ApiObject;

export const lastSeen = ({ lastTimestamp, eventTime, series, metadata }: StoredEvent): string =>
  series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? '';

/** Caches the index of events. Many rules look up events, and the events rarely change between two renders. */
const known = new WeakMap<Objects, ReadonlyMap<string, readonly StoredEvent[]>>();

function byObject(cluster: ClusterState): ReadonlyMap<string, readonly StoredEvent[]> {
  const before = known.get(cluster.of('events'));
  if (before !== undefined) return before;
  const events = new Map<string, StoredEvent[]>();
  for (const [, event] of objectsOf<Event>(cluster, 'events')) {
    // Skip Normal events, except for PersistentVolumeClaims, where they say what binding waits for.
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

/**
 * Returns an object's Warning events, newest first. Events expire after an hour, and the user may be unable to list
 * them.
 */
export function eventsAbout(
  cluster: ClusterState,
  { kind, metadata }: Pick<ApiObject, 'kind' | 'metadata'>,
): readonly StoredEvent[] {
  const events = byObject(cluster).get(`${kind}/${metadata.namespace ?? ''}/${metadata.name ?? ''}`) ?? [];
  // A StatefulSet reuses pod names, so an event may be about an earlier object.
  return events
    .filter(({ involvedObject: { uid = metadata.uid } }) => uid === metadata.uid)
    .sort((a, b) => lastSeen(b).localeCompare(lastSeen(a)));
}
