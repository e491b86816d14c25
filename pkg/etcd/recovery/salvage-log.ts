import type { Entry } from '../raft/types.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { decodeFrame, nextFrameOffset, type WalFrame } from '../wal/frame.ts';
import { listSegments } from '../wal/wal-reader.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';

/** What is left of a log. */
export interface SalvagedLog {
  readonly identity: WalIdentity | undefined;
  /** The entries that follow the snapshot without a gap. */
  readonly entries: readonly Entry[];
  /** The highest index and term that any readable record mentions. */
  readonly highestIndex: number;
  readonly highestTerm: number;
}

export interface SalvageOptions {
  /** The last entry of the snapshot that the entries must follow. */
  readonly snapshot: { readonly index: number; readonly term: number };
  /** In a cluster with several members, a lost frame may have replaced the uncommitted entries before it. */
  readonly hasPeers: boolean;
}

/** Yields the frames whose checksums match, in the order in which they were written. */
function* intactFrames(files: FileSystem, directory: string): Generator<WalFrame> {
  let lastSequence = -1;
  for (const segment of listSegments(files, directory)) {
    const bytes = files.read(segment.path);
    let offset = nextFrameOffset(bytes, 0);
    while (offset !== undefined) {
      const frame = decodeFrame(bytes, offset);
      const isIntact = typeof frame !== 'string' && frame.sequence > lastSequence;
      if (isIntact) {
        lastSequence = frame.sequence;
        yield frame;
      }
      offset = nextFrameOffset(bytes, isIntact ? frame.end : offset + 1);
    }
  }
}

/** Reads a log that may be damaged. Damage costs nothing if the snapshot covers it, or if it hit no entry. */
export function salvageLog(files: FileSystem, directory: string, { snapshot, hasPeers }: SalvageOptions): SalvagedLog {
  const entries: Entry[] = [];
  let identity: WalIdentity | undefined;
  let highestIndex = snapshot.index;
  let highestTerm = snapshot.term;
  let commit = 0;
  let nextSequence = 0;
  /** Entries after this index may have been replaced in a lost frame. */
  let certainIndex = Infinity;

  const addEntry = (entry: Entry): void => {
    const position = entry.index - snapshot.index - 1;
    if (position < 0) entries.length = 0;
    if (position < 0 || position > entries.length || entry.term < snapshot.term) return;
    // Two entries of one term come from the same leader's log, so they belong together.
    const previous = entries[position - 1];
    if (previous !== undefined && previous.index > certainIndex && previous.term !== entry.term) return;
    entries.length = position;
    entries.push(entry);
    certainIndex = Infinity;
  };

  for (const frame of intactFrames(files, directory)) {
    if (hasPeers && frame.sequence !== nextSequence) certainIndex = Math.min(certainIndex, commit);
    nextSequence = frame.sequence + 1;
    for (const record of frame.records) {
      switch (record.kind) {
        case 'metadata':
          identity = { clusterId: record.clusterId, memberId: record.memberId };
          break;
        case 'hardState':
          commit = record.hardState.commit;
          highestTerm = Math.max(highestTerm, record.hardState.term);
          break;
        case 'snapshot':
          highestIndex = Math.max(highestIndex, record.index);
          break;
        case 'entry':
          addEntry(record.entry);
          highestIndex = Math.max(highestIndex, record.entry.index);
          highestTerm = Math.max(highestTerm, record.entry.term);
      }
    }
  }
  return { identity, entries, highestIndex: Math.max(highestIndex, commit), highestTerm };
}
