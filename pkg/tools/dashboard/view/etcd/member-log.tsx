import { nameOfMember, type LogCell, type MemberView } from '../../model/etcd-status.ts';
import { untranslated, type Text } from '../../../diagnosis/model/language.ts';
import { formatTime } from '../format-time.ts';
import type { Store } from '../store.ts';

function sizeText({ bytes }: LogCell): Text {
  if (bytes === 0) return { en: 'new term', ko: '새 임기' };
  return untranslated(bytes < 1000 ? `${bytes} B` : `${(bytes / 1000).toFixed(1)} kB`);
}

function Cell({ store, cell }: { readonly store: Store; readonly cell: LogCell | undefined }) {
  if (cell === undefined) return <li class="empty" aria-hidden="true" />;
  const state: Text = cell.isCommitted
    ? { en: 'committed', ko: '커밋됨' }
    : { en: 'not committed', ko: '커밋되지 않음' };
  return (
    <li
      class={`${cell.isCommitted ? 'committed' : 'uncommitted'} term${cell.term % 4}`}
      title={`${cell.index}: ${store.t(state)}`}
    >
      <b>{cell.term}</b>
      <span>{store.t(sizeText(cell))}</span>
      <small>{cell.index}</small>
    </li>
  );
}

function whyNoCells({ member: { raft, status, isUnreachable } }: MemberView): Text {
  if (raft !== undefined)
    return {
      en: `Its log ends at index ${raft.lastIndex}, before the visible range.`,
      ko: `로그가 ${raft.lastIndex}에서 끝나, 보이는 부분보다 앞입니다.`,
    };
  return isUnreachable
    ? { en: 'The member has not responded since this view was opened.', ko: '이 화면을 연 뒤로 응답이 없습니다.' }
    : {
        en: `etcd ${status?.version} does not expose its log or votes.`,
        ko: `이 etcd(${status?.version})는 로그와 투표를 알려 주지 않습니다.`,
      };
}

/** Shows the role of one member and the end of its log. */
export function MemberLog({
  store,
  etcd,
  index,
}: {
  readonly store: Store;
  readonly etcd: MemberView;
  readonly index: number;
}) {
  const { member, state, vote, cells } = etcd;
  const { status, respondedAt, isUnreachable } = member;
  const numbers: Text = {
    en: `term ${status?.term}, commit index ${status?.commit}, applied index ${status?.applied}`,
    ko: `임기 ${status?.term}, 커밋 인덱스 ${status?.commit}, 적용 인덱스 ${status?.applied}`,
  };
  return (
    <section class={isUnreachable ? 'off' : ''}>
      <h2>
        <i>{index}</i>
        {nameOfMember(member)}
        <span>{store.t(state)}</span>
        <small>
          {status && store.t(numbers)}
          {vote !== undefined && store.t({ en: `, voted for ${vote}`, ko: `, ${vote}에 투표` })}
          {isUnreachable &&
            respondedAt !== undefined &&
            store.t({ en: `, as of ${formatTime(respondedAt)}`, ko: `, ${formatTime(respondedAt)} 기준` })}
        </small>
      </h2>
      {cells === undefined || cells.every((cell) => cell === undefined) ? (
        <p class="no-log">{store.t(whyNoCells(etcd))}</p>
      ) : (
        <ol>
          {cells.map((cell, i) => (
            <Cell key={cell?.index ?? `at ${i}`} store={store} cell={cell} />
          ))}
        </ol>
      )}
    </section>
  );
}
