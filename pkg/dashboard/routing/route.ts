import { isHeadless, isReadyEndpoint } from '../../api/service-backends.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { Node, Service } from '../../generated/types/core-v1.ts';
import type { World } from '../../recording/history/cluster-state.ts';
import type { Text } from '../model/language.ts';
import { backendsOf, balancingChain, type Backend } from './backends.ts';
import type { Door } from './entry-points.ts';
import { kernelRules, ruleText, slicesOf, targetOf, type KernelRules, type Rule } from './kernel-rules.ts';
import * as say from './messages.ts';
import { recordsOf, recordsText, type Zone } from './dns-records.ts';

/** One of the places that a request passes: plain words, and below them the very record or rule. */
export interface Stop {
  readonly text: Text;
  readonly raw: string;
}

/** The way of a request up to the choice of a pod. */
export interface RequestWay {
  /** What somebody types to send one. */
  readonly command: string;
  readonly name: Stop;
  readonly address: Stop;
  readonly dice: Stop;
  /** In the order in which the rules are tried. Empty: the request goes nowhere, and `dice` says why. */
  readonly backends: readonly Backend[];
  /** How long a client goes to the same pod again; 0: every request is for itself. */
  readonly affinitySeconds: number;
}

export interface Question {
  readonly service: Service & ApiObject;
  readonly door: Door;
  /** The place of the port in the Service. */
  readonly port: number;
  /** The machine where the request is sent from, or that it comes to from outside. */
  readonly machine: Node;
  readonly zone: Zone;
}

const namesOf = ({ metadata }: Service) => ({ namespace: metadata.namespace ?? '', name: metadata.name ?? '' });

/** `NODE` for one whose address this user may not see. */
const addressOf = ({ status }: Node): string =>
  status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? 'NODE';

function commandFor({ service, door, port, machine }: Question, number: number): string {
  const { namespace, name } = namesOf(service);
  const inside = namespace === 'default' ? name : `${name}.${namespace}`;
  const host = door.kind === 'name' ? inside : door.kind === 'outside' ? door.address : addressOf(machine);
  const { protocol = 'TCP', name: portName = '' } = service.spec.ports?.[port] ?? {};
  // A headless Service may have no ports at all.
  if (number === 0) return `nslookup ${host}`;
  const quoted = host.includes(':') ? `[${host}]` : host;
  if (protocol === 'UDP') return `nc -u ${host} ${number}`;
  return `curl ${number === 443 || portName === 'https' ? 'https' : 'http'}://${quoted}:${number}`;
}

/** Where a request to a Service goes at one moment, and why. */
export function requestWay(world: World, question: Question): RequestWay {
  const { service, zone } = question;
  if (service.spec.type === 'ExternalName') return toOtherName(world, question);
  const records = recordsText(recordsOf(world, namesOf(service), zone));
  if (isHeadless(service.spec)) return toPodsThemselves(world, question, records);
  const rules = kernelRules(world, service, question.port, question.machine);
  if (rules === undefined) {
    const address = service.spec.clusterIP ?? '';
    return {
      command: commandFor(question, service.spec.ports?.[question.port]?.port ?? 0),
      name: { text: say.knownName(namesOf(service).name), raw: records },
      address: { text: say.otherProxy(address), raw: '' },
      dice: { text: say.notTold, raw: '' },
      backends: [],
      affinitySeconds: 0,
    };
  }
  return throughRules(world, question, records, rules);
}

function toOtherName(world: World, question: Question): RequestWay {
  const { service, zone } = question;
  const target = service.spec.externalName ?? '';
  return {
    command: commandFor(question, service.spec.ports?.[question.port]?.port ?? 80),
    name: {
      text: say.otherName(namesOf(service).name, target),
      raw: recordsText(recordsOf(world, namesOf(service), zone)),
    },
    address: { text: say.addressElsewhere, raw: '' },
    dice: { text: say.nothingToChoose, raw: '' },
    backends: [],
    affinitySeconds: 0,
  };
}

function toPodsThemselves(world: World, question: Question, records: string): RequestWay {
  const { service } = question;
  const wanted = service.spec.ports?.[question.port];
  const backends = slicesOf(world, service).flatMap(({ ports, endpoints }): Backend[] => {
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
    command: commandFor(question, backends[0]?.port ?? wanted?.port ?? 0),
    name: { text: none ? say.nameNotFound : say.namesOfPods(namesOf(service).name), raw: records },
    address: { text: none ? say.nothingSent : say.noRules, raw: '' },
    dice: { text: none ? say.nobodyReady : say.firstAddress, raw: '' },
    backends,
    affinitySeconds: 0,
  };
}

/** How a rule tells the requests that come through a door. */
function matchOf(door: Door, { port }: KernelRules): string {
  if (door.kind === 'node-port') return `--dport ${door.port} `;
  return `-d ${door.kind === 'name' ? port.clusterIp : door.address} --dport ${port.port} `;
}

function throughRules(world: World, question: Question, records: string, rules: KernelRules): RequestWay {
  const { service, door, machine } = question;
  const { port } = rules;
  const match = matchOf(door, rules);
  const find = (table: 'nat' | 'filter', chain: string): Rule | undefined =>
    rules.of(table, chain).find(({ text }) => text.includes(match));
  const refusal = find('filter', door.kind === 'name' ? 'KUBE-SERVICES' : 'KUBE-EXTERNAL-SERVICES');
  const entry = refusal ? undefined : find('nat', door.kind === 'node-port' ? 'KUBE-NODEPORTS' : 'KUBE-SERVICES');
  const backends = entry === undefined ? [] : backendsOf(rules, balancingChain(rules, entry));
  const name = machine.metadata.name ?? '';
  return {
    command: commandFor(question, door.kind === 'node-port' ? door.port : port.port),
    name:
      door.kind === 'name'
        ? { text: say.knownName(namesOf(service).name), raw: records }
        : { text: say.outsideName(door), raw: door.kind === 'node-port' ? `${name}\n  ${addressOf(machine)}` : '' },
    address: { text: say.caught(door, port), raw: entry === undefined ? '' : ruleText(entry) },
    dice: refusal
      ? { text: targetOf(refusal) === 'REJECT' ? say.refused : say.dropped(name), raw: ruleText(refusal) }
      : { text: say.chosen(backends.length, readyCount(world, service, port.clusterIp), port, door, name), raw: '' },
    backends,
    affinitySeconds: port.affinitySeconds,
  };
}

function readyCount(world: World, service: Service, clusterIp: string): number {
  const family = clusterIp.includes(':') ? 'IPv6' : 'IPv4';
  const ready = slicesOf(world, service)
    .filter(({ addressType }) => addressType === family)
    .flatMap(({ endpoints }) => (endpoints ?? []).filter(({ conditions }) => isReadyEndpoint(conditions)));
  return new Set(ready.map(({ addresses }) => addresses[0])).size;
}
