import { median } from '../../support/median.ts';
import type { Measurement } from './workloads.ts';

export interface Measured extends Measurement {
  /** The server's CPU time per request in microseconds, or NaN if it is unknown. */
  readonly cpuUs: number;
}

/** One round: the same work on our server and on the other one. */
export type Round = readonly [ours: Measured, other: Measured];

const columns = [
  ['perSecond', 'per second', 0],
  ['p50Ms', 'p50 ms', 2],
  ['p99Ms', 'p99 ms', 2],
  ['cpuUs', 'CPU us', 0],
] as const;
const nameWidth = 32;
const columnWidth = 26;

export function heading(other: string): string {
  return `${`ours/${other}`.padEnd(nameWidth)}${columns.map(([, title]) => `${title} ratio`.padStart(columnWidth)).join('')}\n`;
}

/** Formats the medians of all rounds, and the median ratio, which depends less on other load. */
export function row(name: string, rounds: readonly Round[]): string {
  const cells = columns.map(([field, , digits]) => {
    const middle = (side: 0 | 1): string => {
      const value = median(rounds.map((round) => round[side][field]));
      return Number.isNaN(value) ? '-' : value.toFixed(digits);
    };
    const ratio = median(rounds.map(([ours, other]) => ours[field] / other[field]));
    return `${middle(0)}/${middle(1)} ${Number.isNaN(ratio) ? '-' : ratio.toFixed(2)}`.padStart(columnWidth);
  });
  const ratios = rounds.map(([ours, other]) => ours.perSecond / other.perSecond);
  const spread = ratios.some(Number.isNaN)
    ? ''
    : `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  return `${name.padEnd(nameWidth)}${cells.join('')}  ${spread}\n`;
}
