import { partsOf, type ObjectId } from '../../../recording/history/change.ts';
import type { LogBuffer } from '../../model/log-buffer.ts';
import type { LogProblem } from '../../source/log-reader.ts';
import type { Text } from '../../model/language.ts';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';

/** More names than these say no more. */
const namesMax = 3;

function namesText(pods: readonly ObjectId[]): Text {
  const names = pods.slice(0, namesMax).map((id) => `\`${partsOf(id).name}\``);
  const more = pods.length - names.length;
  const list = names.join(', ');
  return more === 0 ? { en: list, ko: list } : { en: `${list} and ${more} more`, ko: `${list} 외 ${more}개` };
}

/** One sentence for each reason, whatever number of containers it concerns. */
function problemTexts(problems: readonly LogProblem[]): readonly Text[] {
  const byMessage = new Map<string, Set<ObjectId>>();
  for (const { source, message } of problems)
    byMessage.set(message, (byMessage.get(message) ?? new Set()).add(source.pod));
  return [...byMessage].map(([message, pods]) => {
    const names = namesText([...pods]);
    return {
      en: `The logs of ${names.en} cannot be read: ${message}`,
      ko: `${names.ko}의 로그를 읽을 수 없습니다: ${message}`,
    };
  });
}

interface LogNotesProps {
  readonly store: Store;
  readonly buffer: LogBuffer | undefined;
  readonly problems: readonly LogProblem[];
  /** Pods that were gone before their logs were read. */
  readonly missed: readonly ObjectId[];
  readonly isFake: boolean;
}

/** What is not among the lines, and why. */
export function LogNotes({ store, buffer, problems, missed, isFake }: LogNotesProps) {
  const notes: Text[] = [...problemTexts(problems)];
  if (isFake)
    notes.push({
      en: 'These machines are made up: no program runs on them, so there are no logs.',
      ko: '이 노드들은 가상입니다. 실행되는 프로그램이 없어 로그도 없습니다.',
    });
  else if (missed.length > 0) {
    const names = namesText(missed);
    notes.push({
      en: `Gone before this page read their logs: ${names.en}. A machine deletes the logs of a pod with the pod.`,
      ko: `이 페이지가 로그를 읽기 전에 사라진 파드: ${names.ko}. 노드는 파드와 함께 로그를 지웁니다.`,
    });
  }
  if ((buffer?.dropped ?? 0) > 0)
    notes.push({
      en: `${buffer?.dropped} older lines were dropped to make room.`,
      ko: `오래된 ${buffer?.dropped}줄은 자리를 비우려고 버렸습니다.`,
    });
  return notes.length === 0 ? null : (
    <div class="log-notes" role="status">
      {notes.map((note) => (
        <p key={note.en}>{richText(store.t(note))}</p>
      ))}
    </div>
  );
}
