/** One question and what upstream's function answered. */
export interface Recording {
  /** Name of the function, such as "job.indexes". */
  readonly fn: string;
  readonly in: unknown;
  readonly out: unknown;
  /** Other answers to the same question: upstream goes through maps, whose order changes from call to call. */
  readonly also?: readonly unknown[];
}

/** The answer in parts, each with our value and upstream's. */
export type Parts = Readonly<Record<string, readonly [ours: unknown, upstream: unknown]>>;

/** Asks the product's own function. `out` is one of the recorded answers. */
export type Judge = (input: unknown, out: unknown) => Parts | Promise<Parts>;

/** The judges of one recording file. A name that ends with ".*" stands for all functions that begin like this. */
export interface Bench {
  readonly judges: Readonly<Record<string, Judge>>;
  close?(): Promise<void>;
}

/** Gives the question and the answer their types. The recordings' README describes both. */
export function judge<In, Out>(ask: (input: In, out: Out) => Parts | Promise<Parts>): Judge {
  return (input, out) => ask(input as In, out as Out);
}

export function judgeOf(fn: string, judges: Bench['judges']): Judge | undefined {
  return judges[fn] ?? judges[`${fn.slice(0, fn.indexOf('.'))}.*`];
}
