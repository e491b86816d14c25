import { useEffect, useState } from 'preact/hooks';
import { EtcdSamples } from '../../model/etcd-samples.ts';
import { pollEtcdStatus, type EtcdFeedError } from '../../source/etcd-feed.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { etcdStatus } from '../../model/etcd-status.ts';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { SuggestedCommands } from './suggested-commands.tsx';
import { MemberLog } from './member-log.tsx';
import { MemberRing } from './member-ring.tsx';

/** Kept outside the component, so that past samples survive a switch of views. */
const samples = new EtcdSamples();

const problemTexts: Readonly<Record<EtcdFeedError | 'early' | 'recorded', readonly [Text, Text]>> = {
  unsupported: [
    {
      en: 'This API server does not report its etcd members',
      ko: '이 API 서버는 etcd 멤버 정보를 제공하지 않습니다',
    },
    {
      en: 'Quick clusters and the playground store their objects without etcd, and upstream API servers do not report on it. To see its members, create a cluster without --quick.',
      ko: '퀵 클러스터와 플레이그라운드는 etcd 없이 오브젝트를 저장하고, 업스트림 API 서버는 etcd 정보를 제공하지 않습니다. 멤버를 보려면 --quick 없이 클러스터를 만드세요.',
    },
  ],
  forbidden: [
    { en: 'Forbidden: you cannot read the etcd status', ko: 'etcd 상태를 볼 권한이 없습니다' },
    {
      en: 'Ask an administrator to create this role and bind it to you:',
      ko: '관리자에게 다음 롤을 만들어 바인딩해 달라고 요청하세요:',
    },
  ],
  unreachable: [
    { en: 'The API server is not responding', ko: 'API 서버가 응답하지 않습니다' },
    { en: 'Retrying every second.', ko: '1초마다 다시 시도합니다.' },
  ],
  early: [
    { en: 'No etcd status for this time', ko: '이 시점의 etcd 상태가 없습니다' },
    {
      en: 'The members are polled only while this view is open.',
      ko: '멤버 상태는 이 화면이 열려 있을 때만 조회합니다.',
    },
  ],
  recorded: [
    { en: 'Recordings do not include the etcd status', ko: '기록 파일에는 etcd 상태가 없습니다' },
    {
      en: 'It is only available from a running cluster.',
      ko: '실행 중인 클러스터에서만 볼 수 있습니다.',
    },
  ],
};

const waitingText: Text = {
  en: 'The API server is not responding. This is the last known status.',
  ko: '지금 API 서버가 응답하지 않습니다. 마지막으로 알려 준 내용입니다.',
};

function Unavailable({ store, why }: { readonly store: Store; readonly why: keyof typeof problemTexts }) {
  const [title, text] = problemTexts[why];
  return (
    <div class="placeholder">
      <h1>{store.t(title)}</h1>
      <p>{store.t(text)}</p>
      {why === 'forbidden' && <code>kubectl create clusterrole raft --verb=get --non-resource-url=/debug/raft</code>}
    </div>
  );
}

/** Shows the etcd members with their Raft logs, terms and votes. */
export function EtcdView({ store }: { readonly store: Store }) {
  const { transport } = store.source;
  const [problem, setProblem] = useState<EtcdFeedError | undefined>(undefined);
  useEffect(() => {
    if (transport === undefined) return undefined;
    const stop = new AbortController();
    const onResult: Parameters<typeof pollEtcdStatus>[1] = (result) => {
      setProblem(typeof result === 'string' ? result : undefined);
      // Use the same clock as the cursor.
      if (typeof result !== 'string') samples.add({ ...result, at: store.source.now() });
      store.redraw();
    };
    void pollEtcdStatus(transport, onResult, stop.signal);
    return () => stop.abort();
  }, [transport]);
  const { time, isNow } = store.snapshot();
  const sample = samples.at(isNow ? Infinity : time);
  if (transport === undefined) return <Unavailable store={store} why="recorded" />;
  // The API server may stall during an etcd election. Keep showing the last sample.
  const isWaiting = problem === 'unreachable' && sample !== undefined;
  if (problem !== undefined && isNow && !isWaiting) return <Unavailable store={store} why={problem} />;
  if (sample === undefined) return isNow ? <div aria-busy="true" /> : <Unavailable store={store} why="early" />;
  const etcd = etcdStatus(sample);
  const hasLogs = etcd.members.some(({ cells }) => cells !== undefined);
  return (
    <div class="etcd">
      <div class="etcd-head">
        <h1>{richText(store.t(isWaiting && isNow ? waitingText : etcd.headline))}</h1>
        {isNow && <SuggestedCommands store={store} etcd={etcd} />}
      </div>
      <div class="etcd-body">
        <MemberRing members={etcd.members} />
        <div class="etcd-logs">
          {etcd.members.map((one, i) => (
            <MemberLog key={one.member.id} store={store} etcd={one} index={i + 1} />
          ))}
          {hasLogs && (
            <p class="note">
              {store.t({
                en: 'Each cell is a Raft log entry, labeled with its term. Filled entries are committed. Dashed entries are not, and may still be overwritten.',
                ko: '각 칸은 Raft 로그 엔트리이며 숫자는 임기입니다. 채워진 칸은 커밋되었고, 점선 칸은 아직 커밋되지 않아 덮어써질 수 있습니다.',
              })}
            </p>
          )}
        </div>
      </div>
    </div>
  );
}
