import type { Span } from '../../model/trace-spans.ts';
import type { Store } from '../store.ts';

/** What the diagram, the list and the details of a journey's stops have in common. */
export interface SpansProps {
  readonly store: Store;
  readonly spans: readonly Span[];
  /** Of the selected stop. */
  readonly place: number;
  readonly go: (place: number) => void;
}
