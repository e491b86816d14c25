import type { ObjectId } from '../../../history/change.ts';
import { styleOfRole } from '../role-icon.tsx';
import type { Store } from '../store.ts';

/** How long a pod is highlighted after a change. */
const freshMs = 500;

export interface Highlight {
  readonly by: string;
  /** The opacity, which fades from 1 to 0. */
  readonly share: number;
}

export type Highlights = ReadonlyMap<ObjectId, Highlight>;

/**
 * Returns the objects that changed just before the cursor. It depends only on the cursor, so it also works backward.
 */
export function highlightsAt(store: Store): Highlights {
  const { count, time } = store.snapshot();
  const highlights = new Map<ObjectId, Highlight>();
  for (let index = count - 1; index >= 0; index--) {
    const change = store.history.changes[index];
    if (change === undefined || time - change.at > freshMs) break;
    const { id, at, author } = change;
    if (!highlights.has(id)) highlights.set(id, { by: styleOfRole[author.role], share: 1 - (time - at) / freshMs });
  }
  return highlights;
}
