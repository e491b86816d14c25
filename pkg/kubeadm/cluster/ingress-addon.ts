import { proxyPods } from '../../api/ingress-nginx-peer.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { ingressAddonImage } from '../plan/images.ts';
import { boundRole } from './rbac-objects.ts';
import { readyProbes } from './readiness-probes.ts';

const name = 'ingress';
const { namespace } = proxyPods;
const labels = proxyPods.selector.matchLabels;
const role = 'coxswain:ingress';
const healthPort = 10254;

const reads = ['get', 'list', 'watch'];
const optionalKinds = ['grpcroutes', 'tlsroutes', 'tcproutes', 'backendtlspolicies'];
const gatewayKinds = ['gatewayclasses', 'gateways', 'httproutes', ...optionalKinds];
/** The controller writes no status for these. */
const kindsWithoutStatus = ['referencegrants', 'udproutes', 'listenersets'];

const clusterRules: readonly JsonObject[] = [
  { apiGroups: [''], resources: ['services', 'secrets', 'configmaps', 'namespaces'], verbs: reads },
  { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: reads },
  { apiGroups: ['networking.k8s.io'], resources: ['ingresses', 'ingressclasses'], verbs: reads },
  { apiGroups: ['networking.k8s.io'], resources: ['ingresses/status'], verbs: ['patch'] },
  { apiGroups: ['networking.k8s.io'], resources: ['ingressclasses'], resourceNames: ['coxswain'], verbs: ['patch'] },
  { apiGroups: [''], resources: ['events'], verbs: ['create', 'patch'] },
  { apiGroups: ['gateway.networking.k8s.io'], resources: [...gatewayKinds, ...kindsWithoutStatus], verbs: reads },
  { apiGroups: ['gateway.networking.k8s.io'], resources: ['gatewayclasses'], verbs: ['create'] },
  {
    apiGroups: ['gateway.networking.k8s.io'],
    resources: gatewayKinds.map((kind) => `${kind}/status`),
    verbs: ['patch'],
  },
  // The controller installs the Gateway API CRDs once the cluster is running.
  {
    apiGroups: ['apiextensions.k8s.io'],
    resources: ['customresourcedefinitions'],
    verbs: ['get', 'create', 'patch'],
  },
  // It removes those that the user's release of the Gateway API lacks.
  {
    apiGroups: ['apiextensions.k8s.io'],
    resources: ['customresourcedefinitions'],
    resourceNames: [...optionalKinds, ...kindsWithoutStatus].map((kind) => `${kind}.gateway.networking.k8s.io`),
    verbs: ['delete'],
  },
];

const subject = { kind: 'ServiceAccount', name, namespace };
/** kube-controller-manager stands in for the controller under this account, which it creates, and starts the pod. */
const activator = { kind: 'ServiceAccount', name: 'ingress-activator', namespace };
const activatorRole = `${role}:activator`;
/**
 * Certificates and keys are kept in the pod's shared memory. An emptyDir would also work, but "kubectl drain" refuses
 * to delete pods that have one.
 */
const directory = '/dev/shm/ingress';

function container({ cluster }: Pick<ControlPlaneNode, 'cluster'>): JsonObject {
  return {
    name,
    image: ingressAddonImage(cluster),
    imagePullPolicy: 'IfNotPresent',
    command: ['run-haproxy', directory, 'coxswain', 'ingress-controller', `--proxy-dir=${directory}`],
    ports: [
      { name: 'http', containerPort: 8080, protocol: 'TCP' },
      { name: 'https', containerPort: 8443, protocol: 'TCP' },
    ],
    // The proxy serves this endpoint, so the pod stays ready while its controller restarts.
    ...readyProbes({ path: '/healthz', port: healthPort }),
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      readOnlyRootFilesystem: true,
    },
  };
}

/**
 * One proxy and its controller, behind the Service `ingress`. The pod has no resource requests, so on a busy node it
 * starts after the pods that do.
 */
export function ingressObjects(node: Pick<ControlPlaneNode, 'cluster'>): readonly JsonObject[] {
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, namespace } },
    ...boundRole({ name: role }, clusterRules, [subject, activator]),
    // Each Gateway gets a Service in the proxy's namespace.
    ...boundRole(
      { name: role, namespace },
      [{ apiGroups: [''], resources: ['services'], verbs: ['create', 'patch', 'delete'] }],
      [subject],
    ),
    ...boundRole(
      { name: activatorRole, namespace },
      [{ apiGroups: ['apps'], resources: ['deployments'], resourceNames: [name], verbs: ['patch'] }],
      [activator],
    ),
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'IngressClass',
      metadata: { name: 'coxswain', annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } },
      spec: { controller: 'coxswain.io/ingress-controller' },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace, labels },
      spec: {
        type: 'LoadBalancer',
        selector: labels,
        ports: [
          { name: 'http', port: 80, protocol: 'TCP', targetPort: 8080 },
          { name: 'https', port: 443, protocol: 'TCP', targetPort: 8443 },
        ],
      },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name, namespace, labels },
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            priorityClassName: 'system-cluster-critical',
            serviceAccountName: name,
            nodeSelector: { 'kubernetes.io/os': 'linux' },
            tolerations: [
              // Reschedule quickly after a node failure, because all external traffic enters through this pod.
              ...['not-ready', 'unreachable'].map((state) => ({
                key: `node.kubernetes.io/${state}`,
                operator: 'Exists',
                effect: 'NoExecute',
                tolerationSeconds: 10,
              })),
            ],
            securityContext: { runAsNonRoot: true, runAsUser: 65534, runAsGroup: 65534 },
            containers: [container(node)],
          },
        },
      },
    },
  ];
}
