import { raftStatePath, type RaftState } from '../../base/raft-state.ts';
import { noMember, type MemberId } from '../raft/types.ts';
import { checkNow } from '../server/permissions.ts';
import type { Method } from './request.ts';
import type { UnaryRpc } from './unary.ts';

/** As many as one can look at. */
const entriesMax = 40;

const idText = (id: MemberId): string => (id === noMember ? '' : id.toString(16));

const toJson = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
const fromJson = (bytes: Buffer): unknown => JSON.parse(bytes.length === 0 ? '{}' : bytes.toString());

/** A method of our own: upstream's members answer that they do not know it. */
export const raftStateMethod: Method = {
  path: raftStatePath,
  requestStream: false,
  responseStream: false,
  requestSerialize: toJson,
  requestDeserialize: fromJson,
  responseSerialize: toJson,
  responseDeserialize: fromJson,
};

/** Tells the end of this member's log, entry by entry, and its vote; never what the entries hold. */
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
