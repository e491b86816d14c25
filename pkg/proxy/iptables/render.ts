import { cidrContains, parseCidr } from '../../api/addresses.ts';
import { RuleLists, RuleSetBuilder, type ChainPart, type RuleSet } from './chains.ts';
import { endpointChain, serviceChains, type ServiceChains } from './chain-names.ts';
import { rememberNothing, type Remember } from '../rule-cache.ts';
import { packetMark, type PodTraffic, type RenderOptions } from '../render-options.ts';
import type { ServiceBackend, ServicePortModel } from '../service-model.ts';

/**
 * Above this number of backends, per-backend rules have no comments. Each comment takes 288 bytes, and iptables-legacy
 * reads and writes the whole table for every change. Upstream has the same limit.
 */
export const mostCommented = 1000;

export interface IptablesOptions extends RenderOptions {
  readonly hasManyBackends?: boolean;
}

export const source = (traffic: PodTraffic): string =>
  traffic.kind === 'range' ? `-s ${traffic.range}` : `-i ${traffic.name}${traffic.isPrefix ? '+' : ''}`;

export const comment = (text: string): string => `-m comment --comment "${text}"`;

/**
 * Renders all rules for these service ports. Pure, so that changes are found by comparing the results.
 *
 *   KUBE-SERVICES -d clusterIP:port -> KUBE-SVC-x (all backends) or KUBE-SVL-x (internalTrafficPolicy Local)
 *   KUBE-NODEPORTS / external IPs   -> KUBE-EXT-x -> masquerade, then KUBE-SVC-x; externalTrafficPolicy Local:
 *   KUBE-SVL-x, but KUBE-SVC-x for pods and this node
 *   KUBE-SVC-x -> a random KUBE-SEP-y -> DNAT
 */
export function renderRules(
  ports: readonly ServicePortModel[],
  options: IptablesOptions,
  remember: Remember<readonly ChainPart[]> = rememberNothing,
): RuleSet {
  const out = new RuleSetBuilder();
  out.add(sharedChains(options));
  for (const port of ports) out.add(remember(port, () => renderPort(port, options)));
  const last = new RuleLists();
  for (const match of nodePortMatches(options)) {
    last
      .chain('nat', 'KUBE-SERVICES')
      .push(
        `${comment('kubernetes service nodeports; NOTE: this must be the last rule in this chain')} ${match} -j KUBE-NODEPORTS`,
      );
  }
  out.add(last.parts);
  return out;
}

function nodePortMatches({ nodePortIps }: RenderOptions): readonly string[] {
  if (!('allBut' in nodePortIps)) return nodePortIps.map((ip) => `-d ${ip}`);
  return [`-m addrtype --dst-type LOCAL${nodePortIps.allBut === undefined ? '' : ` ! -d ${nodePortIps.allBut}`}`];
}

/** Returns the chains that mark traffic for masquerading and masquerade marked traffic. */
export function masqueradeChains({ masqueradeBit }: RenderOptions): Readonly<Record<string, readonly string[]>> {
  const bit = packetMark(masqueradeBit);
  return {
    'KUBE-MARK-MASQ': [`-j MARK --or-mark ${bit}`],
    'KUBE-POSTROUTING': [
      `-m mark ! --mark ${bit}/${bit} -j RETURN`,
      `-j MARK --xor-mark ${bit}`,
      `${comment('kubernetes service traffic requiring SNAT')} -j MASQUERADE --random-fully`,
    ],
  };
}

/** Accepts Service traffic on hosts whose default forwarding policy is DROP. */
export function forwardRules({ masqueradeBit }: RenderOptions): readonly string[] {
  const bit = packetMark(masqueradeBit);
  return [
    `${comment('kubernetes forwarding rules')} -m mark --mark ${bit}/${bit} -j ACCEPT`,
    `${comment('kubernetes forwarding conntrack rule')} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT`,
  ];
}

/** Returns the chains that exist even without Services. */
function sharedChains(options: RenderOptions): readonly ChainPart[] {
  const out = new RuleLists();
  for (const chain of ['KUBE-SERVICES', 'KUBE-NODEPORTS']) out.chain('nat', chain);
  for (const [chain, rules] of Object.entries(masqueradeChains(options))) out.chain('nat', chain).push(...rules);
  for (const chain of ['KUBE-SERVICES', 'KUBE-EXTERNAL-SERVICES', 'KUBE-NODEPORTS', 'KUBE-PROXY-FIREWALL'])
    out.chain('filter', chain);
  const invalid = options.tcpBeLiberal === true ? [] : ['-m conntrack --ctstate INVALID -j DROP'];
  out.chain('filter', 'KUBE-FORWARD').push(...invalid, ...forwardRules(options));
  return out.parts;
}

