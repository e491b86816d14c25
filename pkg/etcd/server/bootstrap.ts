import { plainConf, type Entry, type HardState, type RestoredState } from '../raft/types.ts';
import { WalError } from '../wal/errors.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { decodeFrame } from '../wal/frame.ts';
import { listSegments, readSegment } from '../wal/wal-reader.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';
import { encodeMemberChange } from './member-change.ts';
import type { InitialMembers } from '../snapshot/membership.ts';

/** Enough for the first frame of nearly every segment. */
const headBytes = 4096;
export const bootstrapTerm = 1;

/**
 * Returns the identity in the log of a directory, which takes precedence over all flags. Undefined without a log, also
 * when the first start was interrupted before anything was written. Throws WalError corrupt when the log is damaged.
 */
export function identityInLog(files: FileSystem, walDirectory: string): WalIdentity | undefined {
  const [first, ...later] = listSegments(files, walDirectory);
  if (first === undefined) return undefined;
  // The first frame lists all existing snapshots, so it can be longer.
  const head = decodeFrame(files.read(first.path, 0, headBytes), 0);
  const records = typeof head === 'string' ? readSegment(files, first).records : head.records;
  const metadata = records.find((record) => record.kind === 'metadata');
  if (metadata !== undefined) return { clusterId: metadata.clusterId, memberId: metadata.memberId };
  if (first.number === 0 && later.length === 0 && records.length === 0) return undefined;
  throw new WalError('corrupt', `${first.path} does not name the member that it belongs to: its beginning is lost`);
}

/**
 * Returns the first entries of an initial member's log: one committed entry for each initial member, the same on all of
 * them. So the log contains the full history of the membership, also for members that join later. For a joining member
 * it is empty; it gets the log from the others.
 */
export function bootstrapState(initialMembers: InitialMembers): RestoredState {
  const members = [...initialMembers.members].sort((a, b) => (a.id < b.id ? -1 : 1));
  const entries = members.map(
    (member, i): Entry => ({
      term: bootstrapTerm,
      index: i + 1,
      type: 'confChange',
      data: encodeMemberChange({ kind: 'add', member, learnersMax: Infinity }, 0n),
    }),
  );
  const hardState: HardState = { term: members.length === 0 ? 0 : bootstrapTerm, vote: 0n, commit: entries.length };
  return { hardState, entries, snapshot: { index: 0, term: 0, conf: plainConf([]) } };
}
