// Faults that crash no container: the pod stays ready, or the fault is in the state of an object.
import type { Fields } from '../../../../test/integration/diagnosis/manifests.ts';
import {
  all,
  backend,
  claim,
  command,
  container,
  env,
  envFrom,
  event,
  exposed,
  files,
  findingsOf,
  image,
  minutesAgo,
  other,
  pending,
  podSpec,
  policy,
  port,
  ready,
  script,
  secret,
  security,
  serverWith,
  sidecar,
  waiting,
  type Part,
} from '../../../../test/integration/diagnosis/scenario.ts';
import { diagnoseCluster } from '../client/diagnose-cluster.ts';

const api = backend('api', 80, { targetPort: 8080 });
const web = exposed({});
const prefix = 'nginx.ingress.kubernetes.io/';
const ourClass = other('ingressclasses.networking.k8s.io//ours', {
  spec: { controller: 'coxswain.io/ingress-controller' },
});

function ingress(path: string, annotations: Fields = {}, spec: Fields = {}, name = 'app', service = 'app'): Part {
  const paths = [{ path, pathType: 'Prefix', backend: { service: { name: service, port: { number: 80 } } } }];
  return all(
    ourClass,
    other(`ingresses.networking.k8s.io/shop/${name}`, {
      metadata: { annotations },
      spec: { ingressClassName: 'ours', rules: [{ host: 'shop.example', http: { paths } }], ...spec },
      status: { loadBalancer: { ingress: 'ingressClassName' in spec ? [] : [{ ip: '192.0.2.8' }] } },
    }),
  );
}

const fromIngressNginx = policy({
  ingress: [{ from: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'ingress-nginx' } } }] }],
});
const nginx = (values: Fields): Fields =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [prefix + key, value]));
const storageClass = (name: string, provisioner: string): Part =>
  other(`storageclasses.storage.k8s.io//${name}`, { provisioner });
const unboundClaim = (storageClassName: string): Part =>
  all(
    storageClass('standard', 'coxswain.local/folder'),
    other('persistentvolumes//used', { spec: { claimRef: { namespace: 'data' } }, status: { phase: 'Bound' } }),
    other('persistentvolumeclaims/shop/cache', { spec: { storageClassName }, status: { phase: 'Pending' } }),
  );
const cronJob = (spec: Fields): Part =>
  other('cronjobs.batch/shop/report', {
    spec: { schedule: '0 * * * *', jobTemplate: { spec: { template: {} } }, ...spec },
  });
const budget = (name: string, app: string, spec: Fields = {}, status: Fields = {}): Part =>
  other(`poddisruptionbudgets.policy/shop/${name}`, {
    spec: { selector: { matchLabels: { app } }, ...spec },
    status: { expectedPods: 1, currentHealthy: 1, disruptionsAllowed: 1, ...status },
  });
const autoscaler = (name: string, condition: Fields, spec: Fields = {}): Part =>
  other(`horizontalpodautoscalers.autoscaling/shop/${name}`, {
    spec: { scaleTargetRef: { kind: 'Pod', name: 'app' }, maxReplicas: 3, ...spec },
    status: { conditions: [{ status: 'False', lastTransitionTime: minutesAgo(9), ...condition }] },
  });
const written = (minutes: number, field = 'f:data'): Part =>
  other('configmaps/shop/conf', {
    metadata: { managedFields: [{ time: minutesAgo(minutes), fieldsV1: { [field]: {} } }] },
  });
const neighbor = (fields: Fields, labels: Fields = { app: 'app' }): Part =>
  other('pods/shop/worker', {
    metadata: { labels },
    spec: { nodeName: 'a', containers: [{ name: 'worker', image: 'worker', ...fields }] },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  });
const denied =
  'pods is forbidden: User "system:serviceaccount:shop:default" cannot list resource "pods" in API group "" in the namespace "shop"';
const granted = all(
  other('rolebindings/shop/b', {
    roleRef: { kind: 'Role', name: 'r' },
    subjects: [{ kind: 'ServiceAccount', name: 'default' }],
  }),
  other('roles/shop/r', { rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }] }),
);
const notFound = (path: string): string =>
  `[error] 9#9: *1 open() "/usr/share/nginx/html${path}" failed (2: No such file or directory), client: 192.0.2.7, request: "GET ${path} HTTP/1.1"\n192.0.2.7 - - "GET ${path} HTTP/1.1" 404 153`;
