import { checkDns1123Label, checkDns1123Subdomain, type NameCheck } from '../../api/names.ts';
import { quoteAsGo } from '../../api/text.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { DnsConfig } from './sandbox-config.ts';

/** The limits of glibc's resolv.conf; the rest is dropped. */
const serversMax = 3;
const searchesMax = 32;

export interface ClusterDns {
  readonly servers: readonly string[];
  readonly domain: string;
  /** The node's resolv.conf. */
  readonly node: DnsConfig;
}

export function parseResolvConf(text: string): DnsConfig {
  let searches: readonly string[] = [];
  const servers: string[] = [];
  const options: string[] = [];
  for (const line of text.split('\n')) {
    const [word, ...rest] = line.trim().split(/\s+/);
    if (word === 'nameserver' && rest[0] !== undefined) servers.push(rest[0]);
    if (word === 'search') searches = rest.map((domain) => (domain === '.' ? domain : domain.replace(/\.$/, '')));
    if (word === 'options') options.push(...rest);
  }
  return { servers: servers.slice(0, serversMax), searches, options };
}

/** Returns the content of the pod's resolv.conf from its dnsPolicy and dnsConfig. */
export function podDns(pod: Pod, cluster: ClusterDns): DnsConfig {
  const { spec } = pod;
  const policy = spec.dnsPolicy ?? 'ClusterFirst';
  const base = policyDns(policy, spec.hostNetwork === true, pod.metadata.namespace ?? 'default', cluster);
  const extra = spec.dnsConfig;
  if (extra === undefined) return base;
  const options = new Map(base.options.map((option) => [option.split(':')[0] as string, option]));
  for (const { name = '', value } of extra.options ?? [])
    options.set(name, value === undefined || value === '' ? name : `${name}:${value}`);
  return {
    servers: unique([...base.servers, ...(extra.nameservers ?? [])]).slice(0, serversMax),
    searches: unique([...base.searches, ...(extra.searches ?? [])]).slice(0, searchesMax),
    options: [...options.values()],
  };
}

function policyDns(policy: string, hostNetwork: boolean, namespace: string, cluster: ClusterDns): DnsConfig {
  if (policy === 'None') return { servers: [], searches: [], options: [] };
  const useCluster = policy === 'ClusterFirstWithHostNet' || (policy === 'ClusterFirst' && !hostNetwork);
  if (!useCluster || cluster.servers.length === 0) return cluster.node;
  const { domain } = cluster;
  const own = domain === '' ? [] : [`${namespace}.svc.${domain}`, `svc.${domain}`, domain];
  return {
    servers: cluster.servers.slice(0, serversMax),
    searches: unique([...own, ...cluster.node.searches]).slice(0, searchesMax),
    options: ['ndots:5'],
  };
}

function unique(words: readonly string[]): readonly string[] {
  return [...new Set(words)];
}

const hostnameLengthMax = 63;

/** The Linux hostname limit. */
const fullNameLengthMax = 64;

export interface PodNames {
  readonly hostname: string;
  /** Its cluster domain if it has a subdomain, else ''. */
  readonly domain: string;
  /** The kernel hostname, which includes the domain if `setHostnameAsFQDN` is set. */
  readonly kernelName: string;
}

/** Throws KubeletError if a name is invalid or the result is too long for the kernel. */
export function podHostname(pod: Pod, clusterDomain: string): PodNames {
  const { hostname: own = '', hostnameOverride, subdomain = '', setHostnameAsFQDN } = pod.spec;
  if (hostnameOverride !== undefined) {
    // The override is the whole name.
    check('HostnameOverride', hostnameOverride, checkDns1123Subdomain, 'subdomain');
    const hostname = truncate(hostnameOverride);
    return { hostname, domain: '', kernelName: hostname };
  }
  if (own !== '') check('Hostname', own, checkDns1123Label, 'label');
  if (subdomain !== '') check('Subdomain', subdomain, checkDns1123Label, 'label');
  const hostname = truncate(own === '' ? (pod.metadata.name ?? '') : own);
  const domain = subdomain === '' ? '' : `${subdomain}.${pod.metadata.namespace ?? 'default'}.svc.${clusterDomain}`;
  if (setHostnameAsFQDN !== true || domain === '') return { hostname, domain, kernelName: hostname };
  const full = `${hostname}.${domain}`;
  if (full.length > fullNameLengthMax)
    throw new KubeletError(
      'configError',
      `failed to construct FQDN from pod hostname and cluster domain, FQDN ${full} is too long (${fullNameLengthMax} characters is the max, ${full.length} characters requested)`,
    );
  return { hostname, domain, kernelName: full };
}

function check(field: string, value: string, faultsOf: NameCheck, kind: 'label' | 'subdomain'): void {
  const faults = faultsOf(value);
  if (faults.length > 0)
    throw new KubeletError(
      'configError',
      `pod ${field} ${quoteAsGo(value)} is not a valid DNS ${kind}: ${faults.join(';')}`,
    );
}

function truncate(name: string): string {
  return name.length <= hostnameLengthMax ? name : name.slice(0, hostnameLengthMax).replace(/[-.]+$/, '');
}

/** Returns the /etc/hosts of a pod. With host network it is the node's file plus the pod's aliases. */
export function hostsFile(
  pod: Pod,
  facts: {
    readonly ips: readonly string[];
    readonly hostname: string;
    readonly domain: string;
    readonly nodeHosts: string;
  },
): string {
  const aliases = (pod.spec.hostAliases ?? []).map(({ ip, hostnames }) => `${ip}\t${(hostnames ?? []).join('\t')}`);
  const tail = aliases.length === 0 ? '' : `\n# Entries added by HostAliases.\n${aliases.join('\n')}\n`;
  if (pod.spec.hostNetwork === true)
    return `# Kubernetes-managed hosts file (host network).\n${facts.nodeHosts}${tail}`;
  const lines = [
    '# Kubernetes-managed hosts file.',
    '127.0.0.1\tlocalhost',
    '::1\tlocalhost ip6-localhost ip6-loopback',
    'fe00::0\tip6-localnet',
    'fe00::0\tip6-mcastprefix',
    'fe00::1\tip6-allnodes',
    'fe00::2\tip6-allrouters',
    ...facts.ips.map((ip) =>
      facts.domain === '' ? `${ip}\t${facts.hostname}` : `${ip}\t${facts.hostname}.${facts.domain}\t${facts.hostname}`,
    ),
  ];
  return `${lines.join('\n')}\n${tail}`;
}
