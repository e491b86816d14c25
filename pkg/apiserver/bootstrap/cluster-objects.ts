import { trackingConfigMap } from '../../api/legacy-tokens.ts';
import type { JsonObject } from '../../base/json.ts';

export interface ClusterObjectsConfig {
  /** --advertise-address */
  readonly advertiseAddress: string;
  /** --secure-port */
  readonly port: number;
  /** False with --endpoint-reconciler-type=none. */
  readonly writesEndpoints?: boolean;
  /** --service-cluster-ip-range */
  readonly serviceRanges: readonly string[];
  /** PEM of --client-ca-file. */
  readonly clientCa?: string;
  readonly requestHeader?: {
    /** PEM of --requestheader-client-ca-file. */
    readonly ca: string;
    readonly allowedNames: readonly string[];
    readonly usernameHeaders: readonly string[];
    readonly groupHeaders: readonly string[];
    readonly uidHeaders: readonly string[];
    readonly extraHeaderPrefixes: readonly string[];
  };
  readonly hostname: string;
}

export function namespaces(): readonly JsonObject[] {
  return ['default', 'kube-system', 'kube-public', 'kube-node-lease'].map((name) => ({
    kind: 'Namespace',
    apiVersion: 'v1',
    metadata: { name, labels: { 'kubernetes.io/metadata.name': name } },
    spec: { finalizers: ['kubernetes'] },
    status: { phase: 'Active' },
  }));
}

export function priorityClasses(): readonly JsonObject[] {
  const row = (name: string, value: number, description: string): JsonObject => ({
    kind: 'PriorityClass',
    apiVersion: 'scheduling.k8s.io/v1',
    metadata: { name, generation: 1 },
    value,
    description,
    preemptionPolicy: 'PreemptLowerPriority',
  });
  return [
    row(
      'system-cluster-critical',
      2_000_000_000,
      'For pods that the cluster needs to work, and that can move to another node.',
    ),
    row('system-node-critical', 2_000_001_000, 'For pods that their node needs to work, and that must stay on it.'),
  ];
}

/** Returns the first address of a range, which the Service `kubernetes` gets: 10.96.0.0/12 gives 10.96.0.1. */
export function firstServiceAddress(range: string): string {
  const address = range.slice(0, range.indexOf('/'));
  if (address.includes(':'))
    return address.endsWith('::')
      ? `${address}1`
      : address.replace(/[0-9a-f]*$/i, (last) => (Number.parseInt(last === '' ? '0' : last, 16) + 1).toString(16));
  const parts = address.split('.').map(Number);
  const value = parts.reduce((sum, part) => sum * 256 + part, 0) + 1;
  return [24, 16, 8, 0].map((shift) => Math.floor(value / 2 ** shift) % 256).join('.');
}

function familyOf(address: string): 'IPv4' | 'IPv6' {
  return address.includes(':') ? 'IPv6' : 'IPv4';
}

export function kubernetesService({ serviceRanges, port }: ClusterObjectsConfig): JsonObject {
  const clusterIP = firstServiceAddress(serviceRanges[0] ?? '10.96.0.0/12');
  return {
    kind: 'Service',
    apiVersion: 'v1',
    metadata: { name: 'kubernetes', namespace: 'default', labels: { component: 'apiserver', provider: 'kubernetes' } },
    spec: {
      ports: [{ name: 'https', protocol: 'TCP', port: 443, targetPort: port }],
      clusterIP,
      clusterIPs: [clusterIP],
      type: 'ClusterIP',
      sessionAffinity: 'None',
      ipFamilies: [familyOf(clusterIP)],
      ipFamilyPolicy: 'SingleStack',
      internalTrafficPolicy: 'Cluster',
    },
    status: { loadBalancer: {} },
  };
}

export function apiServiceAddress(config: ClusterObjectsConfig): JsonObject {
  const address = firstServiceAddress(config.serviceRanges[0] ?? '10.96.0.0/12');
  return {
    kind: 'IPAddress',
    apiVersion: 'networking.k8s.io/v1',
    metadata: {
      name: address,
      labels: {
        'ipaddress.kubernetes.io/ip-family': familyOf(address),
        'ipaddress.kubernetes.io/managed-by': 'ipallocator.k8s.io',
      },
    },
    spec: { parentRef: { resource: 'services', namespace: 'default', name: 'kubernetes' } },
  };
}

export function serviceCidr({ serviceRanges }: ClusterObjectsConfig, now: string): JsonObject {
  return {
    kind: 'ServiceCIDR',
    apiVersion: 'networking.k8s.io/v1',
    metadata: { name: 'kubernetes' },
    spec: { cidrs: serviceRanges },
    status: {
      conditions: [
        {
          type: 'Ready',
          status: 'True',
          lastTransitionTime: now,
          reason: '',
          message: 'Kubernetes default Service CIDR is ready',
        },
      ],
    },
  };
}

export function kubernetesEndpoints(addresses: readonly string[], port: number): JsonObject {
  return {
    kind: 'Endpoints',
    apiVersion: 'v1',
    metadata: {
      name: 'kubernetes',
      namespace: 'default',
      labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' },
    },
    ...(addresses.length === 0
      ? {}
      : {
          subsets: [{ addresses: addresses.map((ip) => ({ ip })), ports: [{ name: 'https', port, protocol: 'TCP' }] }],
        }),
  };
}

export function kubernetesEndpointSlice(addresses: readonly string[], port: number): JsonObject {
  return {
    kind: 'EndpointSlice',
    apiVersion: 'discovery.k8s.io/v1',
    metadata: { name: 'kubernetes', namespace: 'default', labels: { 'kubernetes.io/service-name': 'kubernetes' } },
    addressType: familyOf(addresses[0] ?? '0.0.0.0'),
    endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready: true } })),
    ports: [{ name: 'https', protocol: 'TCP', port }],
  };
}

/** Returns the ConfigMap with which extension API servers verify this server's clients and its front proxy. */
export function extensionAuthentication({ clientCa, requestHeader }: ClusterObjectsConfig): JsonObject {
  const data: Record<string, string> = {};
  if (clientCa !== undefined) data['client-ca-file'] = clientCa;
  if (requestHeader !== undefined) {
    data['requestheader-allowed-names'] = JSON.stringify(requestHeader.allowedNames);
    data['requestheader-client-ca-file'] = requestHeader.ca;
    data['requestheader-extra-headers-prefix'] = JSON.stringify(requestHeader.extraHeaderPrefixes);
    data['requestheader-group-headers'] = JSON.stringify(requestHeader.groupHeaders);
    if (requestHeader.uidHeaders.length > 0)
      data['requestheader-uid-headers'] = JSON.stringify(requestHeader.uidHeaders);
    data['requestheader-username-headers'] = JSON.stringify(requestHeader.usernameHeaders);
  }
  return {
    kind: 'ConfigMap',
    apiVersion: 'v1',
    metadata: { name: 'extension-apiserver-authentication', namespace: 'kube-system' },
    data,
  };
}

/** Returns the ConfigMap with the date since when uses of legacy tokens are tracked. */
export function legacyTokenTracking(date: string): JsonObject {
  return {
    kind: 'ConfigMap',
    apiVersion: 'v1',
    metadata: { name: trackingConfigMap, namespace: 'kube-system' },
    data: { since: date },
  };
}
