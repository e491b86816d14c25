import type { Socket } from 'node:net';
import { createPeerClient } from './peer-client.ts';
import type { Client, ChannelCredentials } from '@grpc/grpc-js';
import { Backoff } from '../../base/backoff.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { must } from '../../base/assert.ts';
import type { Logger } from '../../base/log.ts';
import type { Random } from '../../base/random.ts';
import type { Message } from '../raft/types.ts';
import type { MemberState } from '../snapshot/member-state.ts';
import type { PeerIdentity } from '../wire/definitions.ts';
import { PeerConnection, type ConnectionEnd } from './peer-connection.ts';
import type { PeerCounts, PeerTraffic } from './peer-traffic.ts';
import { streamSnapshot } from './snapshot-sender.ts';

/**
 * Limit of messages that wait for a congested connection. Beyond it all of them are dropped, and Raft sends them again.
 */
const backlogMessagesMax = 4096;
/** A connection with more unsent bytes is congested. */
const unsentBytesMax = 1024 * 1024;
/** Limit for the entries in one frame. The peer handles only complete frames, and each resets its election timeout. */
const frameEntryBytesMax = 256 * 1024;
/** When a ping has no response after this time, a second connection is attempted. */
const pingMs = 2000;
/** From this time on, the next ping is piggybacked on other traffic, because a separate ping wakes both members. */
const pingAlongMs = 1600;
/** The ping interval on an otherwise idle connection, such as between followers. Its next message carries a ping. */
const quietPingMs = 10_000;
/** The minimum delay before retrying a peer that refused the connection. */
const refusedPauseMs = 2000;
/**
 * A new connection may be silent for as long as with upstream. The time doubles with each attempt, because the peer may
 * be starved of CPU, and each attempt costs it another TLS handshake.
 */
const welcomeTimeoutMs = { first: 5000, most: 30_000 };

export interface PeerLinkOptions {
  readonly identity: PeerIdentity;
  /** The peer URLs of this member. */
  readonly ownUrls: () => readonly string[];
  readonly peerId: bigint;
  /** http(s)://host:port, tried in turn. */
  readonly urls: readonly string[];
  /** Opens a connection with the present certificates. */
  readonly dial: (url: string) => Socket;
  /** Credentials for gRPC calls. Called for each connection, so that renewed certificates are used. */
  readonly credentialsFor: (url: string) => ChannelCredentials;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly traffic: PeerTraffic;
  readonly onConnected: (peer: bigint) => void;
  readonly onUnreachable: (peer: bigint) => void;
  /** The peer's port refuses connections, so its process has ended. */
  readonly onProcessEnded: (peer: bigint) => void;
  /** The peer reports that this member was removed from the cluster. */
  readonly onRemoved: (peer: bigint) => void;
  readonly captureState: () => MemberState;
  readonly encodeState: (state: MemberState) => Iterable<Buffer> | AsyncIterable<Buffer>;
  readonly onSnapshotSent: (peer: bigint, arrived: boolean) => void;
}

/**
 * Sends messages to one member over a persistent connection. Messages from that member arrive on its own connection.
 *
 * When the peer stops responding, either the network is partitioned or the peer is starved of CPU, and the two cannot
 * be distinguished. So a second connection is opened, and whichever responds first is kept. An overloaded member keeps
 * its connection, and after a partition there is no wait for TCP's retransmission timeout.
 */
