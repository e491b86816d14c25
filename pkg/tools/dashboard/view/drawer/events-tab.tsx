import { ageOf } from '../../../../api/meta/time.ts';
import type { ApiObject } from '../../../../client/resource.ts';
import type { Event } from '../../../../generated/types/core-v1.ts';
import { partsOf, type ObjectId } from '../../../history/change.ts';
import { lastSeen } from '../../../diagnosis/model/events-about.ts';
import { objectsOf } from '../../../diagnosis/model/model.ts';
import type { Workload } from '../../../diagnosis/model/workloads.ts';
import { matchesUid } from '../../model/event-subject.ts';
import { labels } from '../labels.ts';
import { forbiddenText, gapText } from '../notices.tsx';
import { richText } from '../rich-text.tsx';
import type { Store } from '../store.ts';

const eventsMax = 200;

interface EventsTabProps {
  readonly store: Store;
  readonly id: ObjectId;
  readonly kind: string;
  /** The last known version, or undefined if there is none. */
  readonly object: ApiObject | undefined;
  readonly workload: Workload | undefined;
}

/** The events of an object, of the objects that it owns and of its pods, newest first. */
export function EventsTab({ store, id, kind, object, workload }: EventsTabProps) {
  const { model, time, gap } = store.snapshot();
  const { namespace, name } = partsOf(id);
  const { forbidden, hasEvents, namespace: loaded } = store.source.connection();
  if (gap !== undefined) return <p class="note">{store.t(gapText(gap))}</p>;
  if (!hasEvents) return <p class="note">{store.t(labels.loading)}</p>;
  // The events of cluster-scoped objects are stored in the default namespace.
  const eventNamespace = namespace || 'default';
  if (forbidden.has('events') || (loaded ?? eventNamespace) !== eventNamespace)
    return (
      <p class="note">{richText(store.t(forbiddenText(['events'], forbidden.has('events') ? loaded : undefined)))}</p>
    );
  const subjects = new Map([[`${kind}/${name}`, object]]);
  for (const pod of workload?.pods ?? []) subjects.set(`Pod/${pod.name}`, pod.pod);
  const uid = object?.metadata.uid;
  for (const resource of ['replicasets.apps', 'jobs.batch'])
    for (const child of model.cluster.of(resource).values())
      if (child.metadata.ownerReferences?.some((owner) => owner.uid === uid))
        subjects.set(`${child.kind}/${child.metadata.name}`, child);
  const subjectOf = ({ involvedObject }: Event): string => `${involvedObject?.kind}/${involvedObject?.name}`;
  const isAboutSubject = (event: Event): boolean => {
    const subject = subjects.get(subjectOf(event));
    return subject === undefined ? subjects.has(subjectOf(event)) : matchesUid(event, subject);
  };
  const events = objectsOf<Event>(model.cluster, 'events')
    .map(([, event]) => event)
    .filter((event) => (event.involvedObject?.namespace ?? '') === namespace && isAboutSubject(event))
    .sort(
      (a, b) =>
        lastSeen(b).localeCompare(lastSeen(a)) ||
        Number(b.metadata.resourceVersion) - Number(a.metadata.resourceVersion),
    );
  if (events.length === 0)
    return (
      <p class="note">
        {store.t({
          en: 'No events. Events expire after an hour by default.',
          ko: '이벤트가 없습니다. 이벤트는 기본적으로 한 시간 뒤에 만료됩니다.',
        })}
      </p>
    );
  return (
    <ol class="events">
      {events.slice(0, eventsMax).map((event) => {
        const count = event.series?.count ?? event.count ?? 1;
        const subject = subjectOf(event);
        const details = [
          event.type,
          ageOf(lastSeen(event), time),
          count > 1 && `×${count}`,
          subject !== `${kind}/${name}` && subject,
        ];
        return (
          <li key={event.metadata.name}>
            <b class={event.type === 'Warning' ? 'bad' : undefined}>{event.reason}</b>{' '}
            <small>{details.filter(Boolean).join(' · ')}</small>
            <p>{event.message}</p>
          </li>
        );
      })}
      {events.length > eventsMax && (
        <li class="note">
          {store.t({
            en: `and ${events.length - eventsMax} older`,
            ko: `외 이전 이벤트 ${events.length - eventsMax}건`,
          })}
        </li>
      )}
    </ol>
  );
}
