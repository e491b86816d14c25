import { Session, type Profiler } from 'node:inspector';
import path from 'node:path';

export interface Cost {
  /** Characters of our source code that were run: each block counts as often as it was entered. */
  readonly code: number;
  /** Allocated on JavaScript's heap. Depends on how the events of sockets and files happen to be grouped. */
  readonly bytes: number;
  /** The part of each function in `code`, the largest first. */
  readonly functions: readonly (readonly [name: string, code: number])[];
}

/**
 * Counts the code that runs, by V8's block coverage. Only modules that are loaded after it was made are counted
 * exactly. Needs a process without optimised code and with room for all garbage of a measurement; see run.ts.
 */
export class Meter {
  readonly #session = new Session();
  readonly #counts: (url: string) => boolean;
  constructor(counts: (url: string) => boolean) {
    this.#counts = counts;
    this.#session.connect();
    this.#call('Profiler.enable');
    this.#call('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  }

  async measure(work: () => unknown): Promise<Cost> {
    global.gc?.();
    this.#take();
    const before = process.memoryUsage().heapUsed;
    await work();
    const bytes = process.memoryUsage().heapUsed - before;
    const parts = this.#take();
    const functions = [...parts].sort(([, a], [, b]) => b - a);
    return { code: functions.reduce((sum, [, part]) => sum + part, 0), bytes, functions };
  }

  /** Returns the characters of code that each function has run since the last call. */
  #take(): Map<string, number> {
    const { result } = this.#call('Profiler.takePreciseCoverage') as Profiler.TakePreciseCoverageReturnType;
    const parts = new Map<string, number>();
    for (const { url, functions } of result.filter((script) => this.#counts(script.url)))
      for (const { functionName, ranges } of functions) {
        const name = `${functionName || '(unnamed)'} ${path.basename(url)}`;
        parts.set(name, (parts.get(name) ?? 0) + charactersRun(ranges));
      }
    return parts;
  }
  /** The session answers these calls before `post` returns. */
  #call(method: string, params: object = {}): unknown {
    let answer: unknown;
    this.#session.post(method, params, (err, result) => {
      if (err !== null) throw err;
      answer = result;
    });
    return answer;
  }
}

/** The ranges of a function are in order, each before those inside of it, whose counts replace its own. */
function charactersRun(ranges: readonly Profiler.CoverageRange[]): number {
  let sum = 0;
  const outer: Profiler.CoverageRange[] = [];
  for (const range of ranges) {
    while (outer.length > 0 && (outer.at(-1) as Profiler.CoverageRange).endOffset <= range.startOffset) outer.pop();
    sum += (range.endOffset - range.startOffset) * (range.count - (outer.at(-1)?.count ?? 0));
    outer.push(range);
  }
  return sum;
}
