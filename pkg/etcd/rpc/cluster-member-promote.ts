import type { MemberPromoteRequest, MemberPromoteResponse } from '../../generated/grpc/etcd.ts';
import type { Caller } from '../server/access-rules.ts';
import { callPeer, type UnaryMethod } from '../server/leader-forwarding.ts';
import { ClusterChanges } from '../server/cluster-changes.ts';
import { bigintOf } from '../server/wire-values.ts';
import { codec } from '../wire/codec.ts';
import { clusterHeader, wireMembers } from './cluster-member-list.ts';
import type { RpcMember } from './member.ts';

const promoteMethod: UnaryMethod<MemberPromoteRequest, MemberPromoteResponse> = {
  path: '/etcdserverpb.Cluster/MemberPromote',
  request: codec('etcdserverpb.MemberPromoteRequest'),
  response: codec('etcdserverpb.MemberPromoteResponse'),
};

/** Forwards the request to the leader, because only the leader knows the learner's progress. */
export async function memberPromote(
  member: RpcMember,
  request: MemberPromoteRequest,
  caller: Caller,
): Promise<MemberPromoteResponse> {
  member.server.state.auth.checkAdmin(caller);
  try {
    await member.atLeader.run(
      () => memberPromoteHere(member, request),
      (client, deadline) => callPeer(client, promoteMethod, request, deadline),
    );
  } catch (cause) {
    member.counters.failedPromotions++;
    throw cause;
  }
  member.counters.promotions++;
  // The response must include the change that the leader has applied.
  await member.server.linearize();
  return { header: clusterHeader(member.server), members: wireMembers(member) };
}

export async function memberPromoteHere(
  { server }: RpcMember,
  request: MemberPromoteRequest,
): Promise<MemberPromoteResponse> {
  await new ClusterChanges(server).promote(bigintOf(request.ID));
  return { header: clusterHeader(server), members: wireMembers({ server }) };
}
