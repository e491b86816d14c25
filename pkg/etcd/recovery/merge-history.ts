import type { LogMark } from '../raft/log.ts';
import type { Entry } from '../raft/types.ts';
import type { SalvagedEntry } from './salvage-log.ts';

/** An entry that follows the snapshot without a gap. */
interface Link {
  readonly entry: Entry;
  readonly previous: Link | undefined;
}

/** As in an election, the later term wins, and then the higher index. */
export function isNewer(a: LogMark, b: LogMark): boolean {
  return a.term > b.term || (a.term === b.term && a.index > b.index);
}

/**
 * Returns the newest history after `start` that the entries of all members prove. An index and a term identify an entry
 * in every log, so one member's log can fill the gaps of another's.
 */
export function mergeHistory(start: LogMark, salvaged: readonly SalvagedEntry[], hasHadPeers: boolean): Entry[] {
  const links = new Map<string, Link>();
  const key = (index: number, term: number | undefined): string => `${index}/${term}`;
  const candidates = salvaged.filter(({ index, term }) => index > start.index && term >= start.term);
  let newest: Link | undefined;
  for (const entry of candidates.sort((a, b) => a.index - b.index)) {
    const previousTerm = hasHadPeers && entry.isPreviousInDoubt ? undefined : entry.previousTerm;
    // Two entries of one term come from the same leader's log, so they belong together.
    const previous = links.get(key(entry.index - 1, entry.term)) ?? links.get(key(entry.index - 1, previousTerm));
    const followsStart = entry.index === start.index + 1 && (previousTerm ?? start.term) === start.term;
    if (previous === undefined && !followsStart) continue;
    const link = { entry, previous };
    links.set(key(entry.index, entry.term), link);
    if (newest === undefined || isNewer(entry, newest.entry)) newest = link;
  }
  const history: Entry[] = [];
  for (let link = newest; link !== undefined; link = link.previous) history.push(link.entry);
  return history.reverse();
}
