import type { Server, ServerReadableStream, sendUnaryData } from '@grpc/grpc-js';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import type { Message as WireMessage, SnapshotAnswer, SnapshotChunk } from '../../generated/grpc/raft.ts';
import type { Message } from '../raft/types.ts';
import type { SnapshotDirectory } from '../snapshot/snapshot-directory.ts';
import { codec } from '../wire/codec.ts';
import { snapshotMethod, type PeerIdentity } from '../wire/definitions.ts';
import { decodeRaftMessage } from '../wire/raft-codec.ts';
import type { PeerTraffic } from './peer-traffic.ts';
import { SnapshotProgress, unlessSilent } from './snapshot-progress.ts';

export interface PeerServiceOptions {
  readonly identity: PeerIdentity;
  readonly isRemoved: (id: bigint) => boolean;
  readonly receive: (message: Message) => void;
  readonly snapshots: SnapshotDirectory;
  readonly traffic: PeerTraffic;
  readonly clock: Clock;
  readonly logger: Logger;
}

const wireMessage = codec<WireMessage>('raftpb.Message');

/** Adds the gRPC service that receives snapshots. */
export function addPeerService(server: Server, options: PeerServiceOptions): void {
  server.addService(
    { SendSnapshot: snapshotMethod },
    {
      SendSnapshot: (
        call: ServerReadableStream<SnapshotChunk, SnapshotAnswer>,
        callback: sendUnaryData<SnapshotAnswer>,
      ) => {
        takeSnapshot(call, options).then(
          () => callback(null, { accepted: true }),
          (cause: unknown) => callback(null, { reason: errorMessage(cause) }),
        );
      },
    },
  );
}

/** Stores the snapshot file and only then passes the message to Raft, so that Raft knows only complete snapshots. */
async function takeSnapshot(
  call: ServerReadableStream<SnapshotChunk, SnapshotAnswer>,
  options: PeerServiceOptions,
): Promise<void> {
  const iterator = call[Symbol.asyncIterator]() as AsyncIterator<SnapshotChunk>;
  const chunks: AsyncIterator<SnapshotChunk> = { next: () => unlessSilent(options.clock, iterator.next()) };
  const first = await chunks.next();
  const head = first.done === true ? undefined : first.value;
  if (head?.message === undefined || BigInt(head.cluster_id ?? 0) !== options.identity.clusterId)
    throw new Error('the stream does not begin with a message of this cluster');
  const message = decodeRaftMessage(wireMessage.encode(head.message));
  const mark = message.snapshot;
  if (mark === undefined || message.to !== options.identity.memberId)
    throw new Error('the message has no snapshot for this member');
  if (options.isRemoved(message.from)) throw new Error('the sender has been removed from the cluster');
  options.logger.info({ from: message.from.toString(16), index: mark.index }, 'receiving a snapshot');
  const progress = new SnapshotProgress('receiving a snapshot', message.from, options.clock, options.logger);
  await options.snapshots.receive(mark, dataOf(chunks, progress));
  options.traffic.received(message.from, progress.bytes);
  options.receive(message);
}

async function* dataOf(chunks: AsyncIterator<SnapshotChunk>, progress: SnapshotProgress): AsyncIterable<Buffer> {
  for (let next = await chunks.next(); next.done !== true; next = await chunks.next()) {
    const { data } = next.value;
    if (data === undefined) continue;
    yield Buffer.from(data.buffer, data.byteOffset, data.byteLength);
    progress.add(data.length);
  }
  progress.done();
}
