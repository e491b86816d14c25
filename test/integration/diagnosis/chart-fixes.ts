// Failures that commits to public Helm charts fixed. The applications are replaced by stand-ins, which fail in the same
// way. README.md describes how the commits were selected.
import {
  claim,
  configMap,
  deployment,
  env,
  type Fields,
  idle,
  job,
  mount,
  nginx,
  object,
  policy,
  type PublicCase,
  service,
  shell,
  tool,
} from './manifests.ts';

const commit = (id: string, repository = 'helm/charts'): string => `https://github.com/${repository}/commit/${id}`;

const http = (path: string, port = 80): Fields => ({ httpGet: { path, port }, periodSeconds: 20 });
const exec = (...command: string[]): Fields => ({ exec: { command }, periodSeconds: 20, timeoutSeconds: 10 });
const init = (container: Fields, spec: Fields = {}): Fields =>
  deployment(idle(), { initContainers: [{ ...container, name: 'init' }], ...spec });
const podName = [
  { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
  { name: 'POD_NAMESPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
];
const volumes = (source: Fields): Fields => ({ volumes: [{ name: 'data', ...source }] });
const onClaim = volumes({ persistentVolumeClaim: { claimName: 'data' } });

/** Serves an nginx configuration. */
const site = (server: string, fields: Fields): readonly Fields[] => [
  configMap({ 'default.conf': `server { ${server} }` }),
  deployment(nginx({ ...mount('/etc/nginx/conf.d'), ...fields }), volumes({ configMap: { name: 'conf' } })),
];

/** A script that prints the API server's response to a list request, as client-go does. */
const list = (path: string): string =>
  `d=/run/secrets/kubernetes.io/serviceaccount; echo "E0101 reflector.go:123] Failed to list: $(curl -s --cacert $d/ca.crt -H "Authorization: Bearer $(cat $d/token)" https://kubernetes.default${path} | sed -n 's/.*"message": *"\\(.*\\)", *\\("reason.*\\)\\?$/\\1/p' | sed 's/\\\\//g')"`;

const rbac = (name: string, apiGroups: readonly string[], resource: string, namespace = name): readonly Fields[] => [
  object('v1', 'ServiceAccount', 'app'),
  object('rbac.authorization.k8s.io/v1', 'ClusterRole', name, {
    rules: [{ apiGroups, resources: [resource], verbs: ['list', 'watch'] }],
  }),
  object('rbac.authorization.k8s.io/v1', 'ClusterRoleBinding', name, {
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name },
    subjects: [{ kind: 'ServiceAccount', name: 'app', namespace }],
  }),
];
const account = { serviceAccountName: 'app' };

const postgres = (script: string, fields: Fields = {}): Fields =>
  tool(script, { securityContext: { runAsUser: 999 }, ...fields });

export const chartFixes: readonly PublicCase[] = [
  {
    name: 'label-twice',
    source: commit('c999b83609'),
    cause: 'The init container is not idempotent: kubectl label lacks --overwrite.',
    objects: [
      init(
        shell(`echo "error: 'pod' already has a value ($POD_NAME), and --overwrite is false"; exit 1`, {
          env: podName,
        }),
      ),
    ],
  },
  {
    name: 'spark-port',
    source: commit('6dc603239a'),
    cause: 'The Service spark-master makes the kubelet set SPARK_MASTER_PORT to a URL.',
    objects: [
      { ...service({ port: 7077 }), metadata: { name: 'spark-master' } },
      deployment(
        shell(
          `case $SPARK_MASTER_PORT in tcp*) echo "Exception in thread \\"main\\" java.lang.NumberFormatException: For input string: \\"$SPARK_MASTER_PORT\\""; exit 1;; esac; exit 2`,
        ),
      ),
    ],
  },
  {
    name: 'args-joined',
    source: commit('f386fa96e6'),
    cause: 'All arguments are in one element of args, where no shell splits or expands them.',
    objects: [
      init({
        image: 'tools:1',
        command: ['git'],
        args: ['-n ${POD_NAMESPACE} label pods ${POD_NAME} pod=${POD_NAME}'],
        env: podName,
      }),
    ],
  },
  {
    name: 'uninitialized',
    source: commit('5c8e924545'),
    cause: 'The pods wait for an init Job, which Helm creates only once they are ready.',
    objects: site('listen 8080; return 503;', { readinessProbe: http('/health?ready=1', 8080) }),
  },
  {
    name: 'browser-home',
    source: commit('39aca61cbc', 'grafana/helm-charts'),
    cause: 'Chromium cannot write its configuration directory on the read-only root file system.',
    objects: [
      deployment(
        shell(
          `mkdir -p \${XDG_CONFIG_HOME:-$HOME/.config} 2>/dev/null || { echo 'Error: Failed to launch the browser process!'; echo 'chrome_crashpad_handler: --database is required'; exit 1; }; sleep 86400`,
          { securityContext: { readOnlyRootFilesystem: true } },
        ),
      ),
    ],
  },
  {
    name: 'metrics-user',
    source: commit('5ef7aca369'),
    cause: 'The database user of the metrics sidecar is never created.',
    objects: [
      deployment(idle(), {
        containers: [
          postgres('initdb -A trust -D /tmp/d --no-sync >/dev/null && exec postgres -D /tmp/d'),
          tool(
            'until pg_isready -qh 127.0.0.1; do sleep 5; done; psql -h 127.0.0.1 -U "$METRICS_USER" postgres -c "select 1" && sleep 86400',
            {
              name: 'metrics',
              ...env({ METRICS_USER: 'metrics' }),
            },
          ),
        ],
      }),
    ],
  },
  {
    name: 'double-slash',
    source: commit('62c4a6eab1'),
    cause: 'An empty base path makes the path of the probe start with two slashes.',
    objects: site(
      'listen 80; merge_slashes off; location = /realms/master { return 200; } location / { return 404; }',
      {
        readinessProbe: http('//realms/master'),
      },
    ),
  },
  {
    name: 'collector-role',
    source: commit('8842b45d03', 'prometheus-community/helm-charts'),
    cause: 'The ClusterRole lacks volumeattachments. The pod stays ready, and only logs the error.',
    objects: [
      ...rbac('collector-role', ['storage.k8s.io'], 'storageclasses'),
      deployment(tool(`${list('/apis/storage.k8s.io/v1/volumeattachments')}; sleep 86400`), account),
    ],
  },
  {
    name: 'lost-found',
    source: commit('bf1cf2aad7', 'prometheus-community/helm-charts'),
    cause: 'The data directory is the root of a volume, which contains lost+found.',
    objects: [
      claim(),
      deployment(
        shell(
          `[ -z "$(ls /data)" ] || { echo 'level=error msg="Error opening memory series storage: could not detect storage version on disk, assuming version 0, need version 1 - please wipe storage or run a version of Prometheus compatible with storage version 0" source="main.go:182"'; exit 1; }`,
          mount('/data'),
        ),
        { initContainers: [shell('mkdir -p /data/lost+found', { name: 'mkfs', ...mount('/data') })], ...onClaim },
      ),
    ],
  },
  {
    name: 'no-lost-found',
    source: commit('c5b6b3ad49'),
    cause: 'The init container removes lost+found, which an emptyDir does not have.',
    objects: [
      init(
        { image: 'busybox', command: ['rmdir', '/var/lib/mysql/lost+found'], ...mount('/var/lib/mysql') },
        volumes({ emptyDir: {} }),
      ),
    ],
  },
  {
    name: 'strict-policy',
    source: commit('14af09b6fe', 'prometheus-community/helm-charts'),
    cause: "An admission policy rejects the Job's pods, which do not drop all capabilities.",
    objects: [
      object('admissionregistration.k8s.io/v1', 'ValidatingAdmissionPolicy', 'require-drop-all', {
        spec: {
          matchConstraints: {
            namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'strict-policy' } },
            resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
          },
          validations: [
            {
              expression: 'object.spec.containers.all(c, has(c.securityContext))',
              message: 'Containers must drop `ALL` capabilities.',
            },
          ],
        },
      }),
      object('admissionregistration.k8s.io/v1', 'ValidatingAdmissionPolicyBinding', 'require-drop-all', {
        spec: { policyName: 'require-drop-all', validationActions: ['Deny'] },
      }),
      job(shell('true')),
    ],
  },
  {
    name: 'part-of',
    source: commit('33c4adfbb6', 'argoproj/argo-helm'),
    cause: 'The application finds its ConfigMap only by a label, which is wrong.',
    objects: [
      object('v1', 'ConfigMap', 'argocd-cm', {
        metadata: { name: 'argocd-cm', labels: { 'app.kubernetes.io/part-of': 'argo-cd' } },
      }),
      deployment(shell(`echo 'level=fatal msg="configmap \\"argocd-cm\\" not found"'; exit 1`)),
    ],
  },
  {
    name: 'init-variables',
    source: commit('4196ef605e'),
    cause: 'The init container lacks the KONG_DATABASE variable of the main container, so it uses a local PostgreSQL.',
    objects: [
      deployment(idle(env({ KONG_DATABASE: 'cassandra', KONG_CASSANDRA_CONTACT_POINTS: 'cassandra' })), {
        initContainers: [
          shell(
            `until [ -n "$(env | grep ^KONG_DATA)" ]; do echo 'Error: [postgres error] could not retrieve server_version: connection refused'; echo 'waiting for db'; sleep 30; done`,
            { name: 'wait-for-db', ...env({ KONG_CASSANDRA_CONTACT_POINTS: 'cassandra' }) },
          ),
        ],
      }),
      { ...service({ port: 9042 }, { selector: { app: 'cassandra' } }), metadata: { name: 'cassandra' } },
      object('v1', 'Pod', 'cassandra', {
        metadata: { name: 'cassandra', labels: { app: 'cassandra' } },
        spec: { containers: [shell('httpd -f -p 9042')] },
      }),
    ],
  },
  {
    name: 'api-group',
    source: commit('ce1730ff1a'),
    cause: 'The ClusterRole has ingresses only in the API group extensions.',
    objects: [
      ...rbac('api-group', ['extensions'], 'ingresses'),
      deployment(
        tool(`${list('/apis/networking.k8s.io/v1/ingresses')}; sleep 86400`, {
          readinessProbe: http('/healthz', 10_254),
        }),
        account,
      ),
    ],
  },
  {
    name: 'latest-tag',
    source: commit('20b8dffaf2'),
    cause: 'The init container has no tag, and the latest image no longer has its script.',
    objects: [init({ image: 'busybox', command: ['/bin/sh', '-c', '/etc/my_init.d/01_conf_init.sh'] })],
  },
  {
    name: 'binding-namespace',
    source: commit('4626b8c268'),
    cause: 'The ClusterRoleBinding names the ServiceAccount in another namespace.',
    objects: [
      ...rbac('binding-namespace', ['apiextensions.k8s.io'], 'customresourcedefinitions', 'spark'),
      deployment(tool(`${list('/apis/apiextensions.k8s.io/v1/customresourcedefinitions')}; exit 255`), account),
    ],
  },
  {
    name: 'projected-script',
    source: commit('c02becfca0'),
    cause: "The projected volume no longer has the ConfigMap with the Job's script.",
    objects: [
      object('v1', 'Secret', 'minio', { stringData: { accesskey: 'example-id', secretkey: 'example-key' } }),
      job(
        { name: 'app', image: 'busybox', command: ['/bin/sh', '/config/initialize'], ...mount('/config') },
        { backoffLimit: 0 },
        volumes({ projected: { sources: [{ secret: { name: 'minio' } }] } }),
      ),
    ],
  },
  {
    name: 'unquoted',
    source: commit('4d45a157d8'),
    cause: 'REDIS_PASSWORD is not set, so the unquoted reference makes -a take the next flag as its value.',
    objects: [
      deployment(idle(), {
        containers: [
          tool('exec redis-server --port 26379'),
          tool('sleep 5; redis-cli -e --raw -h 127.0.0.1 -a $REDIS_PASSWORD -p 26379 ping && sleep 86400', {
            name: 'sentinel',
          }),
        ],
      }),
    ],
  },
  {
    name: 'no-account',
    source: commit('74bd046ed1'),
    cause: 'The pod does not name its ServiceAccount. It stays ready, and only logs the error.',
    objects: [
      ...rbac('no-account', ['apps'], 'deployments'),
      deployment(tool(`${list('/apis/apps/v1/deployments')}; sleep 86400`)),
    ],
  },
  {
    name: 'route-prefix',
    source: commit('df4ee0c9ad'),
    cause: 'The flag web.route-prefix moves the path that the probe requests.',
    objects: [
      deployment(
        shell('mkdir -p /www${0#*=}/-; echo ok > /www${0#*=}/-/ready; exec httpd -f -p 9091 -h /www', {
          args: ['--web.route-prefix=/pushgateway'],
          readinessProbe: http('/-/ready', 9091),
        }),
      ),
    ],
  },
  {
    name: 'default-database',
    source: commit('5f9a708802', 'CloudPirates-io/helm-charts'),
    cause: 'psql has no --dbname, so it uses the name in POSTGRES_USER as the database.',
    objects: [
      deployment(
        postgres(
          'initdb -U "$POSTGRES_USER" -A trust -D /tmp/d --no-sync >/dev/null; postgres -D /tmp/d & until pg_isready -q -U "$POSTGRES_USER"; do sleep 2; done; psql --username "$POSTGRES_USER" -c "create user shop" && wait',
          env({ POSTGRES_USER: 'admin' }),
        ),
      ),
    ],
  },
  {
    name: 'host-scheme',
    source: commit('adec3a7336'),
    cause: 'DRONE_HOST has no scheme.',
    objects: [
      deployment(
        shell(
          `case $DRONE_HOST in *://*) sleep 86400;; esac; echo 'level=fatal msg="DRONE_HOST must be <scheme>://<hostname> format"'; exit 1`,
          env({ DRONE_HOST: 'ci-drone' }),
        ),
      ),
    ],
  },
  {
    name: 'map-count',
    source: commit('8a4ad899e9'),
    cause: "The node's sysctl vm.max_map_count is too low.",
    objects: [
      deployment(
        shell(
          `echo 'ERROR: [1] bootstrap checks failed'; echo '[1]: max virtual memory areas vm.max_map_count [65530] is too low, increase to at least [262144]'; exit 78`,
        ),
      ),
    ],
  },
  {
    name: 'long-host',
    source: commit('59ed57d396'),
    cause: 'The host name in API_HOST is too long for Apache.',
    objects: [
      deployment(
        shell(
          `echo 'AH00526: Syntax error on line 5 of /etc/apache2/sites-enabled/spinnaker.conf:'; h=\${API_HOST#*//}; echo "ProxyPass worker hostname (\${h%:*}) too long"; exit 1`,
          env({ API_HOST: 'http://spin-gate.spinnaker-presubmit-pull-charts-e2e-13926-1127960125734146048:8084' }),
        ),
      ),
    ],
  },
  {
    name: 'still-loading',
    source: commit('f95b8b589b'),
    cause: 'The liveness probe fails while Redis loads its data, so it never finishes.',
    objects: [
      deployment(
        shell(`echo '* Reading RDB preamble from AOF file...'; sleep 300; touch /tmp/loaded; sleep 86400`, {
          livenessProbe: exec(
            'sh',
            '-c',
            `[ -e /tmp/loaded ] || { echo 'Server check failed with: LOADING Redis is loading the dataset in memory'; exit 1; }`,
          ),
        }),
      ),
    ],
  },
  {
    name: 'no-data-volume',
    source: commit('3950bd0d47', 'grafana/helm-charts'),
    cause: 'No volume is mounted at /var/loki, and the root file system is read-only.',
    objects: [
      deployment(
        shell('mkdir /var/loki && sleep 86400', {
          securityContext: { readOnlyRootFilesystem: true, runAsUser: 10_001 },
        }),
      ),
    ],
  },
  {
    name: 'old-flag',
    source: commit('b5dd29867c'),
    cause: 'The exporter no longer accepts the flag -extend.query-path.',
    objects: [
      configMap({ 'custom-metrics.yaml': '{}' }),
      deployment(
        shell(`echo "postgres_exporter: error: unknown short flag '$(echo $1 | cut -c1-2)', try --help"; exit 1`, {
          args: ['exporter', '-extend.query-path', '/conf/custom-metrics.yaml'],
          ...mount('/conf'),
        }),
        volumes({ configMap: { name: 'conf' } }),
      ),
    ],
  },
  {
    name: 'empty-registry',
    source: commit('7992b5d04b', 'argoproj/argo-helm'),
    cause: 'An empty registry leaves a slash at the start of the image.',
    objects: [deployment(nginx({ image: '/argoproj/workflow-controller:v3.4.4' }))],
  },
  {
    name: 'empty-glob',
    source: commit('b889623d08'),
    cause: 'The init container copies *.groovy from a ConfigMap that has no such key.',
    objects: [
      configMap({ 'config.xml': '<hudson/>' }),
      init(
        shell('cp -n /var/jenkins_config/*.groovy /tmp/', mount('/var/jenkins_config')),
        volumes({ configMap: { name: 'conf' } }),
      ),
    ],
  },
  {
    name: 'replica-policy',
    source: commit('81ccafb9a1'),
    cause: 'The NetworkPolicy admits clients to the primary, but not its replicas.',
    objects: [
      object('v1', 'Pod', 'primary', {
        metadata: { name: 'primary', labels: { role: 'master' } },
        spec: { containers: [shell('httpd -f -p 5432')] },
      }),
      { ...service({ port: 5432 }, { selector: { role: 'master' } }), metadata: { name: 'postgresql' } },
      policy({ ingress: [{ ports: [{ port: 5432 }], from: [{ podSelector: { matchLabels: { client: 'true' } } }] }] }),
      deployment(
        tool(
          'psql -h "$POSTGRESQL_MASTER_HOST" -p "$POSTGRESQL_MASTER_PORT_NUMBER" -U replication',
          env({ POSTGRESQL_MASTER_HOST: 'postgresql', POSTGRESQL_MASTER_PORT_NUMBER: '5432', PGCONNECT_TIMEOUT: '5' }),
        ),
      ),
    ],
  },
];
