import { createHash } from 'node:crypto';
import { type IpFamily, ipFamily } from '../../../base/ip-address.ts';
import type { NftChain, NftCollection, NftTable } from '../../../base/iptables/nft-table.ts';
import { blockRanges, formatRange } from '../../../api/address-ranges.ts';
import { directions, type AllowRule, type Direction, type PolicyPlan, type PortMatch } from './policy-plan.ts';

/** Family and name of the table. */
export const policyTable = 'inet coxswain-policy';

const words = {
  IPv4: { ip: 'ip', type: 'ipv4_addr' },
  IPv6: { ip: 'ip6', type: 'ipv6_addr' },
} as const;

/**
 * The two ends of a connection in conntrack: the client before NAT and the server after it, identical for both
 * directions. A changed rule therefore also cuts existing connections.
 */
const client = (family: IpFamily): string => `ct original ${words[family].ip} saddr`;
const server = (family: IpFamily): string => `ct reply ${words[family].ip} saddr`;
const serverPort = 'ct reply proto-src';

/** The end of the connection that the policy selects, and its peer. */
const subject = { ingress: server, egress: client } as const;
const peer = { ingress: client, egress: server } as const;

const alwaysAllowed = [
  'icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-solicit, nd-router-advert, mld-listener-query, mld-listener-report, mld2-listener-report } accept',
  'ct state related icmp type { destination-unreachable, time-exceeded, parameter-problem } accept',
  'ct state related icmpv6 type { destination-unreachable, packet-too-big, time-exceeded, parameter-problem } accept',
];

/** Builds a chain or set name from the characters that nft accepts, plus a hash of the full name to keep it unique. */
function named(kind: string, id: string): string {
  const hash = createHash('sha256').update(id).digest('hex').slice(0, 12);
  return `${kind}-${hash}-${id.replace(/[^A-Za-z0-9/._-]/g, '.')}`.slice(0, 120);
}

const setName = (kind: string, key: string, family: IpFamily): string => `${kind}-${key}-${family.toLowerCase()}`;

function peerMatches(rule: AllowRule, direction: Direction, families: readonly IpFamily[]): readonly string[] {
  const { peers } = rule;
  if (peers === undefined) return [''];
  return families.flatMap((family) => {
    const ranges = blockRanges(peers.blocks, family).map((range) => formatRange(range, family));
    return [
      ...peers.podSets.map((key) => `${peer[direction](family)} @${setName('pods', key, family)} `),
      ...(ranges.length === 0 ? [] : [`${peer[direction](family)} { ${ranges.join(', ')} } `]),
    ];
  });
}

function portMatches(ports: readonly PortMatch[] | undefined, families: readonly IpFamily[]): readonly string[] {
  if (ports === undefined) return [''];
  const matches = new Set<string>();
  for (const protocol of ['TCP', 'UDP', 'SCTP'] as const) {
    const is = `meta l4proto ${protocol.toLowerCase()} `;
    const own = ports.filter((port) => port.protocol === protocol);
    const ranges = joinedPorts(own);
    if (ranges.includes('0-65535')) matches.add(is);
    else if (ranges.length > 0) matches.add(`${is}${serverPort} { ${ranges.join(', ')} } `);
    for (const port of own)
      if ('portSet' in port)
        for (const family of families)
          matches.add(`${is}${server(family)} . ${serverPort} @${setName('ports', port.portSet, family)} `);
  }
  return [...matches];
}

/** Merges ports into a sorted list of numbers and disjoint ranges. */
function joinedPorts(ports: readonly PortMatch[]): readonly string[] {
  const ranges: { first: number; last: number }[] = [];
  for (const port of ports.flatMap((row) => ('portSet' in row ? [] : [row])).sort((a, b) => a.first - b.first)) {
    const before = ranges.at(-1);
    if (before === undefined || port.first > before.last + 1) ranges.push({ first: port.first, last: port.last });
    else before.last = Math.max(before.last, port.last);
  }
  return ranges.map(({ first, last }) => (first === last ? String(first) : `${first}-${last}`));
}

