import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocket as SocketOfNode } from 'ws';
import { acceptWebSocket } from '../../../../base/http/web-socket.ts';
import type { TransportRequest, TransportResponse } from '../../../../client/transport.ts';
import type { LogTransport } from '../pod-log.ts';

/** The log of one container run. Pushed lines are sent to open connections. */
export interface ServedLog {
  readonly lines: string[];
  /** If set, connections close after the last line. */
  ended?: boolean;
  /** An error message to respond with instead of the log. */
  rejection?: string;
}

/** A fake API server on loopback that serves `pods/NAME/log` over HTTP and WebSocket. */
export class LogServer {
  /** Keyed by `POD/CONTAINER`, with the suffix ` previous` for the previous run. */
  readonly logs = new Map<string, ServedLog>();
  readonly requests: string[] = [];
  readonly #server = createServer((request, response) => this.#respond(request, response));
  readonly #sockets = new Set<Duplex>();

  async listen(): Promise<void> {
    this.#server.on('connection', (socket) => this.#sockets.add(socket));
    this.#server.on('upgrade', (request, socket, head) => void this.#upgrade(request, socket, head));
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  get transport(): LogTransport {
    const base = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    return {
      send: async ({ path, headers, signal }: TransportRequest): Promise<TransportResponse> => {
        const fetched = await fetch(base + path, { headers, signal });
        const text = await fetched.text();
        const body = (async function* () {
          yield await Promise.resolve(text);
        })();
        return {
          status: fetched.status,
          header: (name) => fetched.headers.get(name) ?? undefined,
          headers: (name) => [fetched.headers.get(name) ?? []].flat(),
          body,
        };
      },
      openSocket: (path, protocol) =>
        new SocketOfNode(base.replace('http', 'ws') + path, protocol).on(
          'error',
          () => undefined,
        ) as unknown as WebSocket,
      close: () => undefined,
    };
  }

  #find(request: IncomingMessage): { readonly log: ServedLog | undefined; readonly query: URLSearchParams } {
    const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://localhost');
    const key = `${pathname.split('/')[6]}/${query.get('container')}${query.has('previous') ? ' previous' : ''}`;
    this.requests.push(`${key} ${query.has('follow') ? 'follow ' : ''}${query.get('sinceTime') ?? 'tail'}`);
    return { log: this.logs.get(key), query };
  }

  #respond(request: IncomingMessage, response: ServerResponse): void {
    const { log } = this.#find(request);
    if (log !== undefined && log.rejection === undefined) return void response.end(log.lines.join('\n'));
    response.writeHead(log === undefined ? 404 : 403, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ kind: 'Status', message: log?.rejection ?? 'not found' }));
  }

  async #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const { log, query } = this.#find(request);
    if (log === undefined || log.rejection !== undefined) {
      socket.end('HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\nconnection: close\r\n\r\n');
      return;
    }
    const client = await acceptWebSocket(request, socket, head, 'binary.k8s.io');
    client.resume();
    client.on('error', () => client.terminate());
    client.send(Buffer.alloc(0));
    const since = query.get('sinceTime') ?? '';
    let sent = 0;
    const sendNew = (): void => {
      for (; sent < log.lines.length; sent++)
        if ((log.lines[sent] ?? '') >= since) client.send(Buffer.from(`${log.lines[sent]}\n`));
      if (log.ended !== true && query.has('follow')) return;
      clearInterval(timer);
      client.close(1000);
    };
    const timer = setInterval(sendNew, 5);
    client.on('close', () => clearInterval(timer));
    sendNew();
  }
}
