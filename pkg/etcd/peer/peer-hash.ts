import { Client, type ChannelCredentials } from '@grpc/grpc-js';
import { must } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import type { HashKVRequest, HashKVResponse } from '../../generated/grpc/etcd.ts';
import { askPeer, type UnaryMethod } from '../server/leader-forwarding.ts';
import type { AskHash, PeerHash } from '../server/corruption.ts';
import { numberOf } from '../server/wire-values.ts';
import { codec } from '../wire/codec.ts';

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
export function askPeerHash(credentialsFor: (url: string) => ChannelCredentials, clock: Clock): AskHash {
  return async (member, revision): Promise<PeerHash> => {
    const url = must(member.peerUrls[0], 'a member has peer URLs');
    const client = new Client(new URL(url).host, credentialsFor(url), {
      'grpc.use_local_subchannel_pool': 1,
      'grpc.enable_retries': 0,
    });
    try {
      const answer = await askPeer(client, hashMethod, { revision }, new Date(clock.nowMs() + responseMaxMs));
      return {
        member: member.id,
        hash: answer.hash ?? 0,
        compactRevision: numberOf(answer.compact_revision),
        revision: numberOf(answer.hash_revision),
        currentRevision: numberOf(answer.header?.revision),
      };
    } finally {
      client.close();
    }
  };
}
