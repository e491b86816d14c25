import type { Socket } from 'node:net';
import { httpLimits } from '../base/http/http-limits.ts';

/** Options for a member's servers. Closing a dead client's connection frees its watches and locks. */
export const connectionLimits = {
  handshakeTimeout: httpLimits.handshakeTimeout,
  keepAlive: true,
  keepAliveInitialDelay: 30_000,
} as const;

/** How long a new connection may send nothing. */
const silenceMaxMs = 10_000;

/** Closes a new connection that sends nothing. Call the returned function when its first bytes arrive. */
export function endIfSilent(socket: Socket): () => void {
  const onTimeout = (): void => {
    socket.destroy();
  };
  socket.setTimeout(silenceMaxMs, onTimeout);
  return () => {
    socket.setTimeout(0);
    socket.off('timeout', onTimeout);
  };
}
