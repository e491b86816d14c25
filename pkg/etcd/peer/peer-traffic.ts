import type { Socket } from 'node:net';
import {
  Counter,
  exponentialBounds,
  Histogram,
  type HistogramSeries,
  type Instrument,
} from '../../base/metrics/instruments.ts';

type Counted = Pick<Socket, 'bytesRead' | 'bytesWritten' | 'once'>;

/** Traffic counters for one peer since startup. */
export interface PeerCounts {
  readonly roundTrips: HistogramSeries;
  /** Bytes on closed connections and in snapshots. */
  sentBytes: number;
  receivedBytes: number;
  /** Messages that were dropped because the peer could not take them. */
  failures: number;
  readonly sockets: Set<Counted>;
}

/** Peer network metrics. Sockets count their own bytes and are read at scrape time. */
export class PeerTraffic {
  readonly #peers = new Map<bigint, PeerCounts>();
  readonly #roundTrips = new Histogram(
    'etcd_network_peer_round_trip_time_seconds',
    'Round-trip time of pings to a peer, in seconds.',
    ['To'],
    exponentialBounds(0.0001, 2, 16),
  );

  /** Starts counting for a peer that this member sends to. */
  of(peer: bigint): PeerCounts {
    let counts = this.#peers.get(peer);
    if (counts === undefined) {
      const roundTrips = this.#roundTrips.cell([peer.toString(16)]);
      counts = { roundTrips, sentBytes: 0, receivedBytes: 0, failures: 0, sockets: new Set() };
      this.#peers.set(peer, counts);
    }
    return counts;
  }

  /** Counts the traffic of a connection. Members that this one does not send to are not counted. */
  follow(peer: bigint, socket: Counted): void {
    const counts = this.#peers.get(peer);
    if (counts === undefined || counts.sockets.has(socket)) return;
    counts.sockets.add(socket);
    socket.once('close', () => {
      counts.sockets.delete(socket);
      counts.sentBytes += socket.bytesWritten;
      counts.receivedBytes += socket.bytesRead;
    });
  }

  /** Adds bytes received from a peer over an untracked connection. */
  received(peer: bigint, bytes: number): void {
    const counts = this.#peers.get(peer);
    if (counts !== undefined) counts.receivedBytes += bytes;
  }

  get instruments(): readonly Instrument[] {
    return [
      this.#roundTrips,
      this.#count('sent_bytes_total', 'Bytes sent to a peer.', 'To', ({ sentBytes, sockets }) =>
        [...sockets].reduce((sum, { bytesWritten }) => sum + bytesWritten, sentBytes),
      ),
      this.#count('received_bytes_total', 'Bytes received from a peer.', 'From', ({ receivedBytes, sockets }) =>
        [...sockets].reduce((sum, { bytesRead }) => sum + bytesRead, receivedBytes),
      ),
      this.#count('sent_failures_total', 'Messages that did not reach a peer.', 'To', ({ failures }) => failures),
    ];
  }
  #count(name: string, help: string, label: string, value: (counts: PeerCounts) => number): Instrument {
    const count = new Counter(`etcd_network_peer_${name}`, help, [label]);
    return {
      name: count.name,
      help,
      type: 'counter',
      rows: () => {
        for (const [peer, counts] of this.#peers) count.set([peer.toString(16)], value(counts));
        return count.rows();
      },
    };
  }
}
