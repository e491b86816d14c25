import { sleep, type Clock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/log.ts';
import { aborted } from '../../../base/signals.ts';
import { hostAddressOf } from '../../contracts/topology.ts';
import { openPortsThrough, type HostListener } from '../../forwarding/forward-listen.ts';
import { forwardToLoopback, loopbackRequests } from '../../forwarding/forward-loopback.ts';
import { sandboxPid } from '../../host/sandbox-process.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { uplinkFirewallOf } from './registry-config.ts';
import {
  applyFirewall,
  firewallRules,
  runInSandboxNetwork,
  uplinkNetwork,
  type UplinkFirewall,
} from './uplink-firewall.ts';
import { hostNameServers, relayQueries } from './uplink-resolver.ts';
import type { RegistryConfig } from '../../state/formats.ts';

const checkIntervalMs = 2_000;

/**
 * Takes over the nodes' resolver address from slirp4netns, which asks only the host's first IPv4 name server. Returns
 * the listeners. If it throws, slirp4netns keeps the address.
 */
export async function serveNodeResolver(root: string, sandbox: number): Promise<readonly HostListener[]> {
  const change = (verb: string): Promise<void> =>
    runInSandboxNetwork(root, sandbox, ['ip', 'addr', verb, `${uplinkNetwork.resolver}/32`, 'dev', 'lo'], '');
  await change('replace');
  const enter = toolboxFor(root).nsenter([`--net=/proc/${sandbox}/ns/net`, '--']);
  const opened = await openPortsThrough(enter, loopbackRequests([53], uplinkNetwork.resolver)).catch(() => []);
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
export class HostAccess implements Runnable {
  readonly name = 'host access';
  readonly #root: string;
  readonly #firewall: UplinkFirewall;
  readonly #isOffline: boolean;
  readonly #clock: Clock;
  readonly #logger: Logger;
  constructor(
    root: string,
    config: RegistryConfig,
    { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#root = root;
    this.#firewall = uplinkFirewallOf(config);
    this.#isOffline = config.network.offline;
    this.#clock = clock;
    this.#logger = logger;
  }

  async run(signal: AbortSignal): Promise<void> {
    const sandbox = sandboxPid(this.#root);
    if (sandbox === undefined) throw new Error('the cluster is not running');
    const requests = loopbackRequests(this.#firewall.loopbackPorts, hostAddressOf(this.#firewall.gateway));
    const enter = toolboxFor(this.#root).nsenter([`--net=/proc/${sandbox}/ns/net`, '--']);
    const listeners = requests.length === 0 ? [] : await openPortsThrough(enter, requests);
    forwardToLoopback(requests, listeners, this.#logger);
    const resolvers = this.#isOffline
      ? []
      : await serveNodeResolver(this.#root, sandbox).catch((err: unknown) => {
          this.#logger.warn({ err }, "cannot answer the nodes' DNS queries; slirp4netns answers them");
          return [];
        });
    await (this.#isOffline ? aborted(signal) : this.#followHostAddress(sandbox, signal));
    for (const listener of [...listeners, ...resolvers]) listener?.server.close();
  }

  /** A laptop's address changes with its network. The former one may then belong to another computer. */
  async #followHostAddress(sandbox: number, signal: AbortSignal): Promise<void> {
    let applied: string | undefined;
    let failure: string | undefined;
    for (;;) {
      await sleep(this.#clock, checkIntervalMs, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      try {
        const rules = firewallRules(this.#firewall);
        if (rules !== applied) await applyFirewall(this.#root, sandbox, rules);
        [applied, failure] = [rules, undefined];
      } catch (err) {
        if (errorMessage(err) !== failure) this.#logger.warn({ err }, "cannot route to the host's address");
        failure = errorMessage(err);
      }
    }
  }
}
