import type { Socket } from 'node:net';
import type { Clock, Timer } from '../../base/clock.ts';
import { frameMessage, MessageReader } from '../../transport/grpc/message-reader.ts';
import { peerGreeting, peerMessageBytesMax, type PeerRejection } from '../wire/definitions.ts';
import { decodeReply, encodePeerFrame, type PeerFrame, type PeerReply } from '../wire/raft-codec.ts';

/**
 * A reachable host's kernel responds immediately, even under load. After a partition our kernel may wait 15 seconds to
 * retry, so a new connection is faster.
 */
const connectTimeoutMs = 2000;

/**
 * refused: no process listens on the port. unreachable: no response, or the connection broke. silent: the connection
 * was accepted, but got no response.
 */
export type ConnectionEnd = PeerRejection | 'refused' | 'unreachable' | 'silent';

export interface PeerConnectionOptions {
  readonly url: string;
  readonly dial: (url: string) => Socket;
  readonly hello: PeerFrame;
  readonly clock: Clock;
  /** How long the peer's process may take to respond, once connected. */
  readonly welcomeTimeoutMs: number;
  /** The peer has accepted the connection. */
  readonly onWelcome: () => void;
  /** Called for every later reply of the peer. */
  readonly onResponse: () => void;
  readonly onDrain: () => void;
  /** Called with the connection's socket, for traffic metrics. */
  readonly onSocket: (socket: Socket) => void;
  /** Called once when the connection ends, except by `close`. */
  readonly onEnd: (reason: ConnectionEnd, err: Error) => void;
}

/** One connection to another member. */
export class PeerConnection {
  readonly #options: PeerConnectionOptions;
  readonly #socket: Socket;
  #timer: Timer;
  #ended = false;
  /** Throws when the certificates cannot be read. */
  constructor(options: PeerConnectionOptions) {
    this.#options = options;
    const { url, dial, hello, clock, welcomeTimeoutMs } = options;
    const socket = dial(url);
    this.#socket = socket;
    options.onSocket(socket);
    this.#timer = clock.after(connectTimeoutMs, () =>
      this.#end('unreachable', new Error(`no response from ${url} within ${connectTimeoutMs} ms`)),
    );
    const reader = new MessageReader(peerMessageBytesMax);
    socket.setNoDelay(true);
    socket.once('connect', () => {
      if (this.#ended) return;
      this.#timer.cancel();
      this.#timer = clock.after(welcomeTimeoutMs, () =>
        this.#end('silent', new Error(`${url} accepts connections, but has not responded for ${welcomeTimeoutMs} ms`)),
      );
    });
    socket.on('data', (chunk: Buffer) => {
      if (reader.push(chunk, (bytes) => this.#handleReply(decodeReply(bytes))) !== undefined)
        this.#end('unreachable', new Error('the peer uses another protocol'));
    });
    socket.on('drain', () => {
      if (!this.#ended) options.onDrain();
    });
    socket.on('error', (err: NodeJS.ErrnoException) =>
      this.#end(err.code === 'ECONNREFUSED' ? 'refused' : 'unreachable', err),
    );
    socket.on('close', () => this.#end('unreachable', new Error('the peer closed the connection')));
    socket.write(peerGreeting);
    this.write(hello);
  }
  /** Bytes that are not yet passed to the kernel. */
  get unsentBytes(): number {
    return this.#socket.writableLength;
  }
  write(frame: PeerFrame): void {
    if (!this.#ended) this.#socket.write(frameMessage(encodePeerFrame(frame)));
  }
  /** Flushes the output of `write` in one system call, so that the peer wakes only once. */
  writeTogether(write: () => void): void {
    this.#socket.cork();
    write();
    this.#socket.uncork();
  }
  close(): void {
    this.#ended = true;
    this.#timer.cancel();
    this.#socket.destroy();
  }

  #handleReply(reply: PeerReply): void {
    if (this.#ended) return;
    if (reply.kind === 'refusal') this.#end(reply.reason, new Error(reply.text));
    else if (reply.kind === 'welcome') {
      this.#timer.cancel();
      this.#options.onWelcome();
    } else this.#options.onResponse();
  }
  #end(reason: ConnectionEnd, err: Error): void {
    if (this.#ended) return;
    this.close();
    this.#options.onEnd(reason, err);
  }
}
