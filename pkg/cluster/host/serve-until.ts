import type { ListenOptions, Server } from 'node:net';
import { listen } from '../../base/http/listen.ts';
import { aborted } from '../../base/signals.ts';

/** An address, the path of a socket, or an inherited socket. */
export type ListenAddress = ListenOptions | { readonly fd: number };

/** Runs a server until the signal aborts. An HTTP server then closes its connections too. */
export async function serveUntil(
  server: Server & { closeAllConnections?(): void },
  place: ListenAddress,
  signal: AbortSignal,
): Promise<void> {
  await listen(server, place);
  await aborted(signal);
  server.close();
  server.closeAllConnections?.();
}
