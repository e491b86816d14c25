import type { Store } from '../store.ts';

/** Hatched where the page may have missed changes, and a torn edge where the server's memory begins. */
export function Gaps({ store, percent }: { readonly store: Store; readonly percent: (at: number) => number }) {
  const { gaps, isCompacted } = store.source.connection();
  const first = store.history.changes.find(({ at }) => at > 0);
  const missed = store.t({
    en: 'There was no connection: changes may be missing here.',
    ko: '연결이 끊겨 있었습니다. 빠진 변경이 있을 수 있습니다.',
  });
  const torn = store.t({
    en: 'The server has forgotten what was before. Keep the page open, or save a recording, to see further back.',
    ko: '서버는 그 이전을 기억하지 않습니다. 더 이전을 보려면 페이지를 열어 두거나 기록을 저장하세요.',
  });
  return (
    <>
      {gaps
        .map(([from, to]) => ({ from, left: percent(from), right: percent(to) }))
        .filter(({ left, right }) => right > left)
        .map(({ from, left, right }) => (
          <div key={from} class="gap" title={missed} style={{ left: `${left}%`, width: `${right - left}%` }} />
        ))}
      {isCompacted && first !== undefined && percent(first.at) > 0 && (
        <div class="torn" title={torn} style={{ width: `${percent(first.at)}%` }} />
      )}
    </>
  );
}
