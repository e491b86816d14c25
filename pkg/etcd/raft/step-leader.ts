import type { Configuration } from './configuration.ts';
import type { RaftCore } from './core.ts';
import type { Progress } from './progress.ts';
import { noMember, type Entry, type EntryType, type Message } from './types.ts';

/** Handles a message of the current term (or a forwarded one) as leader. */
export function stepLeader(core: RaftCore, message: Message): void {
  switch (message.type) {
    case 'propose':
      for (const entry of message.entries) proposeForwarded(core, entry);
      return;
    case 'readIndex':
      readIndex(core, message);
      return;
    case 'appendResponse':
    case 'heartbeatResponse':
      break;
    default:
      return;
  }
  const progress = core.progress.get(message.from);
  if (progress === undefined) return;
  progress.recentActive = true;
  if (message.type === 'heartbeatResponse') heartbeatResponse(core, message, progress);
  else if (message.reject) rejected(core, message, progress);
  else accepted(core, message, progress);
}

/**
 * Appends a proposal to the log. Returns false when this leader was removed from the cluster, a leadership transfer or
 * another configuration change is in progress, or the backlog is full.
 */
export function propose(core: RaftCore, type: EntryType, data: Entry['data']): boolean {
  if (core.retireAt > 0 || core.transferee !== noMember || !core.hasCapacityFor(data.length)) return false;
  if (type === 'confChange') {
    // One change at a time. An entry without data leaves a joint configuration, and is the only change allowed in one.
    if (core.pendingConfIndex > core.log.applied || core.conf.isJoint !== (data.length === 0)) return false;
    core.pendingConfIndex = core.log.lastIndex + 1;
  }
  core.appendOwn(type, data);
  return true;
}

/**
 * A follower with a faster disk acknowledges a configuration change before this leader has applied it. The client's
 * next change is kept until then, because the follower would not learn that it was dropped.
 */
function proposeForwarded(core: RaftCore, { type, data }: Entry): void {
  const isApplyingChange = core.log.applied < core.pendingConfIndex && core.pendingConfIndex <= core.log.committed;
  if (type === 'confChange' && isApplyingChange) core.nextConfChange ??= data;
  else propose(core, type, data);
}

/** Call this when an entry was applied. */
export function proposeNextConfChange(core: RaftCore): void {
  const data = core.nextConfChange;
  if (data === undefined || core.log.applied < core.pendingConfIndex) return;
  core.nextConfChange = undefined;
  propose(core, 'confChange', data);
}

// --- reads

function readIndex(core: RaftCore, message: Message): void {
  if (core.committedInTerm) startRead(core, message);
  else if (core.earlyReads.length < core.reads.limit) core.earlyReads.push(message);
}

function startRead(core: RaftCore, message: Message): void {
  if (core.isOwnQuorum) {
    respondToRead(core, message.from, message.context, core.log.committed);
    return;
  }
  if (core.reads.add(message.context, core.log.committed, message.from, core.id))
    core.broadcastHeartbeat(message.context);
}

function respondToRead(core: RaftCore, requester: bigint, context: string, index: number): void {
  if (requester === noMember || requester === core.id) core.readStates.push({ context, index });
  else core.send({ type: 'readIndexResponse', to: requester, index, context });
}

function confirmReads(core: RaftCore, context: string): void {
  for (const read of core.reads.take(context)) respondToRead(core, read.requester, read.context, read.index);
}

function heartbeatResponse(core: RaftCore, message: Message, progress: Progress): void {
  progress.paused = false;
  if (progress.match < core.log.lastIndex || progress.state === 'probe') core.sendAppend(message.from, 'probe');
  if (core.countHeartbeat(message.context, progress)) {
    if (core.retireAt > 0) retire(core);
    return;
  }
  const acks = core.reads.acknowledge(message.context, message.from);
  if (acks !== undefined && core.conf.hasQuorum((member) => acks.has(member))) confirmReads(core, message.context);
}

// --- replication

