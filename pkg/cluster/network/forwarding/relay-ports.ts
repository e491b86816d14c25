import { setTimeout as delay } from 'node:timers/promises';
import type { PortMapping } from '../../model/config/port-mappings.ts';
import { openPort } from './forward-listen.ts';
import { forwardTraffic } from './forward.ts';

/** What the relay prints once it has opened its ports. */
export const relayReady = 'ready';
const checkIntervalMs = 200;

/** It tries to open the port, because a connection would reach a pod. */
async function isForwarderListening({ protocol, relayPort = 0 }: PortMapping): Promise<boolean> {
  const probe = await openPort(protocol, relayPort).catch(() => undefined);
  probe?.close();
  return probe === undefined;
}

/**
 * Opens the host ports of mappings, and passes their traffic to the port forwarder's `relayPort`. Returns when the
 * forwarder has closed one of those, so the relay ends however the cluster does.
 */
export async function relayPorts(mappings: readonly PortMapping[], onReady: () => void): Promise<void> {
  const isNeeded = async (): Promise<boolean> => (await Promise.all(mappings.map(isForwarderListening))).every(Boolean);
  if (!(await isNeeded())) throw new Error("the engine's containers cannot use this host's network");
  const servers: { close(): unknown }[] = [];
  try {
    for (const { protocol, hostPort, listenAddress, relayPort = 0 } of mappings) {
      const server = await openPort(protocol, hostPort, listenAddress);
      servers.push(server);
      forwardTraffic(server, () => [{ host: '127.0.0.1', port: relayPort }]);
    }
    onReady();
    while (await isNeeded()) await delay(checkIntervalMs);
  } finally {
    for (const server of servers) server.close();
  }
}
