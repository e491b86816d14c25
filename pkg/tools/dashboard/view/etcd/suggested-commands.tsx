import { nameOfMember, type EtcdStatus } from '../../model/etcd-status.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { CopyButton } from '../copy-button.tsx';
import type { Store } from '../store.ts';

interface Command {
  readonly text: Text;
  readonly line: string;
  readonly note?: Text;
}

/** Suggests an experiment: add members, disconnect the leader, or reconnect a member. */
function commandsFor({ members, leader }: EtcdStatus): readonly Command[] {
  if (members.length === 1)
    return [
      {
        text: { en: 'Create a three-member cluster', ko: '멤버 셋인 클러스터 만들기' },
        line: 'coxswain create ha --control-planes=3',
        note: {
          en: 'This creates a second cluster, and leaves this one as it is.',
          ko: '두 번째 클러스터를 만듭니다. 이 클러스터는 그대로 남습니다.',
        },
      },
    ];
  const unreachable = members.filter(({ member }) => member.isUnreachable);
  if (unreachable.length > 0)
    return unreachable.map(({ member }) => ({
      text: { en: 'Reconnect the member', ko: '다시 연결' },
      line: `coxswain connect ${nameOfMember(member)}`,
    }));
  return leader === undefined
    ? []
    : [{ text: { en: 'Disconnect the leader', ko: '리더 끊기' }, line: `coxswain disconnect ${nameOfMember(leader)}` }];
}

/** The dashboard cannot control nodes, so it only shows the commands. */
export function SuggestedCommands({ store, etcd }: { readonly store: Store; readonly etcd: EtcdStatus }) {
  // Member names come from the cluster and may contain shell syntax.
  const commands = commandsFor(etcd).filter(({ line }) => /^[\w .=-]+$/.test(line));
  if (commands.length === 0) return null;
  return (
    <div class="suggestions">
      <small>
        {store.t({
          en: 'For a Coxswain cluster with the namespaces driver, run on its host:',
          ko: 'namespaces 드라이버를 쓰는 Coxswain 클러스터에서만, 호스트의 셸에서:',
        })}
      </small>
      {commands.map(({ text, line, note }) => (
        <div key={line}>
          <b>{store.t(text)}</b>
          <code>{line}</code>
          <CopyButton store={store} text={line} />
          {note && <small>{store.t(note)}</small>}
        </div>
      ))}
    </div>
  );
}
