import type { Stop } from '../../model/trace-spans.ts';
import type { Page } from '../store.ts';

/** What the diagram, the list and the details of a journey's stops have in common. */
export interface StopsProps {
  readonly page: Page;
  readonly stops: readonly Stop[];
  /** Of the selected stop. */
  readonly place: number;
  readonly go: (place: number) => void;
}
