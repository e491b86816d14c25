import { useState } from 'preact/hooks';
import { nameOfMember, type RaftStory } from '../../story/raft-story.ts';
import type { Text } from '../../story/language.ts';
import type { Page } from '../page.ts';

interface Command {
  readonly text: Text;
  readonly line: string;
  readonly note?: Text;
}

/** What one may try next: more members, a leader less, or the lost one again. */
function commandsFor({ members, leader }: RaftStory): readonly Command[] {
  if (members.length === 1)
    return [
      {
        text: { en: 'Start one with three', ko: '멤버 셋으로 시작' },
        line: 'make up CONTROL_PLANES=3',
        note: {
          en: 'A cluster keeps its machines: "make down" removes this one first, with all that it holds.',
          ko: '클러스터의 노드는 바뀌지 않습니다. 먼저 "make down"이 이 클러스터와 그 안의 모든 것을 지웁니다.',
        },
      },
    ];
  const silent = members.filter(({ member }) => member.isSilent);
  if (silent.length > 0)
    return silent.map(({ member }) => ({
      text: { en: 'Connect it again', ko: '다시 연결' },
      line: `make connect NODE=${nameOfMember(member)}`,
    }));
  return leader === undefined
    ? []
    : [{ text: { en: 'Cut off the leader', ko: '리더 끊기' }, line: `make cut NODE=${nameOfMember(leader)}` }];
}

/** The page has no power over machines: it shows the command for whoever has. */
export function LabCommands({ page, story }: { readonly page: Page; readonly story: RaftStory }) {
  const [copied, setCopied] = useState('');
  const copy = (line: string): void => {
    void navigator.clipboard?.writeText(line).then(() => setCopied(line));
  };
  // Member names come from the cluster, and may be any text.
  const commands = commandsFor(story).filter(({ line }) => /^[\w .=-]+$/.test(line));
  if (commands.length === 0) return null;
  return (
    <div class="lab">
      <small>
        {page.say({
          en: 'Only in the lab (make up), in a shell on its host:',
          ko: '실험용 클러스터(make up)에서만, 호스트의 셸에서:',
        })}
      </small>
      {commands.map(({ text, line, note }) => (
        <div key={line}>
          <b>{page.say(text)}</b>
          <code>{line}</code>
          <button onClick={() => copy(line)}>
            {copied === line ? page.say({ en: 'Copied', ko: '복사됨' }) : page.say({ en: 'Copy', ko: '복사' })}
          </button>
          {note && <small>{page.say(note)}</small>}
        </div>
      ))}
    </div>
  );
}
