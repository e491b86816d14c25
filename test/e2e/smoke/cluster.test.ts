// The README's path for a new user, without root and from the packed archive. The tests build on each other.
import { readdirSync } from 'node:fs';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { followBuildLoop } from '../../support/build-loop.ts';
import { eventually } from '../cluster/cluster.ts';
import { testMemoryLimits } from '../cluster/memory-limits.ts';
import { testNodeLayout } from '../cluster/node-layout.ts';
import { expectSuiteToPass } from './documented-suite.ts';
import { OrdinaryUser } from '../../support/ordinary-user.ts';
import { SampleApp } from './sample-app.ts';

const startTimeoutMs = 900_000;
const user = new OrdinaryUser();
let command = '';

const coxswain = (...args: readonly string[]): Promise<string> => user.run([command, ...args]);
const kubectl = (args: readonly string[], input?: string) => user.run([command, 'kubectl', ...args], input);
const type = (script: string) => user.type(script);
const app = new SampleApp(kubectl);

beforeAll(async () => {
  command = await user.install();
  await user.takeBuild();
  await coxswain('create', 'first', '--offline');
  await app.deploy();
}, startTimeoutMs);

afterAll(async () => {
  for (const name of ['first', 'second']) await coxswain('delete', name).catch(() => undefined);
  // The build cache has files that an ordinary user cannot remove directly.
  await coxswain('prune');
  user.remove();
});

test('a Deployment runs on both workers, and a pod reaches it across nodes', async () => {
  await app.runsOn('web', ['w1-k8s', 'w2-k8s']);
  const ips = await kubectl(['get', 'pods', '-l', 'app=web', '-o', 'jsonpath={.items[*].status.podIP}']);
  expect(ips.split(' ')).toHaveLength(2);
  for (const ip of ips.split(' ')) await app.prints(`wget -qO- -T 2 http://${ip}/`, 'Welcome to nginx!');
});

test('DNS resolves a Service, which responds', async () => {
  const clusterIp = await kubectl(['get', 'service', 'web', '-o', 'jsonpath={.spec.clusterIP}']);
  await app.prints('nslookup web.default.svc.cluster.local', clusterIp);
  await app.responds();
});

test('a volume keeps its data when its pod is replaced', async () => {
  await app.inClient('echo kept > /data/replaced');
  await kubectl(['delete', 'pod', '-l', 'app=client']);
  await app.runsOn('client', ['w1-k8s']);
  expect(await app.inClient('cat /data/replaced')).toBe('kept\n');
});

test('a rollback restores objects and volumes, as in docs/checkpoints.md', async () => {
  await type(blockOf('docs/checkpoints.md', 'coxswain checkpoint'));
  expect(await kubectl(['get', 'namespaces', '-o', 'name'])).not.toContain('namespace/test');
  await app.inClient('echo changed > /data/replaced');
  await kubectl(['delete', 'service/web', 'deployment/web']);
  await coxswain('rollback', 'first');
  const output = await app.inClient('cat /data/replaced; wget -qO- -T 20 http://web/');
  expect(output).toMatch(/^kept\n.*Welcome to nginx!/s);
}, 400_000);

testNodeLayout(kubectl, 'w2-k8s');

test(
  'an edited file reaches a pod, as in docs/images.md',
  async () => {
    const responses = await followBuildLoop(blockOf('docs/images.md', 'coxswain image build'), type);
    expect(responses).toEqual(['first\n', 'second\n']);
  },
  startTimeoutMs,
);

test(
  "the README's commands build and run that project",
  async () => {
    expect(await type(`cd project; ${blockOf('README.md', 'coxswain image build')}`)).toContain(
      'successfully rolled out',
    );
    await kubectl(['delete', 'deployment', 'app']);
  },
  startTimeoutMs,
);

