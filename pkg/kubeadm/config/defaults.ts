import { isJsonObject, type JsonObject, type JsonValue, objectOrEmpty } from '../../base/json.ts';
import { defaultNodeTokenGroup, kubernetesVersion, kubeadmPaths } from './constants.ts';
import {
  algorithmIsGiven,
  type ApiEndpoint,
  type BootstrapToken,
  type ClusterConfiguration,
  type InitConfiguration,
  type JoinConfiguration,
  type NodeRegistration,
  type ResetConfiguration,
  type Timeouts,
  type UpgradeConfiguration,
} from './kinds.ts';

/** Defaults that come from the host. */
export interface HostDefaults {
  readonly hostname: string;
  /** Throws if the host has no address. */
  readonly address: () => string;
  readonly randomToken: () => string;
  /** The version that kubeadm reports on this host. */
  readonly kubernetesVersion?: string;
}

export const defaultCriSocket = 'unix:///run/containerd/containerd.sock';
export const defaultBindPort = 6443;
export const defaultEncryptionAlgorithm = 'RSA-2048';
/** The built-in pod network allocates from the cluster's pod CIDR, so there is always a default. */
export const defaultPodSubnet = '172.16.0.0/16';

export const defaultTimeouts: Timeouts = {
  controlPlaneComponentHealthCheck: '4m0s',
  discovery: '5m0s',
  etcdAPICall: '2m0s',
  kubeletHealthCheck: '4m0s',
  kubernetesAPICall: '1m0s',
  tlsBootstrap: '5m0s',
  upgradeManifests: '5m0s',
};

/** As in Go, null and the empty string mean unset. */
function filled<T extends object>(defaults: T, given: JsonValue | undefined): T {
  const kept = Object.entries(objectOrEmpty(given)).filter(
    ([, value]) => value !== undefined && value !== null && value !== '',
  );
  return { ...defaults, ...Object.fromEntries(kept) };
}

/**
 * Merges the user's fields of a component's configuration over kubeadm's, at every depth. As in Go, null, an empty
 * string and an empty list do not replace a default.
 */
export function overDefaults(defaults: JsonObject, given: JsonObject): JsonObject {
  const merged = Object.entries(given).map(([name, value]) => {
    const fallback = Object.hasOwn(defaults, name) ? defaults[name] : undefined;
    if (isJsonObject(fallback) && isJsonObject(value)) return [name, overDefaults(fallback, value)] as const;
    const isEmpty = value === null || value === '' || (Array.isArray(value) && value.length === 0);
    return [name, isEmpty && fallback !== undefined ? fallback : value] as const;
  });
  return { ...defaults, ...Object.fromEntries(merged) };
}

export function withScheme(socket: string): string {
  return socket.includes('://') ? socket : `unix://${socket}`;
}

function nodeRegistration(given: JsonValue | undefined, hostValues: HostDefaults): NodeRegistration {
  const node = filled<NodeRegistration>(
    { name: hostValues.hostname, criSocket: defaultCriSocket, imagePullPolicy: 'IfNotPresent', imagePullSerial: true },
    given,
  );
  return { ...node, name: node.name.toLowerCase(), criSocket: withScheme(node.criSocket) };
}

/** 0.0.0.0 means the host's default address. */
function endpoint(given: JsonValue | undefined, hostValues: HostDefaults): ApiEndpoint {
  const found = filled<Partial<ApiEndpoint>>({ bindPort: defaultBindPort }, given);
  const address = found.advertiseAddress;
  return {
    advertiseAddress: address === undefined || address === '0.0.0.0' ? hostValues.address() : address,
    bindPort: found.bindPort === undefined || found.bindPort === 0 ? defaultBindPort : found.bindPort,
  };
}

export function completeToken(given: JsonValue, hostValues: Pick<HostDefaults, 'randomToken'>): BootstrapToken {
  const token = filled<Partial<BootstrapToken>>({}, given);
  const usages = token.usages ?? [];
  const groups = token.groups ?? [];
  return {
    ...token,
    token: token.token ?? hostValues.randomToken(),
    ...(token.expires === undefined && { ttl: token.ttl ?? '24h0m0s' }),
    usages: usages.length === 0 ? ['signing', 'authentication'] : usages,
    groups: groups.length === 0 ? [defaultNodeTokenGroup] : groups,
  };
}

