import { useEffect, useMemo, useRef } from 'preact/hooks';
import { formatTime } from '../format-time.ts';
import type { Store } from '../store.ts';
import { labels } from '../labels.ts';
import { Session } from './session.ts';

function Prompt({ time, isNow }: { readonly time: number; readonly isNow: boolean }) {
  return <span class={`prompt${isNow ? '' : ' then'}`}>{isNow ? '$' : `${formatTime(time)} $`}</span>;
}

/** Up and Down bring back what was typed before. `at` counts from the end. */
function recall(session: Session, input: HTMLInputElement, by: number): void {
  const lines = session.typed;
  const at = Math.max(0, Math.min(lines.length, Number(input.dataset['at'] ?? 0) + by));
  input.dataset['at'] = String(at);
  input.value = lines[lines.length - at] ?? '';
}

const commonStart = (labels: readonly string[]): string => {
  const [first = ''] = labels;
  let length = first.length;
  for (const word of labels) while (!word.startsWith(first.slice(0, length))) length -= 1;
  return first.slice(0, length);
};

/** Tab: the last word grows as far as there is one way, and the others are listed. */
async function complete(store: Store, session: Session, input: HTMLInputElement): Promise<void> {
  const line = input.value;
  const found = await session.complete(line);
  if (found.length === 0 || input.value !== line) return;
  const grown = line.replace(/\S*$/, commonStart(found));
  input.value = found.length === 1 ? `${grown} ` : grown;
  session.hints = found.length === 1 ? [] : found;
  store.redraw();
}

interface KeysProps {
  readonly store: Store;
  readonly session: Session;
  readonly input: { readonly current: HTMLInputElement | null };
}

function useKeys(store: Store, session: Session) {
  return (event: KeyboardEvent): void => {
    const input = event.currentTarget as HTMLInputElement;
    if (event.key === 'ArrowUp' || event.key === 'ArrowDown') recall(session, input, event.key === 'ArrowUp' ? 1 : -1);
    else if (event.key === 'c' && event.ctrlKey && input.selectionStart === input.selectionEnd) session.interrupt();
    else if (event.key === 'd' && event.ctrlKey && input.value === '') session.endInput();
    else if (event.key === 'Escape') input.blur();
    else if (event.key === 'Tab' && !event.shiftKey && input.value !== '') void complete(store, session, input);
    else return;
    event.preventDefault();
  };
}

/** Keys that the keyboards of phones have not, and the one that ends what runs. */
function Keys({ store, session, input }: KeysProps) {
  const keys: readonly (readonly [label: string, press: (line: HTMLInputElement) => void])[] = session.busy
    ? [['Ctrl+C', () => session.interrupt()]]
    : [
        ['Tab', (line) => void complete(store, session, line)],
        ['↑', (line) => recall(session, line, 1)],
      ];
  return keys.map(([label, press]) => (
    <button
      type="button"
      class={session.busy ? 'key' : 'key touch'}
      // The keyboard stays open.
      onPointerDown={(event) => event.preventDefault()}
      onClick={() => input.current !== null && press(input.current)}
    >
      {label}
    </button>
  ));
}

/** kubectl with the rights of the page's user. At a moment of the past it answers from that moment. */
export function Terminal({ store }: { readonly store: Store }) {
  const session = useMemo(() => new Session(store), [store]);
  const screen = useRef<HTMLDivElement>(null);
  const input = useRef<HTMLInputElement>(null);
  const { terminal, typed, view, namespace } = store.state;
  const shown = terminal && view === 'overview';
  const last = session.entries.at(-1);
  useEffect(
    () => screen.current?.scrollTo({ top: screen.current.scrollHeight }),
    [session.entries.length, last?.output],
  );
  useEffect(() => {
    if (!shown || input.current === null) return;
    if (typed !== undefined) {
      input.current.value = typed;
      store.update({ typed: undefined });
    }
    input.current.focus();
  }, [shown, typed]);
  const onKeyDown = useKeys(store, session);
  if (!shown) return null;
  const { time, isNow } = store.snapshot();
  const { question } = session;
  const submit = (event: Event): void => {
    event.preventDefault();
    if (input.current === null || (session.busy && !session.reads)) return;
    const line = session.reads ? input.current.value : input.current.value.trim();
    input.current.value = '';
    input.current.dataset['at'] = '0';
    session.hints = [];
    void session.enter(line);
  };
  const placeholder = isNow
    ? 'kubectl …'
    : store.t({ en: 'answers from the cluster as it was then', ko: '그때의 클러스터가 답합니다' });
  return (
    <section id="term" aria-label={store.t(labels.terminal)}>
      <div class="screen" ref={screen} tabIndex={0} role="log">
        {session.entries.map((entry, place) => (
          <div key={place}>
            <p>
              <Prompt time={entry.time} isNow={entry.isNow} /> {entry.command}
            </p>
            <pre>{entry === last ? entry.output.slice(0, entry.output.length - question.length) : entry.output}</pre>
          </div>
        ))}
      </div>
      {session.browser !== undefined && <session.browser.View store={store} ports={session.browser.ports} />}
      {session.hints.length > 0 && (
        <p class="hints-line" role="status">
          {session.hints.join('  ')}
        </p>
      )}
      <form onSubmit={submit}>
        <label for="line">
          {!session.reads && namespace !== 'default' && <small>{namespace} </small>}
          {session.reads ? (
            <span class="prompt asked">{question}</span>
          ) : session.busy ? (
            <span class="prompt busy">…</span>
          ) : (
            <Prompt time={time} isNow={isNow} />
          )}
        </label>
        <input
          id="line"
          ref={input}
          aria-label={store.t(labels.terminal)}
          placeholder={session.busy ? '' : placeholder}
          autocomplete="off"
          spellcheck={false}
          autocapitalize="off"
          onKeyDown={onKeyDown}
        />
        <Keys store={store} session={session} input={input} />
      </form>
    </section>
  );
}
