import { transferContext, type RaftCore } from './core.ts';
import { stepFollower, stepFromLeader } from './step-follower.ts';
import { stepLeader } from './step-leader.ts';
import { noMember, type Message } from './types.ts';

/** Handles any message: first compares terms, then answers vote requests, then leaves the rest to the role. */
export function step(core: RaftCore, message: Message): void {
  if (message.term > core.term && !enterLaterTerm(core, message)) return;
  if (message.term !== 0 && message.term < core.term) {
    respondToEarlierTerm(core, message);
    return;
  }
  if (message.type === 'vote' || message.type === 'preVote') {
    respondToVote(core, message);
    return;
  }
  switch (core.role) {
    case 'leader':
      stepLeader(core, message);
      return;
    case 'follower':
      stepFollower(core, message);
      return;
    case 'candidate':
    case 'preCandidate':
      stepCandidate(core, message);
  }
}

/**
 * Handles a message of a later term. Returns false when it must be ignored: a vote request while there is an active
 * leader.
 */
function enterLaterTerm(core: RaftCore, message: Message): boolean {
  const isVoteRequest = message.type === 'vote' || message.type === 'preVote';
  if (isVoteRequest && message.context !== transferContext) {
    if (core.inLease) return false;
  }
  // A pre-vote request or a granted pre-vote carries a term that no member has entered yet.
  if (message.type === 'preVote' || (message.type === 'preVoteResponse' && !message.reject)) return true;
  const fromLeader = message.type === 'append' || message.type === 'heartbeat' || message.type === 'snapshot';
  core.becomeFollower(message.term, fromLeader ? message.from : noMember);
  return true;
}

/**
 * Responds to a leader or a candidate of an earlier term, which learns our term that way. Otherwise a member with a
 * later term could never rejoin, because it ignores the leader's messages.
 */
function respondToEarlierTerm(core: RaftCore, message: Message): void {
  if (message.type === 'append' || message.type === 'heartbeat') {
    if (core.options.checkQuorum || core.options.preVote) core.send({ type: 'appendResponse', to: message.from });
  } else if (message.type === 'preVote') {
    core.send({ type: 'preVoteResponse', to: message.from, reject: true });
  } else if (message.type === 'vote') {
    // Otherwise, a member that cannot win could raise the term as fast as a candidate that needs this vote.
    core.send({ type: 'voteResponse', to: message.from, reject: true });
  }
}

function respondToVote(core: RaftCore, message: Message): void {
  const type = message.type === 'vote' ? 'voteResponse' : 'preVoteResponse';
  if (!core.canVoteFor(message) || !core.log.isUpToDate(message.index, message.logTerm)) {
    // The candidate may not know our commit index yet, see learnCommit.
    core.send({
      type,
      to: message.from,
      reject: true,
      commit: core.log.committed,
      logTerm: core.log.term(core.log.committed) ?? 0,
    });
    return;
  }
  // A granted pre-vote carries the requested term, and a rejection carries our own.
  core.send({ type, to: message.from, term: message.term });
  if (message.type === 'vote') {
    core.electionElapsed = 0;
    core.vote = message.from;
  }
}

function stepCandidate(core: RaftCore, message: Message): void {
  switch (message.type) {
    case 'append':
    case 'heartbeat':
    case 'snapshot':
      core.becomeFollower(message.term, message.from);
      stepFromLeader(core, message);
      return;
    case 'voteResponse':
    case 'preVoteResponse':
      if ((message.type === 'voteResponse') === (core.role === 'candidate')) countVote(core, message);
      return;
    default:
      return;
  }
}

function countVote(core: RaftCore, message: Message): void {
  if (message.reject && learnCommit(core, message)) return;
  if (!core.votes.has(message.from)) core.votes.set(message.from, !message.reject);
  const result = core.conf.voteResult((member) => core.votes.get(member));
  if (result === 'lost') core.becomeFollower(core.term, noMember);
  else if (result === 'won' && core.role === 'preCandidate') core.campaign('vote');
  else if (result === 'won') core.becomeLeader();
}

/**
 * Learns the commit index from a rejected vote. A removed or demoted member may have a longer log and reject this
 * candidate forever, while the candidate needs that vote only because it does not know that the change is committed.
 * Returns true when a configuration change must be applied before campaigning again.
 */
function learnCommit(core: RaftCore, message: Message): boolean {
  if (!core.log.matches(message.commit, message.logTerm) || !core.log.commitTo(message.commit)) return false;
  if (core.promotable) return false;
  core.becomeFollower(core.term, noMember);
  return true;
}
