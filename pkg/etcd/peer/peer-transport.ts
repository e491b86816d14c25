import type { Client } from '@grpc/grpc-js';
import type { Message } from '../raft/types.ts';
import type { MessageTransport, Peer } from '../server/raft-node.ts';
import { PeerLink, type PeerLinkOptions } from './peer-link.ts';

/** The limit on links to members that are not in our log yet. Further members get no responses until they are. */
const unlistedMax = 16;

export type PeerTransportOptions = Omit<PeerLinkOptions, 'peerId' | 'urls' | 'onConnected'> & {
  /** Called whenever a peer connects. */
  readonly onConnected: () => void;
};

/** The links to all other members, including those that have connected before our log contains them. */
export class PeerTransport implements MessageTransport {
  readonly #options: PeerTransportOptions;
  readonly #links = new Map<bigint, PeerLink>();
  readonly #members = new Set<bigint>();
  #removed: ReadonlySet<bigint> = new Set();
  #closed = false;
  constructor(options: PeerTransportOptions) {
    this.#options = options;
  }

  setPeers(peers: readonly Peer[], removed: ReadonlySet<bigint>): void {
    if (this.#closed) return;
    this.#removed = removed;
    for (const { id, peerUrls } of peers) {
      this.#members.add(id);
      this.#link(id, peerUrls);
    }
    for (const id of [...this.#members]) {
      if (peers.some((peer) => peer.id === id)) continue;
      this.#members.delete(id);
      this.#unlink(id);
    }
    for (const id of removed) this.#unlink(id);
  }
  /**
   * Adds a member that our log does not contain: it joined while this member was down, or this member is joining
   * itself. Without a link it would never get our responses, and we would never catch up.
   */
  addUnlisted(id: bigint, peerUrls: readonly string[]): void {
    if (this.#closed || this.#members.has(id) || this.#removed.has(id) || peerUrls.length === 0) return;
    if (!this.#links.has(id) && this.#links.size - this.#members.size >= unlistedMax) return;
    this.#link(id, peerUrls);
  }
  /** Ids of peers that are connected now. */
  get connected(): bigint[] {
    return [...this.#links].flatMap(([id, link]) => (link.connected ? [id] : []));
  }
  connectedSinceMs(peer: bigint): number | undefined {
    return this.#links.get(peer)?.connectedSinceMs;
  }
  /** Sends the next ping to this peer early, if it is due soon. */
  pingAlong(peer: bigint): void {
    this.#links.get(peer)?.pingAlong();
  }
  client(peerId: bigint): Client | undefined {
    return this.#links.get(peerId)?.client;
  }
  discardClient(peerId: bigint, client: Client): void {
    this.#links.get(peerId)?.discardClient(client);
  }
  send(messages: readonly Message[]): void {
    if (messages.length === 0) return;
    const byPeer = Map.groupBy(messages, (message) => message.to);
    for (const [peer, batch] of byPeer) this.#links.get(peer)?.send(batch);
  }
  close(): void {
    this.#closed = true;
    for (const link of this.#links.values()) link.close();
  }

  #link(id: bigint, urls: readonly string[]): void {
    const known = this.#links.get(id);
    if (known !== undefined && known.urls.join() === urls.join()) return;
    known?.close();
    const link = new PeerLink({ ...this.#options, peerId: id, urls });
    this.#links.set(id, link);
    link.connect();
  }
  #unlink(id: bigint): void {
    this.#links.get(id)?.close();
    this.#links.delete(id);
  }
}
