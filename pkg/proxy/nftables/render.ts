import { createHash } from 'node:crypto';
import { cidrContains, parseCidr } from '../../api/addresses.ts';
import type { IpFamily } from '../../base/ip-address.ts';
import { rememberNothing, type Remember } from '../rule-cache.ts';
import { packetMark, type PodTraffic, type RenderOptions } from '../render-options.ts';
import type { ServiceBackend, ServicePortModel } from '../service-model.ts';
import { clusterIpSet, ServiceTable, type PortPart } from './service-table.ts';

type ChainKind = 'service' | 'local' | 'external' | 'firewall';

/** Builds a name from characters that nft allows; the hash distinguishes ids that differ only in others. */
function named(kind: string, id: string): string {
  const hash = createHash('sha256').update(id).digest('hex').slice(0, 8).toUpperCase();
  return `${kind}-${hash}-${id.replace(/[^A-Za-z0-9/._-]/g, '.')}`.slice(0, 200);
}

const before = { nat: -100, filter: -110, filterAfterNat: -90 } as const;
const newOnes = 'ct state new';
const toPort = 'meta l4proto . th dport';

/** Adds the sets and maps that all Service ports share. */
function addCollections(out: ServiceTable): void {
  const port = 'inet_proto . inet_service';
  out.collection('set', clusterIpSet, `type ${out.addressType} ;`);
  for (const name of ['service-ips', 'no-endpoint-services', 'firewall-ips'])
    out.collection('map', name, `type ${out.addressType} . ${port} : verdict ;`);
  for (const name of ['service-nodeports', 'no-endpoint-nodeports'])
    out.collection('map', name, `type ${port} : verdict ;`);
}

function addBaseChains(out: ServiceTable, options: RenderOptions): void {
  const { ip } = out;
  const bit = packetMark(options.masqueradeBit);
  out.chain('mark-for-masquerade', [`mark set mark or ${bit}`]);
  out.chain('masquerading', [`mark and ${bit} == 0 return`, `mark set mark xor ${bit}`, 'masquerade fully-random']);
  out.chain('reject-chain', ['reject']);
  out.chain('services', [
    `${ip} daddr . ${toPort} vmap @service-ips`,
    ...nodePortMatches(ip, options).map((match) => `${match} ${toPort} vmap @service-nodeports`),
  ]);
  out.chain('service-endpoints-check', [`${ip} daddr . ${toPort} vmap @no-endpoint-services`]);
  out.chain('nodeport-endpoints-check', [`fib daddr type local ${toPort} vmap @no-endpoint-nodeports`]);
  out.chain('firewall-check', [`${ip} daddr . ${toPort} vmap @firewall-ips`]);
  // Reject unknown ports of cluster IPs: otherwise these packets would leave by the default route.
  out.chain('cluster-ips-check', [`${ip} daddr @${clusterIpSet} reject`]);
  out.chain('nat-prerouting', ['jump services'], { type: 'nat', hook: 'prerouting', priority: before.nat });
  out.chain('nat-output', ['jump services'], { type: 'nat', hook: 'output', priority: before.nat });
  out.chain('nat-postrouting', ['jump masquerading'], { type: 'nat', hook: 'postrouting', priority: 100 });
  out.chain('filter-prerouting', [`${newOnes} jump firewall-check`], {
    type: 'filter',
    hook: 'prerouting',
    priority: before.filter,
  });
  out.chain('filter-output-pre-dnat', [`${newOnes} jump firewall-check`], {
    type: 'filter',
    hook: 'output',
    priority: before.filter,
  });
  out.chain('filter-input', [`${newOnes} jump nodeport-endpoints-check`, `${newOnes} jump service-endpoints-check`], {
    type: 'filter',
    hook: 'input',
    priority: before.filter,
  });
  out.chain('filter-forward', [`${newOnes} jump service-endpoints-check`, `${newOnes} jump cluster-ips-check`], {
    type: 'filter',
    hook: 'forward',
    priority: before.filter,
  });
  out.chain('filter-output', [`${newOnes} jump service-endpoints-check`, `${newOnes} jump cluster-ips-check`], {
    type: 'filter',
    hook: 'output',
    priority: before.filterAfterNat,
  });
}

