import { connect, createServer, type Socket } from 'node:net';
import { credentials, Server } from '@grpc/grpc-js';
import { SystemClock, VirtualClock, type Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import type { Message } from '../raft/types.ts';
import { RunningClock } from '../running-clock.ts';
import type { PeerIdentity } from '../wire/definitions.ts';
import { PeerLink } from './peer-link.ts';
import { defaultPeerPolicy } from '../tls/testing/policies.ts';
import { dialPeer } from './dial-peer.ts';
import { PeerPort } from './peer-port.ts';
import { PeerStreams } from './peer-stream.ts';
import { PeerTraffic } from './peer-traffic.ts';
import { freePort } from '../../base/testing/free-ports.ts';
import { until } from '../../base/testing/until.ts';

const clock = new SystemClock();
const us: PeerIdentity = { clusterId: 0xc1n, memberId: 1n, version: '3.6.8' };
const heartbeat: Message = {
  type: 'heartbeat',
  from: 1n,
  to: 2n,
  term: 1,
  logTerm: 0,
  index: 0,
  commit: 0,
  entries: [],
  reject: false,
  rejectHint: 0,
  context: '',
};

function recorder(): { readonly lines: string[]; readonly logger: Logger } {
  const lines: string[] = [];
  const note = (facts: unknown, text?: unknown): void => {
    lines.push(`${String(text)} ${JSON.stringify(facts)}`);
  };
  const logger: Logger = { debug: () => undefined, info: note, warn: note, error: note, child: () => logger };
  return { lines, logger };
}

/** A proxy between a link and a member that can hold back data, to simulate CPU starvation or a network failure. */
class Wire {
  readonly connections: { readonly near: Socket; readonly far: Socket }[] = [];
  isStopped = false;
  readonly #server;
  constructor(to: number) {
    this.#server = createServer((near) => {
      const far = connect(to, '127.0.0.1');
      for (const [one, other] of [
        [near, far],
        [far, near],
      ] as const) {
        one.on('error', () => other.destroy()).on('close', () => other.destroy());
        one.pipe(other);
      }
      this.connections.push({ near, far });
      if (this.isStopped) this.#hold(near, far);
    });
  }
  async listen(): Promise<number> {
    await new Promise<void>((resolve) => {
      this.#server.listen(0, '127.0.0.1', resolve);
    });
    return (this.#server.address() as { readonly port: number }).port;
  }
  /**
   * Resolves when no data is in flight. Both ends are in this process, so data advances at least one step per event
   * loop turn, however slow the host is.
   */
  async quiet(): Promise<void> {
    for (let still = 0, seen = -1; still < 20;) {
      await new Promise((resolve) => {
        setTimeout(resolve, 1);
      });
      const moved = this.connections.reduce((sum, { near, far }) => sum + near.bytesWritten + far.bytesWritten, 0);
      still = moved === seen ? still + 1 : 0;
      seen = moved;
    }
  }
  stop(): void {
    this.isStopped = true;
    for (const { near, far } of this.connections) this.#hold(near, far);
  }
  release(connection: number): void {
    const { near, far } = this.connections[connection] as { near: Socket; far: Socket };
    near.pipe(far);
    far.pipe(near);
  }
  close(): void {
    for (const { near, far } of this.connections) {
      near.destroy();
      far.destroy();
    }
    this.#server.close();
  }
  #hold(near: Socket, far: Socket): void {
    near.unpipe();
    far.unpipe();
  }
}

