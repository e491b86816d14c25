import { raftStatePath, type RaftState } from '../status/raft-state.ts';
import { noMember, type MemberId } from '../raft/types.ts';
import { checkNow } from '../server/permissions.ts';
import type { Method } from './request.ts';
import type { UnaryRpc } from './unary.ts';

/** The number of log entries to report, small enough to display. */
const entriesMax = 40;

const idText = (id: MemberId): string => (id === noMember ? '' : id.toString(16));

const toJson = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
const fromJson = (bytes: Buffer): unknown => JSON.parse(bytes.length === 0 ? '{}' : bytes.toString());

/** A Coxswain-specific method. Upstream members return UNIMPLEMENTED. */
export const raftStateMethod: Method = {
  path: raftStatePath,
  requestStream: false,
  responseStream: false,
  requestSerialize: toJson,
  requestDeserialize: fromJson,
  responseSerialize: toJson,
  responseDeserialize: fromJson,
};

/** Reports this member's vote and the tail of its log, without the contents of the entries. */
export const raftState: UnaryRpc<unknown, RaftState> = async ({ server }, _request, caller) => {
  await checkNow(server, ({ auth }) => auth.checkKnown(caller));
  const { role, vote, lastIndex } = server.status;
  const entries = server.node.raft.tail(entriesMax);
  return {
    role,
    vote: idText(vote),
    lastIndex,
    entries: entries.map(({ index, term, data }) => [index, term, data.length]),
  };
};
