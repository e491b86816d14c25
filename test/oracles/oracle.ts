import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { gunzipSync } from 'node:zlib';

/** One line of an oracle's output. */
export interface OracleCase {
  readonly kind: string;
  /** Groups similar cases. A recording keeps a few of each group. */
  readonly label: string;
  /** The input was damaged at random, so Coxswain may reject it although Go does not. */
  readonly damaged?: true;
  readonly input: unknown;
  /** Go's answer. `null` means that it rejects the input. */
  readonly want: unknown;
}

/** By kind of case, a function that computes Coxswain's answer in the form of `want`. */
export type Answers = Readonly<Record<string, (input: never) => unknown>>;

export interface Difference extends OracleCase {
  readonly got: unknown;
}

export async function differenceOf(given: OracleCase, answers: Answers): Promise<Difference | undefined> {
  const answer = answers[given.kind];
  if (answer === undefined) throw new Error(`no function answers cases of the kind ${given.kind}`);
  const got: unknown = JSON.parse(JSON.stringify(await answer(given.input as never)));
  const agrees = isDeepStrictEqual(got, given.want) || (given.damaged === true && got === null);
  return agrees ? undefined : { ...given, got };
}

export const recordingOf = (oracle: string): string => path.join(__dirname, oracle, 'recorded.jsonl.gz');

export function recordedCases(oracle: string): readonly OracleCase[] {
  const lines = gunzipSync(readFileSync(recordingOf(oracle)))
    .toString()
    .trimEnd()
    .split('\n');
  return lines.map((line) => JSON.parse(line) as OracleCase);
}
