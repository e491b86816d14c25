import { quantityToNumber } from '../../../api/quantity.ts';
import { commandLine, type ContainerView } from '../rules/containers.ts';
import type { Join } from './failure.ts';

const heapOption = /(?:-Xm[xs]|--max[-_]old[-_]space[-_]size=)(\d+)([kmg]?)/i;

/** Returns the option that sets the heap of Java or Node.js, and that size. */
export function heapOf({ spec }: ContainerView): { readonly option: string; readonly bytes: number } | undefined {
  const [option, amount, unit] =
    heapOption.exec([commandLine(spec), ...(spec.env ?? []).map(({ value }) => value)].join(' ')) ?? [];
  const bytes = Number(amount) * 1024 ** ('kmg'.indexOf((unit || 'm').toLowerCase()) + 1);
  return option === undefined ? undefined : { option, bytes };
}

/** Joins a runtime's own report of a full heap with its option, or with the limit from which it derives the size. */
export const memoryCause: Join = ({ kind, line }, { view }) => {
  if (kind !== 'memory') return undefined;
  const heap = heapOf(view);
  const limit = view.spec.resources?.limits?.['memory'];
  const isGuess = !/heap|require|need|SIGKILL|insufficient memory/i.test(line);
  if (heap === undefined)
    return limit === undefined
      ? undefined
      : {
          details: `It needs more memory than its limit of ${limit}${/heap/i.test(line) ? ', from which runtimes derive their heap size' : ''}.`,
          isGuess,
        };
  if (!/heap/i.test(line)) return undefined;
  const also = limit !== undefined && quantityToNumber(limit) < 2 * heap.bytes ? `, and the limit of ${limit}` : '';
  return { details: `It filled the heap that \`${heap.option}\` allows. Raise that option${also}.` };
};
