import type { IpFamily } from '../../base/ip-address.ts';
import type { ChainLayout } from '../iptables/chain-writer.ts';
import { RuleLists, RuleSetBuilder, type RuleSet } from '../iptables/chains.ts';
import { comment, forwardRules, masqueradeChains, source } from '../iptables/render.ts';
import type { RenderOptions } from '../render-options.ts';
import { setName, type AddressSet } from './address-sets.ts';

export const layout: ChainLayout = {
  jumps: [
    { table: 'nat', from: 'PREROUTING', to: 'KUBE-SERVICES', comment: 'kubernetes service portals' },
    { table: 'nat', from: 'OUTPUT', to: 'KUBE-SERVICES', comment: 'kubernetes service portals' },
    { table: 'nat', from: 'POSTROUTING', to: 'KUBE-POSTROUTING', comment: 'kubernetes postrouting rules' },
    { table: 'filter', from: 'INPUT', to: 'KUBE-IPVS-FILTER', comment: 'kubernetes ipvs access filter' },
    { table: 'filter', from: 'FORWARD', to: 'KUBE-FORWARD', comment: 'kubernetes forwarding rules' },
  ],
  upstreamJumps: [
    { table: 'filter', from: 'INPUT', to: 'KUBE-NODE-PORT', comment: 'kubernetes health check rules' },
    { table: 'filter', from: 'INPUT', to: 'KUBE-PROXY-FIREWALL', comment: 'kube-proxy firewall rules' },
    { table: 'filter', from: 'FORWARD', to: 'KUBE-PROXY-FIREWALL', comment: 'kube-proxy firewall rules' },
    { table: 'filter', from: 'OUTPUT', to: 'KUBE-IPVS-OUT-FILTER', comment: 'kubernetes ipvs access filter' },
  ],
  marker: 'KUBE-IPVS-FILTER',
  inner: [
    'KUBE-MARK-MASQ',
    // The chains that upstream creates in this mode.
    'KUBE-LOAD-BALANCER',
    'KUBE-NODE-PORT',
    'KUBE-PROXY-FIREWALL',
    'KUBE-SOURCE-RANGES-FIREWALL',
    'KUBE-IPVS-OUT-FILTER',
  ],
};

/**
 * Renders the rules, which do not depend on the number of Services because addresses are in ipsets. A packet to a
 * Service passes nat PREROUTING (marked for masquerading), filter INPUT (accepted or rejected), IPVS (load balanced)
 * and nat POSTROUTING (masqueraded).
 */
export function renderIpvsRules(options: RenderOptions, family: IpFamily): RuleSet {
  const to = (set: AddressSet, directions = 'dst,dst', not = ''): string =>
    `-m set ${not}--match-set ${setName(set, family)} ${directions}`;
  const outsiders = options.podTraffic === undefined ? '' : ` ! ${source(options.podTraffic)}`;
  // Without a way to recognise pods, only the node's own traffic is masqueraded: its source is the Service's address.
  const clients = options.masqueradeAll
    ? to('CLUSTER-IP')
    : outsiders === ''
      ? to('CLUSTER-IP', 'src,dst')
      : `${to('CLUSTER-IP')}${outsiders}`;
  const { 'KUBE-POSTROUTING': postrouting = [], ...marking } = masqueradeChains(options);
  const out = new RuleLists();
  for (const [chain, rules] of Object.entries(marking)) out.chain('nat', chain).push(...rules);
  out
    .chain('nat', 'KUBE-SERVICES')
    .push(
      `${comment('cluster IPs')} ${clients} -j KUBE-MARK-MASQ`,
      `${comment('external addresses')} ${to('EXTERNAL-IP')} -j KUBE-MARK-MASQ`,
      `${comment('external addresses, from this node')} ${to('EXTERNAL-IP-LOCAL')} -m addrtype --src-type LOCAL -j KUBE-MARK-MASQ`,
    );
  out
    .chain('nat', 'KUBE-POSTROUTING')
    .push(
      `${comment('pods that reach themselves through a Service')} ${to('LOOP-BACK', 'dst,dst,src')} -j MASQUERADE`,
      ...postrouting,
    );
  out.chain('filter', 'KUBE-FORWARD').push(...forwardRules(options));
  out
    .chain('filter', 'KUBE-IPVS-FILTER')
    .push(
      `${comment('loadBalancerSourceRanges')} ${to('LOAD-BALANCER-FW')} ${to('LOAD-BALANCER-SOURCE-CIDR', 'dst,dst,src', '! ')} -j DROP`,
      `${comment('no local endpoints')} ${to('EXTERNAL-IP-ELSEWHERE')}${outsiders} -m addrtype ! --src-type LOCAL -j DROP`,
      ...(['CLUSTER-IP', 'EXTERNAL-IP', 'EXTERNAL-IP-LOCAL'] as const).map((set) => `${to(set)} -j RETURN`),
      `${comment('not a port of the Service')} ! -p ${family === 'IPv4' ? 'icmp' : 'ipv6-icmp'} -m conntrack --ctstate NEW ${to('IPVS-IPS', 'dst')} -j REJECT`,
    );
  const rules = new RuleSetBuilder();
  rules.add(out.parts);
  return rules;
}
