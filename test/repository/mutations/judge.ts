// Runs the test files that reach each mutation, until one of them fails.
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { runTrials, stateDirectory, timedOut, type Trial } from './confined-copy.ts';
import { appendJsonLine, readJsonLines } from './json-lines.ts';
import type { Mutation } from './mutations.ts';
import type { SurveyedFile } from './survey.ts';

export interface Verdict {
  readonly kind: 'caught' | 'timed out' | 'survived' | 'not reached';
  readonly detail: string;
}

/** The result of one test file with one mutation. */
interface Result {
  readonly key: string;
  readonly failure: string | undefined;
}

interface Group {
  readonly test: SurveyedFile;
  readonly mutations: readonly Mutation[];
}

const log = path.join(stateDirectory, 'results.jsonl');
const resultKey = ({ id }: Mutation, test: SurveyedFile): string => `${id} ${test.file} ${test.fingerprint}`;

function reachingParts({ reached }: SurveyedFile, { id }: Mutation): readonly string[] {
  return Object.keys(reached).filter((name) => reached[name]?.includes(id));
}

/** A file's own test is the most likely to fail, followed by its neighbors and the transcripts. */
function distance({ file }: Mutation, test: SurveyedFile): number {
  if (test.file.startsWith(file.replace(/ts$/, ''))) return 0;
  const hasTranscripts = Object.keys(test.reached).length > 1;
  return hasTranscripts || path.dirname(test.file) === path.dirname(file) ? 1 : 2;
}

function trialWith({ test, mutations }: Group): Trial {
  const transcripts = mutations.flatMap((mutation) => (mutation.isInFunction ? reachingParts(test, mutation) : ''));
  return {
    file: test.file,
    mutations: mutations.map(({ id }) => id),
    timeoutMs: 30_000 + 3 * test.elapsedMs,
    ...(transcripts.includes('') ? {} : { transcripts }),
  };
}

export class Judge {
  readonly #failures = new Map(readJsonLines<Result>(log).map(({ key, failure }) => [key, failure]));
  readonly #reachingTests = new Map<Mutation, readonly SurveyedFile[]>();

  constructor(mutations: readonly Mutation[], tests: readonly SurveyedFile[], filesMax: number) {
    for (const mutation of mutations) {
      const reaching = tests.filter((test) => reachingParts(test, mutation).length > 0);
      reaching.sort((a, b) => distance(mutation, a) - distance(mutation, b) || a.elapsedMs - b.elapsedMs);
      this.#reachingTests.set(mutation, reaching.slice(0, filesMax));
    }
  }

  verdict(mutation: Mutation): Verdict {
    const tests = this.#reachingTests.get(mutation) ?? [];
    if (tests.length === 0) return { kind: 'not reached', detail: '' };
    for (const test of tests) {
      const failure = this.#failures.get(resultKey(mutation, test));
      if (failure !== undefined) return { kind: failure === timedOut ? 'timed out' : 'caught', detail: test.file };
    }
    return { kind: 'survived', detail: `${tests.length} test files` };
  }

  /** Runs the nearest test file of a mutation. */
  async tryNearest(mutation: Mutation): Promise<void> {
    const nearest = this.#reachingTests.get(mutation)?.[0];
    if (nearest === undefined || !this.#untried(nearest).includes(mutation)) return;
    await this.#run([{ test: nearest, mutations: [mutation] }]);
  }

  /** Runs each remaining test file with all the survivors that it reaches. Most pass, and so run only once. */
  async tryRest(): Promise<void> {
    const tests = [...new Set([...this.#reachingTests.values()].flat())].sort((a, b) => a.elapsedMs - b.elapsedMs);
    for (;;) {
      const groups = tests
        .map((test) => ({ test, mutations: this.#untried(test) }))
        .filter(({ mutations }) => mutations.length > 0);
      if (groups.length === 0) return;
      await this.#run(groups);
    }
  }

  #untried(test: SurveyedFile): readonly Mutation[] {
    return [...this.#reachingTests]
      .filter(([mutation, tests]) => tests.includes(test) && !this.#failures.has(resultKey(mutation, test)))
      .map(([mutation]) => mutation)
      .filter((mutation) => this.verdict(mutation).kind === 'survived');
  }

  /** Halves a group that fails, because a failure counts only for a mutation that was switched on alone. */
  async #run(groups: readonly Group[]): Promise<void> {
    const ambiguous: Group[] = [];
    await runTrials(groups.map(trialWith), ({ file, failure }) => {
      const group = must(
        groups.find(({ test }) => test.file === file),
        'the group of an outcome',
      );
      if (failure !== undefined && group.mutations.length > 1) ambiguous.push(group);
      else this.#record(group, failure);
    });
    for (const { test, mutations } of ambiguous) {
      const half = Math.ceil(mutations.length / 2);
      await this.#run([{ test, mutations: mutations.slice(0, half) }]);
      await this.#run([{ test, mutations: mutations.slice(half) }]);
    }
  }

  #record({ test, mutations }: Group, failure: string | undefined): void {
    for (const mutation of mutations) {
      const key = resultKey(mutation, test);
      this.#failures.set(key, failure);
      appendJsonLine(log, { key, failure });
    }
  }
}