/** Adds the tests that both kinds of cluster must pass. They replace the cluster "first" with "second". */
function testStopAndSave(fileName: string): void {
  test(
    'a stopped cluster starts with its volumes and Services',
    async () => {
      await app.inClient('echo kept > /data/stopped');
      await coxswain('stop');
      await expect(kubectl(['get', 'nodes'])).rejects.toThrow(/refused/);
      await coxswain('start');
      await app.prints('cat /data/stopped', 'kept');
      await app.responds();
    },
    startTimeoutMs,
  );

  test(
    'a cluster from a saved file has the objects, volumes and Services of the time of the save',
    async () => {
      const file = `${user.home}/${fileName}`;
      await app.inClient('echo saved > /data/restored');
      await coxswain('save', file);
      await app.inClient('echo changed > /data/restored');
      await kubectl(['delete', 'service', 'web']);
      await coxswain('delete', 'first');
      await coxswain('create', 'second', '--offline', `--from=${file}`);
      await app.prints('cat /data/restored', 'saved');
      await app.responds();
    },
    startTimeoutMs,
  );
}

testStopAndSave('kubeadm.tar');

test('the pods of a disconnected node move to another one, and the node rejoins', async () => {
  await app.runsOn('web', ['w1-k8s', 'w2-k8s']);
  await coxswain('disconnect', 'w2-k8s');
  await app.runsOn('web', ['w1-k8s', 'w1-k8s']);
  await app.responds();
  await coxswain('connect', 'w2-k8s');
  const taints = (): Promise<string> => kubectl(['get', 'node', 'w2-k8s', '-o', 'jsonpath={.spec.taints[*].key}']);
  await eventually('w2-k8s has no taints', taints, (keys) => keys === '', 180_000);
}, 400_000);

test('delete leaves no cluster and no context', async () => {
  await coxswain('delete', 'second');
  expect(readdirSync(`${user.home}/state/coxswain/clusters`)).toEqual([]);
  expect(await kubectl(['config', 'get-contexts', '-o', 'name'])).toBe('');
});

describe('a quick cluster', () => {
  beforeAll(async () => {
    await coxswain('create', 'first', '--offline', '--quick', '--workers=1');
    await app.deploy();
  }, startTimeoutMs);

  afterAll(() => coxswain('delete', '--all'), startTimeoutMs);

  test('a pod reaches a Service by its name', () => app.responds());

  testMemoryLimits(kubectl);

  test('a switch of the user takes effect, or fails if the node has no such user', async () => {
    const script = "su -s /bin/sh nobody -c 'id -u' 2> /dev/null || echo failed; wc -l < /proc/self/uid_map";
    expect(['65534\n2\n', 'failed\n1\n']).toContain(await app.inClient(script));
  });

  test("a pod's groups may open ICMP sockets", async () => {
    expect(await app.inClient('cat /proc/sys/net/ipv4/ping_group_range')).toMatch(/^0\s/);
  });

  testStopAndSave('quick.tar');
});

test(
  'the suite of docs/testing.md passes, and leaves nothing behind',
  async () => {
    const files = { Dockerfile: 'FROM busybox', 'app.yaml': 'kind: Deployment', 'app.test.js': 'startCluster' };
    const moreTests = `
      let url;
      test('the app can be uninstalled', async () => {
        url = await cluster.url('app');
        kubectl('delete', '-f', 'app.yaml', '--wait=false');
        await expect(cluster.url('app')).rejects.toThrow('not found');
      });
      test('the app is back at its port, without the list', async () => {
        expect(await cluster.url('app')).toBe(url);
        expect(await cluster.publishedPorts()).toContainEqual(expect.objectContaining({ service: 'default/app', url }));
        expect(await (await fetch(url)).text()).toBe('hello\\n');
        expect((await fetch(url + '/notes/list')).status).toBe(404);
      });`;
    await expectSuiteToPass(user, { document: 'docs/testing.md', tests: 4, files, moreTests });
  },
  startTimeoutMs,
);
