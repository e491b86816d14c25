import type { Server as HttpServer } from 'node:http';
import type { ListenOptions, Server, Socket } from 'node:net';

/**
 * Listens on an address, or on the socket of another server. Resolves to the port, which is 0 for a Unix socket. Unlike
 * `events.once`, it leaves its error listener in place.
 */
export function listen(server: Server, at: ListenOptions | Server | { readonly fd: number }): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject).listen(at, () => {
      const bound = server.address();
      resolve(typeof bound === 'object' && bound !== null ? bound.port : 0);
    });
  });
}

/**
 * Returns a function that ends all of the server's connections. Unlike `closeAllConnections`, it includes those whose
 * TLS handshake is not complete, for which `close` waits too.
 */
export function trackConnections(server: Server): () => void {
  const open = new Set<Socket>();
  server.on('connection', (socket) => {
    open.add(socket);
    socket.on('close', () => open.delete(socket));
  });
  return () => open.forEach((socket) => socket.destroy());
}

/** Stops listening, and resolves when all connections have ended. */
export function stopListening(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
}

/** Stops listening, ends all connections that are not upgraded, and resolves when the server has closed. */
export function closeServer(server: HttpServer): Promise<void> {
  const closed = stopListening(server);
  server.closeAllConnections();
  return closed;
}
