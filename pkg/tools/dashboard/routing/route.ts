import { isHeadless, isReadyEndpoint } from '../../../api/service-backends.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Node, Service } from '../../../generated/types/core-v1.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import type { Text } from '../../diagnosis/model/language.ts';
import { backendsOf, balancingChain, type Backend } from './backends.ts';
import type { EntryPoint } from './entry-points.ts';
import { kernelRules, ruleText, slicesOf, targetOf, type KernelRules, type Rule } from './kernel-rules.ts';
import * as messages from './messages.ts';
import { recordsOf, recordsText, type Zone } from './dns-records.ts';

/** One stage of a request: an explanation, and the DNS record or iptables rule behind it. */
export interface Hop {
  readonly text: Text;
  readonly raw: string;
}

/** The path of a request up to the selection of an endpoint. */
export interface Route {
  /** A command that sends such a request. */
  readonly command: string;
  readonly name: Hop;
  readonly address: Hop;
  readonly balancing: Hop;
  /** In rule order. If empty, the request reaches no endpoint and `balancing` explains why. */
  readonly backends: readonly Backend[];
  /** The session affinity timeout, or 0 without affinity. */
  readonly affinitySeconds: number;
}

export interface RouteQuery {
  readonly service: Service & ApiObject;
  readonly entryPoint: EntryPoint;
  /** The index into the Service's ports. */
  readonly port: number;
  /** The node on which the request starts, or at which it arrives from outside. */
  readonly node: Node;
  readonly zone: Zone;
}

const namesOf = ({ metadata }: Service) => ({ namespace: metadata.namespace ?? '', name: metadata.name ?? '' });

/** Returns the node's internal IP, or the placeholder `NODE` if the user cannot read it. */
const addressOf = ({ status }: Node): string =>
  status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? 'NODE';

function commandFor({ service, entryPoint, port, node }: RouteQuery, number: number): string {
  const { namespace, name } = namesOf(service);
  const inside = namespace === 'default' ? name : `${name}.${namespace}`;
  const host =
    entryPoint.kind === 'name' ? inside : entryPoint.kind === 'outside' ? entryPoint.address : addressOf(node);
  const { protocol = 'TCP', name: portName = '' } = service.spec.ports?.[port] ?? {};
  // A headless Service may have no ports at all.
  if (number === 0) return `nslookup ${host}`;
  const quoted = host.includes(':') ? `[${host}]` : host;
  if (protocol === 'UDP') return `nc -u ${host} ${number}`;
  return `curl ${number === 443 || portName === 'https' ? 'https' : 'http'}://${quoted}:${number}`;
}

/** Computes where a request to a Service goes in the given cluster state. */
export function routeRequest(cluster: ClusterState, query: RouteQuery): Route {
  const { service, zone } = query;
  if (service.spec.type === 'ExternalName') return routeExternalName(cluster, query);
  const records = recordsText(recordsOf(cluster, namesOf(service), zone));
  if (isHeadless(service.spec)) return routeHeadless(cluster, query, records);
  const rules = kernelRules(cluster, service, query.port, query.node);
  if (rules === undefined) {
    const address = service.spec.clusterIP ?? '';
    return {
      command: commandFor(query, service.spec.ports?.[query.port]?.port ?? 0),
      name: { text: messages.resolvesToClusterIp(namesOf(service).name), raw: records },
      address: { text: messages.otherProxy(address), raw: '' },
      balancing: { text: messages.unknownProxyRules, raw: '' },
      backends: [],
      affinitySeconds: 0,
    };
  }
  return routeThroughProxy(cluster, query, records, rules);
}

function routeExternalName(cluster: ClusterState, query: RouteQuery): Route {
  const { service, zone } = query;
  const target = service.spec.externalName ?? '';
  return {
    command: commandFor(query, service.spec.ports?.[query.port]?.port ?? 80),
    name: {
      text: messages.externalName(namesOf(service).name, target),
      raw: recordsText(recordsOf(cluster, namesOf(service), zone)),
    },
    address: { text: messages.externalAddress, raw: '' },
    balancing: { text: messages.noBalancing, raw: '' },
    backends: [],
    affinitySeconds: 0,
  };
}

