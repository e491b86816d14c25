import { connect, createServer, type Server, type Socket } from 'node:net';
import { listen, stopListening } from '../../../pkg/base/http/listen.ts';

interface Connection {
  readonly sockets: readonly [Socket, Socket];
  /** Snapshots and forwarded requests use gRPC. */
  protocol: 'raft' | 'grpc' | undefined;
  isSilent: boolean;
}

/** Stands before a member's peer port. A silent connection delivers nothing, not even its end. */
export class PeerProxy {
  readonly #connections = new Set<Connection>();
  readonly #servers: Server[] = [];
  readonly #targetPort: number;
  /** The next gRPC connection that carries this many bytes goes silent, which resets this field. */
  silenceAfterBytes: number | undefined;

  constructor(targetPort: number) {
    this.#targetPort = targetPort;
  }

  async listen(port: number): Promise<void> {
    const server = createServer({ noDelay: true }, (socket) => this.#forward(socket));
    this.#servers.push(server);
    await listen(server, { host: '127.0.0.1', port });
  }

  /** Silences the existing connections. New ones work. */
  silence(protocol: Connection['protocol']): void {
    for (const connection of this.#connections) {
      if (connection.protocol === protocol) silence(connection);
    }
  }

  async close(): Promise<void> {
    for (const socket of [...this.#connections].flatMap(({ sockets }) => sockets)) socket.destroy();
    await Promise.all(this.#servers.map((server) => stopListening(server)));
  }

  #forward(client: Socket): void {
    const target = connect({ host: '127.0.0.1', port: this.#targetPort, noDelay: true });
    const connection: Connection = { sockets: [client, target], protocol: undefined, isSilent: false };
    this.#connections.add(connection);
    const end = (): void => {
      if (connection.isSilent) return;
      client.destroy();
      target.destroy();
      this.#connections.delete(connection);
    };
    for (const socket of connection.sockets) socket.on('error', end).on('close', end);
    client.on('data', (chunk: Buffer) => {
      connection.protocol ??= chunk.toString('latin1', 0, 3) === 'PRI' ? 'grpc' : 'raft';
      if (connection.protocol === 'grpc' && client.bytesRead > (this.silenceAfterBytes ?? Infinity)) {
        this.silenceAfterBytes = undefined;
        silence(connection);
      } else {
        target.write(chunk);
      }
    });
    target.on('data', (chunk: Buffer) => client.write(chunk));
  }
}

function silence(connection: Connection): void {
  connection.isSilent = true;
  for (const socket of connection.sockets) socket.pause();
}
