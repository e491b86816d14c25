import { featureGateHelp } from '../../api/features/gate-help.ts';
import { installedVersion } from '../../base/installed-version.ts';
import { acceptedRows, type AcceptedFlags } from '../../base/flags/accepted-flags.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { emulatedVersionVariable } from '../../base/flags/emulated-version-flag.ts';
import { unrecordedVersion, versionRangeText } from '../../base/kubernetes-version.ts';
import { loggingRows } from '../../base/flags/logging-flags.ts';
import type { OptionRow, Options } from '../../base/options.ts';

/** Upstream's flags that override a field of the configuration file: flag, type, path of the field, description. */
const fieldFlags: readonly (readonly [name: string, type: OptionRow['type'], path: string, description: string])[] = [
  ['kubeconfig', 'string', 'clientConnection.kubeconfig', 'Kubeconfig for the API server.'],
  ['hostname-override', 'string', 'hostnameOverride', 'Name of the node. Defaults to the hostname.'],
  ['cluster-cidr', 'string', 'clusterCIDR', 'Address range of all pods; one for each family, separated by a comma.'],
  [
    'detect-local-mode',
    'string',
    'detectLocalMode',
    'How packets from local pods are recognised: ClusterCIDR, NodeCIDR, BridgeInterface or InterfaceNamePrefix.',
  ],
  [
    'pod-bridge-interface',
    'string',
    'detectLocal.bridgeInterface',
    'Bridge that pods are connected to, for the mode BridgeInterface.',
  ],
  [
    'pod-interface-name-prefix',
    'string',
    'detectLocal.interfaceNamePrefix',
    'Name prefix of pod interfaces, for the mode InterfaceNamePrefix.',
  ],
  ['proxy-mode', 'string', 'mode', 'iptables (default), nftables or ipvs.'],
  ['masquerade-all', 'bool', 'iptables.masqueradeAll', 'Masquerade all traffic to service addresses.'],
  [
    'iptables-masquerade-bit',
    'int',
    'iptables.masqueradeBit',
    'Bit of the packet mark that requests masquerading (default 14).',
  ],
  [
    'iptables-localhost-nodeports',
    'bool',
    'iptables.localhostNodePorts',
    'Make node ports available on 127.0.0.1, too (default true).',
  ],
  [
    'iptables-sync-period',
    'duration',
    'iptables.syncPeriod',
    'Interval at which missing rules are detected and restored (default 30s).',
  ],
  [
    'iptables-min-sync-period',
    'duration',
    'iptables.minSyncPeriod',
    'How long changes are collected before rules are written (default 50ms).',
  ],
  ['ipvs-scheduler', 'string', 'ipvs.scheduler', 'How IPVS selects a backend: rr (default), wrr, lc, wlc, sh, ...'],
  ['ipvs-exclude-cidrs', 'list', 'ipvs.excludeCIDRs', 'CIDRs whose IPVS virtual servers are not managed.'],
  [
    'ipvs-strict-arp',
    'bool',
    'ipvs.strictARP',
    'Enable strict ARP: reply only for addresses of the receiving interface.',
  ],
  ['ipvs-sync-period', 'duration', 'ipvs.syncPeriod', 'Like --iptables-sync-period, for IPVS mode.'],
  ['ipvs-min-sync-period', 'duration', 'ipvs.minSyncPeriod', 'Like --iptables-min-sync-period, for IPVS mode.'],
  [
    'ipvs-tcp-timeout',
    'duration',
    'ipvs.tcpTimeout',
    "How long IPVS remembers idle TCP connections; 0 keeps the kernel's value.",
  ],
  ['ipvs-tcpfin-timeout', 'duration', 'ipvs.tcpFinTimeout', 'How long IPVS remembers TCP connections after a FIN.'],
  ['ipvs-udp-timeout', 'duration', 'ipvs.udpTimeout', 'How long IPVS remembers idle UDP flows.'],
  [
    'nodeport-addresses',
    'list',
    'nodePortAddresses',
    'Address ranges on which node ports are available, or primary, localhost or all; default: all addresses of the node.',
  ],
  ['healthz-bind-address', 'string', 'healthzBindAddress', 'Address and port of /healthz (default 0.0.0.0:10256).'],
  ['metrics-bind-address', 'string', 'metricsBindAddress', 'Address and port of /metrics (default 127.0.0.1:10249).'],
  [
    'conntrack-max-per-core',
    'int',
    'conntrack.maxPerCore',
    "Maximum number of tracked connections per core; 0 keeps the kernel's limit (default 32768).",
  ],
  [
    'conntrack-min',
    'int',
    'conntrack.min',
    'Lower bound for the maximum number of tracked connections, regardless of the number of cores (default 131072).',
  ],
  [
    'conntrack-tcp-timeout-established',
    'duration',
    'conntrack.tcpEstablishedTimeout',
    'How long an idle TCP connection is tracked (default 24h).',
  ],
  [
    'conntrack-tcp-timeout-close-wait',
    'duration',
    'conntrack.tcpCloseWaitTimeout',
    'How long a TCP connection in CLOSE_WAIT is tracked (default 1h).',
  ],
  ['conntrack-tcp-be-liberal', 'bool', 'conntrack.tcpBeLiberal', 'Treat packets outside of the TCP window as valid.'],
  [
    'conntrack-udp-timeout',
    'duration',
    'conntrack.udpTimeout',
    "How long an unanswered UDP flow is tracked; 0 keeps the kernel's value.",
  ],
  [
    'conntrack-udp-timeout-stream',
    'duration',
    'conntrack.udpStreamTimeout',
    "How long an answered UDP flow is tracked; 0 keeps the kernel's value.",
  ],
  ['v', 'int', 'logging.verbosity', 'Log level; 4 or more logs every synchronisation.'],
];

