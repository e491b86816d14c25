import { nameOfMember, type LogCell, type MemberStory } from '../../model/etcd-status.ts';
import { asIs, type Text } from '../../model/language.ts';
import { clockText } from '../format-time.ts';
import type { Page } from '../store.ts';

function sizeText({ bytes }: LogCell): Text {
  if (bytes === 0) return { en: 'new term', ko: '새 임기' };
  return asIs(bytes < 1000 ? `${bytes} B` : `${(bytes / 1000).toFixed(1)} kB`);
}

function Cell({ page, cell }: { readonly page: Page; readonly cell: LogCell | undefined }) {
  if (cell === undefined) return <li class="empty" aria-hidden="true" />;
  const counts: Text = cell.isSure
    ? { en: 'it counts', ko: '확정됨' }
    : { en: 'not yet: it may still be thrown away', ko: '아직 확정되지 않아 버려질 수 있음' };
  return (
    <li class={`${cell.isSure ? 'sure' : 'open'} term${cell.term % 4}`} title={`${cell.index}: ${page.say(counts)}`}>
      <b>{cell.term}</b>
      <span>{page.say(sizeText(cell))}</span>
      <small>{cell.index}</small>
    </li>
  );
}

function whyNoCells({ member: { raft, status, isSilent } }: MemberStory): Text {
  if (raft !== undefined)
    return {
      en: `Its log ends at ${raft.lastIndex}, before the part that is shown.`,
      ko: `로그가 ${raft.lastIndex}에서 끝나, 보이는 부분보다 앞입니다.`,
    };
  return isSilent
    ? { en: 'It has not answered since this page looks.', ko: '이 페이지가 보기 시작한 뒤로 응답이 없습니다.' }
    : {
        en: `Its log and votes are not told by this etcd (${status?.version}).`,
        ko: `이 etcd(${status?.version})는 로그와 투표를 알려 주지 않습니다.`,
      };
}

/** One member: what it does, and the end of its log. */
export function MemberLog({
  page,
  story,
  place,
}: {
  readonly page: Page;
  readonly story: MemberStory;
  readonly place: number;
}) {
  const { member, state, vote, cells } = story;
  const { status, answeredAt, isSilent } = member;
  const numbers: Text = {
    en: `term ${status?.term}, counts up to ${status?.commit}, applied up to ${status?.applied}`,
    ko: `임기 ${status?.term}, ${status?.commit}까지 확정, ${status?.applied}까지 적용`,
  };
  return (
    <section class={isSilent ? 'off' : ''}>
      <h2>
        <i>{place}</i>
        {nameOfMember(member)}
        <span>{page.say(state)}</span>
        <small>
          {status && page.say(numbers)}
          {vote !== undefined && page.say({ en: `, voted for ${vote}`, ko: `, ${vote}에 투표` })}
          {isSilent &&
            answeredAt !== undefined &&
            page.say({ en: `, as of ${clockText(answeredAt)}`, ko: `, ${clockText(answeredAt)} 기준` })}
        </small>
      </h2>
      {cells === undefined || cells.every((cell) => cell === undefined) ? (
        <p class="untold">{page.say(whyNoCells(story))}</p>
      ) : (
        <ol>
          {cells.map((cell, i) => (
            <Cell key={cell?.index ?? `at ${i}`} page={page} cell={cell} />
          ))}
        </ol>
      )}
    </section>
  );
}
