import { setImmediate } from 'node:timers/promises';
import path from 'node:path';
import { Server, type ChannelCredentials } from '@grpc/grpc-js';
import { sleep, type Clock } from '../base/clock.ts';
import type { Runnable } from '../base/lifecycle.ts';
import type { Logger } from '../base/log.ts';
import { randomInt, type Random } from '../base/random.ts';
import { aborted, linkSignal } from '../base/signals.ts';
import { noMember, type Message } from './raft/types.ts';
import type { MemberConfig } from './config.ts';
import { lockMember } from './directory-lock.ts';
import { collectWhenMemberIdle } from './idle-collection.ts';
import { resolveIdentity } from './identity.ts';
import { peerMessageBytesMax, type PeerIdentity } from './wire/definitions.ts';
import { fetchPeerHash } from './peer/peer-hash.ts';
import { dialPeer, peerCredentials } from './peer/dial-peer.ts';
import { PeerPort } from './peer/peer-port.ts';
import { addPeerService } from './peer/peer-service.ts';
import { PeerStreams } from './peer/peer-stream.ts';
import { PeerTraffic } from './peer/peer-traffic.ts';
import { PeerTransport } from './peer/peer-transport.ts';
import { openClientListeners, type ClientListeners } from './client-listeners.ts';
import { listenAt, openMemberFiles } from './startup-errors.ts';
import { RunningClock } from './running-clock.ts';
import type { RpcMember } from './rpc/member.ts';
import { Access } from './rpc/access.ts';
import { addPeerRpcs } from './rpc/peer-services.ts';
import { RpcCounters } from './rpc/rpc-counters.ts';
import { AtLeader } from './server/leader-forwarding.ts';
import { runAutoCompaction } from './server/auto-compaction.ts';
import { removedMarker } from './server/bootstrap-marker.ts';
import { CorruptionCheck, runCorruptionChecks } from './server/corruption.ts';
import { openDisk } from './server/disk.ts';
import { watchDiskSpace } from './server/disk-space.ts';
import { EtcdServer } from './server/etcd-server.ts';
import { forceNewCluster } from './server/force-new-cluster.ts';
import { LeaderLeases } from './server/leader-leases.ts';
import { MembershipWriter } from './server/membership-file.ts';
import { publishMember } from './server/publish.ts';
import { enforceQuotaOnApply } from './server/quota.ts';
import { RemovedError } from './server/removal.ts';
import { RequestIds } from './server/request-id.ts';
import { raiseRestored } from './server/restored-revision.ts';
import { DatabaseFormat } from './snapshot/database-format.ts';
import { SnapshotDirectory } from './snapshot/snapshot-directory.ts';
import type { Tokens } from './rpc/tokens.ts';
import { createRules, createTokens } from './optional-services.ts';
import type { FileSystem } from './wal/file-system.ts';
import { NodeFileSystem } from './wal/node-file-system.ts';
import { replaceDurably } from './wal/replace-file.ts';

/** The version of etcd whose API this member implements, as reported to clients and peers. */
export const etcdVersion = '3.6.8';
/** How long a stopping leader waits for its successor. */
const transferMaxMs = 500;
/** The maximum time that a process pause counts toward deadlines. Leases and the disk are checked at this interval. */
const pauseLimitMs = 1000;

export interface MemberDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * One etcd member: disk, Raft, peers and ports. `run` resolves when all of it has stopped, and rejects when the disk
 * fails.
 */
