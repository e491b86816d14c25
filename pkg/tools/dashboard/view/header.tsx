import { useEffect, useState } from 'preact/hooks';
import { Icon } from './icon.tsx';
import { labels, viewLabels } from './labels.ts';
import { NamespaceSelect } from './namespace-select.tsx';
import { RecordedTitle, RecordingButtons } from './recording/recording-buttons.tsx';
import type { Store, ViewName } from './store.ts';
import { toggleTheme } from './theme.ts';
import { homeFragment } from './url-state.ts';

function Tab({ store, view }: { readonly store: Store; readonly view: ViewName }) {
  const { problems, isLoading } = store.snapshot();
  const count = problems.filter(({ severity }) => severity !== 'note').length;
  return (
    <button aria-current={store.state.view === view ? 'page' : undefined} onClick={() => store.update({ view })}>
      {store.t(viewLabels[view])}
      {view === 'problems' && !isLoading && count > 0 && (
        <span class="badge" data-severity={problems[0]?.severity}>
          {count}
        </span>
      )}
    </button>
  );
}

/** Names the cluster and the user that commands act on. Without a kubeconfig context, it shows the server's address. */
function Identity({ store }: { readonly store: Store }) {
  const identity = store.source.identity?.();
  if (identity === undefined) return null;
  const isPlayground = document.documentElement.dataset['worker'] !== undefined;
  const context = identity.context ?? (isPlayground ? 'playground' : undefined);
  return (
    <p class="identity">
      <span title={context ?? location.host}>
        <small>{store.t(context ? { en: 'Context', ko: '컨텍스트' } : { en: 'Server', ko: '서버' })}</small>{' '}
        <b>{context ?? location.host}</b>
      </span>
      {identity.user !== undefined && (
        <span title={identity.user}>
          <small>{store.t({ en: 'User', ko: '사용자' })}</small> <b>{identity.user}</b>
        </span>
      )}
    </p>
  );
}

/** The less frequent actions. On a narrow screen they are behind a menu button. */
function Settings({ store }: { readonly store: Store }) {
  const [isOpen, setOpen] = useState(false);
  const language = store.state.language === 'en' ? 'ko' : 'en';
  const theme = store.t({ en: 'Toggle dark mode', ko: '다크 모드 전환' });
  return (
    <>
      <button
        class="icon menu-button"
        aria-label={store.t({ en: 'Menu', ko: '메뉴' })}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        <Icon name="menu" />
      </button>
      <div class={`settings${isOpen ? ' open' : ''}`}>
        <Identity store={store} />
        <RecordingButtons store={store} />
        <button class="tool lang" lang={language} onClick={() => store.update({ language })}>
          {language === 'ko' ? '한국어' : 'English'}
        </button>
        <button class="icon theme" aria-label={theme} title={theme} onClick={toggleTheme}>
          <Icon name="moon" />
        </button>
      </div>
    </>
  );
}

export function Header({ store }: { readonly store: Store }) {
  const { lesson, terminal, view: current } = store.state;
  // On a narrow screen, the tabs scroll sideways.
  useEffect(() => {
    const tab = document.querySelector<HTMLElement>('#top nav [aria-current]');
    tab?.parentElement?.scrollTo({ left: tab.offsetLeft - 100 });
  }, [current, innerWidth]);
  const Tools = store.source.tools;
  const search = store.t({ en: 'Search', ko: '검색' });
  return (
    <header id="top">
      <div class="top-bar">
        <a class="brand" href={homeFragment()} aria-label="Coxswain">
          <svg viewBox="0 0 24 24" width="22" height="22" aria-hidden="true">
            <path d="M4.3 13.5c2.6-2.2 5.1-2.2 7.7 0s5.1 2.2 7.7 0" />
            <circle cx="12" cy="12" r="9.5" />
          </svg>
          <span>Coxswain</span>
        </a>
        <NamespaceSelect store={store} />
        <button class="search-button" aria-label={search} onClick={() => store.update({ searching: true })}>
          <Icon name="find" />
          <span>{search}</span>
          <kbd>/</kbd>
        </button>
        <RecordedTitle store={store} />
        <Settings store={store} />
      </div>
      <div class="tab-bar">
        <nav aria-label={store.t({ en: 'Views', ko: '화면' })}>
          {store.views.map((view) => (
            <Tab key={view} store={store} view={view} />
          ))}
        </nav>
        <div class="tools">
          {Tools && <Tools store={store} />}
          {store.source.transport && (
            <button
              class="tool lessons"
              aria-expanded={lesson !== undefined}
              onClick={() => store.update({ lesson: lesson === undefined ? '' : undefined, object: undefined })}
            >
              <Icon name="book" />
              <span>{store.t(labels.lessons)}</span>
            </button>
          )}
          <button
            class="tool terminal-button"
            aria-pressed={terminal}
            onClick={() => store.update({ terminal: !terminal })}
          >
            <Icon name="prompt" />
            <span>{store.t(labels.terminal)}</span>
          </button>
        </div>
      </div>
    </header>
  );
}
