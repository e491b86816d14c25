import { afterAll, beforeAll, expect, test } from '@jest/globals';
import {
  apply,
  clusterNode,
  createNamespace,
  eventually,
  kubectl,
  readyPods,
  tryKubectl,
  type PodRow,
} from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const page = 'httpd -f -p 3306 -h /etc';
const namespaces = ['shop', 'prod', 'test'];

interface PodFields {
  readonly name: string;
  readonly namespace: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly command?: string;
  readonly [field: string]: unknown;
}

async function run(...list: readonly PodFields[]): Promise<void> {
  const items = list.map(({ name, namespace, labels, command = 'sleep 100000', ports, readinessProbe, ...spec }) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, labels: { name, ...labels } },
    spec: {
      terminationGracePeriodSeconds: 1,
      containers: [{ name: 'main', image: 'busybox', command: ['sh', '-c', command], ports, readinessProbe }],
      ...spec,
    },
  }));
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}

async function policy(name: string, spec: object): Promise<void> {
  await apply(
    JSON.stringify({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name, namespace: 'shop' },
      spec,
    }),
  );
}

/** Whether a pod gets a response from the target within two seconds. */
async function reaches(namespace: string, pod: string, target: string): Promise<boolean> {
  const { code } = await tryKubectl([
    'exec',
    '-n',
    namespace,
    pod,
    '--',
    'timeout',
    '2',
    'wget',
    '-qO',
    '/dev/null',
    `http://${target}:3306/passwd`,
  ]);
  return code === 0;
}

async function becomes(expected: boolean, namespace: string, pod: string, target: string): Promise<void> {
  await eventually(
    `${namespace}/${pod} to ${target} is ${expected}`,
    () => reaches(namespace, pod, target),
    (is) => is === expected,
  );
}

let db: PodRow;
const address = (row: PodRow | undefined): string => row?.status.podIP ?? 'none';

beforeAll(async () => {
  for (const name of namespaces) await createNamespace(name);
  await kubectl('label', 'namespace', 'prod', 'name=prod');
  await run(
    {
      name: 'db',
      namespace: 'shop',
      nodeName: 'w1-k8s',
      labels: { role: 'db' },
      command: `nc -ll -p 3307 -e cat & ${page}`,
      ports: [{ name: 'mysql', containerPort: 3306 }],
      readinessProbe: { httpGet: { path: '/passwd', port: 3306 }, periodSeconds: 1 },
    },
    { name: 'api-pod', namespace: 'prod', nodeName: 'w2-k8s' },
    { name: 'other', namespace: 'prod', nodeName: 'w1-k8s' },
    { name: 'api-pod', namespace: 'test', nodeName: 'w1-k8s' },
  );
  await kubectl('expose', 'pod', 'db', '-n', 'shop', '--port=3306');
  db = (await readyPods('name=db', 1, 'shop'))[0] as PodRow;
  await readyPods('name', 2, 'prod');
  await readyPods('name', 1, 'test');
});

afterAll(async () => {
  await tryKubectl(['delete', 'namespace', ...namespaces]);
});

test("the course's db-policy admits only the pods that it names, at their port, also through the Service", async () => {
  const service = (await kubectl('get', 'service', 'db', '-n', 'shop', '-o', 'jsonpath={.spec.clusterIP}')).trim();
  for (const [namespace, pod] of [
    ['prod', 'api-pod'],
    ['prod', 'other'],
    ['test', 'api-pod'],
  ] as const)
    expect(await reaches(namespace, pod, service)).toBe(true);
  await policy('db-policy', {
    podSelector: { matchLabels: { role: 'db' } },
    policyTypes: ['Ingress'],
    ingress: [
      {
        from: [
          {
            podSelector: { matchLabels: { name: 'api-pod' } },
            namespaceSelector: { matchLabels: { name: 'prod' } },
          },
        ],
        ports: [{ protocol: 'TCP', port: 3306 }],
      },
    ],
  });
  await becomes(false, 'prod', 'other', service);
  expect(await reaches('test', 'api-pod', address(db))).toBe(false);
  expect(await reaches('prod', 'api-pod', service)).toBe(true);
  expect(await reaches('prod', 'api-pod', address(db))).toBe(true);
  // Traffic from the pod's own node, such as the kubelet's probes, is always allowed.
  const own = await clusterNode('w1-k8s').exec(['curl', '-sS', '--max-time', '2', `http://${address(db)}:3306/passwd`]);
  expect(own.code).toBe(0);
  expect(
    (await clusterNode('w2-k8s').exec(['curl', '-sS', '--max-time', '2', `http://${address(db)}:3306/passwd`])).code,
  ).not.toBe(0);
  await kubectl('label', 'namespace', 'test', 'name=prod');
  await becomes(true, 'test', 'api-pod', service);
});

