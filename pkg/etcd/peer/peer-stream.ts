import type { Socket } from 'node:net';
import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import { frameMessage, MessageReader } from '../../transport/grpc/message-reader.ts';
import type { Message } from '../raft/types.ts';
import { peerMessageBytesMax, type PeerIdentity, type PeerRejection } from '../wire/definitions.ts';
import { decodePeerFrame, encodePeerReply, type PeerFrame, type PeerReply } from '../wire/raft-codec.ts';

export interface PeerStreamOptions {
  readonly identity: PeerIdentity;
  readonly isRemoved: (id: bigint) => boolean;
  /** A member of this cluster has connected, possibly one that our log does not contain yet. */
  readonly onHello: (id: bigint, peerUrls: readonly string[], socket: Socket) => void;
  readonly receive: (message: Message) => void;
  /** A member has sent a ping. */
  readonly onPing: (id: bigint) => void;
  readonly logger: Logger;
}

/** The limit on logged rejections. A peer that retries is logged only once. */
const loggedRejectionsMax = 64;

/**
 * Receives Raft messages on connections of other members. A connection is accepted after a valid hello: from a member
 * of this cluster, addressed to this member.
 */
export class PeerStreams {
  readonly #options: PeerStreamOptions;
  readonly #rejected = new Set<string>();
  constructor(options: PeerStreamOptions) {
    this.#options = options;
  }

  /** Takes over a socket from which the greeting has been read. */
  take(socket: Socket): void {
    const reader = new MessageReader(peerMessageBytesMax);
    const peer = new Sender();
    socket.on('data', (chunk: Buffer) => {
      // Only decoding errors are the peer's fault. An error from `receive` is a local bug and propagates.
      for (const frame of this.#framesIn(socket, reader, chunk)) this.#handleFrame(socket, peer, frame);
    });
  }
  /** Returns the complete frames. Closes the connection when one is malformed. */
  #framesIn(socket: Socket, reader: MessageReader, chunk: Buffer): readonly PeerFrame[] {
    const frames: PeerFrame[] = [];
    try {
      const fault = reader.push(chunk, (bytes) => frames.push(decodePeerFrame(bytes)));
      if (fault !== undefined) throw new Error(`a frame that is ${fault.kind}`);
    } catch (cause) {
      this.#options.logger.warn(
        { address: socket.remoteAddress, err: errorMessage(cause) },
        'a peer sent a malformed frame',
      );
      socket.destroy();
    }
    return frames;
  }

  #handleFrame(socket: Socket, peer: Sender, frame: PeerFrame): void {
    const { identity, isRemoved, onHello, receive } = this.#options;
    if (frame.kind === 'hello') {
      const rejection = rejectHello(frame, this.#options);
      if (rejection !== undefined) return this.#reject(socket, peer, frame.from, rejection);
      peer.id = frame.from;
      for (const once of this.#rejected) if (once.startsWith(`${frame.from}/`)) this.#rejected.delete(once);
      onHello(frame.from, frame.peerUrls, socket);
      reply(socket, { kind: 'welcome' });
    } else if (peer.id === undefined) {
      return undefined;
    } else if (isRemoved(peer.id)) {
      return this.#reject(socket, peer, peer.id, removedRejection(peer.id));
    } else if (frame.kind === 'ping') {
      reply(socket, { kind: 'pong', sequence: frame.sequence });
      this.#options.onPing(peer.id);
    } else {
      for (const message of frame.messages) if (message.to === identity.memberId) receive(message);
    }
    return undefined;
  }
  #reject(socket: Socket, peer: Sender, from: bigint, { reason, text }: Rejection): void {
    peer.id = undefined;
    const once = `${from}/${reason}`;
    if (!this.#rejected.has(once) && this.#rejected.size < loggedRejectionsMax) {
      this.#rejected.add(once);
      this.#options.logger.warn(
        { peer: from.toString(16), address: socket.remoteAddress, reason, message: text },
        'rejected peer',
      );
    }
    reply(socket, { kind: 'refusal', reason, text });
    socket.end();
  }
}

/** The identity of a connection's peer. Undefined before a valid hello and after a rejection. */
class Sender {
  id: bigint | undefined;
}

function reply(socket: Socket, content: PeerReply): void {
  if (socket.writable) socket.write(frameMessage(encodePeerReply(content)));
}

interface Rejection {
  readonly reason: PeerRejection;
  readonly text: string;
}

function removedRejection(peer: bigint): Rejection {
  return { reason: 'removed', text: `member ${peer.toString(16)} has been removed from the cluster` };
}

function majorOf(version: string): string {
  return version.split('.', 1)[0] ?? '';
}

function rejectHello(hello: PeerFrame & { readonly kind: 'hello' }, options: PeerStreamOptions): Rejection | undefined {
  const { clusterId, memberId, version } = options.identity;
  if (hello.clusterId !== clusterId)
    return {
      reason: 'cluster',
      text: `cluster ID mismatch: this is cluster ${clusterId.toString(16)}, not ${hello.clusterId.toString(16)}`,
    };
  if (hello.to !== memberId)
    return {
      reason: 'member',
      text: `this is member ${memberId.toString(16)}, not ${hello.to.toString(16)}; do two members have the same peer URL?`,
    };
  if (majorOf(hello.version) !== majorOf(version))
    return {
      reason: 'version',
      text: `incompatible protocol version: this member uses ${version}, the peer uses ${hello.version}`,
    };
  return options.isRemoved(hello.from) ? removedRejection(hello.from) : undefined;
}