function to(ip: string, port: ServicePortModel, number: number): string {
  const protocol = port.protocol.toLowerCase();
  return `-m ${protocol} -p ${protocol} -d ${ip} --dport ${number}`;
}

function renderPort(port: ServicePortModel, options: IptablesOptions): readonly ChainPart[] {
  const out = new RuleLists();
  const chains = serviceChains(port.id, port.protocol);
  const external = port.nodePort !== 0 || port.externalIps.length > 0 || port.loadBalancerIps.length > 0;
  const internal = port.internalLocal ? port.local : port.cluster;
  // Pods and the node itself can use all backends at external addresses, regardless of externalTrafficPolicy.
  if (port.cluster.length > 0 && (!port.internalLocal || external))
    renderBackends(out, chains.all, port, port.cluster, options);
  if (port.local.length > 0 && (port.internalLocal || (external && port.externalLocal)))
    renderBackends(out, chains.local, port, port.local, options);
  renderClusterIp(
    out,
    port,
    internal.length > 0 ? (port.internalLocal ? chains.local : chains.all) : undefined,
    options,
  );
  if (external) renderExternal(out, port, chains, options);
  return out.parts;
}

function renderClusterIp(
  out: RuleLists,
  port: ServicePortModel,
  target: string | undefined,
  options: RenderOptions,
): void {
  const match = to(port.clusterIp, port, port.port);
  if (target !== undefined) {
    out.chain('nat', 'KUBE-SERVICES').push(`${comment(`${port.id} cluster IP`)} ${match} -j ${target}`);
    const outsiders = options.masqueradeAll ? '' : options.podTraffic && `! ${source(options.podTraffic)}`;
    if (outsiders !== undefined)
      out
        .chain('nat', target)
        .unshift(
          `${comment(`${port.id} cluster IP`)} ${match}${outsiders === '' ? '' : ` ${outsiders}`} -j KUBE-MARK-MASQ`,
        );
  } else if (port.internalLocal && port.cluster.length > 0)
    out.chain('filter', 'KUBE-SERVICES').push(`${comment(`${port.id} has no local endpoints`)} ${match} -j DROP`);
  else out.chain('filter', 'KUBE-SERVICES').push(`${comment(`${port.id} has no endpoints`)} ${match} -j REJECT`);
}

/** An address for traffic from outside the cluster. */
interface ExternalAddress {
  readonly name: string;
  readonly match: string;
  readonly natChain: 'KUBE-SERVICES' | 'KUBE-NODEPORTS';
  /** The target chain if the Service has backends. */
  readonly target: string;
  readonly rejectMatch: string;
}

/**
 * With externalTrafficPolicy Local and no local backend, traffic from outside is dropped in the filter table. Traffic
 * of pods and this node was already redirected to other nodes in the nat table.
 */
function renderExternal(out: RuleLists, port: ServicePortModel, chains: ServiceChains, options: RenderOptions): void {
  const reachable = port.cluster.length > 0;
  const usable = reachable && (!port.externalLocal || port.local.length > 0);
  if (reachable) renderExternalChain(out, port, chains, usable, options);
  const rejection = `${comment(`${port.id} has no ${reachable ? 'local ' : ''}endpoints`)}`;
  for (const address of externalAddresses(out, port, chains, options)) {
    if (reachable)
      out.chain('nat', address.natChain).push(`${comment(address.name)} ${address.match} -j ${address.target}`);
    if (!usable)
      out
        .chain('filter', 'KUBE-EXTERNAL-SERVICES')
        .push(`${rejection} ${address.rejectMatch} -j ${reachable ? 'DROP' : 'REJECT'}`);
  }
}

function renderExternalChain(
  out: RuleLists,
  port: ServicePortModel,
  { all, local, external }: ServiceChains,
  usable: boolean,
  { podTraffic }: RenderOptions,
): void {
  const rules = out.chain('nat', external);
  if (!port.externalLocal) {
    rules.push(`${comment(`masquerade traffic for ${port.id} external destinations`)} -j KUBE-MARK-MASQ`, `-j ${all}`);
    return;
  }
  if (podTraffic !== undefined)
    rules.push(`${comment(`pod traffic for ${port.id} external destinations`)} ${source(podTraffic)} -j ${all}`);
  rules.push(
    `${comment(`masquerade LOCAL traffic for ${port.id} external destinations`)} -m addrtype --src-type LOCAL -j KUBE-MARK-MASQ`,
    `${comment(`route LOCAL traffic for ${port.id} external destinations`)} -m addrtype --src-type LOCAL -j ${all}`,
  );
  if (usable) rules.push(`-j ${local}`);
}

