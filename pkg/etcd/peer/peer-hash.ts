import { status, type ChannelCredentials, type ServiceError } from '@grpc/grpc-js';
import type { Clock } from '../../base/clock.ts';
import type { HashKVRequest, HashKVResponse } from '../../generated/grpc/etcd.ts';
import { callPeer, type UnaryMethod } from '../server/leader-forwarding.ts';
import type { FetchHash, PeerHash } from '../server/corruption.ts';
import { bigintOf, numberOf } from '../server/wire-values.ts';
import { codec } from '../wire/codec.ts';
import { createPeerClient } from './peer-client.ts';

const hashMethod: UnaryMethod<HashKVRequest, HashKVResponse> = {
  path: '/etcdserverpb.Maintenance/HashKV',
  request: codec('etcdserverpb.HashKVRequest'),
  response: codec('etcdserverpb.HashKVResponse'),
};
/** Hashing a large store takes a while. */
const responseMaxMs = 10_000;

/**
 * Requests hashes from other members over separate connections, because the usual ones may not exist yet when a member
 * starts.
 */
export function fetchPeerHash(
  clusterId: bigint,
  credentialsFor: (url: string) => ChannelCredentials,
  clock: Clock,
): FetchHash {
  const fetchFrom = async (url: string, member: bigint, revision: number): Promise<PeerHash> => {
    const client = createPeerClient(url, credentialsFor(url));
    try {
      const response = await callPeer(client, hashMethod, { revision }, new Date(clock.nowMs() + responseMaxMs));
      // While a cluster is replaced in place, a member of the old one can still listen at the URL.
      if (bigintOf(response.header?.cluster_id) !== clusterId) throw new Error(`${url} belongs to another cluster`);
      if (bigintOf(response.header?.member_id) !== member) throw new Error(`${url} belongs to another member`);
      return {
        member,
        hash: response.hash ?? 0,
        compactRevision: numberOf(response.compact_revision),
        revision: numberOf(response.hash_revision),
        currentRevision: numberOf(response.header?.revision),
      };
    } finally {
      client.close();
    }
  };
  return async (member, revision): Promise<PeerHash> => {
    let failure = new Error('the member has no peer URL');
    for (const url of member.peerUrls) {
      try {
        return await fetchFrom(url, member.id, revision);
      } catch (cause) {
        const { code } = cause as ServiceError;
        if (code !== status.UNAVAILABLE && code !== status.DEADLINE_EXCEEDED) throw cause;
        failure = cause as ServiceError;
      }
    }
    throw failure;
  };
}
