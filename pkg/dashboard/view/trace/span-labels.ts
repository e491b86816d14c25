import { tell } from '../../model/describe.ts';
import type { Stop } from '../../model/trace-spans.ts';
import type { Text } from '../../model/language.ts';
import { spanText } from '../format-time.ts';
import { authorText, nameOfRole } from '../role-icon.tsx';

const bothOf = (text: string): Text => ({ en: text, ko: text });

/** The line on which a stop lies. */
export function lineOf({ kind, author, steps }: Stop): Text {
  if (kind === 'server') return nameOfRole.server;
  if (kind === 'store') return bothOf('etcd');
  if (kind === 'rules') return bothOf(`kube-proxy, ${author.name}`);
  if (author.role === 'node') return bothOf(`kubelet, ${author.name}`);
  if (author.role === 'person') return bothOf(steps[0]?.process ?? author.name);
  return authorText(author);
}

/** What happened there, without its subject. */
export function deedOf({ kind, change }: Stop): Text {
  if (kind === 'rules') return { en: 'wrote its rules', ko: '규칙 기록' };
  return tell(change);
}

/** A time that nobody measured is not shown, except how long an actor took from the news to its write: two facts. */
export const timeOf = ({ ms }: Stop): Text | undefined => (ms === undefined ? undefined : spanText(ms));
