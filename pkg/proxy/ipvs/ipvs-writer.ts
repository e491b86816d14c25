import { parseCidr, type Cidr } from '../../api/addresses.ts';
import type { IpFamily } from '../../base/ip-address.ts';
import type { Iptables, CommandRunner } from '../../base/iptables/iptables.ts';
import { ChainWriter } from '../iptables/chain-writer.ts';
import type { RenderOptions } from '../render-options.ts';
import type { RuleWriter } from '../rule-writer.ts';
import type { ServicePortModel } from '../service-model.ts';
import { addressSets, setChanges, setName, setNames, setSizes, type AddressSets } from './address-sets.ts';
import { layout, renderIpvsRules } from './render.ts';
import { serviceAddresses } from './service-addresses.ts';
import {
  hasEndedBackends,
  parseServers,
  serverChanges,
  wantedServers,
  type VirtualServers,
} from './virtual-servers.ts';

/** The dummy interface that holds all Service addresses, so that the kernel treats them as local. It stays down. */
export const ipvsDevice = 'kube-ipvs0';

export class IpvsError extends Error {
  override readonly name = 'IpvsError';
  readonly code = 'refused';
}

export interface IpvsOptions {
  /** rr, wrr, lc, ... */
  readonly scheduler: string;
  /** Virtual servers at these addresses are not managed by kube-proxy. */
  readonly excludeCidrs: readonly string[];
}

/** Runs a command that must succeed and print nothing, because `ipvsadm -R` continues after a rejected line. */
async function apply(run: CommandRunner, command: string, args: readonly string[], input: string): Promise<void> {
  if (input === '') return;
  const { code, stderr } = await run(command, args, input);
  if (code !== 0 || stderr.trim() !== '')
    throw new IpvsError(`${command} rejected a change: ${stderr.trim().split('\n').slice(0, 3).join(' ')}`);
}

const text = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

/** Keeps virtual servers, sets of addresses, and a few iptables rules that do not depend on the number of Services. */
export class IpvsWriter implements RuleWriter {
  readonly rewritePeriodMs = 3_600_000;
  readonly #run: CommandRunner;
  readonly #family: IpFamily;
  readonly #scheduler: string;
  readonly #excluded: readonly Cidr[];
  readonly #chains: ChainWriter;
  #servers: VirtualServers = new Map();
  /** The contents of the kernel's ipsets. If undefined, all sets are rewritten. */
  #sets: AddressSets | undefined;
  #hasEnded = false;
  constructor(options: IpvsOptions, iptables: Iptables, run: CommandRunner, family: IpFamily) {
    this.#run = run;
    this.#family = family;
    this.#scheduler = options.scheduler;
    this.#excluded = options.excludeCidrs.flatMap((range) => parseCidr(range) ?? []);
    this.#chains = new ChainWriter(iptables, layout);
  }

  get ruleCounts(): Readonly<Record<string, number>> {
    return this.#chains.ruleCounts;
  }

