import { createServer, type Server, type Socket } from 'node:net';
import { listen, stopListening } from '../../../base/http/listen.ts';
import type { Responder } from './responder.ts';
import type { ListenAddress } from './udp-listener.ts';

const connectionsMax = 1000;
/** Time for which an idle connection stays open for further queries (RFC 7766 recommends a few seconds). */
const idleMs = 10_000;
/**
 * Maximum size of the answers that a client has not received yet. Above it, no more queries are read from that client.
 */
const backlogBytesMax = 256 * 1024;
/** After this many pipelined queries of one connection, other clients get a turn. */
const queriesPerTurn = 16;

/** A TCP listener: messages are preceded by their length, and several can be in progress on one connection. */
export class TcpListener {
  responder: Responder;
  readonly #at: ListenAddress;
  readonly #connections = new Set<Socket>();
  #server: Server | undefined;
  constructor(at: ListenAddress, responder: Responder) {
    this.#at = at;
    this.responder = responder;
  }

  async open(): Promise<void> {
    const server = createServer({ noDelay: true }, (socket) => this.#serve(socket));
    server.maxConnections = connectionsMax;
    await listen(server, { port: this.#at.port, host: this.#at.address, ipv6Only: true });
    server.on('error', () => undefined);
    this.#server = server;
  }

  #serve(socket: Socket): void {
    this.#connections.add(socket);
    socket.once('close', () => this.#connections.delete(socket));
    socket.on('error', () => socket.destroy());
    socket.setTimeout(idleMs, () => socket.destroy());
    const client = socket.remoteAddress ?? '';
    let received: Buffer = Buffer.alloc(0);
    let isScheduled = false;
    const hasQuery = (): boolean => received.length >= 2 && received.length >= 2 + received.readUInt16BE(0);
    // One chunk holds thousands of queries, so the backlog is checked before each of them.
    const respond = (): void => {
      isScheduled = false;
      for (let count = 0; hasQuery() && !socket.destroyed; count++) {
        const isBacklogged = socket.writableLength > backlogBytesMax;
        if (isBacklogged || count === queriesPerTurn) {
          isScheduled = true;
          socket.pause();
          if (isBacklogged) socket.once('drain', respond);
          else setImmediate(respond);
          return;
        }
        const end = 2 + received.readUInt16BE(0);
        this.responder.respond(received.subarray(2, end), 'tcp', client, (answer) => write(socket, answer));
        received = received.subarray(end);
      }
      socket.resume();
    };
    socket.on('data', (chunk: Buffer) => {
      received = received.length === 0 ? chunk : Buffer.concat([received, chunk]);
      if (!isScheduled) respond();
    });
  }

  async close(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server === undefined) return;
    const closed = stopListening(server);
    for (const socket of this.#connections) socket.destroy();
    await closed;
  }
}

function write(socket: Socket, response: Buffer): void {
  if (socket.destroyed) return;
  const framed = Buffer.allocUnsafe(2 + response.length);
  framed.writeUInt16BE(response.length);
  response.copy(framed, 2);
  socket.write(framed);
}
