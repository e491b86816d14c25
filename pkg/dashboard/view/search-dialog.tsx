import { useEffect, useRef, useState } from 'preact/hooks';
import { partsOf } from '../../recording/history/change.ts';
import { isBookkeeping, tell } from '../model/describe.ts';
import { clockText } from './format-time.ts';
import type { Choice, Page } from './store.ts';
import { viewNames } from './store.ts';
import { viewWords } from './labels.ts';

interface Found {
  readonly key: string;
  readonly text: string;
  readonly hint: string;
  readonly choice: Partial<Choice>;
}

/** As many as stand below the field without scrolling. */
const shownMax = 9;

/** All that has a name on the page: views, workloads, pods, Services, and what people did. */
function everything(page: Page): readonly Found[] {
  const { workloads, services } = page.moment().model;
  const asked = page.history.changes.filter((change) => change.author.role === 'person' && !isBookkeeping(change));
  return [
    ...viewNames.map((view) => ({ key: view, text: page.say(viewWords[view]), hint: '', choice: { view } })),
    ...workloads.flatMap(({ id, kind, name, namespace, pods }) => [
      { key: id, text: name, hint: `${kind}, ${namespace}`, choice: { view: 'logs', logs: id } as const },
      ...pods.map((pod) => ({
        key: pod.id,
        text: pod.name,
        hint: pod.machine,
        choice: { view: 'stage', pod: pod.id } as const,
      })),
    ]),
    ...services.map(({ id }) => ({
      key: id,
      text: partsOf(id).name,
      hint: `Service, ${partsOf(id).namespace}`,
      choice: { view: 'packet', service: id } as const,
    })),
    ...asked.map((change) => ({
      key: `${change.revision}`,
      text: page.say(tell(change)).replaceAll('`', ''),
      hint: clockText(change.at),
      choice: { time: change.at },
    })),
  ];
}

/** A field that leads to anything on the page by a part of its name. */
export function Finder({ page }: { readonly page: Page }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [text, setText] = useState('');
  const [place, setPlace] = useState(0);
  const { finding } = page.choice;
  useEffect(() => {
    if (finding) dialog.current?.showModal();
  }, [finding]);
  if (!finding) return null;
  const wanted = text.toLowerCase();
  const found = everything(page)
    .filter((each) => `${each.text} ${each.hint}`.toLowerCase().includes(wanted))
    .slice(0, shownMax);
  const close = (): void => {
    setText('');
    setPlace(0);
    page.choose({ finding: false });
  };
  const go = (each: Found | undefined): void => {
    close();
    if (each !== undefined) page.choose(each.choice);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    event.stopPropagation();
    if (event.key === 'ArrowDown') setPlace(Math.min(found.length - 1, place + 1));
    else if (event.key === 'ArrowUp') setPlace(Math.max(0, place - 1));
    else if (event.key === 'Enter') go(found[place]);
    else return;
    event.preventDefault();
  };
  const label = page.say({ en: 'Find a pod, a Service, a change, a view', ko: '파드, 서비스, 변경, 화면 찾기' });
  return (
    <dialog class="finder" ref={dialog} onClose={close} onClick={({ target }) => target === dialog.current && close()}>
      <input
        aria-label={label}
        placeholder={label}
        role="combobox"
        aria-expanded="true"
        aria-controls="found"
        aria-activedescendant={`found-${place}`}
        autocomplete="off"
        value={text}
        onInput={({ currentTarget }) => {
          setText(currentTarget.value);
          setPlace(0);
        }}
        onKeyDown={onKeyDown}
      />
      <ul id="found" role="listbox" aria-label={label}>
        {found.map((each, at) => (
          <li key={each.key} id={`found-${at}`} role="option" aria-selected={at === place} onClick={() => go(each)}>
            <span>{each.text}</span>
            <small>{each.hint}</small>
          </li>
        ))}
      </ul>
    </dialog>
  );
}
