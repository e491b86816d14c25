import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { type Advice, formatAdvice } from '../base/advice.ts';
import { rememberDockerEnv } from './docker-env-records.ts';
import type { BackendContext, ClusterBackend } from './drivers/backend.ts';
import { NamespacesBackend } from './drivers/namespaces/backend/namespaces-backend.ts';
import type { CompleteSpec } from './model/settings/cluster-spec.ts';
import { plannedNodes } from './model/settings/resolve.ts';
import { layoutOf, sandboxFiles, sandboxOf, stateFiles } from './model/state/layout.ts';
import { forwardingService } from './service/cluster-service.ts';
import { fakeBackend, ownRecord, quietHost, startedCluster } from './testing/fake-backend.ts';
import { FakeNode } from './testing/fake-node.ts';
import { LocalCluster } from './cluster.ts';

let directory = '';
const states = new Map<string, 'running' | 'stopped'>();

beforeEach(() => {
  directory = mkdtempSync(`${tmpdir()}/local-cluster-`);
});
afterEach(() => rmSync(directory, { recursive: true }));

function hostWith(overrides: (context: BackendContext) => Partial<ClusterBackend>) {
  return quietHost((context) => ({ ...fakeBackend(context, states), ...overrides(context) }));
}

test('a creation that failed before kubeadm wrote its manifests resumes with other ranges', async () => {
  const spec = { driver: 'namespaces', podNetworkCidr: '10.1.0.0/16' } as const;
  await stateFiles.record.write(directory, ownRecord(spec, false));
  await sandboxFiles.nodeList.write(sandboxOf(directory), plannedNodes(spec));
  const host = hostWith((context) => ({ status: () => new NamespacesBackend(context).status() }));
  const running = await new LocalCluster(directory, host).start({}, { podNetworkCidr: '10.2.0.0/16' });
  expect(running.spec.podNetworkCidr).toBe('10.2.0.0/16');
});

test('a reset keeps the later version of a snapshot that only the back end can see', async () => {
  const requested: unknown[] = [];
  const host = hostWith((context) => ({
    start: async ({ changes }) => {
      requested.push(changes.kubernetesVersion);
      return { ...startedCluster(context), versions: { kubernetesVersion: '1.37' } };
    },
  }));
  const spec = { driver: 'docker', kubernetesVersion: '1.36' } as const;
  await stateFiles.record.write(directory, ownRecord(spec));
  states.set(directory, 'running');
  const cluster = new LocalCluster(directory, host);
  await cluster.reset();
  expect(requested).toEqual([undefined]);
  expect(cluster.spec.kubernetesVersion).toBe('1.37');
  await new LocalCluster(directory, host, { kubernetesVersion: '1.36' }).reset();
  expect(cluster.spec.kubernetesVersion).toBe('1.36');
});

test('images can be loaded for the next cluster of a directory that has built its images', async () => {
  const cluster = new LocalCluster(
    directory,
    hostWith(() => ({})),
  );
  await expect(cluster.service.loadImages({ sources: ['a.tar'] })).rejects.toThrow('no cluster is up');
  mkdirSync(layoutOf(directory), { recursive: true });
  await expect(cluster.service.loadImages({ sources: ['a.tar'] })).resolves.toEqual([]);
  states.set(directory, 'stopped');
  await expect(cluster.service.loadImages({ sources: ['a.tar'] })).rejects.toThrow('the cluster is not running');
});

test('the flags describe a Vagrant cluster of release 1.36.0, which has no record', async () => {
  const opened: CompleteSpec[] = [];
  const host = hostWith(({ spec }) => {
    opened.push(spec);
    return {};
  });
  const cluster = new LocalCluster(directory, host, { driver: 'vagrant', vagrantNetwork: '192.168.56' });
  await cluster.status();
  await cluster.delete();
  expect(opened.map(({ vagrantNetwork }) => vagrantNetwork)).toEqual(['192.168.56', '192.168.56']);
});

test('a deletion with a time limit stops only the pods that can write to the host, and prints nothing', async () => {
  for (const readOnly of [true, false]) {
    const node = new FakeNode('m-k8s', () => ({ code: 1 }));
    const stop = jest.fn();
    const print = jest.fn();
    const host = hostWith(() => ({ stop, status: async () => ({ state: 'running', nodes: [node] }) }));
    const spec = { driver: 'namespaces', mounts: [{ hostPath: directory, nodePath: '/src', readOnly }] } as const;
    await stateFiles.record.write(directory, ownRecord(spec));
    await new LocalCluster(directory, { ...host, print }).delete({ podsMsMax: 5_000 });
    expect(node.commands).toEqual(readOnly ? [] : ['coxswain internal stop-pods']);
    expect([stop.mock.calls, print.mock.calls]).toEqual([[], []]);
  }
});

describe.each(['namespaces', 'docker'] as const)('after docker-env with the %s driver', (driver) => {
  async function setUp(openBuilder: () => Promise<unknown>) {
    const env = { XDG_STATE_HOME: directory };
    const stateDirectory = `${directory}/dev`;
    await rememberDockerEnv({ stateDirectory, driver }, { cacheBytesMax: 7 }, env);
    const operate = jest.fn(openBuilder);
    const print = jest.fn<void, [Advice]>();
    const host = { ...hostWith(() => ({ connect: async () => forwardingService(operate) })), env, print };
    const clusterIn = (name: string): LocalCluster => new LocalCluster(`${directory}/${name}`, host, { driver });
    return { clusterIn, operate, print };
  }

  test('only a new cluster in the same directory opens its builder', async () => {
    const { clusterIn, operate } = await setUp(async () => undefined);
    await clusterIn('other').start();
    expect(operate).not.toHaveBeenCalled();
    await clusterIn('dev').start();
    await clusterIn('dev').start();
    expect(operate.mock.calls).toEqual([['openBuilder', { cacheBytesMax: 7 }, undefined]]);
  });

  test('a builder that cannot open does not fail the creation', async () => {
    const { clusterIn, print } = await setUp(() => Promise.reject(new Error('no mirror')));
    await clusterIn('dev').start();
    expect(print.mock.calls.map(([text]) => formatAdvice(text))).toContainEqual(expect.stringContaining('no mirror'));
  });
});
