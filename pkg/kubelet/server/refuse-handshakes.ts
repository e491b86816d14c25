import { createServer } from 'node:net';
import { listen } from '../../base/http/listen.ts';

/** A TLS record with the fatal alert `internal_error` (RFC 8446, section 6). */
const internalErrorAlert = Buffer.from([21, 3, 1, 0, 2, 2, 80]);
const clientTimeoutMs = 10_000;

/**
 * Fails every TLS handshake at an address until `wait` resolves, as Go's server does while it has no certificate. Users
 * know that as "remote error: tls: internal error". OpenSSL would send another alert.
 */
export async function refuseHandshakes(
  place: { host: string; port: number },
  wait: () => Promise<void>,
): Promise<void> {
  const server = createServer((socket) => {
    socket.unref().setTimeout(clientTimeoutMs, () => socket.destroy());
    socket.on('error', () => socket.destroy());
    socket.once('data', () => socket.end(internalErrorAlert));
  });
  await listen(server, place);
  try {
    await wait();
  } finally {
    server.close();
  }
}
