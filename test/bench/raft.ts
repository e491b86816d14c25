import { Raft } from '../../pkg/etcd/raft/raft.ts';
import { plainConf, type MemberId, type Message } from '../../pkg/etcd/raft/types.ts';

/**
 * Measures the cost of Raft alone per entry, from propose to applied by all: three members in one thread, without disk
 * and network.
 */

const ids: readonly MemberId[] = [1n, 2n, 3n];
const entryBytes = 100;
const entriesPerRun = 200_000;
const keptEntries = 5000;

function createCluster(): ReadonlyMap<MemberId, Raft> {
  const restored = {
    hardState: { term: 0, vote: 0n, commit: 0 },
    snapshot: { index: 0, term: 0, conf: plainConf(ids) },
    entries: [],
  };
  return new Map(
    ids.map((id) => [
      id,
      new Raft(
        {
          id,
          electionTicks: 10,
          heartbeatTicks: 1,
          messageBytesMax: 2 ** 20,
          inflightMessagesMax: 256,
          inflightBytesMax: 2 ** 25,
          uncommittedBytesMax: 2 ** 26,
          preVote: true,
          checkQuorum: true,
          randomInt: (low) => low + Number(id),
        },
        restored,
      ),
    ]),
  );
}

/** Runs all members until none has anything left to do. */
function settle(cluster: ReadonlyMap<MemberId, Raft>): void {
  for (let wire: Message[] = []; wire.length > 0 || [...cluster.values()].some((raft) => raft.hasReady());) {
    for (const message of wire.splice(0)) cluster.get(message.to)?.step(message);
    for (const raft of cluster.values()) {
      if (!raft.hasReady()) continue;
      const ready = raft.ready();
      wire = wire.concat(ready.messages, ready.persist === undefined ? [] : raft.persisted(ready.persist));
      const last = ready.committed.at(-1);
      if (last !== undefined) raft.applied(last.index);
    }
  }
}

function measure(cluster: ReadonlyMap<MemberId, Raft>, batch: number): number {
  const leader = [...cluster.values()].find((raft) => raft.status().role === 'leader');
  const data = Buffer.alloc(entryBytes);
  const rounds = Math.ceil(entriesPerRun / batch);
  const started = process.hrtime.bigint();
  for (let round = 0; round < rounds; round++) {
    for (let i = 0; i < batch; i++) leader?.propose(data);
    settle(cluster);
    for (const raft of cluster.values())
      if (raft.status().applied - raft.status().firstIndex > 2 * keptEntries)
        raft.compact(raft.status().applied - keptEntries);
  }
  return Number(process.hrtime.bigint() - started) / 1000 / (rounds * batch);
}

function main(): void {
  const cluster = createCluster();
  for (let i = 0; i < 25; i++) {
    for (const raft of cluster.values()) raft.tick();
    settle(cluster);
  }
  for (const batch of [64, 1, 8, 64, 512])
    process.stdout.write(
      `${String(batch).padStart(4)} entries at once: ${measure(cluster, batch).toFixed(2)} us each\n`,
    );
}

main();
