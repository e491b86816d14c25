import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** An increase since the last release that a maintainer has accepted. */
export interface Accepted {
  /** The limit, as a multiple of the release's cost. */
  readonly factor: number;
  readonly reason: string;
}

/** Both tables are keyed by the title of an operation. */
export interface Budget {
  /** The costs of the last release. Only `make release` writes them. */
  readonly release: Readonly<Record<string, number>>;
  readonly accepted: Readonly<Record<string, Accepted>>;
}

/** The same code differs by less than 2 % from run to run. */
const factorMax = 1.05;

const fileOf = (table: keyof Budget): string => path.join(import.meta.dirname, `${table}.json`);
const read = <T extends keyof Budget>(table: T): Budget[T] =>
  JSON.parse(readFileSync(fileOf(table), 'utf8')) as Budget[T];

export const readBudget = (): Budget => ({ release: read('release'), accepted: read('accepted') });

/** Makes these costs the baseline, which includes the accepted increases from now on. */
export function writeRelease(costs: Budget['release']): void {
  writeFileSync(fileOf('release'), `${JSON.stringify(costs, undefined, 2)}\n`);
  writeFileSync(fileOf('accepted'), '{}\n');
}

/** Returns a message if an operation exceeds its budget. One that is newer than the last release has none. */
export function budgetFault({ release, accepted }: Budget, title: string, cost: number): string | undefined {
  const baseline = release[title];
  const limit = accepted[title]?.factor ?? factorMax;
  if (baseline === undefined || cost <= baseline * limit) return undefined;
  const fix = 'make it cheaper, or give the reason in test/bench/costs/accepted.json';
  return `${title}: runs ${(cost / baseline).toFixed(2)} times the code of the last release; at most ${limit}: ${fix}`;
}
