/** What the benchmark and the process of each side tell each other. */

/** An address for documentation, which the side's own network namespace has. */
export const outsideAddress = '203.0.113.9';

export interface SideRequest {
  /** The built checkout to measure. Undefined for upstream's components. */
  readonly checkout?: string | undefined;
  readonly driver: 'namespaces' | 'docker';
  /** Multiplies the size of every input. */
  readonly scale: number;
  /** The beginnings of the IDs of the rows to measure. An empty list selects all rows. */
  readonly only: readonly string[];
}

export interface Timing {
  readonly name: string;
  readonly seconds: number;
}

/** A side prints each row as one line of JSON. */
export type Row = { readonly id: string; readonly title: string } & (
  | { readonly seconds: number /** Without it, the peer is the same row of another side. */; readonly peer?: Timing }
  | { readonly error: string }
);
