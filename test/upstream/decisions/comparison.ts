/** One input and the result of upstream's function. */
export interface Recording {
  /** Name of the function, such as "job.indexes". */
  readonly fn: string;
  readonly in: unknown;
  readonly out: unknown;
  /** Other valid results. Upstream iterates over maps, whose order differs between calls. */
  readonly also?: readonly unknown[];
}

/** The parts of a result, each with our value and upstream's. */
export type Parts = Readonly<Record<string, readonly [ours: unknown, upstream: unknown]>>;

/** Calls Coxswain's function. `out` is one of the recorded results. */
export type Comparison = (input: unknown, out: unknown) => Parts | Promise<Parts>;

/** The comparisons for one recording. A name that ends in ".*" matches all functions with that prefix. */
export interface Bench {
  readonly comparisons: Readonly<Record<string, Comparison>>;
  close?(): Promise<void>;
}

/** Assigns types to the input and the result, which the README of the recordings describes. */
export function comparison<In, Out>(compare: (input: In, out: Out) => Parts | Promise<Parts>): Comparison {
  return (input, out) => compare(input as In, out as Out);
}

export function comparisonOf(fn: string, comparisons: Bench['comparisons']): Comparison | undefined {
  return comparisons[fn] ?? comparisons[`${fn.slice(0, fn.indexOf('.'))}.*`];
}
