import { metricsV1ApiServices } from '../../api/metrics-v1-api-service.ts';
import type { JsonObject } from '../../base/json.ts';
import { metricsApiName, metricsApiService } from '../../client/metrics-api-service.ts';
import { apiServices } from '../../client/resources.ts';
import { versionOf } from '../config/cluster-version.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { controlPlaneImage } from '../plan/images.ts';
import { bindingObject, rbacGroup, roleObject } from './rbac-objects.ts';
import { readyProbes } from './readiness-probes.ts';

export const metricsWorkload = 'coxswain-metrics-server';
const name = metricsWorkload;
const command = 'metrics-server';
const role = 'coxswain:metrics-server';
const namespace = 'kube-system';
const labels = { 'k8s-app': name };
const subjects = [{ kind: 'ServiceAccount', name, namespace }];

function clusterRole(roleName: string, rules: readonly JsonObject[], aggregatedTo: readonly string[] = []): JsonObject {
  const aggregation = aggregatedTo.map((other) => [`${rbacGroup}/aggregate-to-${other}`, 'true'] as const);
  return roleObject({ name: roleName, labels: { ...labels, ...Object.fromEntries(aggregation) } }, rules);
}

const page = (path: string): JsonObject => ({ path, port: 'https', scheme: 'HTTPS' });

/** Longer than usual, because each probe costs both sides a TLS handshake. */
const probeSeconds = 20;

const container: JsonObject = {
  name: command,
  imagePullPolicy: 'IfNotPresent',
  args: [
    '--secure-port=10250',
    '--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname',
    '--kubelet-use-node-status-port',
    // Under kubeadm, kubelets use self-signed serving certificates.
    '--kubelet-insecure-tls',
    '--metric-resolution=15s',
    `--register-service=${namespace}/${name}`,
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
 * The metrics server for `kubectl top` and autoscalers. Only the APIService has upstream's name, so that upstream's
 * manifest or chart installs beside it and takes over the API.
 */
export function metricsServerObjects(node: Pick<ControlPlaneNode, 'cluster'>): readonly JsonObject[] {
  const reads = ['get', 'list', 'watch'];
  const version = versionOf(node.cluster);
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, namespace, labels } },
    clusterRole(
      `${role}:reader`,
      [{ apiGroups: ['metrics.k8s.io'], resources: ['pods', 'nodes'], verbs: reads }],
      ['admin', 'edit', 'view'],
    ),
    clusterRole(role, [
      { apiGroups: [''], resources: ['nodes/metrics'], verbs: ['get'] },
      { apiGroups: [''], resources: ['pods', 'nodes'], verbs: reads },
      {
        apiGroups: [apiServices.group],
        resources: [apiServices.plural],
        resourceNames: [metricsApiName],
        verbs: [...reads, 'create', 'patch'],
      },
    ]),
    bindingObject(
      { name: `${role}:auth-reader`, labels, namespace },
      'extension-apiserver-authentication-reader',
      subjects,
    ),
    bindingObject({ name: `${role}:auth-delegator`, labels }, 'system:auth-delegator', subjects),
    bindingObject({ name: role, labels }, role, subjects),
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
            containers: [{ ...container, image: controlPlaneImage(node.cluster), command: ['coxswain', command] }],
          },
        },
      },
    },
    metricsApiService(namespace, name),
    ...metricsV1ApiServices(version, { namespace, name }),
  ];
}
