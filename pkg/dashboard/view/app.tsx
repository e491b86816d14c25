import type { FunctionComponent } from 'preact';
import { Finder } from './search-dialog.tsx';
import { JourneyView } from './trace/lazy.tsx';
import { LogsView } from './logs/lazy.tsx';
import type { Page, ViewName } from './store.ts';
import { PacketView } from './routing/lazy.tsx';
import { RaftView } from './etcd/lazy.tsx';
import { Side, sideOf } from './sidebar/sidebar.tsx';
import { StageView } from './overview/overview-view.tsx';
import { Terminal } from './terminal/terminal.tsx';
import { Timeline } from './timeline/timeline.tsx';
import { Top } from './header.tsx';
import { WhyView } from './problems/lazy.tsx';

const views: Readonly<Record<ViewName, FunctionComponent<{ readonly page: Page }>>> = {
  stage: StageView,
  journey: JourneyView,
  why: WhyView,
  packet: PacketView,
  logs: LogsView,
  raft: RaftView,
};

export function App({ page }: { readonly page: Page }) {
  const { view, time } = page.choice;
  const View = views[view];
  const side = sideOf(page);
  return (
    <div
      class={`frame${time === undefined ? '' : ' then'}${side ? ' with-side' : ''}`}
      data-view={view}
      data-side={side}
    >
      <a class="skip" href="#view">
        {page.say({ en: 'Skip to the cluster', ko: '클러스터로 건너뛰기' })}
      </a>
      <Top page={page} />
      <main id="view" tabIndex={-1}>
        <View page={page} />
      </main>
      <Terminal page={page} />
      {side && <Side page={page} />}
      <Timeline page={page} />
      <Finder page={page} />
    </div>
  );
}
