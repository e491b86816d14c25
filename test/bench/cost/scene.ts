/** A program of the product in this process, amid a number of objects that have nothing to do with the work measured. */
export interface Scene {
  /** Its name in the table, and what there are many of. */
  readonly program: string;
  readonly among: string;
  /** How many of them: the second is ten times the first. */
  readonly sizes: readonly [number, number];
  readonly open: (size: number) => Promise<OpenScene>;
}

export interface OpenScene {
  readonly works: readonly Work[];
  readonly close: () => Promise<void>;
}

export interface Work {
  readonly name: string;
  /** What it may cost amid ten times as much: 1 means the same. */
  readonly growthMax: number;
  /** Does it once; `n` is another number each time. */
  readonly once: (n: number) => Promise<unknown>;
}
