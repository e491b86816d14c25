import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { BackendContext, ClusterBackend, ClusterHost, StartedCluster } from '../drivers/backend.ts';
import { hasSharedBuild } from '../../rootfs/shared-cache.ts';
import { kubeconfigOf } from '../../cluster-model/state/layout.ts';
import { fakeBackend, quietHost, startedCluster } from '../testing/fake-backend.ts';
import { currentOwner } from './cluster-owner.ts';
import { clustersDirectory } from '../home-directories.ts';
import { withContext } from '../contexts/kubeconfig-text.ts';
import { NamedClusters } from '../clusters.ts';
import { startReaper } from './reaper.ts';
import { createTemporaryCluster, type RemovableCluster } from './temporary-cluster.ts';

jest.mock('./reaper.ts', () => ({ startReaper: jest.fn() }));
jest.mock('../../rootfs/shared-cache.ts', () => ({ hasSharedBuild: jest.fn() }));

const spec = { driver: 'namespaces' } as const;
const dismissReaper = jest.fn();
const states = new Map<string, 'running' | 'stopped'>();
let home: string;
let host: ClusterHost;
let clusters: NamedClusters;
let notReady: readonly string[] | undefined;
let builds: number;
let isBuilt: boolean;

function backend(context: BackendContext): ClusterBackend {
  const fake = fakeBackend(context, states);
  const check = async (): Promise<readonly string[]> => {
    if (!isBuilt) builds++;
    return [];
  };
  const finish = async (): Promise<StartedCluster> => {
    isBuilt = true;
    const names = { context: 'admin', cluster: 'kubernetes', user: 'kubernetes-admin' };
    const entries = { names, cluster: { server: `https://127.0.0.1:${context.spec.apiPort}` }, user: { token: 't' } };
    writeFileSync(kubeconfigOf(context.stateDirectory), withContext('', entries, true));
    return { ...startedCluster(context), notReady };
  };
  return { ...fake, check, start: (request) => fake.start(request).then(finish) };
}

const create = (name: string, kubeconfig?: string): Promise<RemovableCluster> =>
  createTemporaryCluster(host, clusters.directoryOf(name), spec, { kubeconfig });

beforeEach(() => {
  home = temporaryDirectory('temporary-clusters-');
  host = quietHost(backend, { env: { HOME: home } });
  clusters = new NamedClusters(host);
  notReady = undefined;
  builds = 0;
  isBuilt = false;
  dismissReaper.mockClear();
  jest.mocked(startReaper).mockResolvedValue(dismissReaper);
  jest.mocked(hasSharedBuild).mockImplementation(async () => isBuilt);
});

test('parallel clusters build the nodes once, are independent, and leave nothing', async () => {
  const [first, second] = await Promise.all([create('a'), create('b')]);
  expect(builds).toBe(1);
  expect(first.spec.apiPort).not.toBe(second.spec.apiPort);
  await first.remove();
  expect(clusters.names()).toEqual(['b']);
  expect(dismissReaper).toHaveBeenCalledTimes(1);
  await Promise.all([second.remove(), second.remove()]);
  expect(readdirSync(clustersDirectory(host.env))).toEqual([]);
  expect(existsSync(path.join(home, '.kube'))).toBe(false);
});

test('a context is added to an explicit kubeconfig, and removed with the cluster', async () => {
  const file = path.join(home, 'kubeconfig');
  const { remove } = await create('a', file);
  expect(readFileSync(file, 'utf8')).toContain('coxswain-a');
  await remove();
  expect(readFileSync(file, 'utf8')).not.toContain('coxswain-a');
});

test('a command without a name does not select a temporary cluster', async () => {
  await create('a');
  expect(clusters.impliedName()).toBe('default');
  await clusters.create('dev', spec, { kubeconfig: path.join(home, 'kubeconfig') });
  expect(clusters.impliedName()).toBe('dev');
});

test('a cluster whose workloads do not recover is deleted', async () => {
  notReady = ['pod default/web'];
  await expect(create('a')).rejects.toThrow('default/web');
  expect(clusters.names({ leftovers: true })).toEqual([]);
});

test('an ordinary cluster of the same name is never deleted', async () => {
  const { remove } = await create('a');
  await clusters.delete('a');
  await clusters.create('a', spec);
  await remove();
  await expect(create('a')).rejects.toThrow('already exists');
  expect(clusters.names()).toEqual(['a']);
});

test('a new cluster deletes those whose owners have exited, but not those of another host', async () => {
  const exited = { ...currentOwner(), process: `${process.pid}-beforereboot` };
  await clusters.create('abandoned', spec, { owner: exited });
  await clusters.create('elsewhere', spec, { owner: { ...exited, scope: 'another host' } });
  await clusters.create('in-use', spec, { owner: currentOwner() });
  await create('new');
  expect(clusters.names()).toEqual(['elsewhere', 'in-use', 'new']);
});