/** A listening member, and a link to it. */
class Pair {
  readonly there = recorder();
  readonly here = recorder();
  readonly received: Message[] = [];
  readonly hellos: string[] = [];
  attempts = 0;
  /** Connections that the other side has accepted. */
  reached = 0;
  /** The closed connections, in order. */
  readonly ended: number[] = [];
  notifications = 0;
  pings = 0;
  gone = 0;
  #removed = false;
  #port: PeerPort | undefined;
  #grpc: Server | undefined;
  readonly traffic = new PeerTraffic();
  readonly link: PeerLink;
  readonly number: number;
  constructor(number: number, by = number, linkClock: Clock = clock) {
    this.number = number;
    this.link = new PeerLink({
      identity: us,
      ownUrls: () => ['http://10.0.0.1:2380'],
      peerId: 2n,
      urls: [`http://127.0.0.1:${by}`],
      clock: linkClock,
      random: new SeededRandom(1),
      logger: this.here.logger,
      traffic: this.traffic,
      dial: (url) => {
        const attempt = ++this.attempts;
        return dialPeer(url, defaultPeerPolicy)
          .once('connect', () => {
            this.reached++;
          })
          .once('close', () => {
            this.ended.push(attempt);
          });
      },
      credentialsFor: () => credentials.createInsecure(),
      onConnected: () => undefined,
      onUnreachable: () => undefined,
      onProcessEnded: () => {
        this.gone++;
      },
      onRemoved: () => {
        this.notifications++;
      },
      captureState: () => {
        throw new Error('no snapshot here');
      },
      encodeState: () => [],
      onSnapshotSent: () => undefined,
    });
  }
  async listen(identity: PeerIdentity): Promise<void> {
    const grpc = new Server();
    const streams = new PeerStreams({
      identity,
      logger: this.there.logger,
      isRemoved: () => this.#removed,
      onHello: (id, urls) => {
        this.hellos.push(`${id} ${urls.join()}`);
      },
      onPing: () => {
        this.pings++;
      },
      receive: (message) => {
        this.received.push(message);
      },
    });
    this.#grpc = grpc;
    this.#port = new PeerPort({
      url: new URL(`http://127.0.0.1:${this.number}`),
      tls: defaultPeerPolicy,
      grpc,
      streams,
      clock,
      logger: this.there.logger,
    });
    await this.#port.listen();
  }
  remove(): void {
    this.#removed = true;
  }
  async silence(): Promise<void> {
    this.#grpc?.forceShutdown();
    await this.#port?.close();
  }
  async close(): Promise<void> {
    this.link.close();
    await this.silence();
  }
}

describe('PeerLink', () => {
  let pair: Pair;
  beforeEach(async () => {
    pair = new Pair(await freePort());
  });
  afterEach(() => pair.close());

  test('retries with one log line, connects, announces its URLs, transfers messages, and logs the loss of the peer once', async () => {
    pair.link.connect();
    await until('many attempts', () => pair.attempts > 8);
    expect(pair.here.lines).toHaveLength(1);
    expect(pair.here.lines[0]).toContain('cannot reach peer');
    await pair.listen({ ...us, memberId: 2n });
    await until('connected', () => pair.link.connected);
    expect(pair.hellos).toEqual(['1 http://10.0.0.1:2380']);
    pair.link.send([heartbeat]);
    await until('the message is there', () => pair.received.length === 1);
    await pair.silence();
    const before = pair.attempts;
    expect(pair.gone).toBeGreaterThan(8);
    await until('many attempts', () => pair.attempts > before + 6);
    expect(pair.here.lines.map((line) => line.split(' {')[0])).toEqual([
      'cannot reach peer; retrying until it responds',
      'connected to peer',
      'lost peer; retrying until it responds',
    ]);
    expect(pair.link.connectedSinceMs).toBeUndefined();
  });
  test('counts sent and dropped messages, and measures round-trip time', async () => {
    const value = async (name: string): Promise<number | undefined> =>
      (await pair.traffic.instruments.find((one) => one.name === `etcd_network_peer_${name}`)?.rows())?.find(
        ({ suffix, labels }) => ['', '_count'].includes(suffix) && (labels['To'] ?? labels['From']) === '2',
      )?.value;
    expect(await value('sent_failures_total')).toBe(0);
    pair.link.send([heartbeat, heartbeat]);
    expect(await value('sent_failures_total')).toBe(2);
    await pair.listen({ ...us, memberId: 2n });
    pair.link.connect();
    await until('connected', () => pair.link.connected);
    const before = await value('sent_bytes_total');
    expect(before).toBeGreaterThan(0);
    pair.link.send([heartbeat]);
    await until('the message is there', () => pair.received.length === 1);
    expect(await value('sent_bytes_total')).toBeGreaterThan(before ?? 0);
    await until('a pong', () => pair.traffic.of(2n).roundTrips.count === 1);
    expect(await value('received_bytes_total')).toBeGreaterThan(0);
    const sent = await value('sent_bytes_total');
    await pair.silence();
    await until('the end of the connection', () => !pair.link.connected);
    expect(await value('sent_bytes_total')).toBeGreaterThanOrEqual(sent ?? 0);
    expect(await value('sent_failures_total')).toBe(2);
  });
  test.each<[string, PeerIdentity, string]>([
    ['another cluster', { ...us, memberId: 2n, clusterId: 0xc2n }, 'cluster ID mismatch: this is cluster c2, not c1'],
    ['another member', { ...us, memberId: 3n }, 'this is member 3, not 2'],
    [
      'another major version',
      { ...us, memberId: 2n, version: '4.0.0' },
      'incompatible protocol version: this member uses 4.0.0, the peer uses 3.6.8',
    ],
  ])('%s is reported on both sides', async (_, identity, text) => {
    await pair.listen(identity);
    pair.link.connect();
    await until('we say why', () => pair.here.lines.length > 0);
    expect(pair.here.lines[0]).toContain(text);
    expect(pair.there.lines[0]).toContain(text);
    expect(pair.link.connected).toBe(false);
  });
  test('a removed member is notified at its next message', async () => {
    await pair.listen({ ...us, memberId: 2n });
    pair.link.connect();
    await until('connected', () => pair.link.connected);
    pair.remove();
    pair.link.send([heartbeat]);
    await until('the link is notified', () => pair.notifications > 0);
    expect(pair.received).toEqual([]);
  });
});

