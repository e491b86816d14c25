import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { formatAdvice } from '../../base/advice.ts';
import { VirtualClock } from '../../base/clock.ts';
import { tokenSecret } from '../../kubeadm/cluster/tokens.ts';
import { createCa } from '../../base/pki/certificates.ts';
import type { NodeDriver } from '../model/contracts/node.ts';
import { Progress } from '../model/contracts/progress.ts';
import { createApiPoller } from '../readiness/admin-client.ts';
import { type Bootstrap, type BringUpOptions, bootNodes, startKubernetes } from './bootstrap.ts';
import { stepRunner } from '../host/step-runner.ts';
import { KubeadmBootstrap, type AdminConnector } from './kubeadm/kubeadm-bootstrap.ts';
import { joinTokenFields, kubeadmConfigFile } from './kubeadm/join-token.ts';
import { nodeSpecsOf } from '../model/contracts/topology.ts';
import { FakeNode, type CommandHandler } from '../testing/fake-node.ts';
import { completeSpec } from '../model/settings/resolve.ts';

/** Ends at once, so the nodes are listed again. */
const watch = async function* (): AsyncGenerator<never> {
  yield* await Promise.resolve([]);
};

/** Connects to an API server that lists these nodes as Ready. */
function readyApi(...names: readonly string[]): AdminConnector {
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const list = { items: names.map((name) => ({ metadata: { name }, status })) };
  const raw = <T>(_method: string, place: string): Promise<T> =>
    Promise.resolve((place === '/api/v1/pods' ? { items: [] } : list) as T);
  return () => ({ raw, watch, close: () => undefined });
}

async function startOn(options: BringUpOptions, connect: AdminConnector, running = options.driver) {
  const booted = await bootNodes(options, async () => running.nodes());
  using bootstrap = new KubeadmBootstrap(options, booted, connect);
  await startKubernetes(bootstrap, stepRunner(options.stateDirectory, options.signal));
  const { nodes } = booted;
  const kubeconfigFile = path.join(options.stateDirectory, 'kubeconfig');
  return { nodes, kubeconfigFile, kubeconfig: readFileSync(kubeconfigFile, 'utf8') };
}

interface Rig {
  readonly options: BringUpOptions;
  readonly nodes: readonly FakeNode[];
  readonly clock: VirtualClock;
  readonly lines: string[];
}

const folders: string[] = [];

function rig(response: CommandHandler = () => undefined): Rig {
  const folder = mkdtempSync(path.join(tmpdir(), 'coxswain-start-'));
  folders.push(folder);
  // The directory does not exist yet if the nodes come with their images.
  const stateDirectory = path.join(folder, '.coxswain');
  // A driver may list the workers first.
  const nodes = [...nodeSpecsOf(1, 2)].reverse().map(({ name, ip }) => new FakeNode(name, response, ip));
  const lines: string[] = [];
  const clock = new VirtualClock();
  const driver: NodeDriver = {
    sharedAddress: undefined,
    apiServer: 'https://127.0.0.1:7443',
    nodes: () => nodes,
    halt: () => Promise.resolve(),
  };
  const progress = new Progress(
    (text) => lines.push(formatAdvice(text)),
    () => clock.monotonicMs(),
    false,
  );
  const paths = { stateDirectory, deployDirectory: 'deploy', bundle: 'bundle' };
  const options = {
    ...paths,
    spec: completeSpec({}),
    driver,
    progress,
    clock,
    hasImages: true,
    shutDown: () => Promise.resolve(),
  };
  return { options, nodes, clock, lines };
}

test('the request timeout grows until a slow API server responds', async () => {
  const clock = new VirtualClock();
  const raw = <T>(_method: string, _path: string, _body: unknown, { deadlineMs = 0 } = {}): Promise<T> =>
    new Promise((resolve, reject) => {
      clock.after(Math.min(deadlineMs, 5000), () =>
        deadlineMs < 5000 ? reject(new Error('late')) : resolve('ok' as T),
      );
    });
  const poll = createApiPoller({ raw }, { clock });
  const responses: unknown[] = [];
  const polling = (async () => {
    for (let i = 0; i < 3; i++) responses.push(await poll('/readyz'));
  })();
  await clock.advanceAsync(30_000);
  await polling;
  expect(responses).toEqual([undefined, undefined, 'ok']);
});

const all = readyApi(...nodeSpecsOf(1, 2).map(({ name }) => name));

afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

