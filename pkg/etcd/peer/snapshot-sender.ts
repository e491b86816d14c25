import type { Client } from '@grpc/grpc-js';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/log.ts';
import { onAbort } from '../../base/signals.ts';
import type { Message as WireMessage, SnapshotChunk } from '../../generated/grpc/raft.ts';
import type { Message } from '../raft/types.ts';
import { codec } from '../wire/codec.ts';
import { snapshotMethod, type PeerIdentity } from '../wire/definitions.ts';
import { encodeRaftMessage } from '../wire/raft-codec.ts';
import { SnapshotProgress, unlessSilent } from './snapshot-progress.ts';

const wireMessage = codec<WireMessage>('raftpb.Message');
/** Progress is measured in chunks, so even a slow connection must carry one before it counts as silent. */
const chunkBytesMax = 128 * 1024;

export interface SnapshotStream {
  readonly client: Client;
  readonly identity: PeerIdentity;
  readonly message: Message;
  readonly chunks: Iterable<Buffer> | AsyncIterable<Buffer>;
  /** Called with the bytes of each chunk. */
  readonly onSent: (bytes: number) => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/**
 * Sends a snapshot and resolves when the receiver has stored it. Chunks are produced with backpressure. Rejects when the
 * stream goes silent, because Raft sends the member nothing else until it knows the outcome.
 */
export async function streamSnapshot(stream: SnapshotStream): Promise<void> {
  const { client, identity, message, chunks, onSent, clock, logger, signal } = stream;
  let onEnd: (failure: Error | undefined) => void = () => undefined;
  const ended = new Promise<Error | undefined>((resolve) => {
    onEnd = resolve;
  });
  const call = client.makeClientStreamRequest(
    snapshotMethod.path,
    snapshotMethod.requestSerialize,
    snapshotMethod.responseDeserialize,
    (err, response) =>
      onEnd(response?.accepted === true ? undefined : (err ?? new Error(response?.reason ?? 'refused'))),
  );
  const write = async (chunk: SnapshotChunk): Promise<void> => {
    const written = new Promise<undefined>((resolve) => {
      call.write(chunk, () => resolve(undefined));
    });
    const failure = await unlessSilent(clock, Promise.race([ended, written]));
    if (failure !== undefined) throw failure;
  };
  const stopListening = onAbort(signal, () => call.cancel());
  try {
    const progress = new SnapshotProgress('sending a snapshot', message.to, clock, logger);
    await write({ cluster_id: identity.clusterId.toString(), message: wireMessage.decode(encodeRaftMessage(message)) });
    for await (const data of chunks) {
      for (let offset = 0; offset < data.length; offset += chunkBytesMax) {
        await write({ data: data.subarray(offset, offset + chunkBytesMax) });
      }
      onSent(data.length);
      progress.add(data.length);
    }
    call.end();
    progress.done();
    const failure = await unlessSilent(clock, ended);
    if (failure !== undefined) throw failure;
  } finally {
    stopListening();
    call.cancel();
  }
}