function rejected(core: RaftCore, message: Message, progress: Progress): void {
  // The follower returns a term and an index at or below which its log may match. Skip all of our later terms at once.
  const hint =
    message.logTerm > 0 ? core.log.findConflict(message.rejectHint, message.logTerm).index : message.rejectHint;
  if (!progress.handleRejection(message.index, hint)) return;
  if (progress.state === 'replicate') progress.becomeProbe();
  core.sendAppend(message.from, 'probe');
}

function accepted(core: RaftCore, message: Message, progress: Progress): void {
  const wasBlocked = progress.blocked;
  const moved = progress.accepted(message.index);
  if (!moved && !(progress.match === message.index && progress.state === 'probe')) return;
  if (progress.state === 'probe') progress.becomeReplicate();
  else if (progress.state === 'snapshot') {
    // The entries that the follower needs next are in our log, whether it got there by the snapshot or by earlier
    // appends.
    if (progress.match + 1 >= core.log.firstIndex) progress.becomeReplicate();
  } else progress.inflights.freeTo(message.index);

  advanceCommit(core);
  while (core.sendAppend(message.from));
  // While it was blocked it may have missed a commit index.
  if (wasBlocked && progress.sentCommit < core.log.committed) core.sendAppend(message.from, 'commit');
  if (message.from === core.transferee && progress.match === core.log.lastIndex) handOver(core);
}

/** Counts the leader's own entries that are on disk. */
export function ownStable(core: RaftCore): void {
  if (core.progress.get(core.id)?.accepted(core.log.stable) === true) advanceCommit(core);
}

function advanceCommit(core: RaftCore): void {
  if (!core.maybeCommit()) return;
  core.commitUnannounced = core.progress.size > 1;
  if (core.earlyReads.length === 0 || !core.committedInTerm) return;
  const waiting = core.earlyReads;
  core.earlyReads = [];
  for (const message of waiting) startRead(core, message);
}

// --- transfer and membership

/**
 * Starts a leadership transfer, which is abandoned after an election timeout. Returns false when the target cannot
 * lead: it is not a member, a learner, being removed, or the leader itself.
 */
export function transferLeader(core: RaftCore, target: bigint): boolean {
  const progress = core.progress.get(target);
  if (progress === undefined || !core.conf.isVoter(target) || target === core.id) return false;
  if (core.transferee === target) return true;
  core.transferee = target;
  core.electionElapsed = 0;
  if (progress.match === core.log.lastIndex) handOver(core);
  else core.sendAppend(target, 'probe');
  return true;
}

function handOver(core: RaftCore): void {
  core.send({ type: 'timeoutNow', to: core.transferee });
}

/** Adapts the leader to a configuration change that was just applied. */
export function leadConfiguration(core: RaftCore, conf: Configuration): void {
  // A smaller quorum may have been reached already, and new members need a first append.
  advanceCommit(core);
  core.broadcastPending = true;
  const confirmed = core.reads.newest((acks) => conf.hasQuorum((member) => acks.has(member)));
  if (confirmed !== undefined) confirmReads(core, confirmed);
  if (core.transferee !== noMember && !conf.isVoter(core.transferee)) core.transferee = noMember;
  if (conf.isElector(core.id) || core.retireAt > 0) return;
  core.retireAt = core.log.committed;
  core.broadcastHeartbeat('');
}

/**
 * Steps down once a majority knows that this leader was removed, and asks one of them to campaign, so that no election
 * timeout passes without a leader.
 */
function retire(core: RaftCore): void {
  if (!core.conf.hasQuorum((member) => (core.progress.get(member)?.knownCommit ?? 0) >= core.retireAt)) return;
  const successor = core.conf.electors.find(
    (member) => core.conf.isVoter(member) && core.progress.get(member)?.match === core.log.lastIndex,
  );
  if (successor !== undefined) core.send({ type: 'timeoutNow', to: successor });
  core.becomeFollower(core.term, noMember);
}
