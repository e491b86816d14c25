import { errorMessage } from '../../base/errors.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { Rounds, type Iptables } from '../../base/iptables/iptables.ts';

const checkMs = 60_000;

/**
 * The chains that other components expect from a kubelet, with upstream's names. KUBE-IPTABLES-HINT stays empty: its
 * presence tells containerized tools, such as CNI plugins, whether the node uses the legacy or nftables backend.
 * KUBE-FIREWALL drops external packets to 127.0.0.0/8, which `route_localnet` would otherwise allow.
 */
const chains = `*mangle
:KUBE-IPTABLES-HINT - [0:0]
COMMIT
*filter
:KUBE-FIREWALL - [0:0]
-A KUBE-FIREWALL -d 127.0.0.0/8 ! -s 127.0.0.0/8 -m comment --comment "block incoming localnet connections" -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP
`;
const jump = ['-j', 'KUBE-FIREWALL'];
const hint = 'KUBE-IPTABLES-HINT';

/** Writes these chains and restores them if they are removed. They remain after the kubelet exits. */
export class PacketRules implements Runnable {
  readonly name = 'packet rules';
  readonly #iptables: Pick<Iptables, 'hasRule' | 'hasChain' | 'restore'>;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** Checks the hint chain and the built-in chains that have a jump. */
  readonly #rounds = new Rounds([hint, 'INPUT', 'OUTPUT']);
  constructor(iptables: Pick<Iptables, 'hasRule' | 'hasChain' | 'restore'>, { clock, logger }: ServiceDependencies) {
    this.#iptables = iptables;
    this.#clock = clock;
    this.#logger = logger;
  }

  async run(signal: AbortSignal): Promise<void> {
    let lastFault: string | undefined;
    while (!signal.aborted) {
      const fault = await this.#ensure().then(() => undefined, errorMessage);
      if (fault !== undefined && fault !== lastFault)
        this.#logger.warn({ cause: fault }, "failed to write the kubelet's iptables rules; retrying");
      lastFault = fault;
      await sleep(relaxed(this.#clock), checkMs, { signal }).catch(() => undefined);
    }
  }

  async #ensure(): Promise<void> {
    for (const name of this.#rounds.due) if (!(await this.#exists(name))) return this.#write();
    this.#rounds.found();
  }

  async #write(): Promise<void> {
    this.#rounds.again();
    const missing: string[] = [];
    for (const from of ['INPUT', 'OUTPUT'])
      if (!(await this.#exists(from))) missing.push(`-I ${from} ${jump.join(' ')}\n`);
    await this.#iptables.restore(`${chains}${missing.join('')}COMMIT\n`);
    this.#rounds.found();
  }

  #exists(name: string): Promise<boolean> {
    return name === hint ? this.#iptables.hasChain('mangle', hint) : this.#iptables.hasRule('filter', name, jump);
  }
}
