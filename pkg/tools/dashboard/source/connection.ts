/** The state of the connection to a cluster. */
export interface Connection {
  /** True once all lists except that of events have returned. Until then, the history is empty. */
  readonly isReady: boolean;
  readonly hasEvents: boolean;
  /** True once the changes from before the first list have been loaded, or have turned out to be unavailable. */
  readonly hasHistory: boolean;
  /** The resourceVersion of the first lists. */
  readonly revision: number;
  /** The resources that the user cannot list. */
  readonly forbidden: ReadonlySet<string>;
  /** Set if the user cannot list across namespaces, so that only this one is loaded. */
  readonly namespace: string | undefined;
  /** When the connection was lost, on the server's clock. */
  readonly lostSince: number | undefined;
  /** The server's message, if it responds with an error such as 401. */
  readonly error: string | undefined;
  /** Time ranges in which changes may have been missed. */
  readonly gaps: readonly (readonly [number, number])[];
  /** True if the server has compacted the changes before the first one in the history. */
  readonly isCompacted: boolean;
}

export const connecting: Connection = {
  isReady: false,
  hasEvents: false,
  hasHistory: false,
  revision: 0,
  forbidden: new Set(),
  namespace: undefined,
  lostSince: undefined,
  error: undefined,
  gaps: [],
  isCompacted: false,
};

/** Returns the time ranges in which changes may have been missed. An outage that still lasts ends at Infinity. */
export const gapsOf = ({ gaps, lostSince, isReady }: Connection): Connection['gaps'] =>
  lostSince === undefined || !isReady ? gaps : [...gaps, [lostSince, Infinity]];
