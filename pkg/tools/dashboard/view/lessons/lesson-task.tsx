import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { withNode } from '../../lessons/lesson.ts';
import { lessonsOn } from '../../lessons/lessons.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { CloseButton } from '../close-button.tsx';
import type { Store } from '../store.ts';
import type { Attempt } from './attempt.ts';
import { lessonText } from './lesson-text.tsx';
import { lessonLabels } from './lesson-labels.ts';

interface AttemptProps {
  readonly store: Store;
  readonly attempt: Attempt;
}

function NodeScript({
  store,
  name,
  script,
}: {
  readonly store: Store;
  readonly name: string;
  readonly script: string;
}) {
  return (
    <div class="on-node">
      <small>{lessonText(store.t(lessonLabels.onNode).replace('{name}', name))}</small>
      <pre tabIndex={0}>{script}</pre>
    </div>
  );
}

function Hints({ store, attempt }: AttemptProps) {
  const { lesson, hints, started } = attempt;
  const onCommand = lesson.onNode ? undefined : (typed: string): void => store.update({ terminal: true, typed });
  return (
    <ol class="hints" aria-live="polite">
      {lesson.hints.slice(0, hints).map((hint) => (
        <li key={hint.en}>{lessonText(withNode(store.t(hint), started?.node ?? '…'), onCommand)}</li>
      ))}
    </ol>
  );
}

function HintButton({ store, attempt }: AttemptProps) {
  const { lesson, hints } = attempt;
  if (hints >= lesson.hints.length) return null;
  const more = (): void => {
    attempt.hints += 1;
    store.redraw();
  };
  return (
    <button class="plain" onClick={more}>
      {store.t(hints === 0 ? lessonLabels.hint : lessonLabels.nextHint)}
    </button>
  );
}

function Solved({ store, attempt }: AttemptProps) {
  return (
    <div class="won">
      <b>{store.t(lessonLabels.solved)}</b>
      <p>{lessonText(store.t(attempt.lesson.summary))}</p>
    </div>
  );
}

function NextLessonButton({ store, attempt }: AttemptProps) {
  const lessons = lessonsOn(store.snapshot().model);
  const next = lessons[lessons.indexOf(attempt.lesson) + 1];
  if (next === undefined) return null;
  return (
    <button class="primary" onClick={() => store.update({ lesson: next.id })}>
      {store.t(lessonLabels.next)} {store.t(next.title)}
    </button>
  );
}

/** Asks before deleting objects that the user created or changed. */
function DeleteConfirmation({ store, attempt, changes }: AttemptProps & { readonly changes: readonly string[] }) {
  const list = changes.map((name) => `\`${name}\``).join(', ');
  const question: Text = {
    en: `This also deletes the objects that you created or changed: ${list}.`,
    ko: `직접 만들거나 바꾼 것도 지워집니다: ${list}.`,
  };
  const cancelButton = useRef<HTMLButtonElement>(null);
  useEffect(() => cancelButton.current?.focus(), []);
  const again = (): void => {
    if (attempt.state.kind === 'confirming') void attempt[attempt.state.action]();
  };
  return (
    <div class="asks" role="alert">
      <p>{lessonText(store.t(question))}</p>
      <button class="primary" onClick={again}>
        {store.t(lessonLabels.remove)}
      </button>
      <button ref={cancelButton} class="plain" onClick={() => attempt.cancel()}>
        {store.t(lessonLabels.cancel)}
      </button>
    </div>
  );
}

