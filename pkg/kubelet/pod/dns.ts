import { checkDns1123Label, checkDns1123Subdomain, type NameCheck } from '../../api/names.ts';
import { quoteAsGo } from '../../api/text.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { formatPod } from '../contracts/labels.ts';
import type { DnsConfig } from './sandbox-config.ts';

/** The limits of glibc's resolv.conf; the rest is dropped. */
const serversMax = 3;
const searchesMax = 32;
const searchLengthMax = 253;
const searchLineLengthMax = 2048;

export interface ClusterDns {
  readonly servers: readonly string[];
  readonly domain: string;
  /** The node's resolv.conf, or undefined if the kubelet is configured without one. */
  readonly node: DnsConfig | undefined;
  /** The node's addresses. */
  readonly hostIps?: readonly string[];
  /** From 1.38 on, only pods on the host network get name servers such as `fe80::1%eth0`, which name an interface. */
  readonly dropsScopedServers?: boolean;
}

/** Receives the Warning events about a pod's DNS settings. */
type Warn = (reason: 'DNSConfigForming' | 'MissingClusterDNS', message: string) => void;

export function parseResolvConf(text: string): DnsConfig {
  let searches: readonly string[] = [];
  const servers: string[] = [];
  const options: string[] = [];
  for (const line of text.split('\n')) {
    const [word, ...rest] = line.trim().split(/\s+/);
    if (word === 'nameserver' && rest[0] !== undefined) servers.push(rest[0]);
    if (word === 'search')
      searches = rest.filter((domain) => domain !== '.').map((domain) => domain.replace(/\.$/, ''));
    if (word === 'options') options.push(...rest);
  }
  return { servers, searches, options: lastOfEachOption(options) };
}

function lastOfEachOption(options: readonly string[]): readonly string[] {
  return [...new Map(options.map((option) => [option.split(':')[0], option])).values()];
}

/** Returns the content of the pod's resolv.conf from its dnsPolicy and dnsConfig. */
export function podDns(pod: Pod, cluster: ClusterDns, warn: Warn = () => undefined): DnsConfig {
  const base = policyDns(pod, cluster, warn);
  const { nameservers = [], searches = [], options = [] } = pod.spec.dnsConfig ?? {};
  const own = options.map(({ name = '', value = '' }) => (value === '' ? name : `${name}:${value}`));
  return {
    servers: limitServers(unique([...base.servers, ...nameservers]), warn),
    searches: limitSearches(unique([...base.searches, ...searches]), warn),
    options: lastOfEachOption([...base.options, ...own]),
  };
}

function policyDns(
  pod: Pod,
  { servers, domain, node, hostIps = [], dropsScopedServers }: ClusterDns,
  warn: Warn,
): DnsConfig {
  const { dnsPolicy = 'ClusterFirst', hostNetwork } = pod.spec;
  if (dnsPolicy === 'None') return { servers: [], searches: [], options: [] };
  if (dnsPolicy === 'ClusterFirstWithHostNet' || (dnsPolicy === 'ClusterFirst' && hostNetwork !== true)) {
    const own = domain === '' ? [] : [`${pod.metadata.namespace ?? 'default'}.svc.${domain}`, `svc.${domain}`, domain];
    if (servers.length > 0) return { servers, searches: [...own, ...(node?.searches ?? [])], options: ['ndots:5'] };
    warn(
      'MissingClusterDNS',
      `pod: "${formatPod(pod)}". kubelet does not have ClusterDNS IP configured and cannot create Pod using "ClusterFirst" policy. Falling back to "Default" policy.`,
    );
  }
  if (node !== undefined && dropsScopedServers === true && hostNetwork !== true) {
    return { ...node, servers: node.servers.filter((server) => !server.includes('%')) };
  }
  const local = hostIps.map((ip) => (ip.includes(':') ? '::1' : '127.0.0.1'));
  // With empty settings, the runtime would copy the node's file after all.
  return node ?? { servers: local.length > 0 ? local : ['127.0.0.1'], searches: ['.'], options: [] };
}

function limitServers(all: readonly string[], warn: Warn): readonly string[] {
  const kept = all.slice(0, serversMax);
  if (kept.length < all.length)
    warn(
      'DNSConfigForming',
      `Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: ${kept.join(' ')}`,
    );
  return kept;
}

function limitSearches(all: readonly string[], warn: Warn): readonly string[] {
  const kept = all.slice(0, searchesMax).filter(({ length }) => length <= searchLengthMax);
  while (kept.join(' ').length > searchLineLengthMax) kept.pop();
  if (kept.length < all.length)
    warn(
      'DNSConfigForming',
      `Search Line limits were exceeded, some search paths have been omitted, the applied search line is: ${kept.join(' ')}`,
    );
  return kept;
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
  // A pod with the host's network has the host's name.
  if (setHostnameAsFQDN !== true || domain === '' || pod.spec.hostNetwork === true)
    return { hostname, domain, kernelName: hostname };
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
