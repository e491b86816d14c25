import { canonicalIp } from '../../../api/addresses.ts';
import {
  authoritativeReply,
  failedReply,
  withQuestion,
  type DnsRecord,
  type ReuseConditions,
  type InvalidationToken,
  type Query,
  type Reply,
  type Resolve,
} from '../message.ts';
import { isInZone, reversedAddress, zoneOf } from '../names.ts';
import type { ClusterNames } from './cluster-names.ts';
import { parseClusterName, type ClusterQuestion } from './cluster-question.ts';
import {
  addressOfLabel,
  addressRecords,
  endpointLabel,
  portRecords,
  type ServiceTarget,
  serviceTargets,
} from './service-records.ts';

export interface ClusterZoneOptions {
  /** PTR records refer to the first zone that is not a reverse zone. */
  readonly zones: readonly string[];
  readonly pods: 'disabled' | 'insecure' | 'verified';
  /** Endpoints without a hostname are named after their pods instead of their addresses. */
  readonly endpointPodNames: boolean;
  readonly ttl: number;
  /** Only names of these namespaces are served; empty: all. */
  readonly namespaces: readonly string[];
  /** A Service without endpoints is answered with NXDOMAIN. */
  readonly ignoreEmptyServices: boolean;
  /** Zones in which the next plugin answers names that are not found. */
  readonly fallthrough: readonly string[];
}

const specificationVersion = '1.1.0';
const versionTtl = 28_800;
const aliasesMax = 8;
const zoneTimes = { refresh: 7200, retry: 1800, expire: 86_400 } as const;
const soaTtlMax = 300;

type Lookup =
  | { readonly kind: 'records'; readonly answers: readonly DnsRecord[]; readonly additionals?: readonly DnsRecord[] }
  | { readonly kind: 'alias'; readonly target: string }
  /** The name exists but has no records of the requested type. */
  | { readonly kind: 'empty' }
  | { readonly kind: 'missing' };

const empty: Lookup = { kind: 'empty' };
const missing: Lookup = { kind: 'missing' };

/**
 * Answers names of one cluster according to the Kubernetes DNS specification 1.1. Does no I/O: the data comes from
 * `cluster`, and targets of aliases are looked up with `resolve`.
 */
export class ClusterZone {
  readonly #options: ClusterZoneOptions;
  readonly #cluster: ClusterNames;
  readonly #primary: string;
  /** The addresses of this process, used to find the Services that it is an endpoint of. */
  readonly #ownAddresses: readonly string[];
  constructor(options: ClusterZoneOptions, cluster: ClusterNames, ownAddresses: readonly string[]) {
    this.#options = options;
    this.#cluster = cluster;
    this.#ownAddresses = ownAddresses;
    this.#primary = options.zones.find((zone) => !/(^|\.)(in-addr|ip6)\.arpa$/.test(zone)) ?? '';
  }

