import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { createContext, Script } from 'node:vm';
import { gunzipSync } from 'node:zlib';
import type { KnownDifference } from '../known-difference.ts';

/** One line of an oracle's output. */
export interface OracleCase {
  readonly kind: string;
  /** Groups similar cases. A recording keeps a few of each group. */
  readonly label: string;
  /** The input is, or may be, malformed in a way that Go overlooks. Coxswain may reject it although Go does not. */
  readonly damaged?: true;
  readonly input: unknown;
  /** Go's answer. `null` means that it rejects the input. */
  readonly want: unknown;
  /** Why an evaluation failed in Go. It is not compared, but identifies a known difference. */
  readonly error?: string;
}

/** By kind of case, a function that computes Coxswain's answer in the form of `want`. */
export type Answers = Readonly<Record<string, (input: never) => unknown>>;

export interface Difference extends OracleCase {
  readonly got: unknown;
}

export type KnownDifferences = readonly KnownDifference<Difference>[];

/** The arguments of `go run`, and where it runs. */
export interface Program {
  readonly directory: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export interface Oracle {
  /** By default, the package with the oracle's name in this directory's module. */
  readonly programs?: readonly Program[];
  readonly answers: Answers;
  readonly knownDifferences?: KnownDifferences;
}

const withBigints = (_: string, value: unknown): unknown =>
  typeof value === 'bigint' ? { bigint: String(value) } : value;

/** Only an error of this type is a rejection. Any other one is a bug. */
export function nullIfRejected<T>(type: new (...args: never[]) => Error, answer: () => T): T | null {
  try {
    return answer();
  } catch (err) {
    if (err instanceof type) return null;
    throw err;
  }
}

const caseLimitMs = 60_000;
const limitedContext = createContext();
const limitedCall = new Script('compute()');

/** Unlike a timer, the timeout of a script also interrupts a loop. */
function answerWithin(limitMs: number, answer: Answers[string], { input }: OracleCase): unknown {
  limitedContext['compute'] = () => answer(input as never);
  try {
    return limitedCall.runInContext(limitedContext, { timeout: limitMs });
  } catch (cause) {
    throw new Error(`Coxswain gave no answer to ${JSON.stringify(input)}`, { cause });
  }
}

export async function differenceOf(
  given: OracleCase,
  { answers }: Oracle,
  limitMs = caseLimitMs,
): Promise<Difference | undefined> {
  const answer = answers[given.kind];
  if (answer === undefined) throw new Error(`no function answers cases of the kind ${given.kind}`);
  const got: unknown = JSON.parse(JSON.stringify(await answerWithin(limitMs, answer, given), withBigints));
  const agrees = isDeepStrictEqual(got, given.want) || (given.damaged === true && got === null);
  return agrees ? undefined : { ...given, got };
}

export const recordingOf = (oracle: string): string => path.join(import.meta.dirname, oracle, 'recorded.jsonl.gz');

/** Returns the recorded sample, and the cases that once differed. */
export function recordedCases(oracle: string): readonly OracleCase[] {
  const regressions = path.join(import.meta.dirname, oracle, 'regressions.jsonl');
  const text = String(gunzipSync(readFileSync(recordingOf(oracle))));
  const lines = (text + (existsSync(regressions) ? readFileSync(regressions, 'utf8') : '')).trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line) as OracleCase);
}