export class EtcdMember implements Runnable {
  readonly name = 'etcd';
  readonly #config: MemberConfig;
  readonly #dependencies: MemberDependencies;
  constructor(config: MemberConfig, dependencies: MemberDependencies) {
    this.#config = config;
    this.#dependencies = dependencies;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { electionTicks, tickMs } = this.#config;
    const lock = await lockMember(this.#config, { ...this.#dependencies, signal });
    if (lock === undefined) return;
    const clock = new RunningClock(this.#dependencies.clock, pauseMaxMs(electionTicks * tickMs));
    try {
      await this.#serve(clock, signal);
    } finally {
      clock.stop();
      await lock.release();
    }
  }

  async #serve(clock: Clock, signal: AbortSignal): Promise<void> {
    const config = this.#config;
    const { logger } = this.#dependencies;
    const opened = await openMemberFiles(config.dataDirectory, () => this.#open(clock));
    const { server, transport, tokens } = opened;
    const atLeader = new AtLeader(
      server,
      (peer) => transport.client(peer),
      (peer, client) => transport.discardClient(peer, client),
    );
    const access = new Access(server, {
      tokens,
      trustCommonName: config.clientTls.clientCertAuth,
      bcryptCost: config.client.bcryptCost,
    });
    const member: RpcMember = {
      server,
      atLeader,
      leases: new LeaderLeases(server, atLeader),
      access,
      counters: new RpcCounters(this.#dependencies.clock),
      version: etcdVersion,
      progressIntervalMs: config.progressIntervalMs,
    };
    const peers = await this.#listenForPeers(member, opened, clock);
    enforceQuotaOnApply(server);
    server.start();
    const background = linkSignal(signal);
    const ends = [aborted(signal), server.node.failure, server.removal.done];
    let clients: ClientListeners | undefined;
    const jobs: Promise<void>[] = [];
    const membershipWriter = new MembershipWriter(opened.files, config.dataDirectory, logger);
    try {
      await Promise.race([server.replayLog(), ...ends]);
      // An interrupted replay has reached only an earlier membership.
      if (!signal.aborted) server.followMembership((membership) => membershipWriter.save(membership));
      const check = new CorruptionCheck({
        server,
        fetchHash: fetchPeerHash(opened.identity.clusterId, (url) => peerCredentials(url, config.peerTls), clock),
      });
      if (config.cluster.initialCorruptCheck)
        await Promise.race([check.initial({ signal: background.signal }), ...ends]);
      await Promise.race([raiseRestored(server, config.restoredBumpRevision, { signal: background.signal }), ...ends]);
      if (!signal.aborted)
        clients = await openClientListeners(config, member, { clock, logger, traffic: opened.traffic });
      jobs.push(
        collectWhenMemberIdle(server, clock, { signal: background.signal }),
        publishMember(server, config.name, config.advertiseClientUrls, { signal: background.signal }),
        runAutoCompaction(server, config.autoCompaction, clock, { signal: background.signal }),
        watchDiskSpace(server, clock, { signal: background.signal }),
        runCorruptionChecks(check, 'now', config.cluster.corruptCheckMs, clock, logger, { signal: background.signal }),
        runCorruptionChecks(check, 'compacted', config.cluster.compactHashCheckMs, clock, logger, {
          signal: background.signal,
        }),
      );
      await Promise.race(ends);
    } catch (cause) {
      if (cause instanceof RemovedError) {
        // The member must not start again, even if no other member is reachable then.
        await replaceDurably(opened.files, removedMarker(config.dataDirectory), Buffer.from(`${cause.message}\n`));
      }
      throw cause;
    } finally {
      if (signal.aborted) await clients?.drain();
      await transferBeforeStop(server, clock);
      background.abort();
      await clients?.close();
      member.leases.close();
      transport.close();
      peers.grpc.forceShutdown();
      await Promise.all(peers.ports.map((port) => port.close()));
      await server.stop();
      await Promise.all([...jobs, membershipWriter.flush()]);
      await opened.files.close();
    }
  }

  async #open(clock: Clock): Promise<OpenedMember> {
    const config = this.#config;
    const { random, logger } = this.#dependencies;
    const { electionTicks, cluster } = config;
    let isAlone = (): boolean => false;
    const files = new NodeFileSystem(() => isAlone(), { syncs: config.syncs });
    const { walDirectory } = config;
    const pause = (): Promise<void> => setImmediate();
    const credentialsFor = (url: string): ChannelCredentials => peerCredentials(url, config.peerTls);
    const { memberId, initialMembers, knownMembers } = await resolveIdentity({
      config,
      files,
      credentialsFor,
      clock,
      logger,
      pause,
    });
    const snapshots = new SnapshotDirectory({
      directory: path.join(config.dataDirectory, 'member', 'snap'),
      format: new DatabaseFormat(pause),
      files,
      logger,
    });
    let disk = await openDisk(config.dataDirectory, snapshots, {
      identity: { clusterId: initialMembers.clusterId, memberId },
      initialMembers,
      files,
      logger,
      walDirectory,
      mayBootstrap: true,
    });
    if (cluster.forceNewCluster) {
      disk = await forceNewCluster(
        disk,
        { id: memberId, name: config.name, peerUrls: cluster.advertisePeerUrls },
        initialMembers.clusterId,
      );
      files.remove(removedMarker(config.dataDirectory));
      logger.warn(
        { member: memberId.toString(16), index: disk.restored.hardState.commit },
        'created a new cluster from this member alone; never start the former members again, and remove --force-new-cluster',
      );
    }
    const tokens = createTokens(config.client, clock, random);
    const identity = { clusterId: initialMembers.clusterId, memberId, version: etcdVersion };
    const traffic = new PeerTraffic();
    const transport: PeerTransport = new PeerTransport({
      traffic,
      identity,
      credentialsFor,
      dial: (url) => dialPeer(url, config.peerTls),
      clock,
      random,
      logger,
      ownUrls: () => server.state.membership.get(memberId)?.peerUrls ?? cluster.advertisePeerUrls,
      onConnected: () => hastenElection(server, transport.connected),
      onUnreachable: (peer) => server.node.reportUnreachable(peer),
      // Only once: repeating it during an election would disturb that.
      onProcessEnded: (peer) => {
        if (server.node.reportGone(peer)) hastenElection(server, transport.connected);
      },
      onRemoved: (peer) => server.removal.reportedBy(peer),
      captureState: () => server.captureState(),
      encodeState: (state) => snapshots.format.encode(state),
      onSnapshotSent: (peer, arrived) => server.node.reportSnapshot(peer, arrived),
    });
    const server: EtcdServer = new EtcdServer({
      memberId,
      initialMembers,
      disk,
      snapshots,
      transport,
      clock,
      logger,
      limits: config.limits,
      electionTicks,
      tickMs: config.tickMs,
      heartbeatTicks: config.heartbeatTicks,
      preVote: config.preVote,
      strictReconfigCheck: cluster.strictReconfigCheck,
      learnersMax: cluster.learnersMax,
      createRules,
      sessions: tokens.sessions,
      ids: new RequestIds(memberId, clock.nowMs()),
      randomInt: (low, high) => randomInt(random, low, high),
    });
    isAlone = () => server.state.membership.size <= 1;
    for (const { id, peerUrls } of knownMembers) transport.addUnlisted(id, peerUrls);
    logger.info(
      {
        member: memberId.toString(16),
        cluster: initialMembers.clusterId.toString(16),
        revision: server.state.store.revision,
      },
      'member opened',
    );
    return { server, transport, traffic, snapshots, files, identity, tokens };
  }

  async #listenForPeers(
    member: RpcMember,
    { transport, traffic, snapshots, identity }: OpenedMember,
    clock: Clock,
  ): Promise<{ readonly ports: readonly PeerPort[]; readonly grpc: Server }> {
    const config = this.#config;
    const { logger } = this.#dependencies;
    const { server } = member;
    const grpc = new Server({
      'grpc.max_receive_message_length': peerMessageBytesMax,
      'grpc.max_send_message_length': -1,
    });
    const receive = (message: Message): void => server.receive(message);
    const isRemoved = (peer: bigint): boolean => server.removal.rejects(peer);
    const streams = new PeerStreams({
      identity,
      logger,
      receive,
      isRemoved,
      onHello: (id, urls, socket) => {
        transport.addUnlisted(id, urls);
        traffic.follow(id, socket);
      },
      onPing: (id) => transport.pingAlong(id),
    });
    addPeerService(grpc, { identity, snapshots, traffic, clock, logger, receive, isRemoved });
    addPeerRpcs(grpc, member);
    const ports = config.listenPeerUrls.map(
      (url) => new PeerPort({ url, tls: config.peerTls, grpc, streams, clock, logger }),
    );
    for (const [i, url] of config.listenPeerUrls.entries()) {
      await listenAt('listen-peer-urls', url, async () => ports[i]?.listen());
      logger.info({ url: url.origin }, 'listening for peers');
    }
    return { ports, grpc };
  }
}

/** After a pause, the others need most of the election timeout to respond. */
function pauseMaxMs(electionMs: number): number {
  return Math.min(electionMs / 3, pauseLimitMs);
}

interface OpenedMember {
  readonly server: EtcdServer;
  readonly transport: PeerTransport;
  readonly traffic: PeerTraffic;
  readonly snapshots: SnapshotDirectory;
  readonly files: FileSystem;
  readonly identity: PeerIdentity;
  readonly tokens: Tokens;
}

/**
 * Starts the first election as soon as a majority is reachable, instead of after the election timeout. The delay
 * depends on the member's rank, so that votes do not split.
 */
function hastenElection(server: EtcdServer, connected: readonly bigint[]): void {
  if (server.status.leader !== noMember) return;
  const voters = server.state.membership.voters().map((member) => member.id);
  const rank = voters.indexOf(server.memberId);
  const reached = 1 + voters.filter((id) => connected.includes(id)).length;
  if (rank >= 0 && reached > voters.length / 2)
    server.node.hastenElection(Math.min(server.options.electionTicks, 1 + 2 * rank));
}

/**
 * Transfers leadership before a leader stops, which saves the cluster an election timeout. Waits at most
 * `transferMaxMs`.
 */
async function transferBeforeStop(server: EtcdServer, clock: Clock): Promise<void> {
  const voters = new Set(server.state.membership.voters().map((member) => member.id));
  const best = server.node.raft
    .describeProgress()
    .filter((one) => one.member !== server.memberId && voters.has(one.member) && one.state === 'replicate')
    .sort((a, b) => b.match - a.match)[0];
  if (!server.isLeader || best === undefined) return;
  const deadline = clock.monotonicMs() + transferMaxMs;
  server.node.transferLeader(best.member);
  while (server.status.leader !== best.member && clock.monotonicMs() < deadline) await sleep(clock, 5);
}