test("init runs before the workers join, and the kubeconfig is private and points to the host's port", async () => {
  const { options, nodes, lines } = rig();
  const cluster = await startOn(options, all);
  const [w2, w1, control] = nodes;
  expect(control?.commands[0]).toMatch(/^kubeadm init --config=/);
  expect(control?.files.get(kubeadmConfigFile)).toContain('advertiseAddress: 192.168.1.10');
  for (const worker of [w1, w2]) {
    expect(worker?.commands).toEqual([expect.stringMatching(/^kubeadm join --config=/)]);
    expect(worker?.files.get(kubeadmConfigFile)).toContain('apiServerEndpoint: 192.168.1.10:6443');
  }
  expect(cluster.kubeconfig).toContain('server: https://127.0.0.1:7443');
  expect(statSync(cluster.kubeconfigFile).mode & 0o777).toBe(0o600);
  expect(cluster.nodes).toHaveLength(3);
  expect(lines.map((line) => line.trim().split('  ')[0])).toEqual([
    'ok nodes started',
    'ok control plane (kubeadm init)',
    'ok workers (kubeadm join)',
    'ok nodes ready',
  ]);
});

test('a running cluster is left unchanged, and a worker that never joined is joined', async () => {
  const { options, nodes } = rig();
  await startOn(options, all);
  for (const node of nodes) node.commands.length = 0;
  nodes[0]?.files.delete('/var/lib/kubelet/config.yaml');
  await startOn(options, all);
  expect(nodes.flatMap(({ commands }) => commands).filter((command) => command.startsWith('kubeadm'))).toEqual([
    expect.stringContaining('kubeadm join'),
    expect.stringContaining('kubeadm token create --ttl=1h'),
  ]);
});

test('each cluster gets its own expiring token, which no command line shows', async () => {
  const tokens = new Set<string>();
  for (const { options, nodes } of [rig(), rig()]) {
    await startOn(options, all);
    const configs = nodes.map(({ files }) => files.get(kubeadmConfigFile) ?? '');
    const [token = '', ...others] = new Set(configs.map((text) => /token: (\w{6}\.\w{16})/.exec(text)?.[1]));
    expect(others).toEqual([]);
    expect(configs.at(-1)).toContain('ttl: 1h');
    expect(nodes.flatMap(({ commands }) => commands).join()).not.toContain(token);
    tokens.add(token);
  }
  expect(tokens.size).toBe(2);
});

test.each([
  ['the fixed token', '123456.1234567890123456', '', true],
  [
    'the token of an earlier start or of the source of a snapshot',
    'abcdef.0123456789abcdef',
    joinTokenFields.description,
    true,
  ],
  ["the user's token", 'abcdef.0123456789abcdef', 'mine', false],
  ["the user's token with the ID of the fixed one", '123456.0123456789abcdef', '', false],
])('starting a cluster that has %s', async (_, token, description, isRevoked) => {
  const { options } = rig();
  await startOn(options, all);
  const items = [tokenSecret({ token, description, usages: [], groups: [] }, 0)];
  const api = all(options.stateDirectory, options.clock);
  const writes: unknown[] = [];
  const raw = <T>(method: string, place: string, body?: unknown): Promise<T> => {
    if (method !== 'GET') writes.push([method, path.basename(place), body]);
    return place.includes('/secrets?') ? Promise.resolve({ items } as T) : api.raw<T>(method, place);
  };
  await startOn(options, () => ({ ...api, raw }));
  const id = token.slice(0, 6);
  const revocation = [
    ['DELETE', `bootstrap-token-${id}`, undefined],
    ['PATCH', 'cluster-info', { data: { [`jws-kubeconfig-${id}`]: null } }],
  ];
  expect(writes).toEqual(isRevoked ? revocation : []);
});

test('the load balancer address pool is created once, and not recreated after the user deletes it', async () => {
  const { options } = rig();
  const posts: string[] = [];
  const api = all(options.stateDirectory, options.clock);
  const raw = <T>(method: string, place: string): Promise<T> => {
    if (method === 'POST') posts.push(place);
    return api.raw<T>(method, place);
  };
  const counting: AdminConnector = () => ({ ...api, raw });
  await startOn(options, counting);
  await startOn(options, counting);
  expect(posts).toEqual(['/api/v1/namespaces/kube-system/configmaps']);
});