function externalAddresses(
  out: RuleLists,
  port: ServicePortModel,
  chains: ServiceChains,
  options: RenderOptions,
): readonly ExternalAddress[] {
  const ext = chains.external;
  const at = (ip: string, name: string, target: string): ExternalAddress => {
    const match = to(ip, port, port.port);
    return { name: `${port.id} ${name}`, match, natChain: 'KUBE-SERVICES', target, rejectMatch: match };
  };
  const protocol = port.protocol.toLowerCase();
  const nodePort = `-m ${protocol} -p ${protocol} --dport ${port.nodePort}`;
  const balanced =
    port.loadBalancerIps.length === 0 || port.cluster.length === 0 || port.sourceRanges.length === 0
      ? ext
      : renderFirewall(out, port, chains, options);
  return [
    ...port.externalIps.map((ip) => at(ip, 'external IP', ext)),
    ...port.loadBalancerIps.map((ip) => at(ip, 'loadbalancer IP', balanced)),
    ...(port.nodePort === 0
      ? []
      : [
          {
            name: port.id,
            match: nodePort,
            natChain: 'KUBE-NODEPORTS' as const,
            target: ext,
            rejectMatch: `-m addrtype --dst-type LOCAL ${nodePort}`,
          },
        ]),
  ];
}

/**
 * Applies loadBalancerSourceRanges: traffic from other sources leaves the chain without a match and is dropped in the
 * filter table.
 */
function renderFirewall(
  out: RuleLists,
  port: ServicePortModel,
  { external, firewall }: ServiceChains,
  { nodeIps }: RenderOptions,
): string {
  const name = comment(`${port.id} loadbalancer IP`);
  const ranges = port.sourceRanges.flatMap((range) => parseCidr(range) ?? []);
  // A load balancer may assign its address to the node's loopback interface. Requests of the node to that address then
  // have it as their source.
  const own = ranges.some((range) => nodeIps.some((ip) => cidrContains(range, ip))) ? port.loadBalancerIps : [];
  out
    .chain('nat', firewall)
    .push(...[...port.sourceRanges, ...own].map((source) => `${name} -s ${source} -j ${external}`));
  for (const ip of port.loadBalancerIps)
    out
      .chain('filter', 'KUBE-PROXY-FIREWALL')
      .push(`${comment(`${port.id} traffic not accepted by ${firewall}`)} ${to(ip, port, port.port)} -j DROP`);
  return firewall;
}

/**
 * Renders one chain that balances over the backends, and one chain for each backend. All have the same probability: 1/n
 * for the first, 1/(n-1) for the next of the rest, ...
 */
function renderBackends(
  out: RuleLists,
  chain: string,
  port: ServicePortModel,
  backends: readonly ServiceBackend[],
  { hasManyBackends = false }: IptablesOptions,
): void {
  const note = (text: string): string => (hasManyBackends ? '' : `${comment(text)} `);
  const rules = out.chain('nat', chain);
  const names = backends.map((backend) => endpointChain(port.id, port.protocol, addressOf(backend)));
  if (port.affinitySeconds > 0) {
    names.forEach((name, i) =>
      rules.push(
        `${note(`${port.id} -> ${addressOf(backends[i] as ServiceBackend)}`)}-m recent --name ${name} --rcheck --seconds ${port.affinitySeconds} --reap -j ${name}`,
      ),
    );
  }
  names.forEach((name, i) => {
    const left = names.length - i;
    const chance = left === 1 ? '' : `-m statistic --mode random --probability ${(1 / left).toFixed(10)} `;
    rules.push(`${note(`${port.id} -> ${addressOf(backends[i] as ServiceBackend)}`)}${chance}-j ${name}`);
  });
  backends.forEach((backend, i) => renderBackend(out, names[i] as string, port, backend, note(port.id)));
}

const addressOf = ({ ip, port }: ServiceBackend): string => (ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`);

function renderBackend(
  out: RuleLists,
  name: string,
  port: ServicePortModel,
  backend: ServiceBackend,
  note: string,
): void {
  if (out.has('nat', name)) return;
  const protocol = port.protocol.toLowerCase();
  const recent = port.affinitySeconds > 0 ? `-m recent --name ${name} --set ` : '';
  out
    .chain('nat', name)
    .push(
      `${note}-s ${backend.ip} -j KUBE-MARK-MASQ`,
      `${note}${recent}-m ${protocol} -p ${protocol} -j DNAT --to-destination ${addressOf(backend)}`,
    );
}
