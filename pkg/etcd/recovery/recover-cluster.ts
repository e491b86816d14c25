import { setImmediate as pause } from 'node:timers/promises';
import { must } from '../../base/assert.ts';
import { silentLogger } from '../../base/log.ts';
import { Lessor } from '../lease/lessor.ts';
import { Store } from '../mvcc/store.ts';
import { createRules } from '../optional-services.ts';
import { finishInstallation, installMember, type DirectoryFileSystem } from '../origin/install.ts';
import { plainConf, type Entry, type SnapshotMark } from '../raft/types.ts';
import { requestCodec } from '../server/proposals.ts';
import { revisionAfterRestore } from '../server/restored-revision.ts';
import { applyRequest, type ReplicatedState } from '../server/state-machine.ts';
import { captureState, restoreState } from '../server/state-snapshot.ts';
import { DatabaseFormat } from '../snapshot/database-format.ts';
import type { MemberState } from '../snapshot/member-state.ts';
import { Membership } from '../snapshot/membership.ts';
import {
  missingMembers,
  missingMembersError,
  removeMembers,
  requireOneCluster,
  requirePresentMembers,
} from './check-members.ts';
import { countLoss, hasHadPeers, type Loss } from './count-loss.ts';
import { inspectMember, type InspectedMember } from './inspect-member.ts';
import { latestMembership } from './latest-membership.ts';
import { mergeHistory } from './merge-history.ts';

/** More revisions than any lost part of a log can have had. */
const revisionBump = 1_000_000_000;
/** The shortest lease with the default election timeout, in seconds. */
const leaseTtlMin = 2;

export interface RecoveryOptions {
  /** Removes the members whose directories are not named, instead of refusing. */
  readonly removesMissingMembers?: boolean;
  /** Called if nothing is damaged, for each member that will discard an incomplete record at its next start. */
  readonly onTornTail?: (dataDirectory: string) => void;
}

export interface Recovery extends Loss {
  /** The errors of the members that could not start. */
  readonly damage: readonly string[];
  readonly recoveredRevision: number;
  /** The revision at which the cluster continues. All earlier ones are compacted. */
  readonly revision: number;
  readonly removedMembers: readonly string[];
  /** Members may have joined in the unreadable entries. */
  readonly isMembershipInDoubt: boolean;
  /** The directories with the original files. */
  readonly backups: readonly string[];
}

/**
 * Gives all members of a stopped cluster the last consistent state that their files prove together. Returns undefined
 * if none is damaged. Recovering only one member is not safe, because it would forget its votes and acknowledgements.
 */
export async function recoverCluster(
  dataDirectories: readonly string[],
  files: DirectoryFileSystem,
  nowMs: number,
  { removesMissingMembers = false, onTornTail }: RecoveryOptions = {},
): Promise<Recovery | undefined> {
  const inspected: InspectedMember[] = [];
  for (const directory of dataDirectories) {
    finishInstallation(files, directory);
    inspected.push(await inspectMember(directory, { files, format: new DatabaseFormat(pause) }));
  }
  requireOneCluster(inspected);
  const members = withLostTails(inspected);
  const damage = members.flatMap((member) => member.damage ?? []);
  if (damage.length === 0) {
    for (const member of members.filter(({ isEndUnreadable }) => isEndUnreadable)) onTornTail?.(member.dataDirectory);
    return undefined;
  }

  const { identity } = must(members[0], 'a damaged member');
  const latest = latestMembership(identity.clusterId, members);
  const { membership, isInDoubt } = latest;
  const missing = missingMembers(latest, members);
  const missingNames = [...missing.values()].sort();
  requirePresentMembers(membership, members);
  if (missing.size > 0 && !removesMissingMembers) throw missingMembersError(missingNames, isInDoubt);

  const [snapshot] = members.flatMap((member) => member.snapshot ?? []).sort((a, b) => b.mark.index - a.mark.index);
  const start = snapshot?.mark ?? { index: 0, term: 0 };
  const salvaged = members.flatMap((member) => member.entries);
  const entries = mergeHistory(start, salvaged, hasHadPeers(latest));
  const last = entries.at(-1) ?? start;
  if (last.index === 0) {
    throw new Error('neither a snapshot nor the beginning of the log is readable; restore a backup instead');
  }
  const loss = countLoss(last, members, latest);

  if (removesMissingMembers) removeMembers(membership, missing.keys(), members);
  const state = { ...applyEntries({ identity, snapshot, entries }), membership };
  const recoveredRevision = state.store.revision;
  const revision = revisionAfterRestore(recoveredRevision, revisionBump, nowMs);
  state.store.raise(revision);
  const mark = markAfterAllLogs(members, membership);
  const backups = await install(members, () => captureState(state, mark), files);
  return {
    ...loss,
    damage,
    recoveredRevision,
    revision,
    removedMembers: missingNames,
    isMembershipInDoubt: isInDoubt,
    backups,
  };
}

/** A torn tail is damage if a majority lacks a committed entry, because it could elect a leader without it. */
function withLostTails(members: readonly InspectedMember[]): readonly InspectedMember[] {
  const commit = Math.max(...members.map((member) => member.commit));
  const behind = members.filter((member) => lastIndex(member) < commit);
  if (2 * behind.length <= members.length) return members;
  return members.map((member) => {
    if (member.damage !== undefined || !member.isEndUnreadable || !behind.includes(member)) return member;
    const damage = `${member.dataDirectory}: the log ends at entry ${lastIndex(member)}, but entry ${commit} was committed`;
    return { ...member, damage };
  });
}

function lastIndex({ commit, entries }: InspectedMember): number {
  return Math.max(commit, entries.at(-1)?.index ?? 0);
}

function markAfterAllLogs(members: readonly InspectedMember[], membership: Membership): SnapshotMark {
  const indexes = members.map(lastIndex);
  const terms = members.flatMap(({ highestTerm, snapshot }) => [highestTerm, snapshot?.mark.term ?? 0]);
  const voters = membership.voters().map(({ id }) => id);
  const learners = membership.list().flatMap(({ id, isLearner }) => (isLearner ? id : []));
  return { index: Math.max(...indexes) + 1, term: Math.max(...terms) + 1, conf: plainConf(voters, learners) };
}

interface History extends Pick<InspectedMember, 'identity' | 'snapshot'> {
  readonly entries: readonly Entry[];
}

/** Applies the requests of a history, but not its changes of the membership. */
export function applyEntries({ identity, snapshot, entries }: History): ReplicatedState {
  const state: ReplicatedState = {
    store: new Store(() => undefined),
    lessor: new Lessor(leaseTtlMin),
    membership: new Membership(identity.clusterId),
    alarms: new Set(),
    auth: createRules(),
  };
  if (snapshot !== undefined) restoreState(state, snapshot);
  for (const { type, data, index } of entries) {
    if (type === 'normal' && data.length > 0) applyRequest(state, requestCodec.decode(data), 0, index);
  }
  return state;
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
