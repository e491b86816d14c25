import { Icon } from './icon.tsx';
import { RecordedTitle, RecordingButtons } from './recording/recording-buttons.tsx';
import { viewNames, type Page, type ViewName } from './store.ts';
import { viewWords, words } from './labels.ts';

/** The other one of light and dark, whatever the system's choice is. */
function turnTheme(): void {
  const { dataset } = document.documentElement;
  const dark = dataset['theme'] ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  dataset['theme'] = dark === 'dark' ? 'light' : 'dark';
}

function Tab({ page, view }: { readonly page: Page; readonly view: ViewName }) {
  const troubles = view === 'why' ? page.moment().troubles.length : 0;
  return (
    <button aria-current={page.choice.view === view ? 'page' : undefined} onClick={() => page.choose({ view })}>
      {page.say(viewWords[view])}
      {troubles > 0 && <span class="badge">{troubles}</span>}
    </button>
  );
}

/** The bar at the top: which view, and what serves all views. */
export function Top({ page }: { readonly page: Page }) {
  const { language, view, lesson } = page.choice;
  const Tools = page.source.tools;
  const terminal = page.choice.terminal && view === 'stage';
  const find = page.say({ en: 'Find', ko: '찾기' });
  const theme = page.say({ en: 'Light or dark', ko: '밝게 또는 어둡게' });
  return (
    <header id="top">
      <a class="brand" href="#stage">
        <svg viewBox="0 0 24 24" width="22" height="22" aria-hidden="true">
          <path d="M4.3 13.5c2.6-2.2 5.1-2.2 7.7 0s5.1 2.2 7.7 0" />
          <circle cx="12" cy="12" r="9.5" />
        </svg>
        Coxswain
      </a>
      <nav aria-label={page.say({ en: 'Views', ko: '화면' })}>
        {viewNames.map((view) => (
          <Tab key={view} page={page} view={view} />
        ))}
      </nav>
      <RecordedTitle page={page} />
      <div class="tools">
        {Tools && <Tools page={page} />}
        <RecordingButtons page={page} />
        <button class="find" aria-label={find} title={find} onClick={() => page.choose({ finding: true })}>
          <Icon name="find" />
          <kbd>/</kbd>
        </button>
        {page.source.transport && (
          <button
            class="tool lessons"
            aria-expanded={lesson !== undefined}
            onClick={() => page.choose({ lesson: lesson === undefined ? '' : undefined })}
          >
            <Icon name="book" />
            <span>{page.say(words.lessons)}</span>
          </button>
        )}
        <button
          class="tool"
          aria-pressed={terminal}
          onClick={() => page.choose({ terminal: !terminal, view: 'stage' })}
        >
          <Icon name="prompt" />
          <span>{page.say(words.terminal)}</span>
        </button>
        <button
          class="tool lang"
          lang={language === 'en' ? 'ko' : 'en'}
          onClick={() => page.choose({ language: language === 'en' ? 'ko' : 'en' })}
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
