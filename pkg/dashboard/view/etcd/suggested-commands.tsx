import { useState } from 'preact/hooks';
import { nameOfMember, type EtcdStatus } from '../../model/etcd-status.ts';
import type { Text } from '../../model/language.ts';
import type { Store } from '../store.ts';

interface Command {
  readonly text: Text;
  readonly line: string;
  readonly note?: Text;
}

/** What one may try next: more members, a leader less, or the lost one again. */
function commandsFor({ members, leader }: EtcdStatus): readonly Command[] {
  if (members.length === 1)
    return [
      {
        text: { en: 'Start one with three', ko: '멤버 셋으로 시작' },
        line: 'coxswain create ha --control-planes=3',
        note: {
          en: 'This creates a second cluster, and leaves this one as it is.',
          ko: '두 번째 클러스터를 만듭니다. 이 클러스터는 그대로 남습니다.',
        },
      },
    ];
  const silent = members.filter(({ member }) => member.isUnreachable);
  if (silent.length > 0)
    return silent.map(({ member }) => ({
      text: { en: 'Connect it again', ko: '다시 연결' },
      line: `coxswain connect ${nameOfMember(member)}`,
    }));
  return leader === undefined
    ? []
    : [{ text: { en: 'Cut off the leader', ko: '리더 끊기' }, line: `coxswain disconnect ${nameOfMember(leader)}` }];
}

/** The page has no power over machines: it shows the command for whoever has. */
export function SuggestedCommands({ store, etcd }: { readonly store: Store; readonly etcd: EtcdStatus }) {
  const [copied, setCopied] = useState('');
  const copy = (line: string): void => {
    void navigator.clipboard?.writeText(line).then(() => setCopied(line));
  };
  // Member names come from the cluster, and may be any text.
  const commands = commandsFor(etcd).filter(({ line }) => /^[\w .=-]+$/.test(line));
  if (commands.length === 0) return null;
  return (
    <div class="lab">
      <small>
        {store.t({
          en: 'Only for a Coxswain cluster with the driver lab, in a shell on its host:',
          ko: 'lab 드라이버를 쓰는 Coxswain 클러스터에서만, 호스트의 셸에서:',
        })}
      </small>
      {commands.map(({ text, line, note }) => (
        <div key={line}>
          <b>{store.t(text)}</b>
          <code>{line}</code>
          <button onClick={() => copy(line)}>
            {copied === line ? store.t({ en: 'Copied', ko: '복사됨' }) : store.t({ en: 'Copy', ko: '복사' })}
          </button>
          {note && <small>{store.t(note)}</small>}
        </div>
      ))}
    </div>
  );
}
