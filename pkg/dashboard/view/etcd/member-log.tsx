import { nameOfMember, type LogCell, type MemberStatus } from '../../model/etcd-status.ts';
import { untranslated, type Text } from '../../model/language.ts';
import { formatTime } from '../format-time.ts';
import type { Store } from '../store.ts';

function sizeText({ bytes }: LogCell): Text {
  if (bytes === 0) return { en: 'new term', ko: '새 임기' };
  return untranslated(bytes < 1000 ? `${bytes} B` : `${(bytes / 1000).toFixed(1)} kB`);
}

function Cell({ store, cell }: { readonly store: Store; readonly cell: LogCell | undefined }) {
  if (cell === undefined) return <li class="empty" aria-hidden="true" />;
  const counts: Text = cell.isCommitted
    ? { en: 'it counts', ko: '확정됨' }
    : { en: 'not yet: it may still be thrown away', ko: '아직 확정되지 않아 버려질 수 있음' };
  return (
    <li
      class={`${cell.isCommitted ? 'sure' : 'open'} term${cell.term % 4}`}
      title={`${cell.index}: ${store.t(counts)}`}
    >
      <b>{cell.term}</b>
      <span>{store.t(sizeText(cell))}</span>
      <small>{cell.index}</small>
    </li>
  );
}

function whyNoCells({ member: { raft, status, isUnreachable } }: MemberStatus): Text {
  if (raft !== undefined)
    return {
      en: `Its log ends at ${raft.lastIndex}, before the part that is shown.`,
      ko: `로그가 ${raft.lastIndex}에서 끝나, 보이는 부분보다 앞입니다.`,
    };
  return isUnreachable
    ? { en: 'It has not answered since this page looks.', ko: '이 페이지가 보기 시작한 뒤로 응답이 없습니다.' }
    : {
        en: `Its log and votes are not told by this etcd (${status?.version}).`,
        ko: `이 etcd(${status?.version})는 로그와 투표를 알려 주지 않습니다.`,
      };
}

/** One member: what it does, and the end of its log. */
export function MemberLog({
  store,
  etcd,
  place,
}: {
  readonly store: Store;
  readonly etcd: MemberStatus;
  readonly place: number;
}) {
  const { member, state, vote, cells } = etcd;
  const { status, respondedAt, isUnreachable } = member;
  const numbers: Text = {
    en: `term ${status?.term}, counts up to ${status?.commit}, applied up to ${status?.applied}`,
    ko: `임기 ${status?.term}, ${status?.commit}까지 확정, ${status?.applied}까지 적용`,
  };
  return (
    <section class={isUnreachable ? 'off' : ''}>
      <h2>
        <i>{place}</i>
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
        <p class="untold">{store.t(whyNoCells(etcd))}</p>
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
