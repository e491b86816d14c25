import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../../base/errors.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/log.ts';
import { aborted } from '../../../base/signals.ts';
import { hostAddressOf } from '../../../cluster-model/contracts/topology.ts';
import {
  openPortsThrough,
  type HostListener,
  type PortRequest,
} from '../../../host-network/forwarding/forward-listen.ts';
import { forwardToLoopback, loopbackRequests } from '../../../host-network/forwarding/forward-loopback.ts';
import { sandboxPid } from '../../../host/sandbox-process.ts';
import { toolboxFor } from '../../../host/toolbox.ts';
import {
  applyFirewall,
  firewallOf,
  firewallRules,
  runInSandboxNetwork,
  uplinkNetwork,
} from '../../../host-network/uplink/uplink-firewall.ts';
import { hostNameServers, relayQueries } from '../../../host-network/uplink/uplink-resolver.ts';
import type { RegistryConfig } from '../../../cluster-model/state/formats.ts';

const checkIntervalMs = 2_000;

function openInSandbox(
  root: string,
  sandbox: number,
  requests: readonly PortRequest[],
): ReturnType<typeof openPortsThrough> {
  return openPortsThrough(toolboxFor(root).nsenter([`--net=/proc/${sandbox}/ns/net`, '--']), requests);
}

/**
 * Takes over the nodes' resolver address from slirp4netns, which asks only the host's first IPv4 name server. Returns
 * the listeners. If it throws, slirp4netns keeps the address.
 */
export async function serveNodeResolver(root: string, sandbox: number): Promise<readonly HostListener[]> {
  const change = (verb: string): Promise<void> =>
    runInSandboxNetwork(root, sandbox, ['ip', 'addr', verb, `${uplinkNetwork.resolver}/32`, 'dev', 'lo'], '');
  await change('replace');
  const opened = await openInSandbox(root, sandbox, loopbackRequests([53], uplinkNetwork.resolver)).catch(() => []);
  const listeners = opened.flatMap((listener) => listener ?? []);
  if (listeners.length < 2) {
    for (const { server } of listeners) server.close();
    await change('del');
    throw new Error(`cannot listen on ${uplinkNetwork.resolver}:53`);
  }
  for (const { server } of listeners) relayQueries(server, () => hostNameServers());
  return listeners;
}

/**
 * Connects host.coxswain.internal and the nodes' resolver to the host. It runs on the host's network.
 *
 * The sandbox translates that name's address to an address of the host, so pods reach only the services that other
 * computers could, and never appear as loopback clients. The ports that the user has allowed are forwarded to the
 * loopback interface instead.
 */
export function hostAccess(root: string, config: RegistryConfig, logger: Logger): Runnable {
  const { offline, hostLoopbackPorts = [] } = config.network;

  /** A laptop's address changes with its network. The former one may then belong to another computer. */
  async function followHostAddress(sandbox: number, signal: AbortSignal): Promise<void> {
    let applied: string | undefined;
    let failure: string | undefined;
    while (await delay(checkIntervalMs, true, { signal }).catch(() => false))
      try {
        const rules = firewallRules(firewallOf(config));
        if (rules !== applied) await applyFirewall(root, sandbox, rules);
        applied = rules;
        failure = undefined;
      } catch (err) {
        if (errorMessage(err) !== failure) logger.warn({ err }, "cannot route to the host's address");
        failure = errorMessage(err);
      }
  }

  async function run(signal: AbortSignal): Promise<void> {
    const sandbox = sandboxPid(root);
    if (sandbox === undefined) throw new Error('the cluster is not running');
    const requests = loopbackRequests(hostLoopbackPorts, hostAddressOf(config.gateway));
    const listeners = requests.length === 0 ? [] : await openInSandbox(root, sandbox, requests);
    forwardToLoopback(requests, listeners, logger);
    const resolvers = offline
      ? []
      : await serveNodeResolver(root, sandbox).catch((err: unknown) => {
          logger.warn({ err }, "cannot answer the nodes' DNS queries; slirp4netns answers them");
          return [];
        });
    await (offline ? aborted(signal) : followHostAddress(sandbox, signal));
    for (const listener of [...listeners, ...resolvers]) listener?.server.close();
  }
  return { name: 'host access', run };
}