export interface RenderInput {
  readonly plan: PolicyPlan;
  /** The node's pod ranges. Traffic is denied for addresses in them that belong to no known pod. */
  readonly podRanges: readonly { readonly family: IpFamily; readonly cidr: string }[];
}

/**
 * Writes a plan as a table. Each direction has a base chain of its own, so that "accept" in one leaves the decision to
 * the other:
 *
 *   egress  (base)  map: address of the client -> accept, or the chain of its set of policies
 *   ingress (base)  map: address of the server -> the same
 *   pods-...        jump to the chain of each policy, then drop
 *   egress-..., ingress-...   one policy: accepts what it allows
 *
 * Traffic between a pod and its own node does not pass the forward hook and is always allowed.
 */
export function renderPolicies({ plan, podRanges }: RenderInput): NftTable {
  const families = [...new Set(podRanges.map(({ family }) => family))];
  const chains = new Map<string, NftChain>();
  const collections = new Map<string, NftCollection>();
  const collect = (name: string, kind: 'set' | 'map', type: string): Map<string, string> => {
    const elements = new Map<string, string>();
    collections.set(name, { kind, type: `type ${type} ;`, elements });
    return elements;
  };
  for (const family of families) {
    const { type } = words[family];
    for (const [key, addresses] of plan.podSets) {
      const elements = collect(setName('pods', key, family), 'set', type);
      for (const address of addresses) if (ipFamily(address) === family) elements.set(address, '');
    }
    for (const [key, pairs] of plan.portSets) {
      const elements = collect(setName('ports', key, family), 'set', `${type} . inet_service`);
      for (const [address, port] of pairs)
        if (ipFamily(address) === family) elements.set(`${address} . ${String(port)}`, '');
    }
    const itself = collect(setName('itself', 'pods', family), 'set', `${type} . ${type}`);
    for (const address of plan.pods.keys()) if (ipFamily(address) === family) itself.set(`${address} . ${address}`, '');
  }
  for (const [key, rules] of plan.policies) {
    const direction = key.startsWith('ingress') ? 'ingress' : 'egress';
    const lines = rules.flatMap((rule) =>
      peerMatches(rule, direction, families).flatMap((from) =>
        portMatches(rule.ports, families).map((port) => `${from}${port}accept`),
      ),
    );
    chains.set(named('policy', key), { rules: [...new Set(lines)] });
  }
  for (const direction of directions) {
    const verdicts = new Map(
      families.map((family) => [
        family,
        collect(setName(direction, 'pods', family), 'map', `${words[family].type} : verdict`),
      ]),
    );
    for (const [address, { [direction]: keys }] of plan.pods) {
      const verdict = verdicts.get(ipFamily(address) ?? 'IPv4');
      if (keys.length === 0) verdict?.set(address, 'accept');
      else {
        const chain = named('pods', keys.join(' '));
        verdict?.set(address, `goto ${chain}`);
        chains.set(chain, { rules: [...keys.map((key) => `jump ${named('policy', key)}`), 'drop'] });
      }
    }
    chains.set(direction, {
      hook: { type: 'filter', hook: 'forward', priority: direction === 'egress' ? 1 : 2 },
      rules: [
        ...alwaysAllowed,
        // A pod that reaches itself through a Service.
        ...families.map(
          (family) => `${client(family)} . ${server(family)} @${setName('itself', 'pods', family)} accept`,
        ),
        ...families.map((family) => `${subject[direction](family)} vmap @${setName(direction, 'pods', family)}`),
        ...podRanges.map(({ family, cidr }) => `${subject[direction](family)} ${cidr} drop`),
        // The rules above cannot evaluate packets that conntrack does not associate with a connection.
        ...podRanges.map(
          ({ family, cidr }) =>
            `ct state invalid,untracked ${words[family].ip} ${direction === 'ingress' ? 'daddr' : 'saddr'} ${cidr} drop`,
        ),
      ],
    });
  }
  return { chains, collections };
}
