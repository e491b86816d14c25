import { useEffect, useRef } from 'preact/hooks';
import { withNode } from '../../lessons/lesson.ts';
import { lessonsOn } from '../../lessons/lessons.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { CloseButton } from '../close-button.tsx';
import type { Store } from '../store.ts';
import type { Attempt } from './attempt.ts';
import { lessonText } from './lesson-text.tsx';
import { lessonWords } from './lesson-labels.ts';

interface Part {
  readonly store: Store;
  readonly attempt: Attempt;
}

function OnMachine({ store, name, script }: { readonly store: Store; readonly name: string; readonly script: string }) {
  return (
    <div class="on-machine">
      <small>{lessonText(store.t(lessonWords.onMachine).replace('{name}', name))}</small>
      <pre tabIndex={0}>{script}</pre>
    </div>
  );
}

function Hints({ store, attempt }: Part) {
  const { lesson, hints, begun } = attempt;
  const more = (): void => {
    attempt.hints += 1;
    store.redraw();
  };
  return (
    <>
      <ol class="hints" aria-live="polite">
        {lesson.hints.slice(0, hints).map((hint) => (
          <li key={hint.en}>{lessonText(withNode(store.t(hint), begun?.node ?? '…'))}</li>
        ))}
      </ol>
      {hints < lesson.hints.length && !attempt.isSolved && (
        <button class="plain" onClick={more}>
          {store.t(hints === 0 ? lessonWords.hint : lessonWords.nextHint)}
        </button>
      )}
    </>
  );
}

/** The sentence worth keeping, and the way on. */
function Solved({ store, attempt }: Part) {
  const lessons = lessonsOn(store.snapshot().model);
  const next = lessons[lessons.indexOf(attempt.lesson) + 1];
  return (
    <div class="won">
      <b>{store.t(lessonWords.solved)}</b>
      <p>{lessonText(store.t(attempt.lesson.after))}</p>
      {next && (
        <button class="primary" onClick={() => store.update({ lesson: next.id })}>
          {store.t(lessonWords.next)} {store.t(next.title)}
        </button>
      )}
    </div>
  );
}

/** Somebody's own work stands in the lesson's namespace. */
function Question({ store, attempt, work }: Part & { readonly work: readonly string[] }) {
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
      <p>{lessonText(store.t(question))}</p>
      <button class="primary" onClick={again}>
        {store.t(lessonWords.remove)}
      </button>
      <button ref={keep} class="plain" onClick={() => attempt.keep()}>
        {store.t(lessonWords.keep)}
      </button>
    </div>
  );
}

function Doors({ store, attempt }: Part) {
  const { kind } = attempt.state;
  if (attempt.state.kind === 'asked') return <Question store={store} attempt={attempt} work={attempt.state.work} />;
  if (kind === 'beginning' || kind === 'leaving') return <p role="status">{store.t(lessonWords[kind])}</p>;
  // What one types next belongs into the terminal.
  const begin = (): void =>
    void attempt.begin().then(() => {
      if (attempt.state.kind === 'begun') store.update({ view: 'overview', terminal: true, typed: '' });
    });
  if (kind !== 'begun')
    return (
      <button class="primary" disabled={kind === 'unknown'} onClick={begin}>
        {store.t(lessonWords.begin)}
      </button>
    );
  return (
    <div class="try">
      <button class="plain" onClick={begin}>
        {store.t(lessonWords.beginAnew)}
      </button>
      <button class="plain" onClick={() => void attempt.leave()}>
        {store.t(lessonWords.leave)}
      </button>
    </div>
  );
}

/** One lesson: its task, its hints, and what is worth keeping once the task is done. */
export function LessonTask({ store, attempt }: Part) {
  const { lesson, begun, isSolved, problem } = attempt;
  const lessons = lessonsOn(store.snapshot().model);
  const namespace = begun?.namespace ?? 'default';
  // The terminal works where the lesson takes place.
  useEffect(() => {
    store.update({ namespace });
    return () => store.update({ namespace: 'default' });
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
        <button class="plain" onClick={() => store.update({ lesson: '' })}>
          {store.t(lessonWords.all)}
        </button>
        {lessons.indexOf(lesson) + 1} / {lessons.length}
        <CloseButton store={store} close={() => store.update({ lesson: undefined })} />
      </div>
      <h2 ref={heading} tabIndex={-1}>
        {store.t(lesson.title)}
      </h2>
      <p class="task">{lessonText(withNode(store.t(lesson.task), begun?.node ?? '…'))}</p>
      {begun && lesson.onMachine && <OnMachine store={store} {...lesson.onMachine} />}
      {!begun && lesson.node && <small>{store.t(lessonWords.changesNode)}</small>}
      {begun && <Hints store={store} attempt={attempt} />}
      <div aria-live="polite">{isSolved && <Solved store={store} attempt={attempt} />}</div>
      {begun && !isSolved && <small>{store.t(store.snapshot().isNow ? lessonWords.watching : lessonWords.past)}</small>}
      {begun && !isSolved && store.source.tools === undefined && (
        <small>{lessonText(store.t(lessonWords.ownTerminal).replace('{namespace}', namespace))}</small>
      )}
      {problem && <p role="alert">{lessonText(store.t(problem))}</p>}
      <Doors store={store} attempt={attempt} />
    </section>
  );
}
