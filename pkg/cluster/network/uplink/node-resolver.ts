/** The name server of the nodes, to which the cluster's DNS server forwards all that it does not know. */
import type { Runnable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/log.ts';
import { aborted } from '../../../base/signals.ts';
import type { HostListener } from '../forwarding/forward-listen.ts';
import { loopbackRequests } from '../forwarding/forward-loopback.ts';
import { ClusterLinks, type LinkDirectories } from './cluster-links.ts';
import type { LocalLookup } from './local-answer.ts';
import type { SandboxSockets } from './sandbox-sockets.ts';
import { uplinkNetwork } from './uplink-firewall.ts';
import { hostNameServers, relayQueries } from './uplink-resolver.ts';

export interface NodeResolverOptions extends LinkDirectories {
  /** Resolves only the names of the linked clusters. */
  readonly isOffline: boolean;
  readonly logger: Logger;
}

/**
 * Takes over the nodes' resolver address from slirp4netns, which asks only the host's first IPv4 name server. Returns
 * the listeners. If it throws, slirp4netns keeps the address.
 */
export async function openNodeResolver(sockets: SandboxSockets, lookUp: LocalLookup): Promise<readonly HostListener[]> {
  const { resolver } = uplinkNetwork;
  await sockets.addAddress(resolver);
  const opened = await sockets.open(loopbackRequests([53], resolver)).catch(() => []);
  const listeners = opened.flatMap((listener) => listener ?? []);
  if (listeners.length < 2) {
    for (const { server } of listeners) server.close();
    await sockets.removeAddress(resolver);
    throw new Error(`cannot listen on ${resolver}:53`);
  }
  for (const { server } of listeners) relayQueries(server, () => hostNameServers(), lookUp);
  return listeners;
}

/** It runs in the uplink process. An offline cluster needs no such process, so its port forwarder runs it. */
export function nodeResolver(sockets: SandboxSockets, options: NodeResolverOptions): Runnable {
  const { isOffline, logger } = options;
  async function run(signal: AbortSignal): Promise<void> {
    const links = new ClusterLinks(options, sockets, logger);
    const lookUp: LocalLookup = async (hostname) =>
      (await links.lookUp(hostname)) ?? (isOffline ? { error: 'SERVFAIL' } : undefined);
    const listeners = await openNodeResolver(sockets, lookUp).catch((err: unknown) => {
      logger.warn({ err }, "cannot answer the nodes' DNS queries, so they cannot reach other clusters");
      return [];
    });
    await aborted(signal);
    for (const { server } of listeners) server.close();
    links.close();
  }
  return { name: 'node resolver', run };
}
