import path from 'node:path';
import { OptionError } from '../../base/options.ts';
import type { Snapshot, SnappbSnapshot } from '../../generated/grpc/raft.ts';
import { crc32c } from '../mvcc/crc32c.ts';
import { replayMemberChanges } from '../server/member-change.ts';
import { Membership, type Member } from '../snapshot/membership.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { codec } from '../wire/codec.ts';
import type { UpstreamLog } from './upstream-log.ts';

/** A node of the store of the v2 API, where upstream's etcd keeps the members of its cluster. */
interface Node {
  readonly Value?: string;
  readonly Children?: Readonly<Record<string, Node>> | null;
}
interface Attributes {
  readonly name?: string;
  readonly clientURLs?: readonly string[];
  readonly peerURLs?: readonly string[];
  readonly isLearner?: boolean;
}

/** The state that a member's log continues from. */
interface Base {
  readonly index: number;
  readonly term: number;
  readonly members: readonly Member[];
  readonly removed: readonly bigint[];
}

const frameCodec = codec<SnappbSnapshot>('snappb.snapshot');
const snapshotCodec = codec<Snapshot>('raftpb.Snapshot');
const beginning: Base = { index: 0, term: 0, members: [], removed: [] };

/**
 * Returns the members as of entry `index`, and that entry's term. They are derived from the log and, if the log was
 * compacted, from the preceding snapshot.
 */
export function membersAt(
  files: FileSystem,
  dataDirectory: string,
  log: UpstreamLog,
  index: number,
): { readonly membership: Membership; readonly term: number } {
  const first = log.entries[0]?.index ?? Infinity;
  const base = first === 1 ? beginning : newestSnapshot(files, path.join(dataDirectory, 'member', 'snap'), index);
  const membership = new Membership(log.identity.clusterId);
  membership.restore(base.members, base.removed);
  const passed = log.entries.filter((entry) => entry.index > base.index && entry.index <= index);
  if (passed.length === index - base.index) {
    replayMemberChanges(
      membership,
      passed.flatMap(({ change }) => change ?? []),
    );
    if (membership.get(log.identity.memberId) !== undefined)
      return { membership, term: passed.at(-1)?.term ?? base.term };
  }
  throw new OptionError(
    'it belongs to an upstream etcd whose files lack the cluster membership: restore a snapshot of it (etcdctl snapshot save) into a new directory',
  );
}

/** Reads the newest intact snapshot up to `index`. The newest of all can be later than the database, after a crash. */
function newestSnapshot(files: FileSystem, directory: string, index: number): Base {
  const names = files
    .list(directory)
    .filter((name) => name.endsWith('.snap'))
    .sort()
    .reverse();
  for (const name of names) {
    const base = readSnapshot(files.read(path.join(directory, name)));
    if (base !== undefined && base.index <= index) return base;
  }
  return beginning;
}

function readSnapshot(bytes: Buffer): Base | undefined {
  try {
    const { crc, data = Buffer.alloc(0) } = frameCodec.decode(bytes);
    if (crc32c(data) !== crc) return undefined;
    const { data: content = Buffer.alloc(0), metadata } = snapshotCodec.decode(data);
    const { Root: root } = JSON.parse(Buffer.from(content).toString()) as { readonly Root: Node };
    const cluster = root.Children?.['0'];
    return {
      index: Number(metadata.index),
      term: Number(metadata.term),
      members: Object.entries(cluster?.Children?.members?.Children ?? {}).map(([id, node]) => memberOf(id, node)),
      removed: Object.keys(cluster?.Children?.removed_members?.Children ?? {}).map(idOf),
    };
  } catch {
    // Skip a corrupt snapshot, as upstream does. An older one may be intact.
    return undefined;
  }
}

function memberOf(id: string, { Children: children }: Node): Member {
  const known: Attributes = Object.assign(
    {},
    ...['attributes', 'raftAttributes'].map((name) => JSON.parse(children?.[name]?.Value ?? '{}') as Attributes),
  );
  return {
    id: idOf(id),
    name: known.name ?? '',
    peerUrls: known.peerURLs ?? [],
    clientUrls: known.clientURLs ?? [],
    isLearner: known.isLearner === true,
  };
}

function idOf(text: string): bigint {
  return BigInt(`0x${text}`);
}
