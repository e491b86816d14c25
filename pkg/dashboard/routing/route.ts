import { isHeadless, isReadyEndpoint } from '../../api/service-backends.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { Node, Service } from '../../generated/types/core-v1.ts';
import type { ClusterState } from '../../recording/history/cluster-state.ts';
import type { Text } from '../model/language.ts';
import { backendsOf, balancingChain, type Backend } from './backends.ts';
import type { EntryPoint } from './entry-points.ts';
import { kernelRules, ruleText, slicesOf, targetOf, type KernelRules, type Rule } from './kernel-rules.ts';
import * as messages from './messages.ts';
import { recordsOf, recordsText, type Zone } from './dns-records.ts';

/** One of the places that a request passes: plain words, and below them the very record or rule. */
export interface Hop {
  readonly text: Text;
  readonly raw: string;
}

/** The way of a request up to the choice of a pod. */
export interface Route {
  /** What somebody types to send one. */
  readonly command: string;
  readonly name: Hop;
  readonly address: Hop;
  readonly balancing: Hop;
  /** In the order in which the rules are tried. Empty: the request goes nowhere, and `dice` says why. */
  readonly backends: readonly Backend[];
  /** How long a client goes to the same pod again; 0: every request is for itself. */
  readonly affinitySeconds: number;
}

export interface RouteQuery {
  readonly service: Service & ApiObject;
  readonly entryPoint: EntryPoint;
  /** The place of the port in the Service. */
  readonly port: number;
  /** The machine where the request is sent from, or that it comes to from outside. */
  readonly node: Node;
  readonly zone: Zone;
}

const namesOf = ({ metadata }: Service) => ({ namespace: metadata.namespace ?? '', name: metadata.name ?? '' });

/** `NODE` for one whose address this user may not see. */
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

/** Where a request to a Service goes at one moment, and why. */
export function routeRequest(cluster: ClusterState, query: RouteQuery): Route {
  const { service, zone } = query;
  if (service.spec.type === 'ExternalName') return toOtherName(cluster, query);
  const records = recordsText(recordsOf(cluster, namesOf(service), zone));
  if (isHeadless(service.spec)) return toPodsThemselves(cluster, query, records);
  const rules = kernelRules(cluster, service, query.port, query.node);
  if (rules === undefined) {
    const address = service.spec.clusterIP ?? '';
    return {
      command: commandFor(query, service.spec.ports?.[query.port]?.port ?? 0),
      name: { text: messages.knownName(namesOf(service).name), raw: records },
      address: { text: messages.otherProxy(address), raw: '' },
      balancing: { text: messages.notTold, raw: '' },
      backends: [],
      affinitySeconds: 0,
    };
  }
  return throughRules(cluster, query, records, rules);
}

function toOtherName(cluster: ClusterState, query: RouteQuery): Route {
  const { service, zone } = query;
  const target = service.spec.externalName ?? '';
  return {
    command: commandFor(query, service.spec.ports?.[query.port]?.port ?? 80),
    name: {
      text: messages.otherName(namesOf(service).name, target),
      raw: recordsText(recordsOf(cluster, namesOf(service), zone)),
    },
    address: { text: messages.addressElsewhere, raw: '' },
    balancing: { text: messages.nothingToChoose, raw: '' },
    backends: [],
    affinitySeconds: 0,
  };
}

function toPodsThemselves(cluster: ClusterState, query: RouteQuery, records: string): Route {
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
    name: { text: none ? messages.nameNotFound : messages.namesOfPods(namesOf(service).name), raw: records },
    address: { text: none ? messages.nothingSent : messages.noRules, raw: '' },
    balancing: { text: none ? messages.nobodyReady : messages.firstAddress, raw: '' },
    backends,
    affinitySeconds: 0,
  };
}

/** How a rule tells the requests that come through a door. */
function matchOf(entryPoint: EntryPoint, { port }: KernelRules): string {
  if (entryPoint.kind === 'node-port') return `--dport ${entryPoint.port} `;
  return `-d ${entryPoint.kind === 'name' ? port.clusterIp : entryPoint.address} --dport ${port.port} `;
}

function throughRules(cluster: ClusterState, query: RouteQuery, records: string, rules: KernelRules): Route {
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
        ? { text: messages.knownName(namesOf(service).name), raw: records }
        : {
            text: messages.outsideName(entryPoint),
            raw: entryPoint.kind === 'node-port' ? `${name}\n  ${addressOf(node)}` : '',
          },
    address: { text: messages.caught(entryPoint, port), raw: entry === undefined ? '' : ruleText(entry) },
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
