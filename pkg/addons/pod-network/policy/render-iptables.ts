/** The rules of render.ts for a kernel that rejects them. Without sets, each address takes a rule. */
import { createHash } from 'node:crypto';
import { parseCidr } from '../../../api/addresses.ts';
import { type IpFamily, ipFamily } from '../../../base/ip-address.ts';
import type { AllowRule, Direction, PolicyPlan, PortMatch } from './policy-plan.ts';
import type { RenderInput } from './render.ts';

export const chainPrefix = 'COXSWAIN-NP-';
/** The chain that forwarded packets enter. */
export const entryChain = `${chainPrefix}EGRESS`;
const directionChain = { egress: entryChain, ingress: `${chainPrefix}INGRESS` } as const;
/** Where a packet goes when a direction allows it. None of these chains returns. */
const allowed = { egress: directionChain.ingress, ingress: 'ACCEPT' } as const;

const client = (address: string): string => `-m conntrack --ctorigsrc ${address}`;
const server = (address: string): string => `-m conntrack --ctreplsrc ${address}`;
const subject = { ingress: server, egress: client } as const;
const peer = { ingress: client, egress: server } as const;

class Renderer {
  readonly chains = new Map<string, readonly string[]>();
  readonly #plan: PolicyPlan;
  readonly #family: IpFamily;
  constructor(plan: PolicyPlan, family: IpFamily) {
    this.#plan = plan;
    this.#family = family;
  }

  addDirection(direction: Direction, podRanges: readonly string[]): void {
    const rules = [`-p ${this.#family === 'IPv4' ? 'icmp' : 'ipv6-icmp'} -m conntrack --ctstate RELATED -j ACCEPT`];
    for (const [address, { [direction]: keys }] of this.#plan.pods) {
      if (ipFamily(address) !== this.#family) continue;
      const target = keys.length === 0 ? allowed[direction] : this.#isolation(direction, keys);
      // A pod that reaches itself through a Service.
      if (direction === 'egress') rules.push(`${client(address)} --ctreplsrc ${address} -j ACCEPT`);
      rules.push(`${subject[direction](address)} -j ${target}`);
    }
    for (const range of podRanges) {
      rules.push(`${subject[direction](range)} -j DROP`);
      rules.push(`${direction === 'ingress' ? '-d' : '-s'} ${range} -m conntrack --ctstate INVALID,UNTRACKED -j DROP`);
    }
    this.chains.set(directionChain[direction], [...rules, `-j ${allowed[direction]}`]);
  }

  /** Names a chain after its rules, so that equal ones are shared. */
  #chain(rules: readonly string[]): string {
    const name = chainPrefix + createHash('sha256').update(rules.join('\n')).digest('hex').slice(0, 16);
    this.chains.set(name, rules);
    return name;
  }

  #isolation(direction: Direction, keys: readonly string[]): string {
    const allowRules = keys.flatMap((key) => this.#plan.policies.get(key) ?? []);
    return this.#chain([...allowRules.flatMap((rule) => this.#allow(direction, rule)), '-j DROP']);
  }

  #allow(direction: Direction, { peers, ports }: AllowRule): readonly string[] {
    const portRules = ports?.flatMap((port) =>
      this.#portMatches(port).map((match) => `${match} -j ${allowed[direction]}`),
    );
    const target = portRules === undefined ? allowed[direction] : this.#chain(portRules);
    if (peers === undefined) return [`-j ${target}`];
    const matchPeer = peer[direction];
    const addresses = peers.podSets.flatMap((key) => this.#plan.podSets.get(key) ?? []);
    const podRules = addresses
      .filter((address) => ipFamily(address) === this.#family)
      .map((address) => `${matchPeer(address)} -j ${target}`);
    const blockChains = peers.blocks
      .filter(({ cidr }) => parseCidr(cidr)?.family === this.#family)
      .map(({ cidr, except = [] }) =>
        this.#chain([...except.map((hole) => `${matchPeer(hole)} -j RETURN`), `${matchPeer(cidr)} -j ${target}`]),
      );
    return [this.#chain(podRules), ...blockChains].map((chain) => `-j ${chain}`);
  }

  #portMatches(port: PortMatch): readonly string[] {
    const protocol = `-p ${port.protocol.toLowerCase()}`;
    if (!('portSet' in port)) return [`${protocol} -m conntrack --ctreplsrcport ${port.first}:${port.last}`];
    return (this.#plan.portSets.get(port.portSet) ?? [])
      .filter(([address]) => ipFamily(address) === this.#family)
      .map(([address, number]) => `${protocol} ${server(address)} --ctreplsrcport ${number}`);
  }
}

/** Returns the rules of each chain for one family. They belong in the mangle table, where ACCEPT skips no filter. */
export function renderIptables(
  { plan, podRanges }: RenderInput,
  family: IpFamily,
): ReadonlyMap<string, readonly string[]> {
  const ranges = podRanges.filter((range) => range.family === family).map(({ cidr }) => cidr);
  const renderer = new Renderer(plan, family);
  renderer.addDirection('egress', ranges);
  renderer.addDirection('ingress', ranges);
  return renderer.chains;
}
