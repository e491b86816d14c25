import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom, randomInt } from '../../../base/random.ts';
import type { Message } from '../../raft/types.ts';
import { DatabaseFormat } from '../../snapshot/database-format.ts';
import { SnapshotDirectory } from '../../snapshot/snapshot-directory.ts';
import { NodeFileSystem } from '../../wal/node-file-system.ts';
import { openDisk } from '../disk.ts';
import { EtcdServer, type ServerLimits } from '../etcd-server.ts';
import { enforceQuotaOnApply } from '../quota.ts';
import { forceNewCluster } from '../force-new-cluster.ts';
import { computeClusterId, type InitialMembers, type Member } from '../../snapshot/membership.ts';
import type { Sessions } from '../access-rules.ts';
import { createRules } from '../../optional-services.ts';
import { RequestIds } from '../request-id.ts';

const clock = new SystemClock();
export const memberOf = (id: bigint, isLearner = false): Member => ({
  id,
  name: `e${id}`,
  peerUrls: [`http://10.0.0.${id}:2380`],
  clientUrls: [],
  isLearner,
});

/** Complete servers with real disks in one process, connected by function calls. */
export class Servers {
  readonly directory = mkdtempSync(path.join(tmpdir(), 'etcd-servers-'));
  readonly running = new Map<bigint, EtcdServer>();
  /** The members that ended all sessions. */
  readonly sessionsEnded = new Set<bigint>();
  readonly peersOf = new Map<bigint, readonly bigint[]>();
  readonly #files = new Map<bigint, NodeFileSystem>();
  readonly #initialMembers: InitialMembers;
  constructor(ids: readonly bigint[]) {
    this.#initialMembers = { clusterId: computeClusterId(ids), members: ids.map((id) => memberOf(id)) };
  }
  async start(
    id: bigint,
    { alone = false, limits = {} }: { readonly alone?: boolean; readonly limits?: Partial<ServerLimits> } = {},
  ): Promise<EtcdServer> {
    const files = new NodeFileSystem();
    this.#files.set(id, files);
    const dataDirectory = path.join(this.directory, String(id));
    const snapshots = new SnapshotDirectory({
      directory: path.join(dataDirectory, 'member', 'snap'),
      format: new DatabaseFormat(() => Promise.resolve()),
      files,
      logger: silentLogger,
    });
    const founder = this.#initialMembers.members.some((member) => member.id === id);
    const initialMembers = founder ? this.#initialMembers : { ...this.#initialMembers, members: [] };
    let disk = await openDisk(dataDirectory, snapshots, {
      identity: { clusterId: initialMembers.clusterId, memberId: id },
      initialMembers,
      files,
      logger: silentLogger,
      mayBootstrap: true,
      segmentBytes: 64 * 1024,
    });
    if (alone) disk = await forceNewCluster(disk, memberOf(id), initialMembers.clusterId);
    const random = new SeededRandom(Number(id));
    const server = new EtcdServer({
      memberId: id,
      initialMembers,
      disk,
      snapshots,
      clock,
      logger: silentLogger,
      tickMs: 10,
      heartbeatTicks: 1,
      electionTicks: 10,
      preVote: true,
      strictReconfigCheck: true,
      learnersMax: 1,
      createRules,
      sessions: this.#sessionsOf(id),
      limits: {
        snapshotCount: 1_000_000,
        catchUpEntries: 1000,
        requestBytesMax: 1 << 20,
        txnOpsMax: 128,
        quotaBytes: Infinity,
        ...limits,
      },
      ids: new RequestIds(id, clock.nowMs()),
      randomInt: (low, high) => randomInt(random, low, high),
      transport: {
        send: (messages) => this.#deliver(messages),
        setPeers: (peers) => {
          this.peersOf.set(
            id,
            peers.map((peer) => peer.id),
          );
        },
        connectedSinceMs: (peer) => (this.running.has(peer) ? -Infinity : undefined),
      },
    });
    this.running.set(id, server);
    enforceQuotaOnApply(server);
    server.start();
    await server.replayLog();
    return server;
  }
  #sessionsOf(id: bigint): Sessions {
    return { opened: () => undefined, closed: () => undefined, closedAll: () => this.sessionsEnded.add(id) };
  }
  #deliver(messages: readonly Message[]): void {
    for (const message of messages)
      setImmediate(() => {
        this.running.get(message.to)?.receive(message);
      });
  }
  async stop(id: bigint): Promise<void> {
    const server = this.running.get(id);
    this.running.delete(id);
    await server?.stop();
    await this.#files.get(id)?.close();
  }
  async destroy(): Promise<void> {
    for (const id of [...this.running.keys()]) await this.stop(id);
    rmSync(this.directory, { recursive: true, force: true });
  }
}

export const put = (server: EtcdServer, key: string): Promise<unknown> =>
  server.propose({ put: { key: Buffer.from(key), value: Buffer.from('v') } });
