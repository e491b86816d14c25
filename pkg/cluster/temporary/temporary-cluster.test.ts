import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { BackendContext, ClusterBackend, ClusterHost, StartedCluster } from '../drivers/backend.ts';
import { hasSharedBuild } from '../rootfs/shared-cache.ts';
import { kubeconfigOf } from '../model/state/layout.ts';
import { fakeBackend, quietHost, startedCluster } from '../testing/fake-backend.ts';
import { currentOwner } from './cluster-owner.ts';
import { clustersDirectory } from '../home-directories.ts';
import { withContext } from '../contexts/kubeconfig-text.ts';
import { Clusters } from '../clusters.ts';
import { startReaper } from './reaper.ts';
import type { RemovableCluster } from './temporary-cluster.ts';
import { createUnchecked } from '../testing/create-unchecked.ts';
import { must } from '../../base/assert.ts';
import type { ClusterOwner } from '../model/state/formats.ts';
import { LocalCluster } from '../cluster.ts';
import { selectCluster } from '../select.ts';
import { ClusterDirectories } from '../directories.ts';
import { temporaryClusterName } from './temporary-name.ts';

jest.mock('./reaper.ts', () => ({ startReaper: jest.fn() }));
jest.mock('../rootfs/shared-cache.ts', () => ({ hasSharedBuild: jest.fn() }));

const spec = { driver: 'namespaces' } as const;
const dismissReaper = jest.fn();
const states = new Map<string, 'running' | 'stopped'>();
let home: string;
let host: ClusterHost;
let clusters: Clusters;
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

async function create(cluster: string, kubeconfig?: string): Promise<RemovableCluster> {
  const created = await createUnchecked(clusters, cluster, spec, { kubeconfig, temporary: true });
  return { ...created, remove: must(created.remove, 'a temporary cluster can be removed') };
}

function createOwned(name: string, owner: ClusterOwner): Promise<unknown> {
  return new LocalCluster(clusters.directoryOf(name), host).start({ owner }, spec);
}

beforeEach(() => {
  home = temporaryDirectory('temporary-clusters-');
  // The checkout may have a cluster of its own.
  jest.spyOn(process, 'cwd').mockReturnValue(home);
  host = quietHost(backend, { env: { HOME: home } });
  clusters = new Clusters(host);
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
  expect(selectCluster(clusters).name).toBe('default');
  await createUnchecked(clusters, 'dev', spec, { kubeconfig: path.join(home, 'kubeconfig') });
  expect(selectCluster(clusters).name).toBe('dev');
});

test.each([false, true])('the kubeconfig of a temporary cluster selects it (losesData: %s)', async (losesData) => {
  await createUnchecked(clusters, 'dev', spec);
  const select = (KUBECONFIG: string): string =>
    selectCluster(new ClusterDirectories({ ...host.env, KUBECONFIG }), { losesData }).stateDirectory;
  for (const parent of [clusters.root, path.join(home, 'elsewhere')]) {
    const copy = path.join(home, 'copy');
    const { stateDirectory, remove } = await create(path.join(parent, temporaryClusterName()), copy);
    expect(select(kubeconfigOf(stateDirectory))).toBe(stateDirectory);
    if (parent === clusters.root) expect(select(copy)).toBe(stateDirectory);
    await remove();
    expect(select(kubeconfigOf(stateDirectory))).toBe(stateDirectory);
  }
});

test('a cluster whose workloads do not recover is deleted', async () => {
  notReady = ['pod default/web'];
  await expect(create('a')).rejects.toThrow('default/web');
  expect(clusters.names({ leftovers: true })).toEqual([]);
});

test('an ordinary cluster of the same name is never deleted', async () => {
  const { remove } = await create('a');
  await clusters.delete('a');
  await createUnchecked(clusters, 'a', spec);
  await remove();
  await expect(create('a')).rejects.toThrow('already exists');
  expect(clusters.names()).toEqual(['a']);
});

test('a new cluster deletes those whose owners have exited, but not those of another host', async () => {
  const exited = { ...currentOwner(), process: `${process.pid}-beforereboot` };
  await createOwned('abandoned', exited);
  await createOwned('elsewhere', { ...exited, scope: 'another host' });
  await createOwned('in-use', currentOwner());
  await create('new');
  expect(clusters.names()).toEqual(['elsewhere', 'in-use', 'new']);
});
