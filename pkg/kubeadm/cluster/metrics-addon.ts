import type { JsonObject } from '../../base/json.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { controlPlaneImage } from '../plan/images.ts';
import { readyProbes } from './readiness-probes.ts';

const name = 'metrics-server';
const namespace = 'kube-system';
const labels = { 'k8s-app': name };
const rbac = 'rbac.authorization.k8s.io';

function binding(kind: 'ClusterRoleBinding' | 'RoleBinding', bindingName: string, role: string): JsonObject {
  return {
    apiVersion: `${rbac}/v1`,
    kind,
    metadata: { name: bindingName, labels, ...(kind === 'RoleBinding' && { namespace }) },
    roleRef: { apiGroup: rbac, kind: kind === 'RoleBinding' ? 'Role' : 'ClusterRole', name: role },
    subjects: [{ kind: 'ServiceAccount', name, namespace }],
  };
}

function clusterRole(role: string, rules: readonly JsonObject[], aggregatedTo: readonly string[] = []): JsonObject {
  const aggregation = aggregatedTo.map((other) => [`${rbac}/aggregate-to-${other}`, 'true'] as const);
  return {
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRole',
    metadata: { name: role, labels: { ...labels, ...Object.fromEntries(aggregation) } },
    rules,
  };
}

const page = (path: string): JsonObject => ({ path, port: 'https', scheme: 'HTTPS' });

/** Longer than usual, because each probe costs both sides a TLS handshake. */
const probeSeconds = 20;

const container: JsonObject = {
  name,
  imagePullPolicy: 'IfNotPresent',
  args: [
    '--secure-port=10250',
    '--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname',
    '--kubelet-use-node-status-port',
    // Under kubeadm, kubelets use self-signed serving certificates.
    '--kubelet-insecure-tls',
    '--metric-resolution=15s',
  ],
  ports: [{ name: 'https', containerPort: 10250, protocol: 'TCP' }],
  livenessProbe: { httpGet: page('/livez'), initialDelaySeconds: 30, periodSeconds: probeSeconds, failureThreshold: 3 },
  ...readyProbes(page('/readyz'), probeSeconds),
  resources: { requests: { cpu: '20m', memory: '60Mi' } },
  securityContext: {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    readOnlyRootFilesystem: true,
    runAsNonRoot: true,
    runAsUser: 1000,
    seccompProfile: { type: 'RuntimeDefault' },
  },
};

/**
 * The metrics server for `kubectl top` and autoscalers. The objects have upstream's names, so applying upstream's
 * manifest replaces them.
 */
export function metricsServerObjects(node: ControlPlaneNode): readonly JsonObject[] {
  const reads = ['get', 'list', 'watch'];
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, namespace, labels } },
    clusterRole(
      'system:aggregated-metrics-reader',
      [{ apiGroups: ['metrics.k8s.io'], resources: ['pods', 'nodes'], verbs: reads }],
      ['admin', 'edit', 'view'],
    ),
    clusterRole(`system:${name}`, [
      { apiGroups: [''], resources: ['nodes/metrics'], verbs: ['get'] },
      { apiGroups: [''], resources: ['pods', 'nodes'], verbs: reads },
    ]),
    binding('RoleBinding', `${name}-auth-reader`, 'extension-apiserver-authentication-reader'),
    binding('ClusterRoleBinding', `${name}:system:auth-delegator`, 'system:auth-delegator'),
    binding('ClusterRoleBinding', `system:${name}`, `system:${name}`),
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace, labels },
      spec: { selector: labels, ports: [{ name: 'https', port: 443, protocol: 'TCP', targetPort: 'https' }] },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name, namespace, labels },
      spec: {
        selector: { matchLabels: labels },
        strategy: { rollingUpdate: { maxUnavailable: 0 } },
        template: {
          metadata: { labels },
          spec: {
            priorityClassName: 'system-cluster-critical',
            serviceAccountName: name,
            nodeSelector: { 'kubernetes.io/os': 'linux' },
            containers: [{ ...container, image: controlPlaneImage(node.cluster), command: ['coxswain', name] }],
          },
        },
      },
    },
    {
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: 'v1beta1.metrics.k8s.io', labels },
      spec: {
        group: 'metrics.k8s.io',
        groupPriorityMinimum: 100,
        insecureSkipTLSVerify: true,
        service: { name, namespace },
        version: 'v1beta1',
        versionPriority: 100,
      },
    },
  ];
}