/** Node ports at 127.0.0.1 are not supported in this mode, like upstream. */
function nodePortMatches(ip: 'ip' | 'ip6', { nodePortIps }: RenderOptions): readonly string[] {
  const loopback = ip === 'ip' ? '127.0.0.0/8' : '::1';
  if ('allBut' in nodePortIps) return [`fib daddr type local ${ip} daddr != ${loopback}`];
  const addresses = nodePortIps.filter((address) => !address.startsWith('127.') && address !== '::1');
  return addresses.length === 0 ? [] : [`${ip} daddr { ${addresses.join(', ')} }`];
}

function source(ip: 'ip' | 'ip6', traffic: PodTraffic, negated = false): string {
  const not = negated ? '!= ' : '';
  return traffic.kind === 'range'
    ? `${ip} saddr ${not}${traffic.range}`
    : `iifname ${not}"${traffic.name}${traffic.isPrefix ? '*' : ''}"`;
}

/**
 * The kernel scans the whole transaction for each anonymous map, and `nft` reads all such maps before each change. With
 * many Services this dominates the sync time, so a map is used only above this number of chains.
 */
const mostRules = 8;

/** Sends each packet to one of the chains, all with the same probability. */
function balanced(chains: readonly string[]): readonly string[] {
  if (chains.length > mostRules)
    return [
      `numgen random mod ${chains.length} vmap { ${chains.map((chain, i) => `${i} : goto ${chain}`).join(', ')} }`,
    ];
  return chains.map((chain, i) => {
    const left = chains.length - i;
    return left === 1 ? `goto ${chain}` : `numgen random mod ${left} == 0 goto ${chain}`;
  });
}

/** Renders the chains of one Service port. */
class PortChains {
  readonly #out: ServiceTable;
  readonly #port: ServicePortModel;
  readonly #options: RenderOptions;
  readonly #protocol: string;
  constructor(out: ServiceTable, port: ServicePortModel, options: RenderOptions) {
    this.#out = out;
    this.#port = port;
    this.#options = options;
    this.#protocol = port.protocol.toLowerCase();
  }

