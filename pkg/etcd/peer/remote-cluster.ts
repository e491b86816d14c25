import type { ChannelCredentials } from '@grpc/grpc-js';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { MemberListRequest, MemberListResponse } from '../../generated/grpc/etcd.ts';
import { callPeer, type UnaryMethod } from '../server/leader-forwarding.ts';
import { JoinError, type RemoteCluster } from '../server/join.ts';
import { codec } from '../wire/codec.ts';
import { createPeerClient } from './peer-client.ts';

const memberListMethod: UnaryMethod<MemberListRequest, MemberListResponse> = {
  path: '/etcdserverpb.Cluster/MemberList',
  request: codec('etcdserverpb.MemberListRequest'),
  response: codec('etcdserverpb.MemberListResponse'),
};
export interface RemoteClusterOptions {
  /** The peer URLs of the other members. */
  readonly urls: readonly string[];
  readonly credentialsFor: (url: string) => ChannelCredentials;
  readonly clock: Clock;
  readonly responseMaxMs: number;
  /** Requests a linearizable read. A partitioned member may lack the latest changes, and does not respond. */
  readonly isAgreed?: boolean;
}

/**
 * Requests the members of a cluster from all URLs and returns the first response. Rejects with JoinError unreachable
 * and the error of each URL.
 */
export async function fetchRemoteCluster({
  urls,
  credentialsFor,
  clock,
  responseMaxMs,
  isAgreed = false,
}: RemoteClusterOptions): Promise<RemoteCluster> {
  const failures: string[] = [];
  const requested = urls.map(async (url) => {
    const client = createPeerClient(url, credentialsFor(url));
    try {
      const deadline = new Date(clock.nowMs() + responseMaxMs);
      return remoteClusterOf(await callPeer(client, memberListMethod, { linearizable: isAgreed }, deadline));
    } catch (cause) {
      failures.push(`${url}: ${errorMessage(cause)}`);
      throw cause;
    } finally {
      client.close();
    }
  });
  try {
    return await Promise.any(requested);
  } catch (cause) {
    throw new JoinError(
      'unreachable',
      `cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs (${failures.join('; ')})`,
      { cause },
    );
  }
}

function remoteClusterOf(response: MemberListResponse): RemoteCluster {
  const members = (response.members ?? []).map((member) => ({
    id: BigInt(member.ID ?? 0),
    name: member.name ?? '',
    peerUrls: member.peerURLs ?? [],
    clientUrls: member.clientURLs ?? [],
    isLearner: member.isLearner === true,
  }));
  if (members.length === 0) throw new Error('the member does not know its cluster yet');
  const { cluster_id: clusterId = 0, revision = 0, raft_term: term = 0 } = response.header ?? {};
  return { clusterId: BigInt(clusterId), members, isRestored: Number(term) <= 1 && Number(revision) > 1 };
}
