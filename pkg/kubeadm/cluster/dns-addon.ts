import type { JsonObject } from '../../base/json.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { nthAddress } from '../plan/control-plane-node.ts';
import { coreDnsImage } from '../plan/images.ts';
import { controlPlaneLabel } from '../config/constants.ts';
import { serviceAccountRbac } from './rbac-objects.ts';
import { readyProbes } from './readiness-probes.ts';

const namespace = 'kube-system';
export const dnsLabels = { 'k8s-app': 'kube-dns' };

/**
 * The Corefile that upstream's kubeadm writes. Cluster names are not cached. Other queries are forwarded to the node's
 * resolvers.
 */
export function corefile(dnsDomain: string): string {
  return `.:53 {
    errors
    health {
       lameduck 5s
    }
    ready
    kubernetes ${dnsDomain} in-addr.arpa ip6.arpa {
       pods insecure
       fallthrough in-addr.arpa ip6.arpa
       ttl 30
    }
    prometheus :9153
    forward . /etc/resolv.conf {
       max_concurrent 1000
    }
    cache 30 {
       disable success ${dnsDomain}
       disable denial ${dnsDomain}
    }
    loop
    reload
    loadbalance
}
`;
}

/** The drivers of `coxswain create` add this name of the host, with its aliases, to each node's /etc/hosts. */
const hostEntry = /^([\d.]+)[ \t]+(host\.coxswain\.internal(?:[ \t]+[\w.-]+)*)[ \t]*$/m;

/**
 * Returns a server block that resolves the host's names for pods, or nothing if `hostsFile` lacks them. It is a separate
 * block because each block can have only one `hosts` plugin, and users add theirs to the main one.
 */
export function hostNamesBlock(hostsFile: string): string {
  const [, address, aliases] = hostEntry.exec(hostsFile) ?? [];
  if (aliases === undefined) return '';
  const names = aliases.split(/\s+/);
  return `${names.map((name) => `${name}:53`).join(' ')} {
    errors
    hosts {
       ${address} ${names.join(' ')}
    }
}
`;
}

const container: JsonObject = {
  name: 'coredns',
  imagePullPolicy: 'IfNotPresent',
  resources: { limits: { memory: '170Mi' }, requests: { cpu: '100m', memory: '70Mi' } },
  args: ['-conf', '/etc/coredns/Corefile'],
  volumeMounts: [{ name: 'config-volume', mountPath: '/etc/coredns', readOnly: true }],
  ports: [
    { containerPort: 53, name: 'dns', protocol: 'UDP' },
    { containerPort: 53, name: 'dns-tcp', protocol: 'TCP' },
    { containerPort: 9153, name: 'metrics', protocol: 'TCP' },
    { containerPort: 8080, name: 'liveness-probe', protocol: 'TCP' },
    { containerPort: 8181, name: 'readiness-probe', protocol: 'TCP' },
  ],
  livenessProbe: {
    httpGet: { path: '/health', port: 'liveness-probe', scheme: 'HTTP' },
    initialDelaySeconds: 60,
    timeoutSeconds: 5,
    successThreshold: 1,
    failureThreshold: 5,
  },
  ...readyProbes({ path: '/ready', port: 'readiness-probe', scheme: 'HTTP' }),
  securityContext: {
    allowPrivilegeEscalation: false,
    capabilities: { add: ['NET_BIND_SERVICE'], drop: ['ALL'] },
    readOnlyRootFilesystem: true,
  },
};

const deployment = (image: string): JsonObject => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'coredns', namespace, labels: dnsLabels },
  spec: {
    replicas: 2,
    strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1 } },
    selector: { matchLabels: dnsLabels },
    template: {
      metadata: { labels: dnsLabels },
      spec: {
        priorityClassName: 'system-cluster-critical',
        serviceAccountName: 'coredns',
        affinity: {
          podAntiAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [
              {
                weight: 100,
                podAffinityTerm: {
                  labelSelector: { matchExpressions: [{ key: 'k8s-app', operator: 'In', values: ['kube-dns'] }] },
                  topologyKey: 'kubernetes.io/hostname',
                },
              },
            ],
          },
        },
        tolerations: [
          { key: 'CriticalAddonsOnly', operator: 'Exists' },
          { key: controlPlaneLabel, effect: 'NoSchedule' },
        ],
        nodeSelector: { 'kubernetes.io/os': 'linux' },
        containers: [{ ...container, image }],
        // The cluster DNS policy would make this pod query itself.
        dnsPolicy: 'Default',
        volumes: [
          { name: 'config-volume', configMap: { name: 'coredns', items: [{ key: 'Corefile', path: 'Corefile' }] } },
        ],
      },
    },
  },
});

/** Cluster DNS as upstream's kubeadm installs it, so that changing the image is enough to run the real CoreDNS. */
export function dnsAddonObjects(
  { networking, ...cluster }: ClusterConfiguration,
  hostsFile = '',
): readonly JsonObject[] {
  const reads = ['list', 'watch'];
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'coredns', namespace } },
    ...serviceAccountRbac('system:coredns', 'coredns', [
      { apiGroups: [''], resources: ['endpoints', 'services', 'pods', 'namespaces', 'nodes'], verbs: reads },
      { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: reads },
    ]),
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'coredns', namespace },
      data: { Corefile: corefile(networking.dnsDomain) + hostNamesBlock(hostsFile) },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: {
        name: 'kube-dns',
        namespace,
        annotations: { 'prometheus.io/port': '9153', 'prometheus.io/scrape': 'true' },
        labels: { ...dnsLabels, 'kubernetes.io/cluster-service': 'true', 'kubernetes.io/name': 'CoreDNS' },
      },
      spec: {
        clusterIP: nthAddress(networking.serviceSubnet, 10),
        selector: dnsLabels,
        ports: [
          { name: 'dns', port: 53, protocol: 'UDP', targetPort: 53 },
          { name: 'dns-tcp', port: 53, protocol: 'TCP', targetPort: 53 },
          { name: 'metrics', port: 9153, protocol: 'TCP', targetPort: 9153 },
        ],
      },
    },
    deployment(coreDnsImage({ networking, ...cluster })),
  ];
}
