// A second sample of failures from public Helm charts, selected like those of chart-fixes.ts.
import {
  configMap,
  deployment,
  env,
  type Fields,
  idle,
  job,
  mount,
  nginx,
  object,
  type PublicCase,
  service,
  shell,
  tool,
} from './manifests.ts';

const commit = (repository: string, id: string): string => `https://github.com/${repository}/commit/${id}`;
const pulsar = 'apache/pulsar-helm-chart';
const conf = { volumes: [{ name: 'data', configMap: { name: 'conf' } }] };
const fromConf = { envFrom: [{ configMapRef: { name: 'conf' } }] };

const backend = (name: string, port: number, spec: Fields = {}): readonly Fields[] => [
  object('v1', 'Pod', `${name}-0`, {
    metadata: { name: `${name}-0`, labels: { app: name } },
    spec: { hostname: `${name}-0`, subdomain: name, containers: [shell(`httpd -f -p ${port}`)] },
  }),
  { ...service({ port }, { selector: { app: name }, ...spec }), metadata: { name } },
];

export const moreChartFixes: readonly PublicCase[] = [
  {
    name: 'peer-names',
    source: commit(pulsar, 'a59e7a27dd'),
    cause: 'The list of ZooKeeper servers repeats the name of the chart, unlike the real Service.',
    objects: [
      ...backend('pulsar-zookeeper', 2181, { clusterIP: 'None' }),
      configMap({ zkServers: 'pulsar-pulsar-zookeeper-0.pulsar-pulsar-zookeeper' }),
      deployment(
        shell(
          'getent hosts $zkServers 2>/dev/null || { echo "java.net.UnknownHostException: $zkServers"; exit 1; }',
          fromConf,
        ),
      ),
    ],
  },
  {
    name: 'empty-roles',
    source: commit('elastic/helm-charts', 'a11730e586'),
    cause: 'The variable node.roles is defined with an empty value.',
    objects: [
      deployment(shell(`echo 'ERROR: setting [node.roles] must not be empty'; exit 64`, env({ 'node.roles': '' }))),
    ],
  },
  {
    name: 'old-config',
    source: commit('elastic/helm-charts', '552514208f'),
    cause: 'The configuration has an old file name, and no -c flag names it.',
    objects: [
      configMap({ 'kube-state-metrics-metricbeat.yml': 'a: 1' }),
      deployment(
        shell(
          `[ -e metricbeat.yml ] || { echo 'Exiting: error loading config file: stat metricbeat.yml: no such file or directory'; exit 1; }`,
          {
            volumeMounts: [
              {
                name: 'data',
                mountPath: '/usr/share/metricbeat/kube-state-metrics-metricbeat.yml',
                subPath: 'kube-state-metrics-metricbeat.yml',
              },
            ],
          },
        ),
        conf,
      ),
    ],
  },
  {
    name: 'unquoted-sql',
    source: commit('sentry-kubernetes/charts', '9f932872ce'),
    cause: 'A name with a hyphen is not quoted in a query.',
    objects: [
      ...backend('clickhouse', 9000),
      job(
        shell(
          `echo 'Code: 170. DB::Exception: Received from clickhouse:9000. DB::Exception: Bad get: has UInt64, requested String.'; exit 170`,
        ),
        { backoffLimit: 0 },
      ),
    ],
  },
  {
    name: 'standby-liveness',
    source: commit('hashicorp/vault-helm', 'ba6cfe675e'),
    cause: 'The liveness probe gets 429 from a standby, because its path lacks standbyok=true.',
    objects: [
      configMap({ 'default.conf': 'server { listen 8200; if ($arg_standbyok) { return 200; } return 429; }' }),
      deployment(
        nginx({ ...mount('/etc/nginx/conf.d'), livenessProbe: { httpGet: { path: '/v1/sys/health', port: 8200 } } }),
        conf,
      ),
    ],
  },
  {
    name: 'direct-memory',
    source: commit(pulsar, 'ef099c96d2'),
    cause: 'The memory options are in PULSAR_MEM, which the bookie does not read.',
    objects: [
      configMap({ PULSAR_MEM: '"-Xms15g -Xmx15g -XX:MaxDirectMemorySize=15g"' }),
      deployment(
        shell(
          `echo 'io.netty.util.internal.OutOfDirectMemoryError: failed to allocate 16777216 byte(s) of direct memory (used: 2147483648, max: 2147483648)'; exit 1`,
          fromConf,
        ),
      ),
    ],
  },
  {
    name: 'own-webhook',
    source: commit('hashicorp/vault-helm', 'daa2b3b236'),
    cause: "The webhook also applies to its own pods, so they can't be created.",
    objects: [
      object('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration', 'injector', {
        webhooks: [
          {
            name: 'vault.hashicorp.com',
            admissionReviewVersions: ['v1'],
            sideEffects: 'None',
            clientConfig: { service: { namespace: 'own-webhook', name: 'app' } },
            namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'own-webhook' } },
            rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
          },
        ],
      }),
      service({ port: 443, targetPort: 8080 }),
      deployment(idle()),
    ],
  },
  {
    name: 'probe-service-port',
    source: commit(pulsar, '9542c7b226'),
    cause: "The probes use the Service's port instead of the container's.",
    objects: [
      deployment(
        shell('httpd -f -p $webServicePort', {
          ...env({ webServicePort: '8080' }),
          ports: [{ name: 'http', containerPort: 8080 }],
          livenessProbe: { httpGet: { path: '/status.html', port: 80 } },
        }),
      ),
      service({ targetPort: 'http' }),
    ],
  },
  {
    name: 'quoted-options',
    source: commit(pulsar, '4efddf92c5'),
    cause: 'The value of PULSAR_MEM includes its quotation marks, so Java takes one for the main class.',
    objects: [
      configMap({ PULSAR_MEM: '" -Xms64m -Xmx128m "' }),
      deployment(shell('set -- $PULSAR_MEM; echo "Error: Could not find or load main class $1"; exit 1', fromConf)),
    ],
  },
  {
    name: 'joined-lines',
    source: commit('sentry-kubernetes/charts', 'a42d41fe50'),
    cause: 'The template joins lines of config.yml, which is then not valid YAML.',
    objects: [
      configMap({ 'config.yml': 'relay:mode: managedupstream: "http://web:9000/"\n' }),
      deployment(
        shell(
          `echo 'error: could not parse yaml config file (file /work/.relay/config.yml)'; echo '  caused by: mapping values are not allowed in this context at line 1 column 28'; exit 1`,
          mount('/work/.relay'),
        ),
        conf,
      ),
    ],
  },
  {
    name: 'forced-push',
    source: commit('helm/charts', 'ddfac840ab'),
    cause: 'The sync script runs git pull, which fails on a detached HEAD.',
    objects: [
      deployment(
        shell(
          `echo 'You are not currently on a branch.'; echo 'Please specify which branch you want to merge with.'; exit 1`,
          env({ REF: 'master' }),
        ),
      ),
    ],
  },
  {
    name: 'bucket-host',
    source: commit('helm/charts', '21b3dcbb8e'),
    cause: 'The S3 client puts the bucket before the name of the Service, which does not resolve.',
    objects: [
      ...backend('spinnaker-minio', 9000),
      deployment(
        tool(
          'curl -sS http://$BUCKET.${ENDPOINT#*//}',
          env({ BUCKET: 'spinnaker', ENDPOINT: 'http://spinnaker-minio:9000' }),
        ),
      ),
    ],
  },
  {
    name: 'needs-root',
    source: commit('helm/charts', 'f73a24c6bc'),
    cause: 'The start script changes files of root, but the pod must run as another user.',
    objects: [
      deployment(
        tool(
          'cp /etc/group ports.conf; sed -i s/a/b/ ports.conf; cp /etc/group /etc/settings.js; touch /tmp/lock; chown 0 /tmp/lock',
          {
            securityContext: { runAsUser: 1000, runAsNonRoot: true },
          },
        ),
      ),
    ],
  },
];
