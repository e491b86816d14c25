import { Icon } from './icon.tsx';
import { RecordedTitle, RecordingButtons } from './recording/recording-buttons.tsx';
import { viewNames, type Store, type ViewName } from './store.ts';
import { viewLabels, labels } from './labels.ts';

/** The other one of light and dark, whatever the system's choice is. */
function turnTheme(): void {
  const { dataset } = document.documentElement;
  const dark = dataset['theme'] ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  dataset['theme'] = dark === 'dark' ? 'light' : 'dark';
}

function Tab({ store, view }: { readonly store: Store; readonly view: ViewName }) {
  const problems = view === 'problems' ? store.snapshot().problems.length : 0;
  return (
    <button aria-current={store.state.view === view ? 'page' : undefined} onClick={() => store.update({ view })}>
      {store.t(viewLabels[view])}
      {problems > 0 && <span class="badge">{problems}</span>}
    </button>
  );
}

/** The bar at the top: which view, and what serves all views. */
export function Header({ store }: { readonly store: Store }) {
  const { language, view, lesson } = store.state;
  const Tools = store.source.tools;
  const terminal = store.state.terminal && view === 'overview';
  const find = store.t({ en: 'Find', ko: '찾기' });
  const theme = store.t({ en: 'Light or dark', ko: '밝게 또는 어둡게' });
  return (
    <header id="top">
      <a class="brand" href="#overview">
        <svg viewBox="0 0 24 24" width="22" height="22" aria-hidden="true">
          <path d="M4.3 13.5c2.6-2.2 5.1-2.2 7.7 0s5.1 2.2 7.7 0" />
          <circle cx="12" cy="12" r="9.5" />
        </svg>
        Coxswain
      </a>
      <nav aria-label={store.t({ en: 'Views', ko: '화면' })}>
        {viewNames.map((view) => (
          <Tab key={view} store={store} view={view} />
        ))}
      </nav>
      <RecordedTitle store={store} />
      <div class="tools">
        {Tools && <Tools store={store} />}
        <RecordingButtons store={store} />
        <button class="find" aria-label={find} title={find} onClick={() => store.update({ searching: true })}>
          <Icon name="find" />
          <kbd>/</kbd>
        </button>
        {store.source.transport && (
          <button
            class="tool lessons"
            aria-expanded={lesson !== undefined}
            onClick={() => store.update({ lesson: lesson === undefined ? '' : undefined })}
          >
            <Icon name="book" />
            <span>{store.t(labels.lessons)}</span>
          </button>
        )}
        <button
          class="tool"
          aria-pressed={terminal}
          onClick={() => store.update({ terminal: !terminal, view: 'overview' })}
        >
          <Icon name="prompt" />
          <span>{store.t(labels.terminal)}</span>
        </button>
        <button
          class="tool lang"
          lang={language === 'en' ? 'ko' : 'en'}
          onClick={() => store.update({ language: language === 'en' ? 'ko' : 'en' })}
        >
          {language === 'en' ? '한국어' : 'English'}
        </button>
        <button class="icon theme" aria-label={theme} title={theme} onClick={turnTheme}>
          <Icon name="moon" />
        </button>
      </div>
    </header>
  );
}
