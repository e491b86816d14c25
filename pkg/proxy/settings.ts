import { parseCidr } from '../api/addresses.ts';
import { proxyFields, type FieldType } from '../api/componentconfig/proxy-fields.ts';
import { readYaml } from '../api/yaml/read-yaml.ts';
import { ipFamily } from '../base/ip-address.ts';
import { isJsonObject, type JsonObject } from '../base/json.ts';
import { parseDurationMs } from '../base/duration.ts';
import { OptionError } from '../base/options.ts';

/** How this proxy distinguishes pod traffic from other traffic. */
export type DetectLocal =
  | { readonly mode: 'ClusterCIDR' | 'NodeCIDR' }
  | { readonly mode: 'BridgeInterface' | 'InterfaceNamePrefix'; readonly interface: string };

/** KubeProxyConfiguration `kubeproxy.config.k8s.io/v1alpha1` in our units. Undefined and 0 keep the kernel's value. */
export interface ProxySettings {
  readonly kubeconfig: string;
  readonly hostnameOverride: string;
  readonly healthzBindAddress: string;
  readonly metricsBindAddress: string;
  readonly mode: string;
  readonly featureGates: ReadonlyMap<string, string>;
  readonly clusterCidrs: readonly string[];
  readonly detectLocal: DetectLocal;
  readonly nodePortAddresses: readonly string[];
  readonly masqueradeAll: boolean;
  readonly masqueradeBit: number;
  readonly localhostNodePorts: boolean;
  readonly syncPeriodMs: number;
  readonly minSyncPeriodMs: number;
  readonly verbosity: number;
  readonly ipvs: {
    readonly scheduler: string;
    /** Virtual servers at these addresses are not managed by kube-proxy. */
    readonly excludeCidrs: readonly string[];
    /** The host replies to ARP requests only for addresses of the receiving interface. */
    readonly strictArp: boolean;
    readonly tcpMs: number;
    readonly tcpFinMs: number;
    readonly udpMs: number;
  };
  readonly conntrack: {
    readonly maxPerCore: number;
    readonly min: number;
    readonly tcpEstablishedMs: number;
    readonly tcpCloseWaitMs: number;
    readonly tcpBeLiberal: boolean;
    readonly udpMs: number;
    readonly udpStreamMs: number;
  };
}

/** Like upstream, ignores unknown fields with a warning. Rejects values of the wrong type. */
function check(path: string, value: unknown, type: FieldType, warnings: string[]): void {
  if (value === undefined || value === null || type === 'any') return;
  if (typeof type === 'object') {
    if (!isJsonObject(value)) throw new OptionError(`${path}: expected an object, got ${JSON.stringify(value)}`);
    for (const [name, inner] of Object.entries(value)) {
      const known = Object.hasOwn(type, name) ? type[name] : undefined;
      if (known === undefined) warnings.push(`unknown field "${path === '' ? name : `${path}.${name}`}"`);
      else check(path === '' ? name : `${path}.${name}`, inner, known, warnings);
    }
    return;
  }
  const fits =
    type === 'strings'
      ? Array.isArray(value) && value.every((item) => typeof item === 'string')
      : typeof value === (type === 'duration' ? 'string' : type);
  if (!fits)
    throw new OptionError(
      `${path}: expected ${type === 'strings' ? 'a list of strings' : type}, got ${JSON.stringify(value)}`,
    );
}

