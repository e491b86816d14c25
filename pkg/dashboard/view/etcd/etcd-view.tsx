import { useEffect, useState } from 'preact/hooks';
import { EtcdSamples } from '../../model/etcd-samples.ts';
import { pollEtcdStatus, type EtcdFeedError } from '../../source/etcd-feed.ts';
import type { Text } from '../../model/language.ts';
import { etcdStatus } from '../../model/etcd-status.ts';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { SuggestedCommands } from './suggested-commands.tsx';
import { MemberLog } from './member-log.tsx';
import { MemberRing } from './member-ring.tsx';

/** Stays when the view is left: one may come back to a moment. */
const frames = new EtcdSamples();

const problemTexts: Readonly<Record<EtcdFeedError | 'early' | 'recorded', readonly [Text, Text]>> = {
  unsupported: [
    {
      en: 'This API server does not tell who keeps its data',
      ko: '이 API 서버는 누가 데이터를 보관하는지 알려 주지 않습니다',
    },
    {
      en: "Coxswain's tells it at /debug/raft, if an etcd stands behind it.",
      ko: 'Coxswain의 API 서버는 뒤에 etcd가 있으면 /debug/raft에서 알려 줍니다.',
    },
  ],
  forbidden: [
    { en: 'You may not see who keeps the data', ko: '누가 데이터를 보관하는지 볼 권한이 없습니다' },
    { en: 'This command makes a role that has the right:', ko: '이 명령은 그 권한이 있는 역할을 만듭니다:' },
  ],
  unreachable: [
    { en: 'The API server does not answer', ko: 'API 서버가 응답하지 않습니다' },
    { en: 'It is asked again every second.', ko: '1초마다 다시 묻습니다.' },
  ],
  early: [
    { en: 'Nobody looked at the store then', ko: '그때는 저장소를 보고 있지 않았습니다' },
    {
      en: 'Its members are asked only while this view is open, so that they have no work otherwise.',
      ko: '멤버에게는 이 화면이 열려 있을 때만 묻습니다. 그래야 평소에 일이 늘지 않습니다.',
    },
  ],
  recorded: [
    { en: 'A recording does not have this', ko: '기록 파일에는 이 내용이 없습니다' },
    {
      en: 'Who keeps the data is known only while a cluster runs.',
      ko: '누가 데이터를 보관하는지는 클러스터가 실행 중일 때만 알 수 있습니다.',
    },
  ],
};

const waitingText: Text = {
  en: 'The API server does not answer at the moment. This is what it said last.',
  ko: '지금 API 서버가 응답하지 않습니다. 마지막으로 알려 준 내용입니다.',
};

function Nothing({ store, why }: { readonly store: Store; readonly why: keyof typeof problemTexts }) {
  const [title, text] = problemTexts[why];
  return (
    <div class="calm">
      <h1>{store.t(title)}</h1>
      <p>{store.t(text)}</p>
      {why === 'forbidden' && <code>kubectl create clusterrole raft --verb=get --non-resource-url=/debug/raft</code>}
    </div>
  );
}

/** Who keeps the data: the members of the store, their logs, terms and votes. */
export function EtcdView({ store }: { readonly store: Store }) {
  const { transport } = store.source;
  const [problem, setProblem] = useState<EtcdFeedError | undefined>(undefined);
  useEffect(() => {
    if (transport === undefined) return undefined;
    const stop = new AbortController();
    const heard: Parameters<typeof pollEtcdStatus>[1] = (answer) => {
      setProblem(typeof answer === 'string' ? answer : undefined);
      // In the page's time, which the cursor has.
      if (typeof answer !== 'string') frames.add({ ...answer, at: store.source.now() });
      store.redraw();
    };
    void pollEtcdStatus(transport, heard, stop.signal);
    return () => stop.abort();
  }, [transport]);
  const { time, isNow } = store.snapshot();
  const frame = frames.at(isNow ? Infinity : time);
  if (transport === undefined) return <Nothing store={store} why="recorded" />;
  // A store that changes its leader keeps its API server waiting: what was seen last stays.
  const isWaiting = problem === 'unreachable' && frame !== undefined;
  if (problem !== undefined && isNow && !isWaiting) return <Nothing store={store} why={problem} />;
  if (frame === undefined) return isNow ? <div aria-busy="true" /> : <Nothing store={store} why="early" />;
  const etcd = etcdStatus(frame);
  const hasLogs = etcd.members.some(({ cells }) => cells !== undefined);
  return (
    <div class="raft">
      <div class="r-head">
        <h1>{richText(store.t(isWaiting && isNow ? waitingText : etcd.headline))}</h1>
        {isNow && <SuggestedCommands store={store} etcd={etcd} />}
      </div>
      <div class="r-body">
        <MemberRing members={etcd.members} />
        <div class="r-logs">
          {etcd.members.map((one, i) => (
            <MemberLog key={one.member.id} store={store} etcd={one} place={i + 1} />
          ))}
          {hasLogs && (
            <p class="note">
              {store.t({
                en: 'Each cell is a write; its number is the term in which it was written. Filled: it counts. Dashed: not yet, and it may still be thrown away.',
                ko: '한 칸이 쓰기 하나이며, 숫자는 기록된 임기입니다. 채워진 칸은 확정이고, 점선 칸은 아직이라 버려질 수 있습니다.',
              })}
            </p>
          )}
        </div>
      </div>
    </div>
  );
}
