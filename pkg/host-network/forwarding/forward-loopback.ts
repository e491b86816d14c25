import type { Logger } from '../../base/log.ts';
import type { HostListener, PortRequest } from './forward-listen.ts';
import { forwardTraffic } from './forward.ts';

/** A server that listens on "localhost" may have bound either address. */
export const loopbackAddresses = ['127.0.0.1', '::1'];

/** Returns the sockets to open at `address`, which nodes know as the host's, for ports of the host's loopback. */
export function loopbackRequests(ports: readonly number[], address: string): readonly PortRequest[] {
  return ports.flatMap((port) =>
    (['TCP', 'UDP'] as const).map((protocol) => ({ protocol, address, candidates: [port] })),
  );
}

/** Forwards each listener to the same port of the loopback interface. */
export function forwardToLoopback(
  requests: readonly PortRequest[],
  listeners: readonly (HostListener | undefined)[],
  logger: Logger,
): void {
  for (const [index, { protocol, address, candidates }] of requests.entries()) {
    const listener = listeners[index];
    if (listener === undefined) {
      logger.warn({ address, port: candidates[0], protocol }, "cannot listen; not forwarding to the host's loopback");
      continue;
    }
    forwardTraffic(listener.server, () => loopbackAddresses.map((host) => ({ host, port: listener.port })));
  }
}
