import { errorMessage } from '../../base/errors.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { Rounds, type Iptables } from '../../iptables/iptables.ts';

const checkMs = 60_000;

/**
 * The chains that other programs expect of a kubelet, under upstream's names. KUBE-IPTABLES-HINT stays empty: where it
 * is shows programs in containers, such as those of a pod network, whether this machine uses the legacy or the nftables
 * backend. KUBE-FIREWALL drops packets from elsewhere to 127.0.0.0/8, which `route_localnet` would let in.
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

/** Writes these chains, and again when somebody has removed them. They stay when the kubelet ends. */
export class PacketRules implements Runnable {
  readonly name = 'packet rules';
  readonly #iptables: Pick<Iptables, 'hasRule' | 'hasChain' | 'restore'>;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The hint, and the chains with a jump. */
  readonly #rounds = new Rounds([hint, 'INPUT', 'OUTPUT']);
  constructor(
    iptables: Pick<Iptables, 'hasRule' | 'hasChain' | 'restore'>,
    { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#iptables = iptables;
    this.#clock = clock;
    this.#logger = logger;
  }

  async run(signal: AbortSignal): Promise<void> {
    let lastFault: string | undefined;
    while (!signal.aborted) {
      const fault = await this.#ensure().then(() => undefined, errorMessage);
      if (fault !== undefined && fault !== lastFault)
        this.#logger.warn({ cause: fault }, 'the rules of the kubelet were not written; will try again');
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
