// Broken workloads on simulated nodes. Unlike those of cases.ts, they need no recording.
import { diagnoseCluster } from '../../../pkg/tools/diagnosis/client/diagnose-cluster.ts';
import { TestPlayground } from '../../../pkg/tools/playground/terminal/testing/test-terminal.ts';
import {
  deployment,
  type Fields,
  idle,
  ingress,
  jobSpec,
  nginx,
  object,
  service,
  shell,
  withVolume,
} from '../../integration/diagnosis/manifests.ts';

const workload = (kind: string, name: string, container: Fields, labels: Fields, spec: Fields = {}): Fields =>
  object('apps/v1', kind, name, {
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [container] } },
      ...spec,
    },
  });
const statefulSet = workload('StatefulSet', 'app', nginx(), { app: 'app' }, { serviceName: 'app', replicas: 2 });
const cronJob = (container: Fields): Fields =>
  object('batch/v1', 'CronJob', 'app', {
    spec: { concurrencyPolicy: 'Forbid', schedule: '* * * * *', jobTemplate: { spec: jobSpec(container) } },
  });
const externalDatabase = (portName: string): readonly Fields[] => [
  object('v1', 'Service', 'db', { spec: { ports: [{ name: 'sql', port: 5432 }] } }),
  object('discovery.k8s.io/v1', 'EndpointSlice', 'db', {
    metadata: { name: 'db', labels: { 'kubernetes.io/service-name': 'db' } },
    addressType: 'IPv4',
    ports: [{ name: portName, port: 5432 }],
    endpoints: [{ addresses: ['198.51.100.7'] }],
  }),
];
const externalName = (name: string): Fields =>
  object('v1', 'Service', 'db', { spec: { type: 'ExternalName', externalName: name } });
const logs = (line: string): readonly Fields[] => [deployment(shell(`echo '${line}'; exit 1`))];

/** A name, the objects, and a pattern for the summary, explanation and possible fix of the only finding. */
const broken: readonly (readonly [string, readonly Fields[], RegExp])[] = [
  [
    'permission',
    logs('mkdir: cannot create directory /data/db: Permission denied'),
    /cause is unknown.*permission error/,
  ],
  ['dns', logs('java.net.UnknownHostException: db.example.com'), /failed DNS lookup/],
  ['architecture', logs('exec /app: exec format error'), /this CPU architecture/],
  ['localhost', logs('Error: connect ECONNREFUSED 127.0.0.1:5432'), /localhost, which is this pod/],
  [
    'rbac',
    logs('User "system:serviceaccount:rbac:default" cannot list resource "pods" in API group ""'),
    /RBAC denied a request/,
  ],
  ['ingress-address', [deployment(nginx()), service(), ingress('app', 80)], /^Pending: Ingress app has no address/],
  ['headless', [statefulSet], /^ServiceNotFound: StatefulSet app uses Service app.*headless/],
  ['priority-class', [deployment(nginx(), { priorityClassName: 'high' })], /PriorityClass high was not found/],
  ['runtime-class', [deployment(nginx(), { runtimeClassName: 'gvisor' })], /RuntimeClass gvisor was not found/],
  ['gpu', [deployment(nginx({ resources: { limits: { 'nvidia.com/gpu': 1 } } }))], /nvidia.com\/gpu.*device plugin/],
  ['memory-unit', [deployment(nginx({ resources: { limits: { memory: '128m' } } }))], /less than 1Mi.*memory=128Mi/],
  [
    'broad-selector',
    [
      deployment(nginx()),
      workload('Deployment', 'cache', nginx({ image: 'redis' }), { app: 'app', a: 'b' }),
      service(),
    ],
    /selector matches the pods of `app`, `cache`/,
  ],
  ['protocol', [deployment(nginx()), service({ protocol: 'UDP' })], /The Service uses UDP.*TCP/],
  ['external-name', [externalName('198.51.100.7')], /has an IP address as its externalName/],
  ['endpoint-port', externalDatabase('pg'), /^No endpoints: port 5432 .*same `name`/],
  ['cron-blocked', [cronJob(idle())], /^JobAlreadyActive: .*Forbid/],
  ['command-string', [deployment(idle({ command: ['sleep 3600'] }))], /cannot start.*contains a space/],
  [
    'host-network',
    [deployment(shell(`echo "wget: bad address 'app'"; exit 1`), { hostNetwork: true }), service()],
    /dnsPolicy: ClusterFirstWithHostNet/,
  ],
  [
    'volume-key',
    [
      object('v1', 'ConfigMap', 'conf', { data: { a: '1' } }),
      withVolume({ configMap: { name: 'conf', items: [{ key: 'b', path: 'b' }] } }),
    ],
    /^FailedMount: ConfigMap conf has no key b It has `a`/,
  ],
];

const healthy: readonly (readonly [string, readonly Fields[]])[] = [
  ['ok-headless', [statefulSet, service({}, { clusterIP: 'None' })]],
  ['ok-external-name', [externalName('db.example.com')]],
  ['ok-endpoints', externalDatabase('sql')],
  ['ok-cron', [cronJob(shell('sleep 70'))]],
];

let playground: TestPlayground;

beforeAll(async () => {
  playground = await TestPlayground.start();
  const terminal = playground.open();
  for (const [name, items] of [...broken, ...healthy]) {
    playground.workstation.files.write('/tmp/case.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await terminal.run(`kubectl create namespace ${name} && kubectl create -n ${name} -f /tmp/case.json`);
  }
  terminal.session.close();
  await playground.plane.advance(300_000);
}, 300_000);
afterAll(() => playground.plane.stop());

const findingsIn = async (namespace: string) =>
  (await diagnoseCluster(playground.plane.transport('admin', 'system:masters'), { namespace })).findings;

test.each(broken)('%s has one finding, with its cause and a next step', async (name, _, pattern) => {
  const findings = await findingsIn(name);
  expect(
    findings.map(({ summary, explanation, possibleFix }) => [summary, explanation, possibleFix].join(' ')),
  ).toEqual([expect.stringMatching(pattern)]);
  const [, ...nextStep] = findings[0]?.nextStep?.split(' ') ?? [];
  const terminal = playground.open();
  expect(await terminal.type(`kubectl ${nextStep.join(' ')}`)).toMatchObject({ status: 0 });
  expect(nextStep[0]).toMatch(/^(get|describe|logs)$/);
  terminal.session.close();
});

test.each(healthy)('%s has no findings', async (name) => expect(await findingsIn(name)).toEqual([]));

test('the cluster itself has no findings', async () => {
  for (const namespace of ['default', 'kube-system']) expect(await findingsIn(namespace)).toEqual([]);
});
