import { rollback } from '../../../history/author.ts';
import { partsOf, type Change } from '../../../history/change.ts';
import { shortName } from '../short-name.ts';
import { describeConditions } from './conditions.ts';
import { kindName } from './kind-names.ts';
import { changedKeys, listed, routine, type Description } from './description.ts';

const verbs = {
  create: { en: 'created', ko: '생성' },
  update: { en: 'updated', ko: '갱신' },
  delete: { en: 'deleted', ko: '삭제' },
} as const;

/** Describes a change that only affects labels and annotations. */
function describeMetadata({ before, after }: Change): Description | undefined {
  const rest = changedKeys({ ...before, metadata: undefined }, { ...after, metadata: undefined });
  if (before === undefined || after === undefined || rest.length > 0) return undefined;
  const labels = changedKeys(before.metadata.labels, after.metadata.labels);
  const annotations = changedKeys(before.metadata.annotations, after.metadata.annotations);
  const name = shortName(after.metadata.name ?? '');
  if (labels.length === 0 && annotations.length === 0) return undefined;
  const parts = [
    ...(labels.length > 0 ? [{ en: `label ${named(labels)}`, ko: `${named(labels)} 레이블` }] : []),
    ...(annotations.length > 0
      ? [{ en: `annotation ${named(annotations)}`, ko: `${named(annotations)} 어노테이션` }]
      : []),
  ];
  return { en: `changed ${listed(parts).en} of \`${name}\``, ko: `\`${name}\`의 ${listed(parts).ko} 변경` };
}

const named = (keys: readonly string[]): string => keys.map((key) => `\`${key}\``).join(', ');

/** Describes a change to an object of any kind. */
export function describeGeneric(change: Change): Description {
  const { id, verb, before, after, author } = change;
  const { resource, name } = partsOf(id);
  const kind = kindName(resource, (after ?? before)?.kind);
  const withVerb = (word: { readonly en: string; readonly ko: string }): Description => ({
    en: `${word.en} ${kind.en} \`${shortName(name)}\``,
    ko: `${kind.ko} \`${shortName(name)}\` ${word.ko}`,
  });
  if (verb === 'create' && author === rollback) return withVerb({ en: 'restored', ko: '복원' });
  if (verb !== 'update') return withVerb(verbs[verb]);
  if (before?.metadata.deletionTimestamp === undefined && after?.metadata.deletionTimestamp !== undefined)
    return withVerb({ en: 'marked for deletion', ko: '삭제 표시' });
  const annotations = describeMetadata(change);
  if (annotations !== undefined) return author.role === 'person' ? annotations : routine(annotations);
  const sameSpec = changedKeys(before, after).every((key) => key === 'status' || key === 'metadata');
  const conditions = sameSpec ? describeConditions(change) : undefined;
  if (conditions !== undefined) return conditions;
  if (author.role === 'person') return withVerb(verbs.update);
  return sameSpec ? routine(withVerb({ en: 'updated the status of', ko: '상태 갱신' })) : withVerb(verbs.update);
}
