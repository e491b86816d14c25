import { useEffect, useRef } from 'preact/hooks';
import { namespaceOf } from '../../lessons/lesson.ts';
import { lessonsOn } from '../../lessons/lessons.ts';
import type { Store, Source } from '../store.ts';
import { Attempt } from './attempt.ts';
import { LessonList } from './lesson-list.tsx';
import { LessonTask } from './lesson-task.tsx';
import { lessonWords } from './lesson-labels.ts';
import { pageKubectl } from './lesson-kubectl.ts';
import { SolvedLessons } from './solved-lessons.ts';

const solved = new SolvedLessons();

/** What was begun goes on while the drawer is shut. Another cluster has attempts of its own. */
const attempts = new WeakMap<Source, Map<string, Attempt>>();

function attemptAt(store: Store, id: string | undefined): Attempt | undefined {
  const { source } = store;
  const lesson =
    id === undefined || id === '' ? undefined : lessonsOn(store.snapshot().model).find((one) => one.id === id);
  if (lesson === undefined || source.transport === undefined) return undefined;
  const own = attempts.get(source) ?? new Map<string, Attempt>();
  attempts.set(source, own);
  const kubectl = pageKubectl(source.transport, namespaceOf(lesson));
  const attempt = own.get(lesson.id) ?? new Attempt(lesson, store, kubectl, () => solved.add(lesson.id));
  own.set(lesson.id, attempt);
  return attempt;
}

/** The list of lessons, or one of them. */
export function LessonDrawer({ store }: { readonly store: Store }) {
  const attempt = attemptAt(store, store.state.lesson);
  const place = useRef<HTMLDivElement>(null);
  // Whoever reads by ear or types begins at the top of what has opened.
  useEffect(() => place.current?.querySelector('h2')?.focus(), [attempt]);
  return (
    <div ref={place}>
      {store.source.transport === undefined ? (
        <section class="lesson">{store.t(lessonWords.noCluster)}</section>
      ) : attempt === undefined ? (
        <LessonList store={store} solved={solved} />
      ) : (
        <LessonTask key={attempt.lesson.id} store={store} attempt={attempt} />
      )}
    </div>
  );
}
