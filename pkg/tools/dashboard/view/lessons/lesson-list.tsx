import { topicNames } from '../../lessons/lesson.ts';
import { lessonsOn, topics } from '../../lessons/lessons.ts';
import { CloseButton } from '../close-button.tsx';
import type { Store } from '../store.ts';
import { labels } from '../labels.ts';
import { lessonText } from './lesson-text.tsx';
import { lessonLabels } from './lesson-labels.ts';
import type { SolvedLessons } from './solved-lessons.ts';

/** Lists the lessons by topic, and marks the solved ones. */
export function LessonList({ store, solved }: { readonly store: Store; readonly solved: SolvedLessons }) {
  const lessons = lessonsOn(store.snapshot().model);
  const count = lessons.filter(({ id }) => solved.has(id)).length;
  return (
    <section class="lesson">
      <h2 tabIndex={-1}>
        {store.t(labels.lessons)}
        <small>
          {count} / {lessons.length}
        </small>
        <CloseButton store={store} close={() => store.update({ lesson: undefined })} />
      </h2>
      {topicNames.map((topic) => (
        <div key={topic}>
          <h3>{store.t(topics[topic])}</h3>
          {lessons.every((lesson) => lesson.topic !== topic) && (
            <small>{lessonText(store.t(lessonLabels.noNodeShells))}</small>
          )}
          <ul>
            {lessons
              .filter((lesson) => lesson.topic === topic)
              .map(({ id, title }) => (
                <li key={id} class={solved.has(id) ? 'solved' : ''}>
                  <button onClick={() => store.update({ lesson: id })}>
                    {store.t(title)}
                    {solved.has(id) && <small>{store.t(lessonLabels.solved)}</small>}
                  </button>
                </li>
              ))}
          </ul>
        </div>
      ))}
    </section>
  );
}
