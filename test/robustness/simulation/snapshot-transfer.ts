import type { Message } from '../../../pkg/etcd/raft/types.ts';
import type { EtcdServer } from '../../../pkg/etcd/server/etcd-server.ts';
import type { SnapshotDirectory } from '../../../pkg/etcd/snapshot/snapshot-directory.ts';

interface Receiver {
  readonly server: EtcdServer;
  readonly snapshots: SnapshotDirectory;
}

export async function collect(chunks: Iterable<Buffer> | AsyncIterable<Buffer>): Promise<Buffer[]> {
  const all: Buffer[] = [];
  for await (const chunk of chunks) all.push(Buffer.from(chunk));
  return all;
}

/** The first chunks of a stream that then fails. */
export async function* interrupted(chunks: readonly Buffer[], count: number): AsyncGenerator<Buffer> {
  for (const chunk of chunks.slice(0, count)) yield await Promise.resolve(chunk);
  throw new Error('the stream has ended early');
}

/** Receives a snapshot as the peer port does, and passes it on when all of it is on disk. */
export async function takeSnapshot(
  process: Receiver,
  message: Message,
  chunks: readonly Buffer[] | AsyncIterable<Buffer>,
): Promise<void> {
  const mark = message.snapshot;
  if (mark === undefined) return;
  await process.snapshots.receive(mark, chunks);
  process.server.receive(message);
}
