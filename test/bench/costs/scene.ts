/** An in-process component with a number of background objects that are unrelated to the measured operation. */
export interface Scene {
  /** The component's name in the table. */
  readonly program: string;
  readonly among: string;
  /** The numbers of background objects. The second is ten times the first. */
  readonly sizes: readonly [number, number];
  readonly open: (size: number) => Promise<OpenScene>;
}

export interface OpenScene {
  readonly works: readonly Work[];
  readonly close: () => Promise<void>;
}

export interface Work {
  readonly name: string;
  /** The allowed cost factor with ten times as many objects. 1 means no growth. */
  readonly growthMax: number;
  /** Runs the operation once. `n` differs on each call. */
  readonly once: (n: number) => Promise<unknown>;
}
