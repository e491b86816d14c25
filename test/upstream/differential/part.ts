import type { JsonObject } from '../../../pkg/base/json.ts';
import type { Catalog } from './generate/catalog.ts';
import type { Dice } from './generate/dice.ts';
import type { Step } from './step.ts';

/** Upstream's answer to a step. */
export interface Reply {
  readonly status: number;
  /** Both servers accepted the request, with the same result. */
  readonly isAccepted: boolean;
  /** Parses the body, which most callers do not need. */
  body(): JsonObject;
}

export interface CaseContext {
  readonly dice: Dice;
  readonly catalog: Catalog;
  /** Sends a step to both servers. Throws to end the case if they have stored different objects. */
  readonly send: (step: Step) => Promise<Reply>;
}

/** A generator of cases. The dice and upstream's answers determine its steps. */
export interface Part {
  readonly name: string;
  /** The percentage of a run's requests. */
  readonly share: number;
  /** How many cases run at once. Cases that wait for the servers' caches need more. */
  readonly concurrency: number;
  /** How often a case may be repeated to minimize it. */
  readonly attemptsMax: number;
  generate(context: CaseContext): Promise<void>;
}
