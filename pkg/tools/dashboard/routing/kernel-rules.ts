import type { Node, Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { rulesIn, type RuleTable } from '../../../proxy/iptables/chains.ts';
import { renderRules } from '../../../proxy/iptables/render.ts';
import { servicePorts, type ServicePortModel } from '../../../proxy/service-model.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import { objectsOf } from '../../diagnosis/model/model.ts';

/** One line of iptables-save. */
export interface Rule {
  readonly table: RuleTable;
  readonly chain: string;
  /** Without `-A CHAIN`. */
  readonly text: string;
}

/** The rules that kube-proxy's renderer generates for one Service port on one node. */
export interface KernelRules {
  readonly port: ServicePortModel;
  readonly of: (table: RuleTable, chain: string) => readonly Rule[];
}

const zoneLabel = 'topology.kubernetes.io/zone';

/** kube-proxy's default options. None of them affects which endpoint receives a request. */
const defaultOptions = {
  podTraffic: undefined,
  masqueradeAll: false,
  masqueradeBit: 14,
  nodePortIps: { allBut: undefined },
  nodeIps: [],
} as const;

export function slicesOf(cluster: ClusterState, { metadata }: Service): readonly EndpointSlice[] {
  return objectsOf<EndpointSlice>(cluster, 'endpointslices.discovery.k8s.io')
    .map(([, slice]) => slice)
    .filter(
      (slice) =>
        slice.metadata.namespace === metadata.namespace &&
        slice.metadata.labels?.['kubernetes.io/service-name'] === metadata.name,
    );
}

/** Returns undefined if kube-proxy does not handle this Service. */
export function kernelRules(
  cluster: ClusterState,
  service: Service,
  port: number,
  node: Node,
): KernelRules | undefined {
  const slices = slicesOf(cluster, service);
  const family = service.spec.clusterIP?.includes(':') === true ? 'IPv6' : 'IPv4';
  const view = { node: node.metadata.name ?? '', zone: node.metadata.labels?.[zoneLabel] ?? '', family } as const;
  const model = servicePorts(service, slices, view)[port];
  if (model === undefined) return undefined;
  const rules = renderRules([model], defaultOptions);
  return {
    port: model,
    of: (table, chain) => rulesIn(rules[table].get(chain)).map((text) => ({ table, chain, text })),
  };
}

/** Returns the rule's target: a chain, `DNAT`, `REJECT` or `DROP`. */
export function targetOf({ text }: Rule): string {
  return / -j (\S+)/.exec(` ${text}`)?.[1] ?? '';
}

/** Formats a rule for display, without its comment and with one match per line. */
export function ruleText({ table, chain, text }: Rule): string {
  const plain = text.replace(/-m comment --comment "[^"]*" ?/, '').replace(/-m (tcp|udp|sctp) /, '');
  const lines = plain.replace(/ (?=(?:-d|--dport|-j|--to-destination) )/g, '\n  ');
  return `${table === 'filter' ? '-t filter ' : ''}-A ${chain} ${lines}`;
}
