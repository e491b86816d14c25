import { once } from 'node:events';
import { connect } from 'node:net';

/** Connects to a TLS server, and sends nothing. Resolves when the server has accepted the connection. */
export async function silentClient(port: number): Promise<{ readonly closed: Promise<unknown> }> {
  const silent = connect(port, '127.0.0.1').on('error', () => undefined);
  await once(silent, 'connect');
  // The server accepts connections in order, and closes this one because it is not TLS.
  const later = connect(port, '127.0.0.1').on('error', () => undefined);
  await new Promise((resolve) => later.resume().end('not TLS\r\n').on('close', resolve));
  return { closed: new Promise((resolve) => silent.resume().on('close', resolve)) };
}