test('nodes need not be Ready if the pod network add-on is skipped', async () => {
  const { options, nodes, lines } = rig();
  const items = nodeSpecsOf(1, 2).map(({ name }) => ({ metadata: { name }, status: {} }));
  const raw = <T>(): Promise<T> => Promise.resolve({ items } as T);
  await startOn(
    { ...options, spec: completeSpec({ disable: ['node-network', 'ingress'], podNetworkCidr: '10.244.0.0/16' }) },
    () => ({ raw, watch, close: () => undefined }),
  );
  expect(nodes[2]?.commands[0]?.split(' ')).toContain('--skip-phases=addon/node-network,addon/ingress');
  expect(nodes[2]?.files.get(kubeadmConfigFile)).toContain('podSubnet: 10.244.0.0/16');
  expect(lines.at(-1)).toContain('nodes registered');
});

test('an interrupted init is resumed', async () => {
  const { options, nodes } = rig();
  await startOn(options, all);
  const control = nodes[2];
  control?.files.set('/etc/kubernetes/tmp/kubeadm-progress.json', '{}');
  control?.commands.splice(0);
  await startOn(options, all);
  expect(control?.commands[0]).toMatch(/^kubeadm init/);
});

test('an interrupted join is resumed', async () => {
  const { options, nodes } = rig();
  await startOn(options, all);
  const worker = nodes[0];
  worker?.files.set('/etc/kubernetes/tmp/kubeadm-progress.json', '{}');
  worker?.commands.splice(0);
  await startOn(options, all);
  expect(worker?.commands).toEqual([expect.stringMatching(/^kubeadm join/)]);
});

test('the node of a single-node cluster is untainted only on creation', async () => {
  const { options, nodes } = rig();
  const control = nodes.filter(({ name }) => name === 'm-k8s');
  const driver = { ...options.driver, nodes: () => control };
  const spec = { taints: [{ key: 'node-role.kubernetes.io/control-plane' }] };
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const patched: string[] = [];
  const raw = <T>(method: string, place: string): Promise<T> => {
    if (method === 'PATCH') patched.push(place);
    return Promise.resolve({
      items: place === '/api/v1/nodes' ? [{ metadata: { name: 'm-k8s' }, spec, status }] : [],
    } as T);
  };
  const connect = () => ({ raw, watch, close: () => undefined });
  await startOn({ ...options, driver }, connect);
  await startOn({ ...options, driver }, connect);
  expect(patched).toEqual(['/api/v1/nodes/m-k8s']);
});

test("a failed start reports the node, the command's last lines and the fix", async () => {
  const { options } = rig((command) =>
    command.startsWith('kubeadm join') ? { code: 1, stderr: 'error: the token has expired\n' } : undefined,
  );
  await expect(startOn(options, all)).rejects.toMatchObject({
    name: 'ClusterError',
    code: 'boot-failed',
    message: expect.stringMatching(
      /kubeadm join on w\d-k8s exited with code 1: error: the token has expired/,
    ) as string,
    fix: expect.stringContaining('/var/log/kubelet.log') as string,
  });
});

test('workers join while the control plane starts, and are cancelled if it fails', async () => {
  const { options, nodes } = rig((command) =>
    command.startsWith('kubeadm init') ? { code: 1, stderr: 'no room' } : undefined,
  );
  await expect(startOn(options, all)).rejects.toMatchObject({ message: expect.stringContaining('no room') as string });
  for (const worker of nodes.slice(0, 2))
    expect(worker.commands).toEqual([expect.stringMatching(/^kubeadm join/), 'pkill -f kubeadm join ']);
});

test('nodes that do not become Ready within two minutes are named', async () => {
  const { options, clock } = rig();
  let failure: unknown;
  const started = startOn(options, readyApi('m-k8s', 'w1-k8s')).catch((err: unknown) => {
    failure = err;
  });
  while (failure === undefined) {
    // Let the real write of the kubeconfig finish.
    await new Promise(setImmediate);
    await clock.advanceAsync(1_000);
  }
  await started;
  expect(failure).toMatchObject({ code: 'timeout', message: 'not Ready: w2-k8s: it is not registered' });
});

test('certificates that expire within a month are renewed on restart, and a failure names the node', async () => {
  const { options, nodes } = rig((command) =>
    command.includes('kubeadm certs renew all') ? { code: 1, stderr: 'no authority' } : undefined,
  );
  await startOn(options, all);
  expect(nodes.flatMap(({ commands }) => commands).filter((command) => command.includes('renew'))).toEqual([]);
  const expiring = await createCa('apiserver', 0, Date.now() + 86_400_000);
  nodes[2]?.files.set('/etc/kubernetes/pki/apiserver.crt', expiring.certPem);
  await expect(startOn(options, all)).rejects.toMatchObject({
    message: expect.stringMatching(/certificates of m-k8s expire within 30 days .*: no authority/) as string,
  });
});

