import type { Entry, HardState, SnapshotMark } from '../raft/types.ts';
import { WalError } from './errors.ts';
import type { Segment, SegmentContent } from './wal-reader.ts';

export interface WalIdentity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
}

export interface WalContent {
  readonly hardState: HardState;
  /** Contiguous entries. The first may precede the snapshot that the caller starts from. */
  readonly entries: readonly Entry[];
  /** Every snapshot that was recorded, oldest first. */
  readonly snapshots: readonly SnapshotMark[];
}

/** Combines the records of all segments. Throws WalError wrongMember, or corrupt for a gap. */
export function replay(contents: readonly SegmentContent[], identity: WalIdentity): WalContent {
  let hardState: HardState = { term: 0, vote: 0n, commit: 0 };
  let entries: Entry[] = [];
  const snapshots: SnapshotMark[] = [];
  for (const { records, segment } of contents) {
    for (const record of records) {
      if (
        record.kind === 'metadata' &&
        (record.clusterId !== identity.clusterId || record.memberId !== identity.memberId)
      ) {
        throw new WalError(
          'wrongMember',
          `${segment.path} belongs to member ${record.memberId.toString(16)} of cluster ${record.clusterId.toString(16)}, not to ${identity.memberId.toString(16)} of ${identity.clusterId.toString(16)}`,
        );
      }
      if (record.kind === 'hardState') hardState = record.hardState;
      if (record.kind === 'entry') replayEntry(entries, record.entry, segment);
      if (record.kind === 'snapshot') {
        // Each segment repeats the existing snapshots.
        if (!snapshots.some((mark) => mark.index === record.index && mark.term === record.term))
          snapshots.push({ index: record.index, term: record.term, conf: record.conf });
        const last = entries.at(-1);
        if (last !== undefined && last.index < record.index) entries = [];
      }
    }
  }
  return { hardState, entries, snapshots };
}

/** A later record of an index replaces it and everything after it. */
function replayEntry(entries: Entry[], entry: Entry, segment: Segment): void {
  const first = entries[0];
  if (first === undefined || entry.index < first.index) entries.length = 0;
  else {
    const at = entry.index - first.index;
    if (at > entries.length)
      throw new WalError('corrupt', `${segment.path}: entry ${entry.index} does not follow ${entries.at(-1)?.index}`);
    entries.length = at;
  }
  entries.push(entry);
}
