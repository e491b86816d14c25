import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** Node sets `_paused` while it holds back a connection, and fails an assertion if data flows in that state. */
type ParsedSocket = Socket & { readonly _paused?: boolean };

interface Connection {
  /** Requests that are parsed, but whose turn has not come. */
  waiting: number;
  /** The response that may write to the socket. */
  current: ServerResponse | undefined;
  latest: ServerResponse | undefined;
  readonly holdBack: () => void;
}

const connections = new WeakMap<object, Connection>();

/**
 * Makes one of Node's HTTP/1.1 servers treat a connection as Go's does. Every such server needs it, for two reasons.
 *
 * Node pauses its parser if a request arrives before the previous response has drained. That needs no pipelining: TLS
 * reports a write as complete only in a later phase of the event loop, and a fast client's next request can come first.
 * The parser normally reads straight from the TLS layer, which goes on to deliver the records that it has already
 * received. The paused parser discards them and fails with HPE_PAUSED. A `data` listener makes Node feed the parser
 * from the socket's stream instead, which buffers them.
 *
 * Node also runs pipelined requests concurrently, so a read can overtake the write before it, and it never closes their
 * responses if the client disconnects. Here a request starts when the previous response has finished, or not at all.
 */
export function serveInOrder<S extends Server>(server: S): S {
  server.on('setSecureContext' in server ? 'secureConnection' : 'connection', track);
  const emit = server.emit.bind(server) as (event: string, ...args: unknown[]) => boolean;
  server.emit = (event: string, ...args: unknown[]): boolean => {
    if (event !== 'request' && event !== 'upgrade' && event !== 'connect') return emit(event, ...args);
    const { socket } = args[0] as IncomingMessage;
    const connection = connections.get(socket);
    if (connection === undefined) return emit(event, ...args);
    const start = (): boolean => emit(event, ...args);
    if (event === 'request') queueRequest(connection, socket, args[1] as ServerResponse, start);
    else queueUpgrade(connection, socket, start);
    return true;
  };
  return server;
}

/** Returns the response to the last request that was parsed on a connection, unless it has closed. */
export function latestResponse(socket: object): ServerResponse | undefined {
  return connections.get(socket)?.latest;
}

function track(socket: Socket): void {
  // This runs after the parser has read a chunk, so no more requests wait than one chunk contains.
  const holdBack = (): void => {
    if (connection.waiting > 0 && connections.has(socket)) socket.pause();
  };
  const connection: Connection = { waiting: 0, current: undefined, latest: undefined, holdBack };
  connections.set(socket, connection);
  socket.on('data', holdBack);
}

function queueRequest(connection: Connection, socket: ParsedSocket, response: ServerResponse, start: () => void): void {
  connection.latest = response;
  response.on('close', () => {
    if (connection.current === response) connection.current = undefined;
    if (connection.latest === response) connection.latest = undefined;
  });
  if (response.socket !== null) {
    connection.current = response;
    start();
    return;
  }
  connection.waiting++;
  // Node flushes the response after this event, and would finish it twice if the handler had ended it by then.
  response.once('socket', () =>
    process.nextTick(() => {
      connection.waiting--;
      if (socket.destroyed) return;
      connection.current = response;
      if (connection.waiting === 0 && connections.has(socket) && socket._paused !== true) socket.resume();
      start();
    }),
  );
}

function queueUpgrade(connection: Connection, socket: Socket, start: () => void): void {
  connections.delete(socket);
  socket.off('data', connection.holdBack);
  const { latest } = connection;
  if (latest === undefined || (latest.writableEnded && latest.socket !== null) || latest.writableFinished) {
    start();
    return;
  }
  // Node has removed its own listeners, although the earlier responses still need them.
  const drained = (): void => void connection.current?.emit('drain');
  const failed = (): void => void socket.destroy();
  socket.on('drain', drained).on('error', failed);
  latest.once('close', () => {
    socket.off('drain', drained);
    if (!socket.writable) return;
    socket.off('error', failed);
    start();
  });
}
