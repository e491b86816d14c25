/** The names that Coxswain's server resolves, and that CoreDNS does not. */
import { isLocalHost, localHostsService } from '../../../api/local-hosts.ts';
import type { ClusterNames } from '../cluster/cluster-names.ts';
import { authoritativeReply, type DnsRecord, type InvalidationToken, type Query } from '../message.ts';
import type { Plugin } from './plugin.ts';

interface OwnName {
  readonly addresses: readonly string[];
  readonly ttl: number;
  readonly token: InvalidationToken;
}

/** Docker's resolver does this for kind. A name with a dot is left to the resolvers that know its domain. */
function findNode(cluster: ClusterNames, name: string): OwnName | undefined {
  const addresses = name.includes('.') ? [] : cluster.nodeAddresses(name);
  return addresses.length === 0 ? undefined : { addresses, ttl: 30, token: cluster.tokenOf('node', name) };
}

/** The TTL is short, because the Service can get another address after a rollback. */
function findLocalHost(cluster: ClusterNames, name: string): OwnName | undefined {
  const addresses = isLocalHost(name) ? cluster.localHostAddresses(name) : [];
  if (addresses.length === 0) return undefined;
  const token = cluster.tokenOf('service', `${localHostsService.namespace}/${localHostsService.name}`);
  return { addresses, ttl: 1, token };
}

/** Resolves the names of nodes, and the local hosts of Ingresses and Gateways. */
export function ownNamesPlugin(cluster: ClusterNames, isOverridden: (query: Query) => boolean): Plugin {
  return (next) => (query) => {
    const { name, question } = query;
    const ownName = findNode(cluster, name) ?? findLocalHost(cluster, name);
    if (ownName === undefined || isOverridden(query)) return next(query);
    const { addresses, ttl, token } = ownName;
    const records = addresses.map(
      (data): DnsRecord => ({ type: data.includes(':') ? 'AAAA' : 'A', name: question.name, ttl, data }),
    );
    const answers = records.filter(({ type }) => type === question.type);
    return { ...authoritativeReply(answers, { tokens: [token], untilMs: Infinity }), recursionAvailable: true };
  };
}