  /** Returns undefined when the next plugin should answer. */
  answer(query: Query, resolve: Resolve): Reply | Promise<Reply> | undefined {
    const zone = zoneOf(query.name, this.#options.zones);
    if (zone === undefined) return undefined;
    const tokens: InvalidationToken[] = [];
    const found =
      query.question.type === 'AXFR' || query.question.type === 'IXFR' ? undefined : this.#find(query, zone, tokens);
    if (found === undefined) return failedReply('REFUSED');
    if (found.kind === 'missing') {
      if (this.#options.fallthrough.some((through) => isInZone(query.name, through))) return undefined;
      // The object may be in a list that has not been read yet.
      if (!this.#cluster.synced)
        return { rcode: 'SERVFAIL', authoritative: true, answers: [], authorities: [this.#soa(zone)], additionals: [] };
    }
    const freshness: ReuseConditions = { tokens, untilMs: Infinity };
    if (found.kind === 'alias') return this.#follow(query, found.target, freshness, resolve);
    if (found.kind === 'records' && found.answers.length > 0)
      return { ...authoritativeReply(found.answers, freshness), additionals: found.additionals ?? [] };
    const rcode = found.kind === 'missing' ? 'NXDOMAIN' : 'NOERROR';
    return { ...authoritativeReply([], freshness), rcode, authorities: [this.#soa(zone)] };
  }

  #find(query: Query, zone: string, tokens: InvalidationToken[]): Lookup {
    const address = reversedAddress(query.name);
    if (address !== undefined) return this.#reverse(query, address, tokens);
    const { question } = query;
    const parts = parseClusterName(query.name.slice(0, Math.max(0, query.name.length - zone.length - 1)));
    switch (parts.kind) {
      case 'apex':
        return this.#apex(query, zone, tokens);
      case 'name-server':
        return this.#records(query, this.#nameServers(zone, tokens));
      case 'non-terminal':
        return empty;
      case 'version':
        return question.type === 'TXT'
          ? {
              kind: 'records',
              answers: [{ type: 'TXT', name: question.name, ttl: versionTtl, data: specificationVersion }],
            }
          : empty;
      case 'unknown':
        return missing;
      default:
        return this.#inNamespace(query, zone, parts, tokens);
    }
  }

  #inNamespace(
    query: Query,
    zone: string,
    parts: Extract<ClusterQuestion, { readonly namespace: string }>,
    tokens: InvalidationToken[],
  ): Lookup {
    tokens.push(this.#cluster.tokenOf('namespace', parts.namespace));
    if (!this.#serves(parts.namespace)) return missing;
    if (parts.kind === 'namespace') return empty;
    return parts.kind === 'pod'
      ? this.#pod(query, parts.namespace, parts.pod, tokens)
      : this.#service(query, zone, parts, tokens);
  }

  #serves(namespace: string): boolean {
    const { namespaces } = this.#options;
    return this.#cluster.hasNamespace(namespace) && (namespaces.length === 0 || namespaces.includes(namespace));
  }

  #service(
    query: Query,
    zone: string,
    parts: Extract<ClusterQuestion, { readonly service: string }>,
    tokens: InvalidationToken[],
  ): Lookup {
    const { namespace } = parts;
    tokens.push(this.#cluster.tokenOf('service', `${namespace}/${parts.service}`));
    const service = this.#cluster.service(namespace, parts.service);
    if (service === undefined) return missing;
    if (service.kind === 'external')
      return parts.kind !== 'service' || canonicalIp(service.externalName) !== undefined
        ? missing
        : { kind: 'alias', target: service.externalName };
    const { endpointPodNames, ignoreEmptyServices } = this.#options;
    const endpoints = this.#cluster.endpoints(namespace, parts.service);
    if (service.kind === 'cluster' && ignoreEmptyServices && endpoints.length === 0) return missing;
    if (parts.kind === 'endpoint') {
      const named = endpoints.filter((row) => endpointLabel(row, endpointPodNames) === parts.endpoint);
      return this.#records(query, serviceTargets({ ...service, kind: 'headless' }, named, zone, endpointPodNames));
    }
    const targets = serviceTargets(service, endpoints, zone, endpointPodNames);
    if (parts.kind === 'service') return this.#records(query, targets);
    const ofPort = targets.flatMap((target) => {
      const ports = target.ports.filter(({ name, protocol }) => name === parts.port && protocol === parts.protocol);
      return ports.length === 0 ? [] : [{ ...target, ports }];
    });
    return this.#records(query, ofPort);
  }

  #pod({ question }: Query, namespace: string, label: string, tokens: InvalidationToken[]): Lookup {
    const address = canonicalIp(addressOfLabel(label));
    if (this.#options.pods === 'disabled' || address === undefined) return missing;
    if (this.#options.pods === 'verified') {
      tokens.push(this.#cluster.tokenOf('address', address));
      if (!this.#cluster.hasPod(namespace, address)) return missing;
    }
    return question.type === 'A' || question.type === 'AAAA'
      ? { kind: 'records', answers: addressRecords(question.name, question.type, [address], this.#options.ttl) }
      : empty;
  }

  /**
   * Returns the records of the targets. A name without targets does not exist, so that a client continues with its
   * search domains when a headless Service has no endpoints.
   */
  #records({ question }: Query, targets: readonly ServiceTarget[]): Lookup {
    if (targets.length === 0) return missing;
    const { ttl } = this.#options;
    if (question.type === 'SRV') return { kind: 'records', ...portRecords(question.name, targets, ttl) };
    return question.type === 'A' || question.type === 'AAAA'
      ? {
          kind: 'records',
          answers: addressRecords(
            question.name,
            question.type,
            targets.map((target) => target.address),
            ttl,
          ),
        }
      : empty;
  }

  #reverse({ question }: Query, text: string, tokens: InvalidationToken[]): Lookup {
    const address = canonicalIp(text) ?? text;
    tokens.push(this.#cluster.tokenOf('address', address));
    const { ttl, endpointPodNames } = this.#options;
    const services = this.#cluster
      .servicesAt(address)
      .filter((row) => this.#serves(row.namespace))
      .slice(0, 1)
      .map((row) => `${row.name}.${row.namespace}`);
    const endpoints = this.#cluster
      .endpointsAt(address)
      .filter((row) => this.#serves(row.namespace))
      .map((row) => `${endpointLabel(row, endpointPodNames)}.${row.service}.${row.namespace}`);
    const names = services.length > 0 ? services : [...new Set(endpoints)];
    if (names.length === 0) return missing;
    return question.type === 'PTR'
      ? {
          kind: 'records',
          answers: names.map((name) => ({
            type: 'PTR',
            name: question.name,
            ttl,
            data: `${name}.svc.${this.#primary}`,
          })),
        }
      : empty;
  }

  #apex({ question }: Query, zone: string, tokens: InvalidationToken[]): Lookup {
    if (question.type === 'SOA') return { kind: 'records', answers: [this.#soa(zone, question.name)] };
    if (question.type !== 'NS') return empty;
    const { ttl } = this.#options;
    const servers = this.#nameServers(zone, tokens);
    return {
      kind: 'records',
      answers: [...new Set(servers.map((server) => server.name))].map((data) => ({
        type: 'NS',
        name: question.name,
        ttl,
        data,
      })),
      additionals: servers.map(({ name, address }) => ({
        type: address.includes(':') ? 'AAAA' : 'A',
        name,
        ttl,
        data: address,
      })),
    };
  }

  /** Returns the Services that this process is an endpoint of, or its own addresses when there are none. */
  #nameServers(zone: string, tokens: InvalidationToken[]): readonly ServiceTarget[] {
    const own = this.#ownAddresses.flatMap((address) => {
      tokens.push(this.#cluster.tokenOf('address', address));
      return this.#cluster.endpointsAt(address);
    });
    const keys = new Map(own.map((row) => [`${row.namespace}/${row.service}`, row]));
    const targets = [...keys.values()].flatMap((row) => {
      tokens.push(this.#cluster.tokenOf('service', `${row.namespace}/${row.service}`));
      const service = this.#cluster.service(row.namespace, row.service);
      return service === undefined ? [] : serviceTargets(service, own, zone, this.#options.endpointPodNames);
    });
    return targets.length > 0
      ? targets
      : this.#ownAddresses.map((address) => ({ name: `ns.dns.${zone}`, address, ports: [] }));
  }

  #soa(zone: string, name = zone): DnsRecord {
    const { ttl } = this.#options;
    const data = {
      mname: `ns.dns.${zone}`,
      rname: `hostmaster.${zone}`,
      serial: this.#cluster.serial,
      ...zoneTimes,
      minimum: ttl,
    };
    return { type: 'SOA', name, ttl: Math.min(ttl, soaTtlMax), data };
  }

  /** Returns the CNAME record, followed by the records of the requested type that its target has. */
  #follow(query: Query, target: string, freshness: ReuseConditions, resolve: Resolve): Reply | Promise<Reply> {
    const { question } = query;
    const name = target.endsWith('.') ? target.slice(0, -1) : target;
    const alias: DnsRecord = { type: 'CNAME', name: question.name, ttl: this.#options.ttl, data: name };
    const reply = authoritativeReply([alias], freshness);
    const aliases = (query.aliases ?? 0) + 1;
    if (question.type === 'CNAME' || aliases > aliasesMax) return reply;
    const join = ({ answers, freshness: other }: Reply): Reply => {
      const { freshness: _, ...whole } = { ...reply, answers: [alias, ...answers] };
      return other === undefined
        ? whole
        : {
            ...whole,
            freshness: {
              tokens: [...freshness.tokens, ...other.tokens],
              untilMs: Math.min(freshness.untilMs, other.untilMs),
            },
          };
    };
    const further = resolve({ ...withQuestion(query, name, question.type), aliases });
    return further instanceof Promise ? further.then(join) : join(further);
  }
}
