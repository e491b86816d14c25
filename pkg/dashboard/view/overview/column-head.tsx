import type { Text } from '../../model/language.ts';
import { noMachine, type Column } from '../../model/overview-grid.ts';
import type { Page } from '../store.ts';

const round = (value: number): string => String(Math.round(value * 10) / 10);

const sumOf = ({ machines }: Column, part: 'asked' | 'cores'): number =>
  machines.reduce((total, machine) => total + machine[part], 0);

const machinesText = (count: number): Text => ({
  en: count === 1 ? '1 machine' : `${count} machines`,
  ko: `노드 ${count}개`,
});

/** What one should know of a machine at a glance, or of a pool. */
function noteOf(column: Column): Text {
  const { machines, isPool } = column;
  const broken = machines.filter(({ ready }) => !ready).length;
  const all = machinesText(machines.length);
  if (isPool && broken === 0) return all;
  if (isPool) return { en: `${broken} of ${all.en} not ready`, ko: `${all.ko} 중 ${broken}개 준비되지 않음` };
  if (broken > 0) return { en: 'not ready', ko: '준비되지 않음' };
  const [asked, cores] = [round(sumOf(column, 'asked')), round(sumOf(column, 'cores'))];
  return { en: `${asked} of ${cores} cores`, ko: `${asked} / ${cores}코어` };
}

/** A machine, a pool of machines, or the place of pods that have none yet. */
export function ColumnHead({ page, column }: { readonly page: Page; readonly column: Column }) {
  const { key, title, machines, isPool } = column;
  if (key === noMachine)
    return (
      <div class="node none" role="columnheader">
        <b title="spec.nodeName">{page.say({ en: 'No machine yet', ko: '노드 배정 전' })}</b>
      </div>
    );
  const open = (): void => page.choose({ opened: [...page.choice.opened, key] });
  const [asked, cores] = [sumOf(column, 'asked'), sumOf(column, 'cores')];
  return (
    <div class={`node${machines.every(({ ready }) => ready) ? '' : ' broken'}`} role="columnheader">
      {isPool ? (
        <button onClick={open} title={`${title}: ${page.say({ en: 'show each machine', ko: '노드를 따로 보기' })}`}>
          <b>{title}</b>
        </button>
      ) : (
        <b title={`Node ${title}`}>{title}</b>
      )}
      <span class="load" title={`requests / allocatable: ${round(asked)} / ${round(cores)}`}>
        <i style={{ width: `${Math.min(100, (asked / (cores || 1)) * 100)}%` }} />
      </span>
      <small>{page.say(noteOf(column))}</small>
    </div>
  );
}
