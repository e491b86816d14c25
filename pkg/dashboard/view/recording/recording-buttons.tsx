import { useRef } from 'preact/hooks';
import { Icon } from '../icon.tsx';
import type { Language } from '../../model/language.ts';
import type { Store } from '../store.ts';
import { failure, openRecording } from './open-recording.ts';
import { saveRecording } from './save-recording.ts';

/** Saves what the page knows as a file, and opens one. */
export function RecordingButtons({ store }: { readonly store: Store }) {
  const input = useRef<HTMLInputElement>(null);
  const save = store.t({ en: 'Save a recording', ko: '기록 저장' });
  const open = store.t({ en: 'Open a recording', ko: '기록 열기' });
  return (
    <>
      <button class="icon" title={save} aria-label={save} onClick={() => void saveRecording(store)}>
        <Icon name="save" />
      </button>
      <button class="icon" title={open} aria-label={open} onClick={() => input.current?.click()}>
        <Icon name="open" />
      </button>
      <input
        ref={input}
        type="file"
        hidden
        onChange={() => {
          const file = input.current?.files?.[0];
          if (file !== undefined) void openRecording(store, () => file.arrayBuffer());
        }}
      />
    </>
  );
}

const formatOf = (language: Language): Intl.DateTimeFormat =>
  new Intl.DateTimeFormat(language, { dateStyle: 'medium', timeStyle: 'medium' });

/** To make one takes longer than to draw the whole title. */
const formats: Readonly<Record<Language, Intl.DateTimeFormat>> = { en: formatOf('en'), ko: formatOf('ko') };

/** Whose recording this is, and of when; or why a file could not be opened. */
export function RecordedTitle({ store }: { readonly store: Store }) {
  if (failure.text !== undefined)
    return (
      <p class="recorded bad" role="alert">
        {store.t(failure.text)}
      </p>
    );
  const { recording } = store.source;
  if (recording === undefined) return null;
  const when = formats[store.state.language].format(recording.savedAt);
  const what = recording.title === '' ? when : `${recording.title}, ${when}`;
  const text = store.t({ en: `Recording: ${what}`, ko: `기록: ${what}` });
  return (
    <p class="recorded" title={text}>
      {text}
    </p>
  );
}
