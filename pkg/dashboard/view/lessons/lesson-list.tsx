import { topicNames } from '../../lessons/lesson.ts';
import { lessonsOn, topics } from '../../lessons/lessons.ts';
import { CloseButton } from '../close-button.tsx';
import type { Page } from '../store.ts';
import { words } from '../labels.ts';
import { lessonText } from './lesson-text.tsx';
import { lessonWords } from './lesson-labels.ts';
import type { SolvedLessons } from './solved-lessons.ts';

/** All lessons by topic, with those that were solved. */
export function LessonList({ page, solved }: { readonly page: Page; readonly solved: SolvedLessons }) {
  const lessons = lessonsOn(page.moment().model);
  const count = lessons.filter(({ id }) => solved.has(id)).length;
  return (
    <section class="lesson">
      <h2 tabIndex={-1}>
        {page.say(words.lessons)}
        <small>
          {count} / {lessons.length}
        </small>
        <CloseButton page={page} close={() => page.choose({ lesson: undefined })} />
      </h2>
      {topicNames.map((topic) => (
        <div key={topic}>
          <h3>{page.say(topics[topic])}</h3>
          {lessons.every((lesson) => lesson.topic !== topic) && (
            <small>{lessonText(page.say(lessonWords.noMachines))}</small>
          )}
          <ul>
            {lessons
              .filter((lesson) => lesson.topic === topic)
              .map(({ id, title }) => (
                <li key={id} class={solved.has(id) ? 'solved' : ''}>
                  <button onClick={() => page.choose({ lesson: id })}>
                    {page.say(title)}
                    {solved.has(id) && <small>{page.say(lessonWords.solved)}</small>}
                  </button>
                </li>
              ))}
          </ul>
        </div>
      ))}
    </section>
  );
}
