import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { apply, clusterNode, createNamespace, eventually, json, kubectl, tryKubectl, type PodRow } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const namespace = 'pods';
const inside = ['-n', namespace] as const;
const get = async (
  name: string,
): Promise<PodRow & { readonly status: { readonly reason?: string; readonly message?: string } }> =>
  json('get', 'pod', name, ...inside);
const container = (fields: object): object => ({
  name: 'main',
  image: 'busybox',
  command: ['sleep', '100000'],
  ...fields,
});

/** Creates pods that terminate within a second. */
async function run(...list: readonly { readonly name: string; readonly [field: string]: unknown }[]): Promise<void> {
  const items = list.map(({ name, ...spec }) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace },
    spec: { terminationGracePeriodSeconds: 1, containers: [container({})], ...spec },
  }));
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}

async function running(name: string): Promise<PodRow> {
  return eventually(
    `${name} is ready`,
    () => get(name),
    ({ status }) => status.conditions?.some((row) => row.type === 'Ready' && row.status === 'True') === true,
  );
}

const finished = (name: string): Promise<unknown> =>
  eventually(
    `${name} has ended`,
    () => get(name),
    ({ status }) => status.phase === 'Succeeded',
  );

beforeAll(async () => {
  await createNamespace(namespace);
});
afterAll(async () => {
  await tryKubectl(['delete', 'namespace', namespace]);
  await tryKubectl(['label', 'node', 'w2-k8s', 'example.org/ready-for-']);
  await tryKubectl([
    'patch',
    'node',
    'w1-k8s',
    '--subresource=status',
    '--type=json',
    '-p',
    '[{"op":"remove","path":"/status/capacity/example.com~1dongle"}]',
  ]);
});

test('a pod whose sandbox exits gets a new address and can be deleted', async () => {
  await run({ name: 'page', shareProcessNamespace: true });
  const before = await running('page');
  await kubectl('exec', 'page', ...inside, '--', 'kill', '-TERM', '1');
  const after = await eventually(
    'it has another address',
    () => get('page'),
    ({ status }) => status.podIP !== before.status.podIP && status.containerStatuses?.[0]?.ready === true,
  );
  expect(after.status.containerStatuses?.[0]?.restartCount).toBe(1);
  await kubectl('delete', 'pod', 'page', ...inside, '--timeout=30s');
});

test('the log of a crashed container is available during CrashLoopBackOff, also in /var/log/containers', async () => {
  await run({
    name: 'crash',
    nodeName: 'w1-k8s',
    containers: [container({ command: ['sh', '-c', 'echo why it died; exit 1'] })],
  });
  await eventually(
    'it waits',
    () => get('crash'),
    ({ status }) => status.containerStatuses?.[0]?.state?.waiting?.reason === 'CrashLoopBackOff',
  );
  expect(await kubectl('logs', 'crash', '--previous', ...inside)).toBe('why it died\n');
  const { stdout } = await clusterNode('w1-k8s').exec([
    'sh',
    '-c',
    `cat /var/log/containers/crash_${namespace}_main-*.log`,
  ]);
  expect(stdout).toContain('stdout F why it died');
});

test('kubectl debug --target sees the processes of its target', async () => {
  await run({ name: 'plain' });
  await running('plain');
  await kubectl(
    'debug',
    'plain',
    ...inside,
    '--image=busybox',
    '--target=main',
    '-c',
    'look',
    '--attach=false',
    '--',
    'ps',
  );
  await eventually(
    'the output of ps',
    () => kubectl('logs', 'plain', '-c', 'look', ...inside),
    (text) => / 1 .*sleep 100000/.test(text),
  );
});

test('a container with a read-only subPath mount restarts with the new version of a replaced file', async () => {
  const volumeMounts = [
    { name: 'extra', mountPath: '/etc/extra.ini', subPath: 'extra.ini' },
    { name: 'extra', mountPath: '/whole' },
  ];
  await kubectl('create', 'configmap', 'extra', '--from-literal=extra.ini=one', ...inside);
  await run({
    name: 'subpath',
    volumes: [{ name: 'extra', configMap: { name: 'extra' } }],
    containers: [
      container({
        command: [
          'sh',
          '-c',
          'trap "exit 0" TERM; cat /etc/extra.ini; echo; touch /whole/x; while :; do sleep 1; done',
        ],
        volumeMounts,
      }),
    ],
  });
  await running('subpath');
  expect(await kubectl('logs', 'subpath', ...inside)).toContain('Read-only file system');
  await kubectl('patch', 'configmap', 'extra', ...inside, '-p', '{"data":{"extra.ini":"two"}}');
  await eventually(
    'the volume has the new file',
    () => kubectl('exec', 'subpath', ...inside, '--', 'cat', '/whole/extra.ini'),
    (text) => text === 'two',
  );
  await kubectl('exec', 'subpath', ...inside, '--', 'kill', '1');
  await eventually(
    'its log says so',
    () => kubectl('logs', 'subpath', ...inside),
    (text) => text.includes('two'),
  );
});

