import { formatLabelSelector } from '../../api/selectors/label-selector.ts';
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '../../generated/types/networking-v1.ts';
import { dateText } from './dates.ts';
import { withoutEvents } from './describer.ts';
import type { Lines } from './lines.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';

interface Direction {
  readonly word: 'ingress' | 'egress';
  readonly title: 'From' | 'To';
  readonly anyPeer: string;
}
const ingress: Direction = {
  word: 'ingress',
  title: 'From',
  anyPeer: 'From: <any> (traffic not restricted by source)',
};
const egress: Direction = {
  word: 'egress',
  title: 'To',
  anyPeer: 'To: <any> (traffic not restricted by destination)',
};

interface Rule {
  readonly ports: readonly NetworkPolicyPort[];
  readonly peers: readonly NetworkPolicyPeer[];
}

function peerLines(lines: Lines, { namespaceSelector, podSelector, ipBlock }: NetworkPolicyPeer): void {
  if (namespaceSelector) lines.add(3, `NamespaceSelector: ${formatLabelSelector(namespaceSelector)}`);
  if (podSelector) lines.add(3, `PodSelector: ${formatLabelSelector(podSelector)}`);
  if (namespaceSelector || podSelector || !ipBlock) return;
  lines.add(3, 'IPBlock:');
  lines.add(4, `CIDR: ${ipBlock.cidr}`);
  lines.add(4, `Except: ${(ipBlock.except ?? []).join(', ')}`);
}

function ruleLines(lines: Lines, { word, title, anyPeer }: Direction, rules: readonly Rule[]): void {
  if (rules.length === 0) lines.add(2, `<none> (Selected pods are isolated for ${word} connectivity)`);
  for (const [index, { ports, peers }] of rules.entries()) {
    if (index > 0) lines.add(2, '----------');
    if (ports.length === 0) lines.add(2, 'To Port: <any> (traffic allowed to all ports)');
    for (const { port, endPort, protocol = 'TCP' } of ports)
      lines.add(
        2,
        typeof endPort === 'number'
          ? `To Port Range: ${port ?? '<nil>'}-${endPort}/${protocol}`
          : `To Port: ${port ?? '<nil>'}/${protocol}`,
      );
    if (peers.length === 0) lines.add(2, anyPeer);
    for (const peer of peers) {
      lines.add(2, `${title}:`);
      peerLines(lines, peer);
    }
  }
}

/** Formats a time as `2026-12-24 01:37:30 +0000 UTC`. */
function createdText(time: string | undefined): string {
  const [, day, month, year, clock, zone] = dateText(time).split(' ');
  const monthNumber = new Date(`${month} 1 2000`).getMonth() + 1;
  return `${year}-${String(monthNumber).padStart(2, '0')}-${day} ${clock} ${zone}${zone === '+0000' ? ' UTC' : ''}`;
}

export const networkPolicy = withoutEvents<NetworkPolicy>((lines, { metadata, spec }) => {
  const types = spec?.policyTypes ?? [];
  nameLines(lines, metadata);
  lines.add(0, 'Created on:', createdText(metadata.creationTimestamp));
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'Spec:');
  const selector = formatLabelSelector(spec?.podSelector);
  const selected =
    selector === '<none>' ? '<none> (Allowing the specific traffic to all pods in this namespace)' : selector;
  lines.add(1, `PodSelector:     ${selected}`);
  if (types.includes('Ingress')) {
    lines.add(1, 'Allowing ingress traffic:');
    ruleLines(
      lines,
      ingress,
      (spec?.ingress ?? []).map(({ ports, from }) => ({ ports: ports ?? [], peers: from ?? [] })),
    );
  } else lines.add(1, 'Not affecting ingress traffic');
  if (types.includes('Egress')) {
    lines.add(1, 'Allowing egress traffic:');
    ruleLines(
      lines,
      egress,
      (spec?.egress ?? []).map(({ ports, to }) => ({ ports: ports ?? [], peers: to ?? [] })),
    );
  } else lines.add(1, 'Not affecting egress traffic');
  lines.add(1, `Policy Types: ${types.length === 0 ? '<none>' : types.join(', ')}`);
});