const noRate = 'kube-proxy sends few requests and does not rate-limit them';
const portInAddress = 'it is deprecated; add the port to the bind address';

const acceptedFlags: AcceptedFlags = {
  harmless: [
    ['bind-address-hard-fail', 'bool', 'false', 'the process always exits when a port cannot be bound'],
    ['boot-id-file', 'string', '/proc/sys/kernel/random/boot_id', 'kube-proxy does not use the boot ID'],
    ['machine-id-file', 'string', '/etc/machine-id,/var/lib/dbus/machine-id', 'kube-proxy does not use the machine ID'],
    ['show-hidden-metrics-for-version', 'string', '', 'no metric is hidden'],
  ],
  warned: [
    ['bind-address', 'string', '0.0.0.0', 'address families are determined by the Services and the kernel'],
    ['config-sync-period', 'duration', '15m0s', 'the cache is updated by watches', { range: [1, Infinity] }],
    ['healthz-port', 'int', '10256', portInAddress],
    ['metrics-port', 'int', '10249', portInAddress],
    ['kube-api-burst', 'int', '10', noRate, { range: [0, Infinity] }],
    ['kube-api-qps', 'float', '5', noRate],
    ['kube-api-content-type', 'string', 'application/vnd.kubernetes.protobuf', 'the client always uses JSON'],
    ['oom-score-adj', 'int', '-999', 'the kubelet sets it for the pod', { range: [-1000, 1000] }],
    ['profiling', 'bool', 'false', 'profiling is not supported'],
  ],
  refused: [
    ['init-only', 'bool', 'false', 'kernel settings are applied at every start and cannot be applied separately'],
    ['write-config-to', 'string', '', 'writing the defaults to a file is not supported'],
  ],
};

export const optionRows: readonly OptionRow[] = [
  { name: 'config', type: 'string', description: 'File with a KubeProxyConfiguration; flags override it.' },
  { name: 'master', type: 'string', description: 'Address of the API server; overrides the one in the kubeconfig.' },
  { name: 'cleanup', type: 'bool', description: 'Remove the rules of all modes, and exit.' },
  ...fieldFlags.map(
    ([name, type, , description]): OptionRow => ({
      name,
      type,
      description,
      ...(name === 'v' && { short: 'v' }),
    }),
  ),
  {
    name: 'feature-gates',
    type: 'map',
    description: 'Feature gates, as NAME=true|false. A gate that kube-proxy does not check causes a warning.',
    names: () => featureGateHelp(installedVersion()),
  },
  {
    name: 'emulated-version',
    type: 'list',
    description: `Coxswain only: Kubernetes version to run as, ${versionRangeText}. Defaults to $${emulatedVersionVariable}, or else to ${unrecordedVersion}.`,
  },
  {
    name: 'iptables-backend',
    type: 'string',
    default: 'auto',
    description: 'nft, legacy, or auto, which picks the backend with more existing rules on this node.',
  },
  ...acceptedRows(acceptedFlags),
  ...loggingRows,
];

function typed(options: Options, name: string, type: OptionRow['type']): JsonValue {
  if (type === 'int') return options.int(name);
  if (type === 'bool') return options.bool(name);
  return type === 'list' ? [...options.list(name)] : options.string(name);
}

/** Returns the configuration with the given flags applied. */
export function withFlags(source: JsonObject, options: Options): JsonObject {
  const result: Record<string, JsonValue> = { ...source } as Record<string, JsonValue>;
  for (const [name, type, path] of fieldFlags) {
    if (!options.has(name)) continue;
    const [first = '', second] = path.split('.');
    const value = typed(options, name, type);
    result[first] = second === undefined ? value : { ...(result[first] as JsonObject | undefined), [second]: value };
  }
  return result;
}
