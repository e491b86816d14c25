import { setImmediate as pause } from 'node:timers/promises';
import { silentLogger } from '../../base/log.ts';
import { Lessor } from '../lease/lessor.ts';
import { Store } from '../mvcc/store.ts';
import { createRules } from '../optional-services.ts';
import { finishInstallation, installMember, type DirectoryFileSystem } from '../origin/install.ts';
import { plainConf } from '../raft/types.ts';
import { replayMemberChanges } from '../server/member-change.ts';
import { requestCodec } from '../server/proposals.ts';
import { revisionAfterRestore } from '../server/restored-revision.ts';
import { applyRequest, type ReplicatedState } from '../server/state-machine.ts';
import { captureState, restoreState } from '../server/state-snapshot.ts';
import { DatabaseFormat } from '../snapshot/database-format.ts';
import type { MemberState } from '../snapshot/member-state.ts';
import { Membership } from '../snapshot/membership.ts';
import { inspectMember, type InspectedMember } from './inspect-member.ts';

/** More revisions than any lost part of a log can have had. */
const revisionBump = 1_000_000_000;
/** The shortest lease with the default election timeout, in seconds. */
const leaseTtlMin = 2;

export interface Recovery {
  /** The errors of the members that could not start. */
  readonly damage: readonly string[];
  readonly recoveredRevision: number;
  /** The revision at which the cluster continues. All earlier ones are compacted. */
  readonly revision: number;
  /** The entries that are known to have followed the recovered ones. A missing end of a log leaves no trace. */
  readonly lostEntries: number;
  /** The directories with the original files. */
  readonly backups: readonly string[];
}

/**
 * Gives all members of a stopped cluster the last consistent state that any of them has. Returns undefined if none is
 * damaged. Recovering only one member would not be safe, because it would forget its votes and acknowledgements.
 */
export async function recoverCluster(
  dataDirectories: readonly string[],
  files: DirectoryFileSystem,
  nowMs: number,
): Promise<Recovery | undefined> {
  const options = { files, format: new DatabaseFormat(pause), hasPeers: dataDirectories.length > 1 };
  const members: InspectedMember[] = [];
  for (const directory of dataDirectories) {
    finishInstallation(files, directory);
    members.push(await inspectMember(directory, options));
  }
  const damage = members.flatMap((member) => member.damage ?? []);
  if (damage.length === 0) return undefined;

  // As in an election, the log with the latest term wins, and then the longest one.
  const [source] = members.toSorted((a, b) => b.last.term - a.last.term || b.last.index - a.last.index);
  if (source === undefined || source.last.index === 0) {
    throw new Error('neither a snapshot nor the beginning of the log is readable; restore a backup instead');
  }
  const state = applyEntries(source);
  requireAllMembers(state.membership, members);
  const recoveredRevision = state.store.revision;
  const revision = revisionAfterRestore(recoveredRevision, revisionBump, nowMs);
  state.store.raise(revision);

  const highestIndex = Math.max(...members.map((member) => member.highestIndex));
  const highestTerm = Math.max(...members.map((member) => member.highestTerm));
  const voters = state.membership.voters().map(({ id }) => id);
  const learners = state.membership.list().flatMap(({ id, isLearner }) => (isLearner ? id : []));
  const mark = { index: highestIndex + 1, term: highestTerm + 1, conf: { ...plainConf(voters), learners } };
  const backups = await install(members, () => captureState(state, mark), files);
  return { damage, recoveredRevision, revision, lostEntries: highestIndex - source.last.index, backups };
}

export function applyEntries({
  identity,
  snapshot,
  entries,
}: Pick<InspectedMember, 'identity' | 'snapshot' | 'entries'>): ReplicatedState {
  const state: ReplicatedState = {
    store: new Store(() => undefined),
    lessor: new Lessor(leaseTtlMin),
    membership: new Membership(identity.clusterId),
    alarms: new Set(),
    auth: createRules(),
  };
  if (snapshot !== undefined) restoreState(state, snapshot);
  for (const { type, data, index } of entries) {
    if (type === 'confChange') replayMemberChanges(state.membership, [data]);
    else if (data.length > 0) applyRequest(state, requestCodec.decode(data), 0, index);
  }
  return state;
}

function requireAllMembers(membership: Membership, members: readonly InspectedMember[]): void {
  for (const { dataDirectory, identity } of members) {
    if (identity.clusterId !== membership.clusterId || membership.get(identity.memberId) === undefined) {
      throw new Error(`${dataDirectory} does not belong to a member of the recoverable cluster`);
    }
  }
  const ids = new Set(members.map(({ identity }) => identity.memberId));
  // A member without a name was added, but has never started.
  const missing = membership.list().filter(({ id, name }) => name !== '' && !ids.has(id));
  if (missing.length === 0) return;
  throw new Error(
    `the cluster also has the members ${missing.map(({ name }) => name).join(', ')}. If they have a quorum, replace ` +
      'the damaged member with "etcdctl member remove" and "etcdctl member add". Otherwise stop them, and name the ' +
      'data directories of all members in --data-dir',
  );
}

/** The damaged members come last, so that a repeated recovery finds and completes an interrupted one. */
async function install(
  members: readonly InspectedMember[],
  capture: () => MemberState,
  files: DirectoryFileSystem,
): Promise<string[]> {
  const intact = members.filter(({ damage }) => damage === undefined);
  const damaged = members.filter(({ damage }) => damage !== undefined);
  const backups: string[] = [];
  for (const { dataDirectory, identity } of [...intact, ...damaged]) {
    const state = capture();
    const hardState = { term: state.mark.term, vote: 0n, commit: state.mark.index };
    const installation = { identity, hardState, state };
    const backup = await installMember(files, dataDirectory, installation, { logger: silentLogger, pause });
    if (backup !== undefined) backups.push(backup);
  }
  return backups;
}
