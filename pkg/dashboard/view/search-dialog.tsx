import { useEffect, useRef, useState } from 'preact/hooks';
import { partsOf } from '../../recording/history/change.ts';
import { isRoutine, describeChange } from '../model/describe.ts';
import { formatTime } from './format-time.ts';
import type { ViewState, Store } from './store.ts';
import { viewNames } from './store.ts';
import { viewLabels } from './labels.ts';

interface Found {
  readonly key: string;
  readonly text: string;
  readonly hint: string;
  readonly choice: Partial<ViewState>;
}

/** As many as stand below the field without scrolling. */
const shownMax = 9;

/** All that has a name on the page: views, workloads, pods, Services, and what people did. */
function everything(store: Store): readonly Found[] {
  const { workloads, services } = store.snapshot().model;
  const asked = store.history.changes.filter((change) => change.author.role === 'person' && !isRoutine(change));
  return [
    ...viewNames.map((view) => ({ key: view, text: store.t(viewLabels[view]), hint: '', choice: { view } })),
    ...workloads.flatMap(({ id, kind, name, namespace, pods }) => [
      { key: id, text: name, hint: `${kind}, ${namespace}`, choice: { view: 'logs', logs: id } as const },
      ...pods.map((pod) => ({
        key: pod.id,
        text: pod.name,
        hint: pod.nodeName,
        choice: { view: 'overview', pod: pod.id } as const,
      })),
    ]),
    ...services.map(({ id }) => ({
      key: id,
      text: partsOf(id).name,
      hint: `Service, ${partsOf(id).namespace}`,
      choice: { view: 'routing', service: id } as const,
    })),
    ...asked.map((change) => ({
      key: `${change.revision}`,
      text: store.t(describeChange(change)).replaceAll('`', ''),
      hint: formatTime(change.at),
      choice: { time: change.at },
    })),
  ];
}

/** A field that leads to anything on the page by a part of its name. */
export function SearchDialog({ store }: { readonly store: Store }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [text, setText] = useState('');
  const [place, setPlace] = useState(0);
  const { searching: finding } = store.state;
  useEffect(() => {
    if (finding) dialog.current?.showModal();
  }, [finding]);
  if (!finding) return null;
  const wanted = text.toLowerCase();
  const found = everything(store)
    .filter((each) => `${each.text} ${each.hint}`.toLowerCase().includes(wanted))
    .slice(0, shownMax);
  const close = (): void => {
    setText('');
    setPlace(0);
    store.update({ searching: false });
  };
  const go = (each: Found | undefined): void => {
    close();
    if (each !== undefined) store.update(each.choice);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    event.stopPropagation();
    if (event.key === 'ArrowDown') setPlace(Math.min(found.length - 1, place + 1));
    else if (event.key === 'ArrowUp') setPlace(Math.max(0, place - 1));
    else if (event.key === 'Enter') go(found[place]);
    else return;
    event.preventDefault();
  };
  const label = store.t({ en: 'Find a pod, a Service, a change, a view', ko: '파드, 서비스, 변경, 화면 찾기' });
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
