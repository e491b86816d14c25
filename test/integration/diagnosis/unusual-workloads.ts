// Healthy workloads from public charts and issues that look broken in some way. The applications are stand-ins.
import {
  configMap,
  daemonSet,
  deployment,
  type Fields,
  idle,
  mount,
  nginx,
  object,
  type PublicCase,
  service,
  shell,
} from './manifests.ts';

const chart = (path: string): string => `https://github.com/helm/charts/tree/390ee6614b/${path}`;
const prometheusChart = (name: string): string =>
  `https://github.com/prometheus-community/helm-charts/tree/cf408a290/charts/${name}`;

const named = (name: string, one: Fields): Fields => ({ ...one, metadata: { name } });
const server = (port: number, fields: Fields = {}): Fields => shell(`httpd -f -p ${port}`, fields);

const statefulSet = (container: Fields, replicas: number, labels: Fields = { app: 'app' }): Fields =>
  object('apps/v1', 'StatefulSet', 'app', {
    spec: {
      replicas,
      serviceName: 'app',
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } },
    },
  });

/** A custom resource with conditions that Argo CD's tests label as healthy or suspended, each as `TYPE STATUS REASON`. */
function customResource(group: string, kind: string, file: string, conditions: readonly string[]): PublicCase {
  const plural = kind.toLowerCase().replace(/y$/, 'ie') + 's';
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const status = {
    conditions: conditions
      .map((one) => one.split(' '))
      .map(([type, value, reason]) => ({ type, status: value, reason })),
  };
  return {
    name: `ok-${kind.toLowerCase()}`,
    source: `https://github.com/argoproj/argo-cd/blob/37ee0097cf/resource_customizations/${group}/${kind}/testdata/${file}.yaml`,
    cause: 'Some of its conditions are not True.',
    objects: [
      object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', `${plural}.${group}`, {
        spec: { group, scope: 'Namespaced', names: { plural, kind }, versions },
      }),
      object(`${group}/v1`, kind, 'app', { status }),
    ],
  };
}

