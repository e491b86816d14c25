/**
 * Connects ports of a container's loopback interface to the same ports of the host's. A proxy, a mirror or a service on
 * the host's localhost then works in the container as it would on the host, wherever the engine runs.
 */
import type { Duplex } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from '../../../base/log.ts';
import { onAbort } from '../../../base/signals.ts';
import { loopbackAddresses, loopbackRequests } from '../../../host-network/forwarding/forward-loopback.ts';
import { openPorts } from '../../../host-network/forwarding/open-ports.ts';
import { RelayClient, serveRelay } from './relay.ts';

const restartMs = 1_000;

/** Runs in the container: passes what arrives at `ports` over `link`. */
export async function listenForHost(link: Duplex, ports: readonly number[], logger: Logger): Promise<void> {
  const [relay, requests] = [new RelayClient(() => Promise.resolve(link)), loopbackRequests(ports, '127.0.0.1')];
  for (const [index, listener] of (await openPorts(requests)).entries())
    if (listener === undefined) logger.warn({ ...requests[index] }, 'the port is in use in the container');
    else relay.pass(listener.server, () => loopbackAddresses.map((host) => ({ host, port: listener.port })));
  await (await relay.session()).closed;
}

/** Runs on the host: connects the container to `ports` of the loopback interface, and to nothing else. */
export async function serveLoopback(
  start: () => Promise<Duplex>,
  ports: readonly number[],
  signal: AbortSignal,
): Promise<void> {
  while (ports.length > 0 && !signal.aborted) {
    // This fails when the container has stopped.
    const link = await start().catch(() => undefined);
    if (link !== undefined)
      await serveRelay(link, ({ host, port }) => loopbackAddresses.includes(host) && ports.includes(port)).finally(
        onAbort(signal, () => link.destroy()),
      );
    await delay(restartMs, undefined, { signal }).catch(() => undefined);
  }
}