class Fields {
  readonly #source: JsonObject;
  constructor(source: JsonObject) {
    this.#source = source;
  }
  group(name: string): Fields {
    return new Fields((this.#source[name] ?? {}) as JsonObject);
  }
  text(name: string): string {
    return (this.#source[name] as string | null | undefined) ?? '';
  }
  number(name: string, fallback: number): number {
    return (this.#source[name] as number | null | undefined) ?? fallback;
  }
  flag(name: string, fallback: boolean): boolean {
    return (this.#source[name] as boolean | null | undefined) ?? fallback;
  }
  texts(name: string): readonly string[] {
    return (this.#source[name] as string[] | null | undefined) ?? [];
  }
  /** Most durations of 0 mean the default, as in upstream. */
  durationMs(name: string, fallbackMs: number): number {
    return this.givenMs(name, fallbackMs) || fallbackMs;
  }
  /** The default applies only if the field is absent, because 0 is a valid value. */
  givenMs(name: string, fallbackMs: number): number {
    const text = this.text(name);
    return text === '' ? fallbackMs : parseDurationMs(text);
  }
  /** Reads an address with an optional port. */
  listener(name: string, fallback: { readonly address: string; readonly port: number }): string {
    const text = this.text(name) || fallback.address;
    const family = ipFamily(text);
    if (family !== undefined) return `${family === 'IPv6' ? `[${text}]` : text}:${fallback.port}`;
    if (!/^([^:]*|\[[\da-f:.]+\]):\d{1,5}$/i.test(text))
      throw new OptionError(`${name}: "${text}" is not an address with a port, such as 0.0.0.0:${fallback.port}`);
    return text;
  }
}

function detectLocal(fields: Fields): DetectLocal {
  const mode = fields.text('detectLocalMode') || 'ClusterCIDR';
  if (mode === 'ClusterCIDR' || mode === 'NodeCIDR') return { mode };
  const names = { BridgeInterface: 'bridgeInterface', InterfaceNamePrefix: 'interfaceNamePrefix' } as const;
  if (mode !== 'BridgeInterface' && mode !== 'InterfaceNamePrefix')
    throw new OptionError(
      `detectLocalMode: "${mode}" must be one of ClusterCIDR, NodeCIDR, BridgeInterface, InterfaceNamePrefix`,
    );
  const name = fields.group('detectLocal').text(names[mode]);
  if (name === '') throw new OptionError(`detectLocal.${names[mode]}: required with detectLocalMode ${mode}`);
  return { mode, interface: name };
}

/** IPVS's own schedulers; the kernel's modules are named after them. */
const schedulers = ['rr', 'wrr', 'lc', 'wlc', 'lblc', 'lblcr', 'sh', 'dh', 'sed', 'nq', 'fo', 'ovf', 'mh'];

const rangeWords = new Map([
  ['all', ['0.0.0.0/0', '::/0']],
  ['localhost', ['127.0.0.0/8', '::1/128']],
]);

function checkSettings(settings: ProxySettings): void {
  if (!['', 'iptables', 'nftables', 'ipvs'].includes(settings.mode))
    throw new OptionError(`mode: "${settings.mode}" is not one of iptables, nftables, ipvs`);
  for (const range of settings.clusterCidrs)
    if (parseCidr(range) === undefined)
      throw new OptionError(`clusterCIDR: "${range}" is not an address range such as 10.244.0.0/16`);
  for (const range of settings.nodePortAddresses) {
    if (range !== 'primary' && parseCidr(range) === undefined)
      throw new OptionError(`nodePortAddresses: "${range}" is neither an address range nor primary, localhost or all`);
  }
  for (const range of settings.ipvs.excludeCidrs)
    if (parseCidr(range) === undefined)
      throw new OptionError(`ipvs.excludeCIDRs: "${range}" is not an address range such as 10.244.0.0/16`);
  if (!schedulers.includes(settings.ipvs.scheduler))
    throw new OptionError(`ipvs.scheduler: "${settings.ipvs.scheduler}" must be one of ${schedulers.join(', ')}`);
  if (settings.masqueradeBit < 0 || settings.masqueradeBit > 31)
    throw new OptionError(
      `${settings.mode === 'nftables' ? 'nftables' : 'iptables'}.masqueradeBit: ${settings.masqueradeBit} must be between 0 and 31`,
    );
}

export function parseConfiguration(content: Uint8Array | string): JsonObject {
  const source: unknown = readYaml(content);
  if (!isJsonObject(source) || source['kind'] !== 'KubeProxyConfiguration')
    throw new OptionError('the file does not contain a KubeProxyConfiguration');
  const version = source['apiVersion'];
  if (version !== 'kubeproxy.config.k8s.io/v1alpha1')
    throw new OptionError(`apiVersion: ${JSON.stringify(version)} is not kubeproxy.config.k8s.io/v1alpha1`);
  return source;
}

/** Validates the configuration and fills in the defaults. Throws OptionError that names the field. */
export function proxySettings(source: JsonObject): {
  readonly settings: ProxySettings;
  readonly warnings: readonly string[];
} {
  const warnings: string[] = [];
  check('', source, proxyFields, warnings);
  const fields = new Fields(source);
  const iptables = fields.group('iptables');
  const conntrack = fields.group('conntrack');
  const ipvs = fields.group('ipvs');
  const mode = fields.text('mode');
  // Each mode has its own section. IPVS uses the masquerade settings of the iptables section.
  const isNftables = mode === 'nftables';
  const marks = isNftables ? fields.group('nftables') : iptables;
  const periods = mode === 'ipvs' ? ipvs : marks;
  const nodePortAddresses = fields.texts('nodePortAddresses').flatMap((word) => rangeWords.get(word) ?? word);
  const hour = 3_600_000;
  const settings: ProxySettings = {
    kubeconfig: fields.group('clientConnection').text('kubeconfig'),
    hostnameOverride: fields.text('hostnameOverride'),
    healthzBindAddress: fields.listener('healthzBindAddress', { address: '0.0.0.0', port: 10_256 }),
    metricsBindAddress: fields.listener('metricsBindAddress', { address: '127.0.0.1', port: 10_249 }),
    mode,
    featureGates: new Map(Object.entries(source['featureGates'] ?? {}).map(([name, isOn]) => [name, String(isOn)])),
    clusterCidrs: fields
      .text('clusterCIDR')
      .split(',')
      .map((range) => range.trim())
      .filter((range) => range !== ''),
    detectLocal: detectLocal(fields),
    nodePortAddresses: isNftables && nodePortAddresses.length === 0 ? ['primary'] : nodePortAddresses,
    masqueradeAll: marks.flag('masqueradeAll', false),
    masqueradeBit: marks.number('masqueradeBit', 14),
    // Like upstream, IPVS does not serve loopback addresses.
    localhostNodePorts: mode !== 'ipvs' && iptables.flag('localhostNodePorts', true),
    syncPeriodMs: periods.durationMs('syncPeriod', 30_000),
    minSyncPeriodMs: periods.durationMs('minSyncPeriod', 50),
    verbosity: fields.group('logging').number('verbosity', 0),
    ipvs: {
      scheduler: ipvs.text('scheduler') || 'rr',
      excludeCidrs: ipvs.texts('excludeCIDRs'),
      strictArp: ipvs.flag('strictARP', false),
      tcpMs: ipvs.durationMs('tcpTimeout', 0),
      tcpFinMs: ipvs.durationMs('tcpFinTimeout', 0),
      udpMs: ipvs.durationMs('udpTimeout', 0),
    },
    conntrack: {
      maxPerCore: conntrack.number('maxPerCore', 32_768),
      min: conntrack.number('min', 131_072),
      tcpEstablishedMs: conntrack.givenMs('tcpEstablishedTimeout', 24 * hour),
      tcpCloseWaitMs: conntrack.givenMs('tcpCloseWaitTimeout', hour),
      tcpBeLiberal: conntrack.flag('tcpBeLiberal', false),
      udpMs: conntrack.durationMs('udpTimeout', 0),
      udpStreamMs: conntrack.durationMs('udpStreamTimeout', 0),
    },
  };
  checkSettings(settings);
  return { settings, warnings };
}

/** Returns the range of this address family. */
export function rangeOfFamily(ranges: readonly string[], family: 'IPv4' | 'IPv6'): string | undefined {
  return ranges.find((range) => ipFamily(range.replace(/\/.*/, '')) === family);
}
