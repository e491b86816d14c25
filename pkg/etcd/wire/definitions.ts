import type { MethodDefinition } from '@grpc/grpc-js';
import type { SnapshotAnswer, SnapshotChunk } from '../../generated/grpc/raft.ts';
import { codec } from './codec.ts';

const chunk = codec<SnapshotChunk>('coxswain.raft.SnapshotChunk');
const response = codec<SnapshotAnswer>('coxswain.raft.SnapshotAnswer');

export const snapshotMethod: MethodDefinition<SnapshotChunk, SnapshotAnswer> = {
  path: '/coxswain.raft.Peer/SendSnapshot',
  requestStream: true,
  responseStream: false,
  requestSerialize: chunk.encode,
  requestDeserialize: chunk.decode,
  responseSerialize: response.encode,
  responseDeserialize: response.decode,
};

export interface PeerIdentity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly version: string;
}

/** The first line of a connection for Raft messages. Other connections to the peer port are gRPC. */
export const peerGreeting = Buffer.from('coxswain-raft/1\n');
/** Limit of one frame. */
export const peerMessageBytesMax = 64 * 1024 * 1024;

/** The reason why a member rejects another's connection. */
export type PeerRejection = 'removed' | 'cluster' | 'member' | 'version';
