import { describeChange } from '../../model/describe.ts';
import type { Span } from '../../model/trace-spans.ts';
import { untranslated, type Text } from '../../../diagnosis/model/language.ts';
import { formatDuration } from '../format-time.ts';
import { authorText, nameOfRole } from '../role-icon.tsx';

/** Returns the name of a span's lane. */
export function lineOf({ kind, author, steps }: Span): Text {
  if (kind === 'server') return nameOfRole.server;
  if (kind === 'store') return untranslated('etcd');
  if (kind === 'rules') return untranslated(`kube-proxy, ${author.name}`);
  if (author.role === 'node') return untranslated(`kubelet, ${author.name}`);
  if (author.role === 'person') return untranslated(steps[0]?.process ?? author.name);
  return authorText(author);
}

/** Describes what a span did, without the subject. */
export function actionOf({ kind, change }: Span): Text {
  if (kind === 'rules') return { en: 'synced its rules', ko: '규칙 동기화' };
  return describeChange(change);
}

/** Returns the duration of a span, if it is known. */
export const timeOf = ({ ms }: Span): Text | undefined => (ms === undefined ? undefined : formatDuration(ms));
