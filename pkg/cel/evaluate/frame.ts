import { CelError } from '../errors.ts';
import type { Outcome } from '../values.ts';

/** The state of one evaluation: the values of variables and the cost so far. */
export interface Frame {
  readonly slots: (Outcome | undefined)[];
  cost: number;
  readonly limit: number;
}

/** The compiled form of one node. */
export type Step = (frame: Frame) => Outcome;

export const costExceeded = 'operation cancelled: actual cost limit exceeded';

/** Adds to the cost. Throws at the limit, which ends the whole evaluation: `||` and `&&` cannot absorb it. */
export function charge(frame: Frame, units: number): void {
  frame.cost += units;
  if (frame.cost > frame.limit) throw new CelError('cost', costExceeded);
}
