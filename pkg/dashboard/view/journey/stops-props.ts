import type { Stop } from '../../model/journey-stops.ts';
import type { Page } from '../page.ts';

/** What the diagram, the list and the details of a journey's stops have in common. */
export interface StopsProps {
  readonly page: Page;
  readonly stops: readonly Stop[];
  /** Of the selected stop. */
  readonly place: number;
  readonly go: (place: number) => void;
}