export const unusualWorkloads: readonly PublicCase[] = [
  {
    name: 'ok-dummy-port',
    source: chart('incubator/kubernetes-vault'),
    cause: 'The headless Service has a port on which nothing listens.',
    objects: [deployment(server(8080, { ports: [{ containerPort: 8080 }] })), service({}, { clusterIP: 'None' })],
  },
  {
    name: 'ok-controller',
    source: 'https://github.com/kubescape/regolibrary/pull/719',
    cause: 'The pods of the Service belong to a ReplicationController.',
    objects: [
      object('v1', 'ReplicationController', 'app', {
        spec: { template: { metadata: { labels: { app: 'app' } }, spec: { containers: [nginx()] } } },
      }),
      service(),
    ],
  },
  {
    name: 'ok-no-service',
    source: 'https://github.com/k8sgpt-ai/k8sgpt/issues/647',
    cause: 'The Service of the StatefulSet does not exist, and its replicas need no names.',
    objects: [statefulSet(idle(), 2)],
  },
  {
    name: 'ok-placeholder',
    source: chart('stable/cluster-overprovisioner'),
    cause: 'A pod with a negative priority is pending, to reserve capacity.',
    objects: [
      object('scheduling.k8s.io/v1', 'PriorityClass', 'overprovisioning', { value: -1 }),
      deployment(idle({ resources: { requests: { cpu: '64' } } }), { priorityClassName: 'overprovisioning' }),
    ],
  },
  {
    name: 'ok-scheduler-metrics',
    source: prometheusChart('kube-prometheus-stack'),
    cause: 'The metrics Service selects a control plane component that does not run as a pod.',
    objects: [service({ port: 10_259 }, { clusterIP: 'None', selector: { component: 'kube-scheduler' } })],
  },
  {
    name: 'ok-leader-endpoints',
    source: chart('incubator/patroni'),
    cause: 'The Service has no selector and a named targetPort, and the leader writes its Endpoints.',
    objects: [
      service({ name: 'postgresql', port: 5432, targetPort: 'postgresql' }, { selector: undefined }),
      object('v1', 'Endpoints', 'app', {
        subsets: [{ addresses: [{ ip: '198.51.100.7' }], ports: [{ name: 'postgresql', port: 5432 }] }],
      }),
    ],
  },
  {
    name: 'ok-announce',
    source: chart('stable/redis-ha'),
    cause: 'Each replica has a Service of its own, which selects it by name.',
    objects: [
      statefulSet(server(6379, { ports: [{ name: 'redis', containerPort: 6379 }] }), 1),
      named(
        'app-announce-0',
        service(
          { port: 6379, targetPort: 'redis' },
          { publishNotReadyAddresses: true, selector: { app: 'app', 'statefulset.kubernetes.io/pod-name': 'app-0' } },
        ),
      ),
    ],
  },
  {
    name: 'ok-no-replicas',
    source: chart('stable/postgresql'),
    cause: 'The Service for read replicas selects no pods, because only the primary runs.',
    objects: [
      statefulSet(server(5432), 1, { app: 'app', role: 'master' }),
      service({ port: 5432 }, { selector: { app: 'app', role: 'master' } }),
      named('app-read', service({ port: 5432 }, { selector: { app: 'app', role: 'slave' } })),
    ],
  },
  {
    name: 'ok-sealed-standby',
    source: chart('incubator/vault'),
    cause: 'With readyIfStandby turned off, only the active replica is ready.',
    objects: [
      statefulSet(
        shell('mkdir /www; [ $HOSTNAME = app-0 ] && echo ok > /www/health; httpd -f -p 8200 -h /www', {
          readinessProbe: { httpGet: { path: '/health', port: 8200 }, periodSeconds: 20 },
        }),
        2,
      ),
      service({ port: 8200 }),
    ],
  },
  {
    name: 'ok-long-start',
    source: chart('stable/gitlab-ce'),
    cause: 'The application takes minutes to start, and its readiness probe fails until then.',
    objects: [
      deployment(
        shell('echo Configuring GitLab; sleep 3000; httpd -f -p 80', {
          ports: [{ containerPort: 80 }],
          readinessProbe: { httpGet: { path: '/help', port: 80 }, initialDelaySeconds: 30 },
        }),
      ),
      service(),
    ],
  },
  {
    name: 'ok-udp',
    source: chart('stable/openvpn'),
    cause: 'The Service and the container use UDP.',
    objects: [
      deployment(idle({ ports: [{ containerPort: 443, protocol: 'UDP' }] })),
      service({ port: 443, protocol: 'UDP' }, { type: 'NodePort' }),
    ],
  },
  {
    name: 'ok-own-config',
    source: 'https://github.com/grafana/helm-charts/tree/7a0ab9689/charts/loki-distributed',
    cause: 'nginx listens on the port of a replaced nginx.conf.',
    objects: [
      configMap({
        'nginx.conf': 'pid /tmp/nginx.pid;\nevents {}\nhttp {\n  server {\n    listen 8080;\n    return 200;\n  }\n}\n',
      }),
      deployment(nginx({ ...mount('/etc/nginx'), ports: [{ name: 'http', containerPort: 8080 }] }), {
        volumes: [{ name: 'data', configMap: { name: 'conf' } }],
      }),
      service({ targetPort: 'http' }),
    ],
  },
  {
    name: 'ok-windows',
    source: prometheusChart('prometheus-windows-exporter'),
    cause: 'The DaemonSet and its Service are for Windows nodes, and the cluster has none.',
    objects: [daemonSet(idle(), { nodeSelector: { 'kubernetes.io/os': 'windows' } }), service({ port: 9182 })],
  },
  {
    name: 'ok-setup-pod',
    source: 'https://github.com/CloudPirates-io/helm-charts/issues/1466',
    cause: 'A completed pod is never ready.',
    objects: [object('v1', 'Pod', 'setup', { spec: { restartPolicy: 'OnFailure', containers: [shell('true')] } })],
  },
  {
    name: 'ok-unused-tls-port',
    source: chart('stable/nginx-lego'),
    cause: 'The Service has port 443, on which nginx listens only once it has a certificate.',
    objects: [
      deployment(nginx({ ports: [{ containerPort: 80 }, { containerPort: 443 }] })),
      service({}, { ports: [80, 443].map((port) => ({ name: `p${port}`, port })) }),
    ],
  },
  customResource('platform.confluent.io', 'SchemaRegistry', 'healthy', [
    'platform.confluent.io/statefulset-available True MinimumReplicasAvailable',
    'platform.confluent.io/garbage-collecting False ClusterNotShrunk',
  ]),
  customResource('serving.kserve.io', 'InferenceService', 'healthy', ['Ready True', 'Stopped False']),
  customResource('k8s.keycloak.org', 'Keycloak', 'healthy', ['Ready True', 'HasErrors False', 'RollingUpdate False']),
  customResource('operator.openshift.io', 'IngressController', 'healthy', [
    'LoadBalancerManaged False EndpointPublishingStrategyExcludesManagedLoadBalancer',
    'DNSManaged False NoDNSZones',
    'Available True',
    'Progressing False',
    'Degraded False',
  ]),
  customResource('argoproj.io', 'Rollout', 'suspended_controllerPause', ['Progressing Unknown RolloutPaused']),
];
