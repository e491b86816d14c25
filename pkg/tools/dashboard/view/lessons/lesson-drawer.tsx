import { useEffect, useRef } from 'preact/hooks';
import { namespaceOf } from '../../lessons/lesson.ts';
import { lessonsOn } from '../../lessons/lessons.ts';
import type { Store, Source } from '../store.ts';
import { Attempt } from './attempt.ts';
import { LessonList } from './lesson-list.tsx';
import { LessonTask } from './lesson-task.tsx';
import { lessonLabels } from './lesson-labels.ts';
import { lessonKubectl } from './lesson-kubectl.ts';
import { SolvedLessons } from './solved-lessons.ts';

const solved = new SolvedLessons();

/** The attempts on each cluster. They continue while the sidebar is closed. */
const attempts = new WeakMap<Source, Map<string, Attempt>>();

function attemptAt(store: Store, id: string | undefined): Attempt | undefined {
  const { source } = store;
  const lesson =
    id === undefined || id === '' ? undefined : lessonsOn(store.snapshot().model).find((one) => one.id === id);
  if (lesson === undefined || source.transport === undefined) return undefined;
  const own = attempts.get(source) ?? new Map<string, Attempt>();
  attempts.set(source, own);
  const kubectl = lessonKubectl(source.transport, namespaceOf(lesson));
  const attempt = own.get(lesson.id) ?? new Attempt(lesson, store, kubectl, () => solved.add(lesson.id));
  own.set(lesson.id, attempt);
  return attempt;
}

/** Shows the list of lessons, or the selected lesson. */
export function LessonDrawer({ store }: { readonly store: Store }) {
  const attempt = attemptAt(store, store.state.lesson);
  const container = useRef<HTMLDivElement>(null);
  // Move the focus of keyboard and screen reader users to the new heading.
  useEffect(() => container.current?.querySelector('h2')?.focus(), [attempt]);
  return (
    <div ref={container}>
      {store.source.transport === undefined ? (
        <section class="lesson">{store.t(lessonLabels.noCluster)}</section>
      ) : attempt === undefined ? (
        <LessonList store={store} solved={solved} />
      ) : (
        <LessonTask key={attempt.lesson.id} store={store} attempt={attempt} />
      )}
    </div>
  );
}
