import path from 'node:path';
import { identityInLog } from '../server/bootstrap.ts';
import { requestCodec } from '../server/proposals.ts';
import { openDatabase } from '../snapshot/database-format.ts';
import { readMembers } from '../snapshot/schema-reader.ts';
import { snapshotSource } from '../snapshot/snapshot-directory.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { readSegments } from '../wal/wal-reader.ts';
import { replay } from '../wal/wal-replay.ts';
import { formatIn, readUpstreamData, walOf } from './existing-data.ts';
import { isBeingInstalled } from './install.ts';

/** The data of another member of the same cluster, on the same host. */
export interface Sibling {
  readonly name: string;
  readonly dataDirectory: string;
  /** Undefined when it is not known yet. */
  readonly clusterId: bigint | undefined;
  /** Its cluster was restored from a snapshot. */
  readonly isRestored: boolean;
  /** Returns true if the member has published its name, which means that it has run. */
  knows(memberId: bigint): boolean;
}

/**
 * Finds the directories of the other members if each is named after its member: /data/e1 and /data/e2, or e1.etcd and
 * e2.etcd. Returns undefined if this member's directory is named differently, because its siblings may then be
 * unrelated.
 */
export function siblingLayout(
  dataDirectory: string,
  name: string,
): { readonly parent: string; readonly of: (other: string) => string } | undefined {
  const { dir: parent, base } = path.parse(path.resolve(dataDirectory));
  if (base.startsWith(name)) return { parent, of: (other) => path.join(parent, other + base.slice(name.length)) };
  if (base.endsWith(name)) return { parent, of: (other) => path.join(parent, base.slice(0, -name.length) + other) };
  return undefined;
}

/**
 * Reads the data directory of another member. Returns undefined when it has no data. Throws WalError or SnapshotError
 * when it cannot be read, possibly because it is being written.
 */
export function readSibling(files: FileSystem, name: string, dataDirectory: string): Sibling | undefined {
  const format = formatIn(files, dataDirectory);
  if (format === undefined)
    return isBeingInstalled(files, dataDirectory)
      ? { name, dataDirectory, clusterId: undefined, isRestored: true, knows: () => false }
      : undefined;
  if (format === 'upstream') {
    const { identity, state, isFresh } = readUpstreamData(files, dataDirectory);
    return {
      name,
      dataDirectory,
      clusterId: identity.clusterId,
      isRestored: isFresh,
      knows: (id) => state.members.some((member) => member.id === id && member.clientUrls.length > 0),
    };
  }
  const identity = identityInLog(files, walOf(dataDirectory));
  // The member is still being created.
  if (identity === undefined) return undefined;
  const { entries, snapshots } = replay(readSegments(files, walOf(dataDirectory)), identity);
  const published = (id: bigint): boolean =>
    entries.some(
      ({ type, data }) =>
        type === 'normal' &&
        data.length > 0 &&
        requestCodec.decode(data).cluster_member_attr_set?.member_ID === id.toString(),
    );
  return {
    name,
    dataDirectory,
    clusterId: identity.clusterId,
    // Initial and restored members start in term 1, and every election increments it.
    isRestored: snapshots.some((mark) => mark.term <= 1),
    knows: (id) =>
      published(id) ||
      membersInSnapshot(files, dataDirectory).some((member) => member.id === id && member.clientUrls.length > 0),
  };
}

function membersInSnapshot(files: FileSystem, dataDirectory: string): ReturnType<typeof readMembers> {
  const directory = path.join(dataDirectory, 'member', 'snap');
  const newest = files
    .list(directory)
    .filter((name) => /^[0-9a-f]{16}-[0-9a-f]{16}\.db$/.test(name))
    .sort()
    .at(-1);
  return newest === undefined ? [] : readMembers(openDatabase(snapshotSource(files, path.join(directory, newest))));
}
