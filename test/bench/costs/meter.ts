import { Session, type Profiler } from 'node:inspector';
import path from 'node:path';

export interface Cost {
  /** The number of source characters executed. Each block counts once per entry. */
  readonly code: number;
  /** Bytes allocated on the JavaScript heap. This varies with the batching of I/O events. */
  readonly bytes: number;
  /** Each function's share of `code`, largest first. */
  readonly functions: readonly (readonly [name: string, code: number])[];
}

/**
 * Counts executed code with V8's block coverage. Only modules that are loaded after the meter is created are counted
 * exactly. The process must run without optimization and with a heap large enough to avoid garbage collection.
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
  /** The inspector session calls back before `post` returns. */
  #call(method: string, params: object = {}): unknown {
    let answer: unknown;
    this.#session.post(method, params, (err, result) => {
      if (err !== null) throw err;
      answer = result;
    });
    return answer;
  }
}

/** Ranges are in pre-order, and the count of a nested range replaces that of its parent. */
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