function LessonActions({ store, attempt }: AttemptProps) {
  const { kind } = attempt.state;
  if (attempt.state.kind === 'confirming')
    return <DeleteConfirmation store={store} attempt={attempt} changes={attempt.state.changes} />;
  if (kind === 'starting' || kind === 'cleaning') return <p role="status">{store.t(lessonLabels[kind])}</p>;
  // Open and focus the terminal for the first command.
  const start = (): void =>
    void attempt.start().then(() => {
      if (attempt.state.kind === 'started') store.update({ view: 'overview', terminal: true, typed: '' });
    });
  if (kind !== 'started')
    return (
      <button class="primary" disabled={kind === 'unknown'} onClick={start}>
        {store.t(lessonLabels.start)}
      </button>
    );
  return (
    <div class="try">
      {attempt.isSolved ? (
        <NextLessonButton store={store} attempt={attempt} />
      ) : (
        <HintButton store={store} attempt={attempt} />
      )}
      <button class="plain" onClick={start}>
        {store.t(lessonLabels.restart)}
      </button>
      <button class="plain" onClick={() => void attempt.cleanUp()}>
        {store.t(lessonLabels.cleanUp)}
      </button>
    </div>
  );
}

/** Shows one lesson: its concept, task, hints and summary. */
export function LessonTask({ store, attempt }: AttemptProps) {
  const { lesson, started, isSolved, problem } = attempt;
  const lessons = lessonsOn(store.snapshot().model);
  const namespace = started?.namespace ?? '';
  // While the lesson is open, the terminal and the views use its namespace.
  useEffect(() => {
    if (namespace === '') return undefined;
    // After a reload, the URL has already restored the lesson's scope.
    const previousScope = store.state.scope === namespace ? '' : store.state.scope;
    store.update({ scope: namespace });
    return () => {
      // The user or the Back button may have selected another namespace.
      if (store.state.scope === namespace) store.update({ scope: previousScope });
    };
  }, [namespace]);
  useEffect(() => attempt.check());
  const heading = useRef<HTMLHeadingElement>(null);
  // Keep the focus in the lesson when the focused button is removed.
  useEffect(() => {
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true });
  }, [attempt.state.kind, attempt.hints]);
  const section = useRef<HTMLElement>(null);
  const actions = useRef<HTMLDivElement>(null);
  // In a short sidebar, scroll to the newest text, and keep it clear of the buttons.
  useLayoutEffect(() => {
    if (namespace === '') return;
    const texts = section.current?.querySelectorAll<HTMLElement>('.task, .hints li, .won') ?? [];
    const newest = [...texts].at(-1);
    newest?.style.setProperty('scroll-margin-bottom', `${actions.current?.offsetHeight ?? 0}px`);
    newest?.scrollIntoView({ block: 'nearest' });
  }, [namespace, attempt.hints, isSolved]);
  return (
    <section class="lesson" ref={section}>
      <div class="no">
        <button class="plain" onClick={() => store.update({ lesson: '' })}>
          {store.t(lessonLabels.all)}
        </button>
        {lessons.indexOf(lesson) + 1} / {lessons.length}
        <CloseButton store={store} close={() => store.update({ lesson: undefined })} />
      </div>
      <h2 ref={heading} tabIndex={-1}>
        {store.t(lesson.title)}
      </h2>
      <p class="concept">
        {lessonText(store.t(lesson.concept))}{' '}
        <a href={`https://kubernetes.io/docs/${lesson.docs}/`} target="_blank" rel="noreferrer">
          {store.t(lessonLabels.learnMore)}
        </a>
      </p>
      <h3>{store.t(lessonLabels.task)}</h3>
      <p class="task">{lessonText(withNode(store.t(lesson.task), started?.node ?? '…'))}</p>
      {started && lesson.onNode && <NodeScript store={store} {...lesson.onNode} />}
      {!started && lesson.node && <small>{store.t(lessonLabels.changesNode)}</small>}
      {started && <Hints store={store} attempt={attempt} />}
      <div aria-live="polite">{isSolved && <Solved store={store} attempt={attempt} />}</div>
      {started && !isSolved && (
        <small>{store.t(store.snapshot().isNow ? lessonLabels.watching : lessonLabels.past)}</small>
      )}
      {started && !isSolved && store.source.tools === undefined && (
        <small>{lessonText(store.t(lessonLabels.ownTerminal).replace('{namespace}', namespace))}</small>
      )}
      <div class="lesson-actions" ref={actions}>
        {problem && <p role="alert">{lessonText(store.t(problem))}</p>}
        <LessonActions store={store} attempt={attempt} />
      </div>
    </section>
  );
}
