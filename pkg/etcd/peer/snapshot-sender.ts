import type { Client } from '@grpc/grpc-js';
import type { Clock } from '../../base/clock.ts';
import { drained } from '../../base/drained.ts';
import type { Logger } from '../../base/log.ts';
import type { Message as WireMessage, SnapshotChunk } from '../../generated/grpc/raft.ts';
import type { Message } from '../raft/types.ts';
import { codec } from '../wire/codec.ts';
import { snapshotMethod, type PeerIdentity } from '../wire/definitions.ts';
import { encodeRaftMessage } from '../wire/raft-codec.ts';

const wireMessage = codec<WireMessage>('raftpb.Message');
const progressMs = 3000;

export interface SnapshotStream {
  readonly client: Client;
  readonly identity: PeerIdentity;
  readonly message: Message;
  readonly chunks: Iterable<Buffer> | AsyncIterable<Buffer>;
  /** Called with the bytes of each chunk. */
  readonly onSent: (bytes: number) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Sends a snapshot and resolves when the receiver has stored it. Chunks are produced with backpressure. */
export function streamSnapshot({
  client,
  identity,
  message,
  chunks,
  onSent,
  clock,
  logger,
}: SnapshotStream): Promise<void> {
  return new Promise((resolve, reject) => {
    let ended = false;
    const call = client.makeClientStreamRequest(
      snapshotMethod.path,
      snapshotMethod.requestSerialize,
      snapshotMethod.responseDeserialize,
      (err, response) => {
        ended = true;
        if (err !== null) reject(err);
        else if (response?.accepted === true) resolve();
        else reject(new Error(response?.reason ?? 'refused'));
      },
    );
    const write = async (chunk: SnapshotChunk): Promise<void> => {
      if (!call.write(chunk) && !ended) await drained(call);
    };
    const pump = async (): Promise<void> => {
      const progress = new SnapshotProgress('sending a snapshot', message.to, clock, logger);
      await write({
        cluster_id: identity.clusterId.toString(),
        message: wireMessage.decode(encodeRaftMessage(message)),
      });
      for await (const data of chunks) {
        if (ended) return;
        await write({ data });
        onSent(data.length);
        progress.add(data.length);
      }
      call.end();
      progress.done();
    };
    pump().catch((cause: unknown) => {
      call.cancel();
      reject(cause as Error);
    });
  });
}

/** Logs the progress of a snapshot every few seconds; logs nothing for a quick one. */
export class SnapshotProgress {
  readonly #what: string;
  readonly #peer: bigint;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #startedMs: number;
  #loggedMs: number;
  bytes = 0;
  constructor(what: string, peer: bigint, clock: Clock, logger: Logger) {
    this.#what = what;
    this.#peer = peer;
    this.#clock = clock;
    this.#logger = logger;
    this.#startedMs = clock.monotonicMs();
    this.#loggedMs = this.#startedMs;
  }
  add(bytes: number): void {
    this.bytes += bytes;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#loggedMs < progressMs) return;
    this.#loggedMs = nowMs;
    this.#log('in progress');
  }
  done(): void {
    if (this.#loggedMs !== this.#startedMs) this.#log('complete');
  }
  #log(state: string): void {
    this.#logger.info(
      {
        peer: this.#peer.toString(16),
        state,
        bytes: this.bytes,
        seconds: Math.round((this.#clock.monotonicMs() - this.#startedMs) / 1000),
      },
      this.#what,
    );
  }
}
