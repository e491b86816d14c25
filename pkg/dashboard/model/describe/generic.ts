import { partsOf, type Change } from '../../../recording/history/change.ts';
import { shortName } from '../short-name.ts';
import { kindName } from './kind-names.ts';
import { changedKeys, listed, routine, type Description } from './description.ts';

const verbs = {
  create: { en: 'created', ko: '생성' },
  update: { en: 'updated', ko: '갱신' },
  delete: { en: 'deleted', ko: '삭제' },
} as const;

/** Labels and annotations that somebody changed, and nothing else. */
function notesChanged({ before, after }: Change): Description | undefined {
  const rest = changedKeys({ ...before, metadata: undefined }, { ...after, metadata: undefined });
  if (before === undefined || after === undefined || rest.length > 0) return undefined;
  const labels = changedKeys(before.metadata.labels, after.metadata.labels);
  const notes = changedKeys(before.metadata.annotations, after.metadata.annotations);
  const name = shortName(after.metadata.name ?? '');
  if (labels.length === 0 && notes.length === 0) return undefined;
  const parts = [
    ...(labels.length > 0 ? [{ en: `label ${named(labels)}`, ko: `${named(labels)} 레이블` }] : []),
    ...(notes.length > 0 ? [{ en: `annotation ${named(notes)}`, ko: `${named(notes)} 어노테이션` }] : []),
  ];
  return { en: `changed ${listed(parts).en} of \`${name}\``, ko: `\`${name}\`의 ${listed(parts).ko} 변경` };
}

const named = (keys: readonly string[]): string => keys.map((key) => `\`${key}\``).join(', ');

/** What can be said of a change of anything. */
export function describeGeneric(change: Change): Description {
  const { id, verb, before, after, author } = change;
  const { resource, name } = partsOf(id);
  const kind = kindName(resource, (after ?? before)?.kind);
  const say = (word: { readonly en: string; readonly ko: string }): Description => ({
    en: `${word.en} ${kind.en} \`${shortName(name)}\``,
    ko: `${kind.ko} \`${shortName(name)}\` ${word.ko}`,
  });
  if (verb !== 'update') return say(verbs[verb]);
  if (before?.metadata.deletionTimestamp === undefined && after?.metadata.deletionTimestamp !== undefined)
    return say({ en: 'marked for deletion', ko: '삭제 표시' });
  const notes = notesChanged(change);
  if (notes !== undefined) return author.role === 'person' ? notes : routine(notes);
  if (author.role === 'person') return say(verbs.update);
  const sameSpec = changedKeys(before, after).every((key) => key === 'status' || key === 'metadata');
  return sameSpec ? routine(say({ en: 'noted the state of', ko: '상태 기록' })) : say(verbs.update);
}
