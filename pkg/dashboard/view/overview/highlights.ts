import type { ObjectId } from '../../../recording/history/change.ts';
import { styleOfRole } from '../role-icon.tsx';
import type { Page } from '../store.ts';

/** For how long a ring shows who has just touched a pod. */
const freshMs = 500;

export interface Touch {
  readonly by: string;
  /** 1 at the moment of the change, then less and less. */
  readonly share: number;
}

export type Touches = ReadonlyMap<ObjectId, Touch>;

/** Who has just changed what. Computed from the cursor's time alone, so that it is the same when time runs backwards. */
export function touchesAt(page: Page): Touches {
  const { count, time } = page.moment();
  const touches = new Map<ObjectId, Touch>();
  for (let place = count - 1; place >= 0; place--) {
    const change = page.history.changes[place];
    if (change === undefined || time - change.at > freshMs) break;
    const { id, at, author } = change;
    if (!touches.has(id)) touches.set(id, { by: styleOfRole[author.role], share: 1 - (time - at) / freshMs });
  }
  return touches;
}
