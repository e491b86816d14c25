import { describeChange } from '../../model/describe.ts';
import type { Span } from '../../model/trace-spans.ts';
import type { Text } from '../../model/language.ts';
import { formatDuration } from '../format-time.ts';
import { authorText, nameOfRole } from '../role-icon.tsx';

const bothOf = (text: string): Text => ({ en: text, ko: text });

/** The line on which a stop lies. */
export function lineOf({ kind, author, steps }: Span): Text {
  if (kind === 'server') return nameOfRole.server;
  if (kind === 'store') return bothOf('etcd');
  if (kind === 'rules') return bothOf(`kube-proxy, ${author.name}`);
  if (author.role === 'node') return bothOf(`kubelet, ${author.name}`);
  if (author.role === 'person') return bothOf(steps[0]?.process ?? author.name);
  return authorText(author);
}

/** What happened there, without its subject. */
export function actionOf({ kind, change }: Span): Text {
  if (kind === 'rules') return { en: 'wrote its rules', ko: '규칙 기록' };
  return describeChange(change);
}

/** A time that nobody measured is not shown, except how long an actor took from the news to its write: two facts. */
export const timeOf = ({ ms }: Span): Text | undefined => (ms === undefined ? undefined : formatDuration(ms));