export class PeerLink {
  readonly #options: PeerLinkOptions;
  readonly #backoff: Backoff;
  readonly #counts: PeerCounts;
  #client: Client | undefined;
  #connection: PeerConnection | undefined;
  /** A connection that is being opened. */
  #next: PeerConnection | undefined;
  #url = '';
  /** Undefined while there is no connection. */
  #connectedSinceMs: number | undefined;
  #backlog: Message[] = [];
  #retryTimer: Timer | undefined;
  #pingTimer: Timer | undefined;
  #sequence = 0;
  #pingedMs = 0;
  #pingAcknowledged = false;
  /** Nothing was sent since the last ping. */
  #isQuiet = true;
  readonly #closing = new AbortController();
  #attempt = 0;
  #welcomeTimeoutMs = welcomeTimeoutMs.first;
  /** The state that was last logged for this peer, so that repetitions are not logged. */
  #loggedState = '';
  constructor(options: PeerLinkOptions) {
    this.#options = options;
    this.#counts = options.traffic.of(options.peerId);
    this.#backoff = new Backoff({ baseMs: 25, factor: 1.6, maxMs: 500, jitter: 0.2 }, options.random);
  }
  get urls(): readonly string[] {
    return this.#options.urls;
  }
  get connected(): boolean {
    return this.#connectedSinceMs !== undefined;
  }
  get connectedSinceMs(): number | undefined {
    return this.#connectedSinceMs;
  }
  /** A client for gRPC calls, such as lease renewals. Undefined while the peer is not connected. */
  get client(): Client | undefined {
    if (!this.connected) return undefined;
    this.#client ??= this.#newClient();
    return this.#client;
  }
  /** Gives the next call a new connection. That of `client` may be silent, although Raft's own connection works. */
  discardClient(client: Client): void {
    if (client !== this.#client) return;
    client.close();
    this.#client = undefined;
  }
  #newClient(): Client {
    return createPeerClient(this.#url, this.#options.credentialsFor(this.#url));
  }

  connect(): void {
    const { urls, identity, peerId, dial, clock, ownUrls, traffic } = this.#options;
    const url = must(urls[this.#attempt++ % urls.length], 'a peer has URLs');
    try {
      const connection: PeerConnection = new PeerConnection({
        url,
        dial,
        clock,
        // A failed attempt ends the present connection too, which a peer that only lacks CPU time should keep.
        welcomeTimeoutMs: this.connected ? welcomeTimeoutMs.most : this.#welcomeTimeoutMs,
        hello: {
          kind: 'hello',
          clusterId: identity.clusterId,
          from: identity.memberId,
          to: peerId,
          version: identity.version,
          peerUrls: ownUrls(),
        },
        onSocket: (socket) => traffic.follow(peerId, socket),
        onWelcome: () => this.#opened(connection, url),
        onResponse: () => this.#responded(connection),
        onDrain: () => {
          if (connection === this.#connection) this.#drained(connection);
        },
        onEnd: (reason, err) => this.#ended(connection, reason, err),
      });
      this.#next = connection;
    } catch (cause) {
      // A certificate that is being replaced may be incomplete.
      this.#retry('certificate', cause as Error);
    }
  }

  send(messages: readonly Message[]): void {
    const snapshots = messages.filter((message) => message.type === 'snapshot');
    const rest = snapshots.length === 0 ? messages : messages.filter((message) => message.type !== 'snapshot');
    for (const message of snapshots) void this.#sendSnapshot(message);
    if (rest.length === 0) return;
    const connection = this.#connection;
    if (connection === undefined || this.#backlog.length + rest.length > backlogMessagesMax) {
      this.#counts.failures += rest.length;
      this.#dropBacklog();
      this.#options.onUnreachable(this.#options.peerId);
      return;
    }
    this.#isQuiet = false;
    if (this.#backlog.length === 0 && connection.unsentBytes <= unsentBytesMax) {
      if (!this.#mayPing) writeInFrames(connection, rest);
      else
        connection.writeTogether(() => {
          writeInFrames(connection, rest);
          this.pingAlong();
        });
      return;
    }
    // Messages without entries skip the queue: Raft tolerates reordering, and a late heartbeat would cause an election.
    const small = rest.filter((message) => message.entries.length === 0);
    if (small.length > 0) writeInFrames(connection, small);
    this.#backlog.push(...rest.filter((message) => message.entries.length > 0));
  }

  /** Sends the next ping early if it is due soon. Call this when both members are awake. */
  pingAlong(): void {
    if (this.#connection === undefined || !this.#mayPing) return;
    this.#pingTimer?.cancel();
    this.#ping(this.#connection);
  }
  get #mayPing(): boolean {
    return this.#pingAcknowledged && this.#options.clock.monotonicMs() - this.#pingedMs >= pingAlongMs;
  }

  close(): void {
    this.#closing.abort();
    this.#retryTimer?.cancel();
    this.#next?.close();
    this.#drop();
  }

  #opened(connection: PeerConnection, url: string): void {
    this.#drop();
    this.#next = undefined;
    this.#connection = connection;
    this.#url = url;
    this.#connectedSinceMs = this.#options.clock.monotonicMs();
    this.#backoff.reset();
    this.#welcomeTimeoutMs = welcomeTimeoutMs.first;
    this.#loggedState = 'connected';
    this.#options.logger.info({ peer: this.#options.peerId.toString(16) }, 'connected to peer');
    this.#ping(connection);
    this.#options.onConnected(this.#options.peerId);
  }
  #responded(connection: PeerConnection): void {
    if (connection !== this.#connection) return;
    if (!this.#pingAcknowledged)
      this.#counts.roundTrips.observe((this.#options.clock.monotonicMs() - this.#pingedMs) / 1000);
    this.#pingAcknowledged = true;
    this.#retryTimer?.cancel();
    this.#next?.close();
    this.#next = undefined;
  }
  #ping(connection: PeerConnection): void {
    this.#pingAcknowledged = false;
    this.#isQuiet = true;
    this.#pingedMs = this.#options.clock.monotonicMs();
    connection.write({ kind: 'ping', sequence: ++this.#sequence });
    this.#checkLater(connection);
  }
  #checkLater(connection: PeerConnection): void {
    this.#pingTimer = relaxed(this.#options.clock).after(pingAlongMs, () => this.#checkPing(connection));
  }
  /** Sends the next ping after a response. Without one it opens a second connection and sends no further pings. */
  #checkPing(connection: PeerConnection): void {
    const { clock } = this.#options;
    const pingedAgoMs = clock.monotonicMs() - this.#pingedMs;
    if (this.#pingAcknowledged) {
      if (this.#isQuiet && pingedAgoMs < quietPingMs) this.#checkLater(connection);
      else this.#ping(connection);
      return;
    }
    const leftMs = pingMs - pingedAgoMs;
    if (leftMs <= 0 && this.#next === undefined) this.connect();
    this.#pingTimer = clock.after(leftMs > 0 ? Math.ceil(leftMs) : pingMs, () => this.#checkPing(connection));
  }
  #drained(connection: PeerConnection): void {
    const waiting = this.#backlog;
    this.#backlog = [];
    if (waiting.length > 0) writeInFrames(connection, waiting);
  }
  #dropBacklog(): void {
    this.#counts.failures += this.#backlog.length;
    this.#backlog = [];
  }
  #drop(): void {
    this.#pingTimer?.cancel();
    this.#connection?.close();
    this.#connection = undefined;
    this.#connectedSinceMs = undefined;
    this.#dropBacklog();
    this.#client?.close();
    this.#client = undefined;
  }
  #ended(connection: PeerConnection, reason: ConnectionEnd, err: Error): void {
    if (this.#closing.signal.aborted) return;
    if (reason === 'silent') this.#welcomeTimeoutMs = Math.min(2 * this.#welcomeTimeoutMs, welcomeTimeoutMs.most);
    const wasNext = connection === this.#next;
    if (wasNext) this.#next = undefined;
    // When the new connection fails, the old one is dead too. When only the old one ends, the new one may still
    // succeed.
    this.#drop();
    if (wasNext || this.#next === undefined) this.#retry(reason, err);
  }
  #retry(reason: ConnectionEnd | 'certificate', err: Error): void {
    const { logger, peerId, urls, clock, onProcessEnded } = this.#options;
    const state = reason === 'refused' || reason === 'silent' ? 'unreachable' : reason;
    if (this.#loggedState !== state)
      logger.warn(
        { peer: peerId.toString(16), urls, reason: state, err: err.message },
        this.#loggedState === 'connected'
          ? 'lost peer; retrying until it responds'
          : 'cannot reach peer; retrying until it responds',
      );
    this.#loggedState = state;
    if (reason === 'removed') this.#options.onRemoved(peerId);
    if (reason === 'refused') onProcessEnded(peerId);
    const delayMs = this.#backoff.nextMs();
    this.#retryTimer?.cancel();
    this.#retryTimer = clock.after(state === 'unreachable' ? delayMs : Math.max(refusedPauseMs, delayMs), () => {
      if (!this.#closing.signal.aborted && this.#next === undefined) this.connect();
    });
  }

  /**
   * Sends the present state, which may be later than the one that Raft requested. Each attempt has its own connection,
   * so that it does not inherit the fault of the last one.
   */
  async #sendSnapshot(message: Message): Promise<void> {
    const { peerId, logger, clock, identity, encodeState, onSnapshotSent } = this.#options;
    if (!this.connected) {
      this.#counts.failures++;
      onSnapshotSent(peerId, false);
      return;
    }
    let client: Client | undefined;
    try {
      client = this.#newClient();
      const state = this.#options.captureState();
      logger.info(
        { peer: peerId.toString(16), index: state.mark.index },
        'sending a snapshot to a member that is far behind',
      );
      await streamSnapshot({
        client,
        identity,
        message: { ...message, snapshot: state.mark },
        chunks: encodeState(state),
        onSent: (bytes) => {
          this.#counts.sentBytes += bytes;
        },
        clock,
        logger,
        signal: this.#closing.signal,
      });
      onSnapshotSent(peerId, true);
    } catch (err) {
      this.#counts.failures++;
      logger.warn({ err, peer: peerId.toString(16) }, 'failed to send snapshot; retrying when the member responds');
      onSnapshotSent(peerId, false);
    } finally {
      client?.close();
    }
  }
}

function writeInFrames(connection: PeerConnection, messages: readonly Message[]): void {
  let frame: Message[] = [];
  let bytes = 0;
  for (const message of messages) {
    frame.push(message);
    for (const entry of message.entries) bytes += entry.data.length;
    if (bytes < frameEntryBytesMax) continue;
    connection.write({ kind: 'batch', messages: frame });
    frame = [];
    bytes = 0;
  }
  if (frame.length > 0) connection.write({ kind: 'batch', messages: frame });
}