const textsOf = async (log: string, parts: readonly Part[]): Promise<readonly string[]> =>
  (await findingsOf(log, ...parts)).map(
    ({ severity, summary, explanation }) => `${severity} ${summary} ${explanation}`,
  );

/** Related objects are read only for a container that logs an error, even one that explains nothing. */
const anyError = '"GET /favicon.ico HTTP/1.1" 404 0';

const faults: readonly (readonly [log: string, finding: RegExp, ...parts: Part[]])[] = [
  [denied, /^warning .*cannot list `pods`/],
  ['Error: getaddrinfo ENOTFOUND apis', /^warning .*similar `api`/, api],
  ['connect ECONNREFUSED 127.0.0.1:8080\nGET /health 200', /^warning .*Service `api`/, api],
  ['WARN retrying: dial tcp 192.0.2.1:8080: i/o timeout', /^warning .*`targetPort`/, api],
  ['password authentication failed', /^warning .*newline/, secret('PASSWORD', 'hunter2\n')],
  ["EACCES: permission denied, open '/data/a'", /^warning .*`fsGroup`/, security({ runAsUser: 1 }), claim('/data')],
  ['[error] directory index of "/html/" is forbidden', /^warning .*hides/, claim('/html')],
  [
    'open /etc/app.yaml: no such file or directory, using defaults',
    /^warning .*`\/conf\/app.yaml`/,
    files('/conf', { 'app.yaml': '' }),
  ],
  ['', /^warning .*`targetPort`/, env({ API_URL: 'http://api:8080' }), api],
  [anyError, /^warning .*`api.shop`/, envFrom({ API_URL: 'http://api.default.svc.cluster.local' }), api],
  [anyError, /^warning .*`db.data`/, env({ DB_HOST: 'db' }), backend('db', 5432, { namespace: 'data' })],
  [
    anyError,
    /^warning .*Service `api`/,
    files('/etc/nginx/conf.d', { 'a.conf': 'location / { proxy_pass http://localhost:8080; }' }),
    api,
  ],
  ['', /^warning .*ClusterFirstWithHostNet/, env({ API_URL: 'http://api' }), podSpec({ hostNetwork: true }), api],
  ['', /^warning .*defined after/, env({ URL: 'a/$(NAME)', NAME: 'b' })],
  ['', /^warning .*defines no `POD_NAME`/, env({ ID: '$(POD_NAME)' })],
  ['', /^warning .*only the form `\$\(NAME\)`/, env({ NAME: 'b', URL: 'a/$NAME' })],
  [
    anyError,
    /^warning .*instead of PersistentVolume `data-pv`/,
    claim('/data'),
    other('persistentvolumeclaims/shop/data', {
      spec: { volumeName: 'pvc-1', storageClassName: 'standard' },
      status: { phase: 'Bound' },
    }),
    other('persistentvolumes//data-pv', { spec: {}, status: { phase: 'Available' } }),
  ],
  ['', /^error .*listens on `3000`/, web, command('node', '/s/a.js'), files('/s', { 'a.js': 'server.listen(3000)' })],
  [anyError, /^warning .*not a key/, files('/etc/a.conf', { 'a.cfg': '' }, { subPath: 'a.conf' })],
  [anyError, /^warning .*is a directory.*`subPath`/, files('/etc/a.conf', { 'a.conf': '' })],
  [anyError, /^warning .*changed after/, envFrom({ A: '1' }), written(5)],
  [anyError, /^warning .*changed after/, files('/a', { a: '' }, { subPath: 'a' }), written(5)],
  [
    '',
    /^warning .*No container mounts/,
    podSpec({ volumes: [{ name: 'd', persistentVolumeClaim: { claimName: 'd' } }] }),
  ],
  ['', /^warning .*`\/var\/lib\/mysql`/, image('mysql:8'), claim('/data')],
  ['', /^warning .*`\/pg\/data`/, env({ PGDATA: '/pg/data' }), claim('/var/lib/postgresql/data')],
  [anyError, /^warning .*only `\*.conf`/, image('nginx'), files('/etc/nginx/conf.d', { site: 'server {}' })],
  ['', /^warning .*one element|next element/, command('sh', '-c', 'app', '--port=80')],
  [' * Running on http://127.0.0.1:80', /only on `127.0.0.1`/, web, port(80)],
  ['Server listening on port 3000', /^warning .*listens on `3000`/, web, port(80)],
  ['Server listening on port 3000', /^warning .*listens on `3000`/, web],
  ['', /only on 127.0.0.1/, exposed({ targetPort: 5000 }), command('gunicorn', '-b', '127.0.0.1:5000')],
  ['', /^warning .*`worker`/, web, port(80), neighbor({})],
  [
    '',
    /`api.shop.svc.cluster.local`/,
    other('services/shop/db', { spec: { type: 'ExternalName', externalName: 'api.shop' } }),
    api,
  ],
  [
    '',
    /^warning .*no Service `gone`/,
    other('services/shop/db', { spec: { type: 'ExternalName', externalName: 'gone.data.svc.cluster.local' } }),
  ],
  ['', /^error .*rejects `.*auth-snippet`/, web, ingress('/', nginx({ 'auth-snippet': 'a' }))],
  ['', /^error .*Secret `users`/, web, ingress('/', nginx({ 'auth-type': 'basic', 'auth-secret': 'users' }))],
  ['', /^error .*namespace `data`/, backend('app', 80, { namespace: 'data' }), ingress('/')],
  [
    '',
    /^error .*too large/,
    web,
    ingress('/', {}, { ingressClassName: 'ours' }),
    event('RejectedByProxy', 'too large', 'Ingress'),
  ],
  ['', /^warning .*literal/, web, ingress('/api/*')],
  ['', /^warning .*`\$2`/, web, ingress('/api', nginx({ 'rewrite-target': '/$2' }))],
  ['', /^warning .*every/, web, ingress('/', nginx({ 'rewrite-target': '/app' }))],
  ['', /^error .*configuration-snippet.*expires/, web, ingress('/', nginx({ 'configuration-snippet': 'expires 1d;' }))],
  ['', /create the IngressClass `contour`/, web, ingress('/', {}, { ingressClassName: 'contour' })],
  ['', /^warning .*prefix/, web, ingress('/api', { 'ingress.kubernetes.io/rewrite-target': '/' })],
  ['', /^warning .*backend-protocol/, exposed({ name: 'https', targetPort: 8443 }), ingress('/')],
  ['', /^warning .*Ingress `app`/, web, api, ingress('/'), ingress('/', {}, {}, 'second', 'api')],
  [
    '',
    /^warning .*`shop.example`/,
    web,
    other('secrets/shop/tls'),
    ingress('/', {}, { tls: [{ hosts: ['www.example'], secretName: 'tls' }] }),
  ],
  [
    '',
    /kubernetes.io\/ingress.class.*`ours`/,
    web,
    ingress('/', { 'kubernetes.io/ingress.class': 'contour' }, { ingressClassName: undefined }),
  ],
  ['', /no default.*`ours`/, web, ingress('/', {}, { ingressClassName: undefined })],
  [notFound('/shop'), /^warning .*rewrite-target/, web, ingress('/shop')],
  [
    notFound('/shop'),
    /^warning .*`URLRewrite`/,
    web,
    other('httproutes.gateway.networking.k8s.io/shop/app', {
      apiVersion: 'gateway.networking.k8s.io/v1',
      kind: 'HTTPRoute',
      spec: { rules: [{ backendRefs: [{ name: 'app' }], matches: [{ path: { value: '/shop' } }] }] },
    }),
  ],
  ['', /does not exist.*coxswain.local\/folder/, unboundClaim('local-path')],
  [
    '',
    /minikube-hostpath.*coxswain.local\/folder/,
    unboundClaim('fast'),
    storageClass('fast', 'k8s.io/minikube-hostpath'),
  ],
  ['', /^warning .*startingDeadlineSeconds/, cronJob({ startingDeadlineSeconds: 2 })],
  ['', /^warning .*every minute/, cronJob({ schedule: '* */6 * * *' })],
  ['', /^note .*suspend/, cronJob({ suspend: true })],
  ['', /^note .*minAvailable/, budget('b', 'app', { minAvailable: 1 }, { disruptionsAllowed: 0 })],
  ['', /^warning .*more than one/, budget('b', 'app'), budget('c', 'app')],
  ['', /^warning .*`app=app`/, budget('b', 'apps', {}, { expectedPods: 0 })],
  ['', /^warning .*match no pod or namespace/, web, fromIngressNginx],
  ['', /^warning .*`policyTypes`/, policy({ policyTypes: ['Ingress'], ingress: [{}], egress: [{}] })],
  ['', /^warning .*`app=app`/, policy({ podSelector: { matchLabels: { app: 'apps' } } })],
  [
    '',
    /^error .*`second`/,
    autoscaler('first', { type: 'ScalingActive', reason: 'AmbiguousSelector' }),
    autoscaler('second', { status: 'True' }),
  ],
  [
    '',
    /^warning .*`500m`/,
    autoscaler(
      'first',
      { status: 'True' },
      { metrics: [{ resource: { name: 'memory', target: { averageValue: '500m' } } }] },
    ),
  ],
];