test("secrets and tokens have the owners and modes that the pod's security context requires", async () => {
  const account = '/var/run/secrets/kubernetes.io/serviceaccount';
  const show = (command: string, over: object = {}): object => container({ command: ['sh', '-c', command], ...over });
  await kubectl('create', 'secret', 'generic', 'modes', '--from-literal=key=one', ...inside);
  await run(
    {
      name: 'group',
      restartPolicy: 'Never',
      securityContext: { runAsUser: 1001, fsGroup: 2000 },
      volumes: [{ name: 's', secret: { secretName: 'modes', defaultMode: 0o400 } }],
      containers: [
        show(`ls -lnL /s ${account}; ls -ldn /s; cat /s/key`, { volumeMounts: [{ name: 's', mountPath: '/s' }] }),
      ],
    },
    {
      name: 'user',
      restartPolicy: 'Never',
      securityContext: { runAsUser: 1001 },
      containers: [show(`ls -lnL ${account}; cat ${account}/token >/dev/null && echo mine`)],
    },
  );
  await Promise.all(['group', 'user'].map(finished));
  const [group, user] = await Promise.all(['group', 'user'].map((name) => kubectl('logs', name, ...inside)));
  expect(group).toMatch(/-r--r----- +1 0 +2000 .* key\n/);
  expect(group).toMatch(/-rw-r----- +1 1001 +2000 .* token\n/);
  expect(group).toMatch(/drwxrwsrwt +3 0 +2000 .* \/s\none/);
  expect(user).toMatch(/-rw------- +1 1001 +0 .* token\nmine/);
});

test('a probe whose command does not exist neither restarts a container nor makes it ready', async () => {
  const exec = { command: ['no-such-program'] };
  await run(
    { name: 'alive', containers: [container({ livenessProbe: { exec, periodSeconds: 1, failureThreshold: 2 } })] },
    { name: 'unready', containers: [container({ readinessProbe: { exec, periodSeconds: 1 } })] },
  );
  await running('alive');
  await eventually(
    'the events of the probes',
    () => kubectl('get', 'events', ...inside, '-o', 'jsonpath={.items[*].message}'),
    (text) =>
      text.includes('Liveness probe errored and resulted in unknown state') && text.includes('Readiness probe errored'),
  );
  expect((await get('alive')).status.containerStatuses?.[0]).toMatchObject({ ready: true, restartCount: 0 });
  expect((await get('unready')).status.containerStatuses?.[0]).toMatchObject({ ready: false, restartCount: 0 });
});

test('the status counts pending init containers', async () => {
  const init = (name: string): object => container({ name, command: ['sleep', '8'] });
  await run({ name: 'slow', initContainers: [init('one'), init('two')] });
  await eventually(
    'the first of two runs',
    () => kubectl('get', 'pod', 'slow', ...inside),
    (text) => text.includes('Init:0/2'),
  );
});

describe('pods that bypass the scheduler', () => {
  test('a host port that is in use: rejected with NodePorts', async () => {
    const ports = [{ containerPort: 80, hostPort: 21017 }];
    await run({ name: 'first', nodeName: 'w1-k8s', containers: [container({ ports })] });
    await running('first');
    await run({ name: 'second', nodeName: 'w1-k8s', containers: [container({ ports })] });
    const { status } = await eventually(
      'the second fails',
      () => get('second'),
      ({ status: { phase } }) => phase === 'Failed',
    );
    expect(status).toMatchObject({
      reason: 'NodePorts',
      message:
        "Pod was rejected: Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
    });
    expect(await kubectl('get', 'pod', 'second', ...inside)).toContain('NodePorts');
  });

  test('an advertised extended resource, and an unsafe sysctl', async () => {
    await kubectl(
      'patch',
      'node',
      'w1-k8s',
      '--subresource=status',
      '-p',
      '{"status":{"capacity":{"example.com/dongle":"4"}}}',
    );
    await eventually(
      'it may be allocated',
      () => kubectl('get', 'node', 'w1-k8s', '-o', 'jsonpath={.status.allocatable}'),
      (text) => text.includes('"example.com/dongle":"4"'),
    );
    const resources = { requests: { 'example.com/dongle': '3' }, limits: { 'example.com/dongle': '3' } };
    await run({ name: 'dongle', containers: [container({ resources })] });
    await running('dongle');
    await run(
      { name: 'greedy', nodeName: 'w1-k8s', containers: [container({ resources })] },
      { name: 'unsafe', securityContext: { sysctls: [{ name: 'kernel.msgmax', value: '65536' }] } },
    );
    expect(
      await eventually(
        'the pod is rejected',
        () => get('greedy'),
        ({ status }) => status.phase === 'Failed',
      ),
    ).toMatchObject({ status: { reason: 'OutOfexample.com/dongle' } });
    expect(
      await eventually(
        'the pod is rejected',
        () => get('unsafe'),
        ({ status }) => status.phase === 'Failed',
      ),
    ).toMatchObject({ status: { reason: 'SysctlForbidden' } });
  });
});

test('a non-root pod without capabilities can bind port 443', async () => {
  const securityContext = { runAsUser: 1000, capabilities: { drop: ['ALL'] } };
  // httpd exits with 0 once it has bound the port and started its daemon.
  const containers = [container({ command: ['httpd', '-p', '443'], securityContext })];
  await run({ name: 'low-port', restartPolicy: 'Never', containers });
  await finished('low-port');
});

test('a pending pod is scheduled when a node gets the required label', async () => {
  await run({ name: 'later', nodeSelector: { 'example.org/ready-for': 'r' } });
  await eventually(
    'it waits',
    () => get('later'),
    ({ status }) =>
      status.conditions?.some(({ type, status: holds }) => type === 'PodScheduled' && holds === 'False') === true,
  );
  await kubectl('label', 'node', 'w2-k8s', 'example.org/ready-for=r');
  await running('later');
});
