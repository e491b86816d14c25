import type { FunctionComponent } from 'preact';
import { Finder } from './finder.tsx';
import { JourneyView } from './journey/journey-view.tsx';
import { LogsView } from './logs/logs-view.tsx';
import type { Page, ViewName } from './page.ts';
import { PacketView } from './packet/packet-view.tsx';
import { RaftView } from './raft/raft-view.tsx';
import { Side, sideOf } from './side/side.tsx';
import { StageView } from './stage/stage-view.tsx';
import { Terminal } from './terminal/terminal.tsx';
import { Timeline } from './timeline/timeline.tsx';
import { Top } from './top.tsx';
import { WhyView } from './why/why-view.tsx';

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
