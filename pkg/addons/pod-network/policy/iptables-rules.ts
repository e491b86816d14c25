import type { IpFamily } from '../../../base/ip-address.ts';
import type { Iptables } from '../../../base/iptables/iptables.ts';
import { chainPrefix, entryChain, renderIptables } from './render-iptables.ts';
import type { RenderInput } from './render.ts';

const jump = ['-j', entryChain];

/** The policies' chains in iptables. */
export class IptablesRules {
  readonly #iptables: (family: IpFamily) => Iptables;
  constructor(iptables: (family: IpFamily) => Iptables) {
    this.#iptables = iptables;
  }

  async write(input: RenderInput): Promise<void> {
    for (const family of new Set(input.podRanges.map((range) => range.family))) {
      await this.#replaceChains(family, renderIptables(input, family));
      await this.#iptables(family).ensureJump('mangle', 'FORWARD', jump, 'last');
    }
  }

  async remove(families: readonly IpFamily[]): Promise<void> {
    for (const family of families) {
      const iptables = this.#iptables(family);
      if (!(await iptables.hasRule('mangle', 'FORWARD', jump))) continue;
      await iptables.removeJump('mangle', 'FORWARD', jump);
      await this.#replaceChains(family, new Map());
    }
  }

  async #replaceChains(family: IpFamily, chains: ReadonlyMap<string, readonly string[]>): Promise<void> {
    const iptables = this.#iptables(family);
    const stale = (await iptables.chains('mangle')).filter((name) => name.startsWith(chainPrefix) && !chains.has(name));
    const lines = [
      '*mangle',
      ...[...chains.keys(), ...stale].map((name) => `:${name} - [0:0]`),
      ...[...chains].flatMap(([name, rules]) => rules.map((rule) => `-A ${name} ${rule}`)),
      ...stale.map((name) => `-X ${name}`),
      'COMMIT\n',
    ];
    await iptables.restore(lines.join('\n'));
  }
}