test('an established connection stalls when a policy forbids it, and resumes when the policy is deleted', async () => {
  await kubectl('delete', 'networkpolicy', '--all', '-n', 'shop');
  await becomes(true, 'prod', 'other', address(db));
  const lines = async (file = '/tmp/echo'): Promise<number> =>
    Number(await kubectl('exec', '-n', 'prod', 'other', '--', 'sh', '-c', `wc -l < ${file}`));
  await kubectl(
    'exec',
    '-n',
    'prod',
    'other',
    '--',
    'sh',
    '-c',
    `(while echo x; do sleep 0.1; done | tee /tmp/sent | nc ${address(db)} 3307 > /tmp/echo) < /dev/null 2> /dev/null > /dev/null &`,
  );
  await eventually('the echo is running', lines, (count) => count > 5);
  await policy('closed', { podSelector: {} });
  await becomes(false, 'prod', 'other', address(db));
  const before = await lines();
  const sent = await lines('/tmp/sent');
  await eventually(
    'the client has sent ten more lines',
    () => lines('/tmp/sent'),
    (count) => count >= sent + 10,
  );
  expect(await lines()).toBe(before);
  await kubectl('delete', 'networkpolicy', 'closed', '-n', 'shop');
  await eventually('the echo goes on', lines, (count) => count > before + 5);
});

test('a policy applies to the first packet of a new pod, and allowed traffic works immediately', async () => {
  const target = address((await readyPods('name=other', 1, 'prod'))[0]);
  await run({ name: 'page', namespace: 'prod', command: page, ports: [{ name: 'mysql', containerPort: 3306 }] });
  const allowed = address((await readyPods('name=page', 1, 'prod'))[0]);
  await kubectl('exec', '-n', 'prod', 'other', '--', 'sh', '-c', `${page} < /dev/null > /dev/null 2>&1 &`);
  await policy('out', {
    podSelector: { matchLabels: { out: 'little' } },
    policyTypes: ['Egress'],
    egress: [
      { to: [{ podSelector: { matchLabels: { name: 'page' } }, namespaceSelector: {} }], ports: [{ port: 'mysql' }] },
    ],
  });
  const lookUp = (ip: string, word: string): string =>
    `timeout 1 wget -qO /dev/null http://${ip}:3306/passwd && echo ${word}; `;
  await run(
    ...['a', 'b', 'c', 'd'].map((name) => ({
      name,
      namespace: 'shop',
      labels: { out: 'little' },
      command: `${lookUp(allowed, 'allowed')}${lookUp(target, 'forbidden').repeat(3)}echo done; sleep 100000`,
    })),
  );
  for (const name of ['a', 'b', 'c', 'd'])
    await eventually(
      `${name} has tried`,
      () => kubectl('logs', '-n', 'shop', name),
      (log) => log.includes('done'),
    );
  const logs = await Promise.all(['a', 'b', 'c', 'd'].map((name) => kubectl('logs', '-n', 'shop', name)));
  expect(logs.map((log) => log.match(/allowed|forbidden|done/g))).toEqual(logs.map(() => ['allowed', 'done']));
}, 240_000);

test('without policies there are no rules', async () => {
  await kubectl('delete', 'networkpolicy', '--all', '-n', 'shop');
  for (const name of ['w1-k8s', 'w2-k8s'])
    await eventually(
      `${name} has no table`,
      () => clusterNode(name).exec(['nft', 'list', 'tables']),
      ({ stdout }) => !stdout.includes('coxswain-policy'),
    );
});
