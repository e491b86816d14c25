import type { FunctionComponent } from 'preact';
import { SearchDialog } from './search-dialog.tsx';
import { LazyTraceView } from './trace/lazy.tsx';
import { LazyLogsView } from './logs/lazy.tsx';
import type { Store, ViewName } from './store.ts';
import { LazyRoutingView } from './routing/lazy.tsx';
import { LazyEtcdView } from './etcd/lazy.tsx';
import { Sidebar, sidebarOf } from './sidebar/sidebar.tsx';
import { OverviewView } from './overview/overview-view.tsx';
import { Terminal } from './terminal/terminal.tsx';
import { Timeline } from './timeline/timeline.tsx';
import { Header } from './header.tsx';
import { LazyProblemsView } from './problems/lazy.tsx';

const views: Readonly<Record<ViewName, FunctionComponent<{ readonly store: Store }>>> = {
  overview: OverviewView,
  trace: LazyTraceView,
  problems: LazyProblemsView,
  routing: LazyRoutingView,
  logs: LazyLogsView,
  etcd: LazyEtcdView,
};

export function App({ store }: { readonly store: Store }) {
  const { view, time } = store.state;
  const View = views[view];
  const side = sidebarOf(store);
  return (
    <div
      class={`frame${time === undefined ? '' : ' then'}${side ? ' with-side' : ''}`}
      data-view={view}
      data-side={side}
    >
      <a class="skip" href="#view">
        {store.t({ en: 'Skip to the cluster', ko: '클러스터로 건너뛰기' })}
      </a>
      <Header store={store} />
      <main id="view" tabIndex={-1}>
        <View store={store} />
      </main>
      <Terminal store={store} />
      {side && <Sidebar store={store} />}
      <Timeline store={store} />
      <SearchDialog store={store} />
    </div>
  );
}