  render(): PortPart {
    const port = this.#port;
    const internal = port.internalLocal ? port.local : port.cluster;
    const isExternal = port.nodePort !== 0 || port.externalIps.length > 0 || port.loadBalancerIps.length > 0;
    if (port.cluster.length > 0 && (!port.internalLocal || isExternal)) this.#backends('service', port.cluster);
    if (port.local.length > 0 && (port.internalLocal || (isExternal && port.externalLocal)))
      this.#backends('local', port.local);
    this.#out.element(clusterIpSet, port.clusterIp);
    if (internal.length > 0)
      this.#out.element(
        'service-ips',
        this.#at(port.clusterIp),
        `goto ${this.#name(port.internalLocal ? 'local' : 'service')}`,
      );
    else this.#out.element('no-endpoint-services', this.#at(port.clusterIp), this.#rejection());
    if (isExternal) this.#external();
    return this.#out;
  }

  #at(ip: string): string {
    return `${ip} . ${this.#protocol} . ${this.#port.port}`;
  }
  #name(kind: ChainKind): string {
    return named(kind, `${this.#port.id.replace(':', '/')}/${this.#protocol}`);
  }
  /** Drops traffic if the policy excludes the remaining backends; rejects it if there are no backends at all. */
  #rejection(): string {
    return this.#port.cluster.length > 0 ? 'drop' : 'goto reject-chain';
  }

  #external(): void {
    const port = this.#port;
    const reachable = port.cluster.length > 0;
    const usable = reachable && (!port.externalLocal || port.local.length > 0);
    const target = `goto ${this.#name('external')}`;
    if (reachable) this.#externalChain(usable);
    for (const ip of [...port.externalIps, ...port.loadBalancerIps]) {
      if (reachable) this.#out.element('service-ips', this.#at(ip), target);
      if (!usable) this.#out.element('no-endpoint-services', this.#at(ip), this.#rejection());
    }
    if (reachable && port.sourceRanges.length > 0) this.#firewall();
    if (port.nodePort === 0) return;
    const key = `${this.#protocol} . ${port.nodePort}`;
    if (reachable) this.#out.element('service-nodeports', key, target);
    if (!usable) this.#out.element('no-endpoint-nodeports', key, this.#rejection());
  }

  #externalChain(usable: boolean): void {
    const { ip } = this.#out;
    const { podTraffic } = this.#options;
    const all = this.#name('service');
    const rules = this.#out.chain(this.#name('external'));
    if (!this.#port.externalLocal) {
      rules.push('jump mark-for-masquerade', `goto ${all}`);
      return;
    }
    if (podTraffic !== undefined) rules.push(`${source(ip, podTraffic)} goto ${all}`);
    rules.push('fib saddr type local jump mark-for-masquerade', `fib saddr type local goto ${all}`);
    if (usable) rules.push(`goto ${this.#name('local')}`);
  }

  #firewall(): void {
    const { ip } = this.#out;
    const { loadBalancerIps, sourceRanges } = this.#port;
    const ranges = sourceRanges.flatMap((range) => parseCidr(range) ?? []);
    // A load balancer may assign its address to the node's loopback interface. Requests of the node to that address
    // then have it as their source.
    const own = ranges.some((range) => this.#options.nodeIps.some((address) => cidrContains(range, address)))
      ? loadBalancerIps
      : [];
    const name = this.#name('firewall');
    // Use one rule for each range: ranges in one set must not overlap.
    this.#out.chain(name, [...[...sourceRanges, ...own].map((range) => `${ip} saddr ${range} return`), 'drop']);
    for (const address of loadBalancerIps) this.#out.element('firewall-ips', this.#at(address), `goto ${name}`);
  }

  /** Balances over the backends; a client with session affinity stays with its backend. */
  #backends(kind: 'service' | 'local', backends: readonly ServiceBackend[]): void {
    const { ip } = this.#out;
    const port = this.#port;
    const rules = this.#out.chain(this.#name(kind));
    const { masqueradeAll, podTraffic } = this.#options;
    const outsiders = masqueradeAll ? '' : podTraffic && ` ${source(ip, podTraffic, true)}`;
    if (outsiders !== undefined)
      rules.push(
        `${ip} daddr ${port.clusterIp} ${this.#protocol} dport ${port.port}${outsiders} jump mark-for-masquerade`,
      );
    const targets = backends.map((backend) => this.#endpoint(backend));
    if (port.affinitySeconds > 0)
      rules.push(...targets.map(({ chain, affinity }) => `${ip} saddr @${affinity} goto ${chain}`));
    rules.push(...balanced(targets.map(({ chain }) => chain)));
  }

  #endpoint({ ip: address, port: number }: ServiceBackend): { readonly chain: string; readonly affinity: string } {
    const { ip, addressType } = this.#out;
    const port = this.#port;
    const id = `${port.id.replace(':', '/')}/${this.#protocol}__${address}/${number}`;
    const chain = named('endpoint', id);
    // The timeout is part of the set and cannot be changed: a new timeout needs a new set.
    const affinity = `${named('affinity', id)}_${port.affinitySeconds}s`;
    if (this.#out.chains.has(chain)) return { chain, affinity };
    const sticky = port.affinitySeconds > 0;
    if (sticky)
      this.#out.collection(
        'set',
        affinity,
        `type ${addressType} ; flags dynamic,timeout ; timeout ${port.affinitySeconds}s ;`,
        true,
      );
    this.#out.chain(chain, [
      `${ip} saddr ${address} jump mark-for-masquerade`,
      ...(sticky ? [`update @${affinity} { ${ip} saddr }`] : []),
      `meta l4proto ${this.#protocol} dnat to ${ip === 'ip' ? address : `[${address}]`}:${number}`,
    ]);
    return { chain, affinity };
  }
}

/**
 * Renders all rules for these service ports in a table of our own. A packet needs a single map lookup, however many
 * Services there are:
 *
 *   service-ips: address . protocol . port -> service-x, local-x or external-x -> endpoint-y -> DNAT
 */
export function renderTable(
  ports: readonly ServicePortModel[],
  options: RenderOptions,
  family: IpFamily,
  remember: Remember<PortPart> = rememberNothing,
): ServiceTable {
  const out = new ServiceTable(family);
  addCollections(out);
  addBaseChains(out, options);
  return withPorts(out, ports, options, remember);
}

/** Renders only the part of the table that belongs to these ports. */
export function renderPorts(
  ports: readonly ServicePortModel[],
  options: RenderOptions,
  family: IpFamily,
  remember: Remember<PortPart>,
): ServiceTable {
  const out = new ServiceTable(family);
  addCollections(out);
  return withPorts(out, ports, options, remember);
}

function withPorts(
  out: ServiceTable,
  ports: readonly ServicePortModel[],
  options: RenderOptions,
  remember: Remember<PortPart>,
): ServiceTable {
  const { family } = out;
  for (const port of ports)
    out.add(remember(port, () => new PortChains(new ServiceTable(family), port, options).render()));
  return out;
}
