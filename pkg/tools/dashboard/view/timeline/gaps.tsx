import { gapsOf } from '../../source/connection.ts';
import type { Store } from '../store.ts';

/** Hatches the ranges in which changes may be missing, and the range before the oldest available revision. */
export function Gaps({ store, percent }: { readonly store: Store; readonly percent: (at: number) => number }) {
  const connection = store.source.connection();
  const { isCompacted } = connection;
  const first = store.history.changes.find(({ at }) => at > 0);
  const missed = store.t({
    en: 'The dashboard was disconnected, so changes may be missing here.',
    ko: '연결이 끊겨 있었습니다. 빠진 변경이 있을 수 있습니다.',
  });
  const compacted = store.t({
    en: 'Earlier revisions were compacted. Keep the dashboard open, or save a recording, to keep a longer history.',
    ko: '이전 리비전은 컴팩션되었습니다. 더 긴 이력을 보려면 대시보드를 열어 두거나 기록을 저장하세요.',
  });
  return (
    <>
      {gapsOf(connection)
        .map(([from, to]) => ({ from, left: percent(from), right: percent(to) }))
        .filter(({ left, right }) => right > left)
        .map(({ from, left, right }) => (
          <div key={from} class="gap" title={missed} style={{ left: `${left}%`, width: `${right - left}%` }} />
        ))}
      {isCompacted && first !== undefined && percent(first.at) > 0 && (
        <div class="compacted" title={compacted} style={{ width: `${percent(first.at)}%` }} />
      )}
    </>
  );
}