export function completeInit(given: JsonObject, hostValues: HostDefaults): InitConfiguration {
  const tokens = (given['bootstrapTokens'] ?? []) as readonly JsonValue[];
  return {
    ...filled<object>({}, given),
    bootstrapTokens: (tokens.length === 0 ? [{}] : tokens).map((token) => completeToken(token, hostValues)),
    nodeRegistration: nodeRegistration(given['nodeRegistration'], hostValues),
    localAPIEndpoint: endpoint(given['localAPIEndpoint'], hostValues),
    timeouts: filled(defaultTimeouts, given['timeouts']),
  };
}

export function completeCluster(given: JsonObject, bindPort = defaultBindPort): ClusterConfiguration {
  const etcd = objectOrEmpty(given['etcd']);
  const external = isJsonObject(etcd['external']) ? etcd : undefined;
  const prefersEcdsa = objectOrEmpty(given['featureGates'])['PublicKeysECDSA'] === true;
  const cluster = filled<ClusterConfiguration>(
    {
      apiServer: {},
      controllerManager: {},
      scheduler: {},
      dns: {},
      proxy: {},
      etcd: {},
      networking: { serviceSubnet: '', podSubnet: '', dnsDomain: '' },
      kubernetesVersion,
      certificatesDir: kubeadmPaths.pki,
      imageRepository: 'registry.k8s.io',
      clusterName: 'kubernetes',
      encryptionAlgorithm: prefersEcdsa ? 'ECDSA-P256' : defaultEncryptionAlgorithm,
      certificateValidityPeriod: '8760h0m0s',
      caCertificateValidityPeriod: '87600h0m0s',
    },
    given,
  );
  const common = cluster.controlPlaneEndpoint;
  return {
    ...cluster,
    ...(given['encryptionAlgorithm'] === cluster.encryptionAlgorithm && { [algorithmIsGiven]: true }),
    etcd:
      external === undefined
        ? { local: filled({ dataDir: kubeadmPaths.etcdData }, etcd['local']) }
        : (external as ClusterConfiguration['etcd']),
    networking: filled(
      { serviceSubnet: '10.96.0.0/12', podSubnet: defaultPodSubnet, dnsDomain: 'cluster.local' },
      given['networking'],
    ),
    ...(common !== undefined && { controlPlaneEndpoint: /:\d+$/.test(common) ? common : `${common}:${bindPort}` }),
  };
}

export function completeJoin(given: JsonObject, hostValues: HostDefaults): JoinConfiguration {
  const discovery = objectOrEmpty(given['discovery']) as JoinConfiguration['discovery'];
  const controlPlane = given['controlPlane'];
  return {
    ...filled({ caCertPath: `${kubeadmPaths.pki}/ca.crt` }, given),
    nodeRegistration: nodeRegistration(given['nodeRegistration'], hostValues),
    discovery:
      discovery.bootstrapToken === undefined || (discovery.tlsBootstrapToken ?? '') !== ''
        ? discovery
        : { ...discovery, tlsBootstrapToken: discovery.bootstrapToken.token },
    ...(isJsonObject(controlPlane) && {
      controlPlane: {
        ...filled<object>({}, controlPlane),
        localAPIEndpoint: endpoint(controlPlane['localAPIEndpoint'], hostValues),
      },
    }),
    timeouts: filled(defaultTimeouts, given['timeouts']),
  };
}

export function completeReset(given: JsonObject): ResetConfiguration {
  const reset = filled<ResetConfiguration>(
    { certificatesDir: kubeadmPaths.pki, criSocket: defaultCriSocket, timeouts: defaultTimeouts },
    given,
  );
  return { ...reset, criSocket: withScheme(reset.criSocket), timeouts: filled(defaultTimeouts, given['timeouts']) };
}

export function completeUpgrade(given: JsonObject): UpgradeConfiguration {
  return {
    apply: filled({ certificateRenewal: true, etcdUpgrade: true }, given['apply']),
    node: filled({ certificateRenewal: true, etcdUpgrade: true }, given['node']),
    diff: filled({ contextLines: 3 }, given['diff']),
    plan: filled<object>({}, given['plan']),
    timeouts: filled(defaultTimeouts, given['timeouts']),
  };
}
