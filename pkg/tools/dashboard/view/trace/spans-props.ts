import type { Span } from '../../model/trace-spans.ts';
import type { Store } from '../store.ts';

/** The props shared by the diagram, the list and the span details. */
export interface SpansProps {
  readonly store: Store;
  readonly spans: readonly Span[];
  /** The index of the selected span. */
  readonly index: number;
  readonly go: (index: number) => void;
}
