import { setTimeout as delay } from 'node:timers/promises';
import { must } from '../../../base/assert.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/log.ts';
import { aborted } from '../../../base/signals.ts';
import { hostAddressOf } from '../../model/contracts/topology.ts';
import type { RegistryConfig } from '../../model/state/formats.ts';
import { LoopbackPorts } from '../../network/forwarding/forward-loopback.ts';
import { readRegistryConfig } from '../../network/uplink/registry-config.ts';
import { socketsFromHost } from '../../network/uplink/sandbox-sockets.ts';
import { applyFirewall, firewallOf, firewallRules } from '../../network/uplink/uplink-firewall.ts';

const checkIntervalMs = 2_000;

/**
 * Connects host.coxswain.internal to the host. It runs on the host's network.
 *
 * The sandbox translates that name's address to an address of the host, so pods reach only the services that other
 * computers could, and never appear as loopback clients. The ports that the user has allowed are forwarded to the
 * loopback interface instead.
 */
export class HostAccess implements Runnable {
  readonly name = 'host access';
  readonly #root: string;
  readonly #sandbox: number;
  readonly #logger: Logger;
  readonly #loopbackPorts: LoopbackPorts;
  #config: RegistryConfig;
  #appliedRules: string | undefined;
  #lastChange: Promise<unknown> = Promise.resolve();

  /** `sandbox` is the sandbox's PID 1. */
  constructor(root: string, sandbox: number, config: RegistryConfig, logger: Logger) {
    this.#root = root;
    this.#sandbox = sandbox;
    this.#config = config;
    this.#logger = logger;
    const { open } = socketsFromHost(root, sandbox);
    this.#loopbackPorts = new LoopbackPorts({ address: hostAddressOf(config.gateway), open });
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#inTurn(() => this.#openPorts()).catch((err: unknown) => {
      this.#logger.warn({ cause: errorMessage(err) }, "cannot forward to the host's loopback interface");
    });
    await (this.#config.network.offline ? aborted(signal) : this.#followHostAddress(signal));
    await this.#inTurn(() => this.#loopbackPorts.update([]));
  }

  /** Reads the allowed ports again, and resolves when pods reach exactly those. */
  reload(): Promise<void> {
    return this.#inTurn(async () => {
      this.#config = must(readRegistryConfig(this.#root), 'a running cluster has a registry configuration');
      await this.#openPorts();
      if (!this.#config.network.offline) await this.#updateFirewall();
    });
  }

  #inTurn<T>(change: () => Promise<T>): Promise<T> {
    const result = this.#lastChange.then(change);
    this.#lastChange = result.catch(() => undefined);
    return result;
  }

  async #openPorts(): Promise<void> {
    const taken = await this.#loopbackPorts.update(this.#config.network.hostLoopbackPorts ?? []);
    if (taken.length > 0) throw new Error(`cannot listen on ${taken.join(' and ')} in the sandbox`);
  }

  async #updateFirewall(): Promise<void> {
    const rules = firewallRules(firewallOf(this.#config));
    if (rules !== this.#appliedRules) await applyFirewall(this.#root, this.#sandbox, rules);
    this.#appliedRules = rules;
  }

  /** A laptop's address changes with its network. The former one may then belong to another computer. */
  async #followHostAddress(signal: AbortSignal): Promise<void> {
    let failure: string | undefined;
    while (await delay(checkIntervalMs, true, { signal }).catch(() => false)) {
      try {
        await this.#inTurn(() => this.#updateFirewall());
        failure = undefined;
      } catch (err) {
        if (errorMessage(err) !== failure) this.#logger.warn({ err }, "cannot route to the host's address");
        failure = errorMessage(err);
      }
    }
  }
}