faults.forEach(([log, finding, ...parts], index) =>
  test(`ready ${index}: ${finding}`, async () =>
    expect(await textsOf(log, [ready, ...parts])).toEqual([expect.stringMatching(finding)])),
);

const healthy: readonly (readonly [log: string, ...parts: Part[]])[] = [
  [denied, granted],
  ['', web, ourClass, fromIngressNginx],
  ['ERROR: request to http://api/items failed with 500', api],
  ['error: cannot serve on localhost:8080 twice', api],
  ['ERROR ORDER_FAILED: payment of /tmp/a.json was declined', files('/conf', { 'b.json': '' })],
  ['', exposed({ targetPort: 9090 }), command('app', '--port=8080'), port(8080), port(9090)],
  ['Database server port: 5432', web],
  ['', env({ API: '$(API_SERVICE_HOST):$(API_SERVICE_PORT)' }), command('sh', '-c', 'app $API')],
  ['2026-01-01 10:00:00 UTC [9] FATAL:  no pg_hba.conf entry for host "192.0.2.7"'],
  ['', web, script('psql --port 5432 -f a.sql && app')],
  ['connect ECONNREFUSED 192.0.2.1:80\nretrying', api],
  ['getaddrinfo ENOTFOUND cache\nConnected to the database\nListening on port 80'],
  ['getaddrinfo ENOTFOUND telemetry.example.com'],
  ['ERROR: relation "a" does not exist\nERROR: invalid input "shop"', env({ NAME: 'shop' })],
  ['FATAL: password authentication failed for user "scanner"', secret('POSTGRES_PASSWORD', 'hunter2')],
  [notFound('/favicon.ico'), web, ingress('/'), files('/usr/share/nginx/html', { 'index.html': '' })],
  [notFound('/shop/favicon.ico') + '\n"GET /shop/ HTTP/1.1" 200 1', web, ingress('/shop')],
  [
    'info: can not modify /etc/nginx/conf.d/default.conf (read-only file system?)',
    files('/etc/nginx/conf.d', { 'default.conf': '' }),
  ],
  ['', env({ API_URL: 'http://api', PUBLIC_URL: 'http://localhost:8080', TRACING_HOST: 'jaeger' }), api],
  ['', env({ API_URL: 'http://localhost:8080' }), sidecar({ ports: [{ containerPort: 8080 }] }), api],
  ['', env({ NAME: 'b', URL: 'a/$(NAME)', SPRING: '${NAME}', LATER: '$(date)' })],
  ['', envFrom({ A: '1' }), written(25)],
  ['', envFrom({ A: '1' }), written(5, 'f:metadata')],
  ['', files('/conf', { a: '' }), written(5)],
  ['', files('/etc/conf.d', { 'a.conf': '' })],
  ['', image('mysql:8'), claim('/var/lib/mysql')],
  ['', image('postgres:18'), claim('/var/lib/postgresql')],
  ['', image('postgres:16'), command('pg_dump'), claim('/backup')],
  ['', command('sh', '-c', 'exec "$@"', 'sh', 'app')],
  ['Server running at http://localhost:80', web],
  [' * Running on all addresses (0.0.0.0)\n * Running on http://127.0.0.1:80\n * Running on http://192.0.2.9:80', web],
  ['metrics listening on :9090', web, port(80)],
  ['Listening on :9090\nListening on :80', web],
  ['', exposed({ targetPort: 5000 }), command('flask', 'run', '--host=0.0.0.0')],
  ['', exposed({ targetPort: 5000 }), command('flask', 'run'), env({ FLASK_RUN_HOST: '0.0.0.0' })],
  ['', web, port(80), neighbor({ ports: [{ containerPort: 80 }] })],
  ['', other('services/shop/db', { spec: { type: 'ExternalName', externalName: 'api.shop.svc.cluster.local' } }), api],
  [
    '',
    web,
    other('secrets/shop/users'),
    ingress('/', nginx({ 'auth-type': 'basic', 'auth-secret': 'users', 'denylist-source-range': '192.0.2.0/24' })),
  ],
  ['', web, ingress('/', nginx({ 'auth-url': 'https://login.example/check', 'auth-signin': 'https://login.example' }))],
  ['', web, ingress('/api(/|$)(.*)', nginx({ 'rewrite-target': '/$2' }))],
  ['', web, ingress('/api', nginx({ 'rewrite-target': '/' }))],
  ['', web, ingress('/', nginx({ 'rewrite-target': '/' }))],
  ['', web, ingress('/', {}, { ingressClassName: 'nginx' })],
  ['', web, api, ingress('/a/.*'), ingress('/b', nginx({ 'use-regex': 'true' }), {}, 'second', 'api')],
  ['', exposed({ name: 'https', targetPort: 8443 }), ingress('/', nginx({ 'backend-protocol': 'HTTPS' }))],
  ['', web, api, ingress('/'), ingress('/', nginx({ canary: 'true' }), {}, 'second', 'api')],
  ['', web, other('secrets/shop/tls'), ingress('/', {}, { tls: [{ hosts: ['*.example'], secretName: 'tls' }] })],
  ['', cronJob({ schedule: '* * * * *', startingDeadlineSeconds: 60 })],
  ['', cronJob({ schedule: '* 9-17 * * *' })],
  ['', budget('b', 'app'), budget('c', 'future', {}, { expectedPods: 0 })],
  ['', policy({ podSelector: { matchLabels: { role: 'future' } } })],
];