test('after a boot, a stale Ready status and unrelated Nodes are ignored', async () => {
  const { options, clock } = rig();
  await startOn(options, all);
  clock.advance(60_000);
  const nodeOf = (name: string, ms: number): object => ({
    metadata: { name },
    status: { conditions: [{ type: 'Ready', status: 'True', lastHeartbeatTime: new Date(ms).toISOString() }] },
  });
  const items = [
    nodeOf('w1-k8s', clock.nowMs() - 5000),
    ...['m-k8s', 'w2-k8s', 'other'].map((name) => nodeOf(name, clock.nowMs())),
  ];
  const api = (): ReturnType<AdminConnector> => ({
    watch,
    raw: async <T>() => ({ items }) as T,
    close: () => undefined,
  });
  let outcome: unknown;
  const settle = (result: unknown): void => void (outcome = result);
  startOn({ ...options, driver: { ...options.driver, nodes: () => [] } }, api, options.driver).then(settle, settle);
  while (outcome === undefined) {
    await new Promise(setImmediate);
    await clock.advanceAsync(1_000);
  }
  expect(outcome).toMatchObject({ message: 'not Ready: w1-k8s: its kubelet has not reported since the boot' });
});

test('a kubelet whose certificate has expired gets a new one from the CA, and is restarted', async () => {
  const { options, nodes, clock } = rig();
  await startOn(options, all);
  const dayMs = 86_400_000;
  clock.advance(400 * dayMs);
  const [expired, valid, control] = nodes;
  const authority = await createCa('kubernetes', 0, clock.nowMs() + 3000 * dayMs);
  control?.files
    .set('/etc/kubernetes/pki/ca.crt', authority.certPem)
    .set('/etc/kubernetes/pki/ca.key', authority.keyPem);
  const link = '/var/lib/kubelet/pki/kubelet-client-current.pem';
  expired?.files.set(link, (await createCa('old', 0, clock.nowMs() - dayMs)).certPem);
  valid?.files.set(link, authority.certPem);
  await startOn(options, all);
  const [, file = ''] =
    /ln -sfn (\S+) \S+current.pem\nsystemctl restart kubelet/.exec(expired?.commands.join('\n') ?? '') ?? [];
  const renewed = new X509Certificate(expired?.files.get(file) ?? '');
  expect(renewed.subject).toBe('O=system:nodes\nCN=system:node:w2-k8s');
  expect(renewed.verify(new X509Certificate(authority.certPem).publicKey)).toBe(true);
  expect(Date.parse(renewed.validTo)).toBeGreaterThan(clock.nowMs() + 360 * dayMs);
  expect(valid?.commands.join()).not.toContain('restart');
});

test('a node whose files cannot be read is not initialized again', async () => {
  const { options, nodes } = rig((command) =>
    command.startsWith('test') ? { code: 1, stderr: 'no route' } : undefined,
  );
  for (const node of nodes) node.readFile = () => Promise.reject(new Error('cat failed'));
  await expect(startOn(options, all)).rejects.toThrow('cannot read /etc/kubernetes/admin.conf on m-k8s: cat failed');
  expect(nodes.flatMap(({ commands }) => commands).join()).not.toContain('kubeadm');
});

describe.each(['failure', 'interruption'])('no step follows the %s', (fault) => {
  test.each([
    ['boot', ['boot']],
    ['init', ['boot', 'init']],
    ['join', ['boot', 'init', 'join']],
  ])('of %s', async (faultyStep, expectedCalls) => {
    const { options, nodes } = rig();
    const controller = new AbortController();
    const error = new Error(fault);
    const calls: string[] = [];
    const run = async (step: string): Promise<void> => {
      calls.push(step);
      if (step !== faultyStep) return;
      if (fault === 'failure') throw error;
      controller.abort(error);
    };
    const createBootstrap = jest.fn(
      (): Bootstrap => ({
        startControlPlane: () => run('init'),
        joinNodes: () => run('join'),
        waitUntilReady: () => run('wait'),
        runningVersion: async () => '1.38',
        [Symbol.dispose]: () => undefined,
      }),
    );
    const { signal } = controller;
    const booting = bootNodes({ ...options, signal }, () => run('boot').then(() => nodes));
    await expect(
      booting.then(() => startKubernetes(createBootstrap(), stepRunner(options.stateDirectory, signal))),
    ).rejects.toBe(error);
    expect(calls).toEqual(expectedCalls);
  });
});
