import { partsOf, type ObjectId } from '../../../history/change.ts';
import type { LogBuffer } from '../../model/log-buffer.ts';
import type { LogProblem } from '../../source/log-reader.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';

/** The maximum number of pod names in one note. */
const namesMax = 3;

function namesText(pods: readonly ObjectId[]): Text {
  const names = pods.slice(0, namesMax).map((id) => `\`${partsOf(id).name}\``);
  const more = pods.length - names.length;
  const list = names.join(', ');
  return more === 0 ? { en: list, ko: list } : { en: `${list} and ${more} more`, ko: `${list} 외 ${more}개` };
}

/** Returns one sentence per distinct error message. */
function problemTexts(problems: readonly LogProblem[]): readonly Text[] {
  const byMessage = new Map<string, Set<ObjectId>>();
  for (const { source, message } of problems)
    byMessage.set(message, (byMessage.get(message) ?? new Set()).add(source.pod));
  return [...byMessage].map(([message, pods]) => {
    const names = namesText([...pods]);
    return {
      en: `Cannot read the logs of ${names.en}: ${message}`,
      ko: `${names.ko}의 로그를 읽을 수 없습니다: ${message}`,
    };
  });
}

interface LogNotesProps {
  readonly store: Store;
  readonly buffer: LogBuffer | undefined;
  readonly problems: readonly LogProblem[];
  /** Pods that were deleted before their logs were read. */
  readonly missed: readonly ObjectId[];
  readonly isFake: boolean;
}

/** Explains which logs are missing and why. */
export function LogNotes({ store, buffer, problems, missed, isFake }: LogNotesProps) {
  const notes: Text[] = [...problemTexts(problems)];
  if (isFake)
    notes.push({
      en: 'These pods are on fake nodes, which run no containers, so there are no logs.',
      ko: '가짜 노드에서는 컨테이너가 실행되지 않아 로그가 없습니다.',
    });
  else if (missed.length > 0) {
    const names = namesText(missed);
    notes.push({
      en: `Deleted before their logs were read: ${names.en}. The kubelet removes the logs of a deleted pod.`,
      ko: `로그를 읽기 전에 삭제된 파드: ${names.ko}. kubelet은 삭제된 파드의 로그를 지웁니다.`,
    });
  }
  if ((buffer?.dropped ?? 0) > 0)
    notes.push({
      en: `${buffer?.dropped} older lines were dropped to limit memory use.`,
      ko: `오래된 ${buffer?.dropped}줄은 메모리 사용을 줄이려고 버렸습니다.`,
    });
  return notes.length === 0 ? null : (
    <div class="log-notes" role="status">
      {notes.map((note) => (
        <p key={note.en}>{richText(store.t(note))}</p>
      ))}
    </div>
  );
}