healthy.forEach(([log, ...parts], index) =>
  test(`healthy ${index}: ${log}`, async () => expect(await textsOf(log, [ready, ...parts])).toEqual([])),
);

const requests = (values: Fields, limits?: Fields): Part => container({ resources: { requests: values, limits } });
const term = { labelSelector: { matchLabels: { app: 'db' } }, topologyKey: 'kubernetes.io/hostname' };
const affinity = (one: Fields): Fields => ({
  affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [one] } },
});
const pull = (message: string): Part => waiting('ErrImagePull', message);
const cached = other('nodes//a', { status: { images: [{ names: ['docker.io/library/shop:latest'] }] } });
const rejected = (message: string): Part =>
  all(
    ready,
    other('deployments.apps/shop/web', {
      spec: { replicas: 1 },
      status: { conditions: [{ type: 'ReplicaFailure', status: 'True', message }] },
    }),
  );

const blocked: readonly (readonly [finding: RegExp, ...parts: Part[]])[] = [
  [/`500m`/, pending('Insufficient cpu'), requests({ cpu: '500' })],
  [/limit.*request/, pending('Insufficient cpu'), requests({ cpu: '8' }, { cpu: '8' })],
  [
    /init container `setup`/,
    pending('Insufficient cpu', { initContainers: [{ name: 'setup', resources: { requests: { cpu: '8' } } }] }),
  ],
  [
    /LimitRange/,
    pending('Insufficient cpu'),
    requests({ cpu: '8' }),
    other('pods/shop/app', {
      metadata: {
        annotations: { 'kubernetes.io/limit-ranger': 'LimitRanger plugin set: cpu request for container app' },
      },
    }),
  ],
  [
    /`disk=ssd`/,
    pending('selector', { nodeSelector: { disk: 'SSD' } }),
    other('nodes//a', { metadata: { labels: { disk: 'ssd' } } }),
  ],
  [
    /toleration.*`effect`/,
    pending('taint', { tolerations: [{ key: 'gpu', operator: 'Exists', effect: 'NoExecute' }] }),
    other('nodes//a', { spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } }),
  ],
  [
    /namespace `data`/,
    pending("didn't match pod affinity rules", affinity(term)),
    backend('db', 1, { namespace: 'data' }),
  ],
  [
    /No node has the label `zone`/,
    pending("didn't match pod affinity rules", affinity({ ...term, topologyKey: 'zone' })),
    backend('db', 1),
  ],
  [
    /No node has the label `zone`/,
    pending("didn't match pod topology spread constraints", {
      topologySpreadConstraints: [{ topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule' }],
    }),
  ],
  [
    /`kubernetes.io\/hostname`.*`old`/,
    pending("didn't match PersistentVolume's node affinity"),
    claim('/d'),
    other('persistentvolumeclaims/shop/data', { spec: { volumeName: 'pv' }, status: { phase: 'Bound' } }),
    other('persistentvolumes//pv', {
      spec: {
        nodeAffinity: {
          required: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['old'] }] },
            ],
          },
        },
      },
    }),
  ],
  [
    /pod `shop\/worker`/,
    pending("didn't have free ports", { hostNetwork: true }),
    container({ ports: [{ containerPort: 80, hostPort: 80 }] }),
    neighbor({ ports: [{ containerPort: 80, hostPort: 80 }] }),
  ],
  [/imagePullPolicy.*IfNotPresent/, pull('not found'), container({ imagePullPolicy: 'Always' }), cached],
  [/`docker.io\/library\/shop:latest`/, pull('not found'), image('shop:v1'), cached],
  [
    /`registry.example`.*another registry/,
    pull('401 Unauthorized'),
    image('registry.example/shop'),
    podSpec({ imagePullSecrets: [{ name: 'login' }] }),
    other('secrets/shop/login', {
      type: 'kubernetes.io/dockerconfigjson',
      data: { '.dockerconfigjson': btoa('{"auths":{"other.example":{}}}') },
    }),
  ],
  [/node's own/, pull('dial tcp 127.0.0.1:5000: connect: connection refused'), image('localhost:5000/shop')],
  [
    /cluster DNS/,
    pull('dial tcp: lookup registry.shop.svc.cluster.local: no such host'),
    image('registry.shop.svc.cluster.local/shop'),
  ],
  [
    /LimitRange/,
    rejected(
      'Pod "web-1" is invalid: spec.containers[0].resources.requests: Invalid value: "2": must be less than or equal to cpu limit of 500m',
    ),
  ],
  [
    /volumeMounts\[0\].name/,
    rejected('Pod "web-0" is invalid: spec.containers[0].volumeMounts[0].name: Not found: "data"'),
  ],
  [
    /`runAsNonRoot|runAsNonRoot != true/,
    rejected(
      'pods "web-1" is forbidden: violates PodSecurity "restricted:latest": runAsNonRoot != true (pod must set it)',
    ),
  ],
  [
    /mount helper|nfs-common/,
    waiting('ContainerCreating', ''),
    event(
      'FailedMount',
      'mount failed: bad option; for several filesystems (e.g. nfs, cifs) you might need a /sbin/mount.<type> helper program',
    ),
  ],
  [
    /A rootless node cannot mount NFS/,
    waiting('ContainerCreating', ''),
    event('FailedMount', 'MountVolume.SetUp failed for volume "pv" : NFS needs root: this node is rootless'),
  ],
  [
    /does not exist on the node/,
    waiting('ContainerCreating', ''),
    event('FailedMount', 'MountVolume.NewMounter initialization failed for volume "pv" : path "/mnt/a" does not exist'),
  ],
  [
    /postStart/,
    waiting('ContainerCreating', ''),
    container({ lifecycle: { postStart: { exec: { command: ['app'] } } } }),
  ],
  [/`caBundle`/, rejected('failed calling webhook "a": x509: certificate signed by unknown authority')],
  [
    /No node has `disk=ssd`/,
    ready,
    other('daemonsets.apps/shop/agent', {
      spec: { template: { spec: { nodeSelector: { disk: 'ssd' } } } },
      status: { observedGeneration: 1, desiredNumberScheduled: 0 },
    }),
  ],
  [
    /CSI driver/,
    waiting('ContainerCreating', ''),
    event('FailedMount', 'driver name a.example not found in the list of registered CSI drivers'),
  ],
  [
    /RuntimeClass/,
    waiting('ContainerCreating', ''),
    event('FailedCreatePodSandBox', 'failed to get sandbox runtime: no runtime for "runsc" is configured'),
  ],
];

blocked.forEach(([finding, ...parts], index) =>
  test(`blocked ${index}: ${finding}`, async () =>
    expect(await textsOf('', parts)).toEqual([expect.stringMatching(finding)])),
);

test('reads no related objects for a ready pod that logs no errors', async () => {
  const quiet = serverWith('started', ready, envFrom({ URL: 'http://api' }), claim('/data'), secret('A', 'b'));
  await diagnoseCluster(quiet);
  expect(quiet.requests.filter((path) => /configmaps|secrets|persistentvolumes$/.test(path))).toEqual([]);
});

test('reads the Secrets of a ready pod only if its log has an error, and hides their values', async () => {
  const quiet = serverWith('started with hunter2', ready, secret('PASSWORD', 'hunter2'));
  await diagnoseCluster(quiet);
  expect(quiet.requests.filter((path) => path.includes('secrets'))).toEqual([]);
  const findings = await findingsOf(`started with hunter2\n${denied}`, ready, secret('PASSWORD', 'hunter2'));
  expect(findings[0]?.log?.[0]).toBe('started with [redacted]');
});
