import type { ObjectId } from '../../../recording/history/change.ts';
import { styleOfRole } from '../role-icon.tsx';
import type { Store } from '../store.ts';

/** For how long a ring shows who has just touched a pod. */
const freshMs = 500;

export interface Highlight {
  readonly by: string;
  /** 1 at the moment of the change, then less and less. */
  readonly share: number;
}

export type Highlights = ReadonlyMap<ObjectId, Highlight>;

/** Who has just changed what. Computed from the cursor's time alone, so that it is the same when time runs backwards. */
export function highlightsAt(store: Store): Highlights {
  const { count, time } = store.snapshot();
  const highlights = new Map<ObjectId, Highlight>();
  for (let place = count - 1; place >= 0; place--) {
    const change = store.history.changes[place];
    if (change === undefined || time - change.at > freshMs) break;
    const { id, at, author } = change;
    if (!highlights.has(id)) highlights.set(id, { by: styleOfRole[author.role], share: 1 - (time - at) / freshMs });
  }
  return highlights;
}