  /** An address is bound only after its virtual server exists, and unbound before the virtual server is removed. */
  async write(ports: readonly ServicePortModel[], options: RenderOptions, rewriteAll: boolean): Promise<boolean> {
    const addresses = serviceAddresses(ports, options);
    const sets = addressSets(addresses);
    const setText = setChanges(rewriteAll ? undefined : this.#sets, sets, this.#family);
    await apply(this.#run, 'ipset', ['restore', '-exist'], setText);
    this.#sets = sets;
    const rulesChanged = await this.#chains.writeChains(renderIpvsRules(options, this.#family), rewriteAll);
    const wanted = wantedServers(addresses, this.#scheduler);
    const ips = sets.get('IPVS-IPS') ?? new Set<string>();
    const present = await this.#presentAddresses();
    if (present === undefined) await apply(this.#run, 'ip', ['-batch', '-'], `link add ${ipvsDevice} type dummy\n`);
    const removed = [...(present ?? [])].filter((ip) => !ips.has(ip));
    const added = [...ips].filter((ip) => present?.has(ip) !== true);
    await this.#changeAddresses('del', removed);
    this.#servers = wanted;
    const serversChanged = await this.#writeServers();
    await this.#changeAddresses('add', added);
    return setText !== '' || rulesChanged || serversChanged || added.length + removed.length > 0;
  }

  async dropEnded(): Promise<void> {
    if (this.#hasEnded) await this.#writeServers();
  }

  async #present(): Promise<VirtualServers> {
    const { code, stdout, stderr } = await this.#run('ipvsadm', ['-Ln'], '');
    if (code !== 0) throw new IpvsError(`ipvsadm: ${stderr.trim()}`);
    return parseServers(stdout, this.#family);
  }

  async #writeServers(): Promise<boolean> {
    const present = await this.#present();
    const changes = serverChanges(present, this.#servers, this.#excluded);
    await apply(this.#run, 'ipvsadm', ['-R'], text(changes));
    this.#hasEnded = hasEndedBackends(present, this.#servers);
    return changes.length > 0;
  }

  #changeAddresses(verb: 'add' | 'del', ips: readonly string[]): Promise<void> {
    const length = this.#family === 'IPv4' ? '/32' : '/128';
    const lines = ips.map(
      (ip) =>
        `addr ${verb} ${ip}${length} dev ${ipvsDevice}${verb === 'add' && this.#family === 'IPv6' ? ' nodad' : ''}`,
    );
    return apply(this.#run, 'ip', ['-force', '-batch', '-'], text(lines));
  }

  /** Returns undefined if there is no such device. */
  async #presentAddresses(): Promise<ReadonlySet<string> | undefined> {
    const family = this.#family === 'IPv4' ? '-4' : '-6';
    const { code, stdout } = await this.#run('ip', ['-o', family, 'addr', 'show', 'dev', ipvsDevice], '');
    if (code !== 0) return undefined;
    const addresses = [...stdout.matchAll(/ inet6? ([0-9a-f.:]+)/g)].map((match) => match[1] as string);
    return new Set(addresses.filter((ip) => !ip.startsWith('fe80:')));
  }

  /** Whether every set has as many elements as were written. */
  async #hasWholeSets(): Promise<boolean> {
    const counts = setSizes((await this.#run('ipset', ['list', '-t'], '')).stdout);
    return [...(this.#sets ?? [])].every(([set, elements]) => counts.get(setName(set, this.#family)) === elements.size);
  }

  /** Checks all state, which is cheap: it either has a fixed size or is read with one command. */
  async isIntact(): Promise<boolean> {
    if (!(await this.#chains.isIntact()) || !(await this.#chains.isComplete())) return false;
    if (!(await this.#hasWholeSets())) return false;
    const addresses = await this.#presentAddresses();
    if ([...(this.#sets?.get('IPVS-IPS') ?? [])].some((ip) => addresses?.has(ip) !== true)) return false;
    const present = await this.#present();
    return [...this.#servers].every(([key, { backends }]) => {
      const there = present.get(key)?.backends;
      return there !== undefined && [...backends.keys()].every((backend) => there.has(backend));
    });
  }

  hasLeftovers(): Promise<boolean> {
    return this.#chains.hasLeftovers();
  }

  async remove(): Promise<void> {
    await this.#chains.remove();
    this.#servers = new Map();
    await this.#writeServers();
    // This also removes the addresses of the other family, whose writer is cleaning up at the same time.
    await this.#run('ip', ['link', 'delete', ipvsDevice], '');
    const ours = setNames(this.#family);
    const { stdout } = await this.#run('ipset', ['list', '-n'], '');
    for (const name of stdout.split('\n').filter((row) => ours.has(row)))
      await this.#run('ipset', ['destroy', name], '');
    this.#sets = undefined;
  }
}
