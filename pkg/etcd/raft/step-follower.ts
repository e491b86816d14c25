import { noResponseContext, type RaftCore } from './core.ts';
import { Configuration } from './configuration.ts';
import { noMember, type Message } from './types.ts';

/** Handles a message of the current term (or a forwarded one) as follower. */
export function stepFollower(core: RaftCore, message: Message): void {
  switch (message.type) {
    case 'append':
    case 'heartbeat':
    case 'snapshot':
      core.electionElapsed = 0;
      core.leader = message.from;
      stepFromLeader(core, message);
      return;
    case 'propose':
    case 'readIndex':
      if (core.leader === noMember || core.leader === core.id) return;
      core.send({ ...message, to: core.leader });
      return;
    case 'timeoutNow':
      // A leadership transfer: no pre-vote, and the votes ignore the leader's lease.
      if (core.promotable) core.campaign('transfer');
      return;
    case 'readIndexResponse':
      core.readStates.push({ context: message.context, index: message.index });
      return;
    default:
      return;
  }
}

/** Handles an append, a heartbeat or a snapshot. */
export function stepFromLeader(core: RaftCore, message: Message): void {
  if (message.type === 'append') handleAppend(core, message);
  else if (message.type === 'heartbeat') handleHeartbeat(core, message);
  else handleSnapshot(core, message);
}

function handleAppend(core: RaftCore, message: Message): void {
  if (message.index < core.log.committed) {
    core.send({ type: 'appendResponse', to: message.from, index: core.log.committed });
    return;
  }
  const matched = core.log.tryAppend(message.index, message.logTerm, message.entries);
  if (matched !== undefined) {
    core.log.commitTo(Math.min(message.commit, matched));
    if (message.context !== noResponseContext) core.send({ type: 'appendResponse', to: message.from, index: matched });
    return;
  }
  const hint = core.log.findConflict(Math.min(message.index, core.log.lastIndex), message.logTerm);
  core.send({
    type: 'appendResponse',
    to: message.from,
    index: message.index,
    reject: true,
    rejectHint: hint.index,
    logTerm: hint.term,
  });
}

function handleHeartbeat(core: RaftCore, message: Message): void {
  // The leader sends at most the commit index that we have acknowledged. If our log is shorter, our disk has lost
  // entries, and commitTo ends the process.
  core.log.commitTo(message.commit);
  if (message.context !== noResponseContext)
    core.send({ type: 'heartbeatResponse', to: message.from, context: message.context });
}

function handleSnapshot(core: RaftCore, message: Message): void {
  const mark = message.snapshot;
  if (mark === undefined) return;
  const conf = new Configuration(mark.conf);
  // A snapshot without this member was taken before it joined or after it left. Restoring it would leave this member
  // outside the cluster forever.
  if (mark.index > core.log.committed && conf.has(core.id)) {
    if (core.log.matches(mark.index, mark.term)) {
      // The log already contains this entry, so it is committed and nothing has to be restored.
      core.log.commitTo(mark.index);
    } else {
      core.log.restore(mark);
      core.unsavedSnapshot = mark;
      core.confAhead = false;
      core.changeConfiguration(conf);
    }
  }
  core.send({ type: 'appendResponse', to: message.from, index: core.log.committed });
}