test('a ping is piggybacked on other traffic only when it is due soon', async () => {
  const virtual = new VirtualClock();
  const running = new RunningClock(virtual, 600);
  const port = await freePort();
  const pair = new Pair(port, port, running);
  await pair.listen({ ...us, memberId: 2n });
  pair.link.connect();
  await until('the first ping', () => pair.pings === 1);
  virtual.advance(1500);
  pair.link.send([heartbeat]);
  await until('the message is there', () => pair.received.length === 1);
  expect(pair.pings).toBe(1);
  // The next tick is at 2000.
  virtual.advance(200);
  await until('a ping along', () => {
    pair.link.send([heartbeat]);
    return pair.pings === 2;
  });
  await pair.close();
  running.stop();
  expect(virtual.pendingTimers).toBe(0);
});

test('a connection without other traffic has few pings', async () => {
  const virtual = new VirtualClock();
  const port = await freePort();
  const pair = new Pair(port, port, virtual);
  await pair.listen({ ...us, memberId: 2n });
  pair.link.connect();
  await until('the first ping', () => pair.pings === 1);
  await virtual.advanceAsync(9000);
  expect(pair.pings).toBe(1);
  await until('the second ping', () => {
    virtual.advance(200);
    return pair.pings === 2;
  });
  expect(virtual.monotonicMs()).toBeGreaterThanOrEqual(10_000);
  await pair.close();
});

describe('PeerLink to a peer that stops responding', () => {
  let wire: Wire;
  let pair: Pair;
  let linkClock: VirtualClock;
  beforeEach(async () => {
    const port = await freePort();
    wire = new Wire(port);
    linkClock = new VirtualClock();
    pair = new Pair(port, await wire.listen(), linkClock);
    await pair.listen({ ...us, memberId: 2n });
    pair.link.connect();
    await until('connected', () => pair.link.connected);
    // A late response would close the second connection.
    await wire.quiet();
    wire.stop();
    // The first ping has been answered, the second one is not.
    while (pair.attempts < 2) linkClock.advance(2000);
    await until('a rival', () => pair.reached === 2 && wire.connections.length === 2);
  });
  afterEach(async () => {
    await pair.close();
    wire.close();
    expect(linkClock.pendingTimers).toBe(0);
  });

  test('keeps the connection, and its messages, to a peer that was only starved of CPU', async () => {
    pair.link.send([heartbeat]);
    linkClock.advance(15_000);
    expect(pair.link.connected).toBe(true);
    wire.release(0);
    await until('the message is there', () => pair.received.length === 1);
    await until('the rival is given up', () => pair.ended.length > 0);
    expect(pair.ended).toEqual([2]);
    expect(pair.attempts).toBe(2);
    expect(pair.here.lines.map((line) => line.split(' {')[0])).toEqual(['connected to peer']);
  });
  test('gives up silent new connections, after a time that doubles', async () => {
    for (const { near } of wire.connections) near.destroy();
    await until('the link is down', () => !pair.link.connected);
    await wire.quiet();
    for (const timeoutMs of [5000, 10_000]) {
      const attempts = pair.attempts + 1;
      linkClock.advance(1000);
      await until('a new connection', () => pair.reached === attempts);
      linkClock.advance(timeoutMs);
      expect(pair.attempts).toBe(attempts);
    }
    linkClock.advance(1000);
    expect(pair.attempts).toBe(5);
  });
  test('switches to a new connection when the old one is dead', async () => {
    wire.release(1);
    await until('the old one is given up', () => pair.ended.length > 0);
    expect(pair.ended).toEqual([1]);
    pair.link.send([heartbeat]);
    await until('the message is there', () => pair.received.length === 1);
    expect(pair.here.lines.map((line) => line.split(' {')[0])).toEqual(['connected to peer', 'connected to peer']);
  });
});
