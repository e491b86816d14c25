import { useRef } from 'preact/hooks';
import { CloseButton } from '../close-button.tsx';
import { Icon } from '../icon.tsx';
import type { Language } from '../../../diagnosis/model/language.ts';
import type { Store } from '../store.ts';
import { failure, openRecording } from './open-recording.ts';
import { saveRecording } from './save-recording.ts';

/** The buttons that save and open a recording. */
export function RecordingButtons({ store }: { readonly store: Store }) {
  const input = useRef<HTMLInputElement>(null);
  const save = store.t({ en: 'Save a recording', ko: '기록 저장' });
  const open = store.t({ en: 'Open a recording', ko: '기록 열기' });
  return (
    <>
      <button
        class="icon"
        title={save}
        aria-label={save}
        disabled={!store.source.connection().isReady}
        onClick={() => void saveRecording(store)}
      >
        <Icon name="save" />
      </button>
      <button class="icon" title={open} aria-label={open} onClick={() => input.current?.click()}>
        <Icon name="open" />
      </button>
      <input
        ref={input}
        type="file"
        hidden
        onChange={({ currentTarget }) => {
          const file = currentTarget.files?.[0];
          // Otherwise, choosing the same file again would not fire a change event.
          currentTarget.value = '';
          if (file !== undefined) void openRecording(store, () => file.arrayBuffer());
        }}
      />
    </>
  );
}

const formatOf = (language: Language): Intl.DateTimeFormat =>
  new Intl.DateTimeFormat(language, { dateStyle: 'medium', timeStyle: 'medium' });

/** Cached, because creating a DateTimeFormat is slow. */
const formats: Readonly<Record<Language, Intl.DateTimeFormat>> = { en: formatOf('en'), ko: formatOf('ko') };

/** Shows the error from opening a recording, until the user closes it. */
export function RecordingFailure({ store }: { readonly store: Store }) {
  if (failure.text === undefined) return null;
  const close = (): void => {
    failure.text = undefined;
    store.redraw();
  };
  return (
    <div class="notice recording-failure" role="alert">
      {store.t(failure.text)}
      <CloseButton store={store} close={close} />
    </div>
  );
}

/** Shows the title and date of the open recording, and the way back to the cluster. */
export function RecordedTitle({ store }: { readonly store: Store }) {
  const { recording } = store.source;
  if (recording === undefined) return null;
  const when = formats[store.state.language].format(recording.savedAt);
  const what = recording.title === '' ? when : `${recording.title}, ${when}`;
  const text = store.t({ en: `Recording: ${what}`, ko: `기록: ${what}` });
  const back = store.t({ en: 'Back to the cluster', ko: '클러스터로 돌아가기' });
  const close = (): void => {
    store.clearSelections();
    store.connectToCluster?.();
  };
  return (
    <>
      <p class="recorded" title={text}>
        {text}
      </p>
      {store.connectToCluster && (
        <button class="icon" title={back} aria-label={back} onClick={close}>
          <Icon name="close" />
        </button>
      )}
    </>
  );
}
