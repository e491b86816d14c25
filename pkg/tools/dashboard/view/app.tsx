import type { FunctionComponent } from 'preact';
import { Header } from './header.tsx';
import { lazyView } from './lazy-view.tsx';
import { CompactedNotice, ForbiddenNotice, Loading } from './notices.tsx';
import { OverviewView } from './overview/overview-view.tsx';
import { RecordingFailure } from './recording/recording-buttons.tsx';
import { SearchDialog } from './search-dialog.tsx';
import { Sidebar, sidebarOf } from './sidebar/sidebar.tsx';
import type { Store, ViewName } from './store.ts';
import { Terminal } from './terminal/terminal.tsx';
import { Timeline } from './timeline/timeline.tsx';

const views: Readonly<Record<ViewName, FunctionComponent<{ readonly store: Store }>>> = {
  overview: OverviewView,
  resources: lazyView(async () => (await import('./resources/resources-view.tsx')).ResourcesView),
  problems: lazyView(async () => (await import('./problems/problems-view.tsx')).ProblemsView),
  trace: lazyView(async () => (await import('./trace/trace-view.tsx')).TraceView),
  routing: lazyView(async () => (await import('./routing/routing-view.tsx')).RoutingView),
  logs: lazyView(async () => (await import('./logs/logs-view.tsx')).LogsView),
  etcd: lazyView(async () => (await import('./etcd/etcd-view.tsx')).EtcdView),
};

/** A link to `#view` would replace the state in the URL fragment, so this only moves the focus. */
function skipToContent(event: Event): void {
  event.preventDefault();
  document.getElementById('view')?.focus();
}

export function App({ store }: { readonly store: Store }) {
  const { view, time, searching } = store.state;
  // The etcd view must work while the API server cannot list anything.
  const View = store.snapshot().isLoading && view !== 'etcd' ? Loading : views[view];
  const side = sidebarOf(store);
  return (
    <div
      class={`frame${time === undefined ? '' : ' in-past'}${side ? ' with-side' : ''}`}
      data-view={view}
      data-side={side}
    >
      <a class="skip" href="#view" onClick={skipToContent}>
        {store.t({ en: 'Skip to content', ko: '본문으로 건너뛰기' })}
      </a>
      <Header store={store} />
      <main id="view" tabIndex={-1}>
        <RecordingFailure store={store} />
        {view !== 'etcd' && view !== 'resources' && <ForbiddenNotice store={store} />}
        <CompactedNotice store={store} />
        <View store={store} />
      </main>
      <Terminal store={store} />
      {side && <Sidebar store={store} />}
      <Timeline store={store} />
      {searching && <SearchDialog store={store} />}
    </div>
  );
}
