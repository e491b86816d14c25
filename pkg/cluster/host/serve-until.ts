import type { ListenOptions, Server } from 'node:net';
import { aborted } from '../../base/signals.ts';

/** An address, the path of a socket, or an inherited socket. */
export type ListenAddress = ListenOptions | { readonly fd: number };

/** Runs a server until the signal aborts. An HTTP server then closes its connections too. */
export async function serveUntil(
  server: Server & { closeAllConnections?(): void },
  place: ListenAddress,
  signal: AbortSignal,
): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject).listen(place, resolve);
  });
  await aborted(signal);
  server.close();
  server.closeAllConnections?.();
}