function routeHeadless(cluster: ClusterState, query: RouteQuery, records: string): Route {
  const { service } = query;
  const wanted = service.spec.ports?.[query.port];
  const backends = slicesOf(cluster, service).flatMap(({ ports, endpoints }): Backend[] => {
    const port = ports?.find(({ name }) => (name ?? '') === (wanted?.name ?? ''))?.port ?? wanted?.port ?? 0;
    return (endpoints ?? [])
      .filter(({ conditions }) => isReadyEndpoint(conditions))
      .map(({ addresses }, i, all) => ({
        address: addresses[0] ?? '',
        port,
        probability: i === all.length - 1 ? undefined : 1 / (all.length - i),
      }));
  });
  const none = backends.length === 0;
  return {
    command: commandFor(query, backends[0]?.port ?? wanted?.port ?? 0),
    name: { text: none ? messages.nameNotFound : messages.headless(namesOf(service).name), raw: records },
    address: { text: none ? messages.nothingSent : messages.noRules, raw: '' },
    balancing: { text: none ? messages.noEndpoints : messages.firstAddress, raw: '' },
    backends,
    affinitySeconds: 0,
  };
}

/** Returns the part of an iptables rule that matches requests through this entry point. */
function matchOf(entryPoint: EntryPoint, { port }: KernelRules): string {
  if (entryPoint.kind === 'node-port') return `--dport ${entryPoint.port} `;
  return `-d ${entryPoint.kind === 'name' ? port.clusterIp : entryPoint.address} --dport ${port.port} `;
}

function routeThroughProxy(cluster: ClusterState, query: RouteQuery, records: string, rules: KernelRules): Route {
  const { service, entryPoint, node } = query;
  const { port } = rules;
  const match = matchOf(entryPoint, rules);
  const find = (table: 'nat' | 'filter', chain: string): Rule | undefined =>
    rules.of(table, chain).find(({ text }) => text.includes(match));
  const refusal = find('filter', entryPoint.kind === 'name' ? 'KUBE-SERVICES' : 'KUBE-EXTERNAL-SERVICES');
  const entry = refusal ? undefined : find('nat', entryPoint.kind === 'node-port' ? 'KUBE-NODEPORTS' : 'KUBE-SERVICES');
  const backends = entry === undefined ? [] : backendsOf(rules, balancingChain(rules, entry));
  const name = node.metadata.name ?? '';
  return {
    command: commandFor(query, entryPoint.kind === 'node-port' ? entryPoint.port : port.port),
    name:
      entryPoint.kind === 'name'
        ? { text: messages.resolvesToClusterIp(namesOf(service).name), raw: records }
        : {
            text: messages.outsideName(entryPoint),
            raw: entryPoint.kind === 'node-port' ? `${name}\n  ${addressOf(node)}` : '',
          },
    address: { text: messages.matchedByRule(entryPoint, port), raw: entry === undefined ? '' : ruleText(entry) },
    balancing: refusal
      ? { text: targetOf(refusal) === 'REJECT' ? messages.refused : messages.dropped(name), raw: ruleText(refusal) }
      : {
          text: messages.chosen(backends.length, readyCount(cluster, service, port.clusterIp), port, entryPoint, name),
          raw: '',
        },
    backends,
    affinitySeconds: port.affinitySeconds,
  };
}

function readyCount(cluster: ClusterState, service: Service, clusterIp: string): number {
  const family = clusterIp.includes(':') ? 'IPv6' : 'IPv4';
  const ready = slicesOf(cluster, service)
    .filter(({ addressType }) => addressType === family)
    .flatMap(({ endpoints }) => (endpoints ?? []).filter(({ conditions }) => isReadyEndpoint(conditions)));
  return new Set(ready.map(({ addresses }) => addresses[0])).size;
}
