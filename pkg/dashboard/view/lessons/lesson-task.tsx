import { useEffect, useRef } from 'preact/hooks';
import { withNode } from '../../lessons/lesson.ts';
import { lessonsOn } from '../../lessons/lessons.ts';
import type { Text } from '../../model/language.ts';
import { CloseButton } from '../close-button.tsx';
import type { Page } from '../store.ts';
import type { Attempt } from './attempt.ts';
import { lessonText } from './lesson-text.tsx';
import { lessonWords } from './lesson-labels.ts';

interface Part {
  readonly page: Page;
  readonly attempt: Attempt;
}

function OnMachine({ page, name, script }: { readonly page: Page; readonly name: string; readonly script: string }) {
  return (
    <div class="on-machine">
      <small>{lessonText(page.say(lessonWords.onMachine).replace('{name}', name))}</small>
      <pre tabIndex={0}>{script}</pre>
    </div>
  );
}

function Hints({ page, attempt }: Part) {
  const { lesson, hints, begun } = attempt;
  const more = (): void => {
    attempt.hints += 1;
    page.changed();
  };
  return (
    <>
      <ol class="hints" aria-live="polite">
        {lesson.hints.slice(0, hints).map((hint) => (
          <li key={hint.en}>{lessonText(withNode(page.say(hint), begun?.node ?? '…'))}</li>
        ))}
      </ol>
      {hints < lesson.hints.length && !attempt.isSolved && (
        <button class="plain" onClick={more}>
          {page.say(hints === 0 ? lessonWords.hint : lessonWords.nextHint)}
        </button>
      )}
    </>
  );
}

/** The sentence worth keeping, and the way on. */
function Solved({ page, attempt }: Part) {
  const lessons = lessonsOn(page.moment().model);
  const next = lessons[lessons.indexOf(attempt.lesson) + 1];
  return (
    <div class="won">
      <b>{page.say(lessonWords.solved)}</b>
      <p>{lessonText(page.say(attempt.lesson.after))}</p>
      {next && (
        <button class="primary" onClick={() => page.choose({ lesson: next.id })}>
          {page.say(lessonWords.next)} {page.say(next.title)}
        </button>
      )}
    </div>
  );
}

/** Somebody's own work stands in the lesson's namespace. */
function Question({ page, attempt, work }: Part & { readonly work: readonly string[] }) {
  const list = work.map((name) => `\`${name}\``).join(', ');
  const question: Text = {
    en: `This also removes what you made or changed: ${list}.`,
    ko: `직접 만들거나 바꾼 것도 지워집니다: ${list}.`,
  };
  const keep = useRef<HTMLButtonElement>(null);
  useEffect(() => keep.current?.focus(), []);
  const again = (): void => {
    if (attempt.state.kind === 'asked') void attempt[attempt.state.then]();
  };
  return (
    <div class="asks" role="alert">
      <p>{lessonText(page.say(question))}</p>
      <button class="primary" onClick={again}>
        {page.say(lessonWords.remove)}
      </button>
      <button ref={keep} class="plain" onClick={() => attempt.keep()}>
        {page.say(lessonWords.keep)}
      </button>
    </div>
  );
}

function Doors({ page, attempt }: Part) {
  const { kind } = attempt.state;
  if (attempt.state.kind === 'asked') return <Question page={page} attempt={attempt} work={attempt.state.work} />;
  if (kind === 'beginning' || kind === 'leaving') return <p role="status">{page.say(lessonWords[kind])}</p>;
  // What one types next belongs into the terminal.
  const begin = (): void =>
    void attempt.begin().then(() => {
      if (attempt.state.kind === 'begun') page.choose({ view: 'stage', terminal: true, typed: '' });
    });
  if (kind !== 'begun')
    return (
      <button class="primary" disabled={kind === 'unknown'} onClick={begin}>
        {page.say(lessonWords.begin)}
      </button>
    );
  return (
    <div class="try">
      <button class="plain" onClick={begin}>
        {page.say(lessonWords.beginAnew)}
      </button>
      <button class="plain" onClick={() => void attempt.leave()}>
        {page.say(lessonWords.leave)}
      </button>
    </div>
  );
}

/** One lesson: its task, its hints, and what is worth keeping once the task is done. */
export function LessonTask({ page, attempt }: Part) {
  const { lesson, begun, isSolved, problem } = attempt;
  const lessons = lessonsOn(page.moment().model);
  const namespace = begun?.namespace ?? 'default';
  // The terminal works where the lesson takes place.
  useEffect(() => {
    page.choose({ namespace });
    return () => page.choose({ namespace: 'default' });
  }, [namespace]);
  useEffect(() => attempt.check());
  const heading = useRef<HTMLHeadingElement>(null);
  // A button that has done its work goes, and would take the focus with it.
  useEffect(() => {
    if (document.activeElement === document.body) heading.current?.focus();
  }, [attempt.state.kind, attempt.hints]);
  return (
    <section class="lesson">
      <div class="no">
        <button class="plain" onClick={() => page.choose({ lesson: '' })}>
          {page.say(lessonWords.all)}
        </button>
        {lessons.indexOf(lesson) + 1} / {lessons.length}
        <CloseButton page={page} close={() => page.choose({ lesson: undefined })} />
      </div>
      <h2 ref={heading} tabIndex={-1}>
        {page.say(lesson.title)}
      </h2>
      <p class="task">{lessonText(withNode(page.say(lesson.task), begun?.node ?? '…'))}</p>
      {begun && lesson.onMachine && <OnMachine page={page} {...lesson.onMachine} />}
      {!begun && lesson.node && <small>{page.say(lessonWords.changesNode)}</small>}
      {begun && <Hints page={page} attempt={attempt} />}
      <div aria-live="polite">{isSolved && <Solved page={page} attempt={attempt} />}</div>
      {begun && !isSolved && <small>{page.say(page.moment().isNow ? lessonWords.watching : lessonWords.past)}</small>}
      {begun && !isSolved && page.source.tools === undefined && (
        <small>{lessonText(page.say(lessonWords.ownTerminal).replace('{namespace}', namespace))}</small>
      )}
      {problem && <p role="alert">{lessonText(page.say(problem))}</p>}
      <Doors page={page} attempt={attempt} />
    </section>
  );
}
