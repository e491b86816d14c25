import type { Comparison } from './differential.ts';
import { shellQuote } from '../../../../pkg/base/shell/quote.ts';

/** Shows the first place where two texts differ. */
function firstDifference(upstream: string, own: string): string {
  let at = 0;
  while (upstream[at] === own[at]) at++;
  const start = Math.max(0, at - 30);
  const excerpt = (text: string): string => JSON.stringify(text.slice(start, at + 110));
  return `    upstream ${excerpt(upstream)}\n    ours     ${excerpt(own)}\n`;
}

/** Returns the command and its differences. */
export function differenceText({ args, upstream, own, verdict }: Comparison): string {
  const code = upstream.code === own.code ? '' : `, exit code ${String(own.code)} instead of ${String(upstream.code)}`;
  const parts = (['stderr', 'requests', 'stdout', 'kubeconfig'] as const)
    .filter((part) => upstream[part] !== own[part])
    .map((part) => `  ${part}\n${firstDifference(upstream[part], own[part])}`);
  return `kubectl ${args.map((word) => (/^[\w=/.,:-]+$/.test(word) ? word : shellQuote(word))).join(' ')} (${verdict}${code})\n${parts.join('')}`;
}
