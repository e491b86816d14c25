import type { ClusterNames } from '../cluster/cluster-names.ts';
import { authoritativeReply, type DnsRecord, type Query } from '../message.ts';
import type { Plugin } from './plugin.ts';

const ttl = 30;

/**
 * Resolves the names of nodes, as Docker's resolver does for kind. A name with a dot is left to the resolvers that know
 * its domain.
 */
export function nodeNamesPlugin(cluster: ClusterNames, isOverridden: (query: Query) => boolean): Plugin {
  return (next) => (query) => {
    const { name, question } = query;
    const addresses = name.includes('.') ? [] : cluster.nodeAddresses(name);
    if (addresses.length === 0 || isOverridden(query)) return next(query);
    const records = addresses.map(
      (data): DnsRecord => ({ type: data.includes(':') ? 'AAAA' : 'A', name: question.name, ttl, data }),
    );
    const answers = records.filter(({ type }) => type === question.type);
    const freshness = { tokens: [cluster.tokenOf('node', name)], untilMs: Infinity };
    return { ...authoritativeReply(answers, freshness), recursionAvailable: true };
  };
}
