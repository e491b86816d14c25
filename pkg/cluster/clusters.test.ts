import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import { ClusterError } from './model/contracts/cluster-error.ts';
import { poll } from './host/poll.ts';
import type { ClusterSpec } from './model/settings/cluster-spec.ts';
import { withContext } from './contexts/kubeconfig-text.ts';
import { Clusters } from './clusters.ts';
import { WorkloadsNotReadyError } from './readiness/wait-for-pods.ts';
import { startCluster } from '../libraries/start-cluster/library.ts';
import { chooseDriver } from './drivers/drivers.ts';
import { fakeBackend, quietHost, startedCluster } from './testing/fake-backend.ts';
import type { BackendContext, ClusterBackend, StartedCluster } from './drivers/backend.ts';
import { createUnchecked } from './testing/create-unchecked.ts';
import { selectCluster } from './select.ts';

let home = '';
beforeEach(() => {
  home = temporaryDirectory('named-clusters-');
  // The checkout may have a cluster of its own.
  jest.spyOn(process, 'cwd').mockReturnValue(home);
});
afterEach(() => jest.restoreAllMocks());

const docker: ClusterSpec = { driver: 'docker' };
const userFile = (): string => path.join(home, '.kube', 'config');

/** A fake back end whose start writes the kubeconfig. */
function rig(env: Readonly<Record<string, string>> = {}) {
  const isUp = new Map<string, 'running' | 'stopped'>();
  const state = { boots: [] as ClusterSpec[], failure: undefined as Error | undefined };
  const backendOf = (context: BackendContext): ClusterBackend => {
    const { spec, stateDirectory } = context;
    const fake = fakeBackend(context, isUp);
    const finish = async (): Promise<StartedCluster> => {
      state.boots.push(spec);
      const started = startedCluster(context);
      const names = { context: 'admin', cluster: 'kubernetes', user: 'kubernetes-admin' };
      const entries = { names, cluster: { server: `https://127.0.0.1:${spec.apiPort}` }, user: { token: 't' } };
      writeFileSync(path.join(stateDirectory, 'kubeconfig'), withContext('', entries, true));
      if (state.failure instanceof WorkloadsNotReadyError) return { ...started, notReady: state.failure.missing };
      if (state.failure !== undefined) throw state.failure;
      return started;
    };
    return { ...fake, start: (request) => fake.start(request).then(finish) };
  };
  return { clusters: new Clusters(quietHost(backendOf, { env: { HOME: home, ...env } })), isUp, state };
}

test('clusters get their own ports and contexts, and deleting them leaves nothing behind', async () => {
  const { clusters } = rig();
  await Promise.all([createUnchecked(clusters, 'a', docker), createUnchecked(clusters, 'b', docker)]);
  await clusters.open('b').stop();
  const [a, b] = await clusters.list();
  expect([a?.status, b?.status]).toEqual(['Running', 'Stopped']);
  expect(a?.server).not.toBe(b?.server);
  for (const server of [a?.server, b?.server])
    expect(readFileSync(userFile(), 'utf8')).toContain(`server: ${server}\n`);
  expect([await clusters.delete('a'), await clusters.delete('b'), await clusters.delete('b')]).toEqual([
    true,
    true,
    false,
  ]);
  expect(readFileSync(userFile(), 'utf8')).not.toContain('coxswain');
  expect(readdirSync(path.join(home, '.local/state/coxswain/clusters'))).toEqual([]);
});

test('of two concurrent creations of one name, the second fails and leaves the cluster alone', async () => {
  const { clusters, state } = rig();
  const results = await Promise.allSettled([
    createUnchecked(clusters, 'a', docker),
    createUnchecked(clusters, 'a', docker),
  ]);
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected']);
  expect([state.boots.length, (await clusters.list())[0]?.status]).toEqual([1, 'Running']);
});

test('a failed creation is removed, or kept until the next one with retain', async () => {
  const { clusters, state, isUp } = rig();
  state.failure = new ClusterError('timeout', 'not Ready', 'read the log with "coxswain shell"');
  await expect(createUnchecked(clusters, 'a', docker)).rejects.toMatchObject({
    fix: expect.stringContaining('--retain') as string,
  });
  expect([isUp.size, existsSync(clusters.directoryOf('a')), existsSync(userFile())]).toEqual([0, false, false]);
  await expect(createUnchecked(clusters, 'a', { ...docker, workers: 5 }, { retain: true })).rejects.toBe(state.failure);
  expect(await clusters.list()).toMatchObject([{ name: 'a', status: 'Incomplete' }]);
  state.failure = undefined;
  await createUnchecked(clusters, 'a', docker);
  expect(state.boots.at(-1)?.workers).toBe(2);
  expect(await clusters.deleteIfIncomplete('a')).toBe(false);
});

test('when workloads do not recover, create and start fail but keep the cluster and its context', async () => {
  const { clusters, state } = rig();
  state.failure = new WorkloadsNotReadyError(['pod default/web (CrashLoopBackOff)']);
  await expect(createUnchecked(clusters, 'a', docker)).rejects.toEqual(state.failure);
  expect(await clusters.list()).toMatchObject([{ name: 'a', status: 'Running' }]);
  expect(readFileSync(userFile(), 'utf8')).toContain('current-context: coxswain-a');
  writeFileSync(userFile(), '');
  await expect(clusters.start('a')).rejects.toEqual(state.failure);
  expect(readFileSync(userFile(), 'utf8')).toContain('coxswain-a');
});

test('a cluster whose record cannot be read is not deleted as if the record were damaged', async () => {
  const { clusters, isUp } = rig();
  await createUnchecked(clusters, 'a', docker);
  const record = path.join(clusters.directoryOf('a'), 'coxswain-cluster.json');
  rmSync(record);
  mkdirSync(record);
  await expect(clusters.delete('a')).rejects.toThrow('cannot read');
  expect([isUp.size, existsSync(clusters.open('a').kubeconfigFile)]).toEqual([1, true]);
});

test("a clone's record that cannot be read does not keep the user from other clusters", async () => {
  const { clusters } = rig();
  mkdirSync(path.join(home, '.coxswain', 'coxswain-cluster.json'), { recursive: true });
  await createUnchecked(clusters, 'a', docker);
  expect(selectCluster(clusters).name).toBe('a');
  expect(await clusters.list()).toMatchObject([{ status: 'Running' }, { status: 'Unknown' }]);
});

test('a driver that cannot restore a snapshot is not chosen for one', async () => {
  await expect(chooseDriver({ driver: 'vagrant', from: 'a.tar' }, '/state')).rejects.toThrow(
    '--from: not supported by the vagrant driver',
  );
});

test('a start uses the stored settings, persists successful changes, and keeps the current context', async () => {
  const { clusters, state } = rig({ COXSWAIN_OFFLINE: '1' });
  const settings = {
    ...docker,
    featureGates: { MutatingAdmissionPolicy: true },
    mirrors: [{ registry: 'docker.io', url: 'http://m' }],
  };
  await createUnchecked(clusters, 'a', settings);
  await createUnchecked(clusters, 'b', docker);
  await clusters.start('a', { workers: 1 });
  state.failure = new Error('no such luck');
  await expect(clusters.start('a', { workers: 9 })).rejects.toBe(state.failure);
  state.failure = undefined;
  await clusters.start('a');
  expect(state.boots.at(-1)).toMatchObject({ ...settings, workers: 1, offline: true });
  expect(readFileSync(userFile(), 'utf8')).toContain('current-context: coxswain-b');
});

test('a cluster whose containers were removed is started with its own driver and settings', async () => {
  const { clusters, state, isUp } = rig();
  await createUnchecked(clusters, 'a', { ...docker, workers: 1 });
  isUp.clear();
  await clusters.start('a');
  expect(state.boots[1]).toEqual(state.boots[0]);
});

test('a Vagrant cluster takes another version only after its VMs were destroyed', async () => {
  const { clusters, isUp } = rig();
  await createUnchecked(clusters, 'a', { driver: 'vagrant', kubernetesVersion: '1.36' });
  await expect(clusters.start('a', { kubernetesVersion: '1.37' })).rejects.toThrow('upgrade --kubernetes-version');
  isUp.clear();
  await clusters.start('a', { kubernetesVersion: '1.37' });
  expect(await clusters.list()).toMatchObject([{ kubernetesVersion: '1.37' }]);
});

test('a deletion keeps the record until it has removed the context', async () => {
  const { clusters } = rig();
  await createUnchecked(clusters, 'a', docker);
  writeFileSync(`${userFile()}.lock`, '', { mode: 0 });
  const deletion = clusters.delete('a');
  const removed = await poll(() => !clusters.names().includes('a'), 200);
  rmSync(`${userFile()}.lock`);
  await deletion;
  expect(removed).toBeFalsy();
  expect(readFileSync(userFile(), 'utf8')).not.toContain('coxswain');
});

test('a new cluster has one etcd member, and one of release 2.0.0 keeps three', async () => {
  const { clusters, state } = rig();
  await createUnchecked(clusters, 'a', docker);
  await createUnchecked(clusters, 'b', { ...docker, etcdMembers: 3 });
  const file = path.join(clusters.directoryOf('a'), 'coxswain-cluster.json');
  await clusters.open('a').stop();
  writeFileSync(file, JSON.stringify({ version: 1, spec: docker, isComplete: true }));
  await clusters.start('a');
  expect(state.boots.map(({ etcdMembers }) => etcdMembers)).toEqual([1, 3, 3]);
});

test('a context in a separate kubeconfig is removed from that file', async () => {
  const { clusters } = rig();
  const kubeconfig = path.join(home, 'ci.yaml');
  await createUnchecked(clusters, 'a', docker, { kubeconfig });
  expect([readFileSync(kubeconfig, 'utf8'), existsSync(userFile())]).toEqual([clusters.kubeconfig('a'), false]);
  await clusters.delete('a');
  expect(readFileSync(kubeconfig, 'utf8')).not.toContain('coxswain');
});

test('a broken kubeconfig fails the creation before any node exists, and stays as it is', async () => {
  const { clusters, state } = rig();
  mkdirSync(path.dirname(userFile()));
  writeFileSync(userFile(), 'clusters: [');
  await expect(createUnchecked(clusters, 'a', docker)).rejects.toThrow('cannot update the kubeconfig');
  expect([state.boots, readFileSync(userFile(), 'utf8')]).toEqual([[], 'clusters: [']);
});

test('a cluster with a damaged record is listed, and can be deleted', async () => {
  const { clusters } = rig();
  await createUnchecked(clusters, 'a', docker);
  writeFileSync(path.join(clusters.directoryOf('a'), 'coxswain-cluster.json'), '{');
  expect(await clusters.list()).toMatchObject([{ name: 'a', status: 'Unknown' }]);
  expect([await clusters.delete('a'), clusters.names({ leftovers: true })]).toEqual([true, []]);
});

test.each(['', '..', 'a/b', 'Dev', '-a', 'a'.repeat(51)])('%j is not a cluster name', (name) => {
  expect(() => rig().clusters.directoryOf(name)).toThrow('not a valid cluster name');
});

test('the best driver that works and supports the settings is chosen', async () => {
  const failed = { name: 'user namespaces', status: 'failed', detail: 'disabled', fix: 'enable them' } as const;
  const noNamespaces = (driver: string) => Promise.resolve(driver === 'namespaces' ? [failed] : []);
  expect(await chooseDriver({}, '/state', () => Promise.resolve([]))).toMatchObject({
    driver: 'namespaces',
    skipped: [],
  });
  expect(await chooseDriver({}, '/state', noNamespaces)).toMatchObject({
    driver: 'docker',
    skipped: ['namespaces: user namespaces: disabled'],
  });
  for (const spec of [{ runtime: 'docker' }, { driver: 'namespaces' }] as const)
    await expect(chooseDriver(spec, '/state', noNamespaces)).rejects.toMatchObject({
      fix: expect.stringContaining('enable them') as string,
    });
});

test('a driver without subordinate IDs is chosen only if it is named, or if no other works', async () => {
  const singleId = { name: 'subordinate IDs', status: 'warning', detail: 'none' } as const;
  const noEngine = { name: 'container engine', status: 'failed', detail: 'missing' } as const;
  const withDocker = async (driver: string) => (driver === 'namespaces' ? [singleId] : []);
  const withoutDocker = async (driver: string) => (driver === 'namespaces' ? [singleId] : [noEngine]);
  expect(await chooseDriver({}, '/state', withDocker)).toMatchObject({
    driver: 'docker',
    skipped: ['namespaces: subordinate IDs: none'],
  });
  expect(await chooseDriver({}, '/state', withoutDocker)).toMatchObject({ driver: 'namespaces', skipped: [] });
  expect(await chooseDriver({ driver: 'namespaces' }, '/state', withDocker)).toMatchObject({ driver: 'namespaces' });
});

test('the library validates the driver before it starts anything', async () => {
  const stateDirectory = path.join(home, 'state');
  await expect(startCluster({ stateDirectory, driver: 'vagrant', quick: true })).rejects.toThrow(
    /^quick: not supported by the vagrant driver/,
  );
  expect(existsSync(stateDirectory)).toBe(false);
});

test.each(['current-context: coxswain-deleted', 'current-context: production', '{damaged'])(
  'with the kubeconfig %j, a command does not choose among several clusters',
  async (text) => {
    const { clusters } = rig();
    for (const name of ['a', 'default']) await createUnchecked(clusters, name, docker);
    writeFileSync(userFile(), 'current-context: coxswain-a');
    expect(selectCluster(clusters).name).toBe('a');
    writeFileSync(userFile(), text);
    expect(() => selectCluster(clusters)).toThrow('you have several clusters');
  },
);

test('the path of a named cluster is as good as its name, also through a link', async () => {
  const { clusters } = rig();
  await createUnchecked(clusters, clusters.directoryOf('a'), docker);
  expect(readFileSync(userFile(), 'utf8')).toContain('current-context: coxswain-a');
  symlinkSync(clusters.root, path.join(home, 'link'));
  expect(await clusters.delete(path.join(home, 'link', 'a'))).toBe(true);
  expect(readFileSync(userFile(), 'utf8')).not.toContain('coxswain');
});

test('a cluster in another directory gets a context only on request, and loses it when it is deleted', async () => {
  const { clusters } = rig();
  const directory = path.join(home, 'project', 'state');
  await createUnchecked(clusters, directory, docker);
  await clusters.start(directory);
  expect(existsSync(userFile())).toBe(false);
  await clusters.mergeKubeconfig(directory);
  expect(readFileSync(userFile(), 'utf8')).toContain(`current-context: coxswain-${directory}`);
  await clusters.delete(directory);
  expect(readFileSync(userFile(), 'utf8')).not.toContain('coxswain');
});

test("a failed creation keeps the images that the user's directory had", async () => {
  const { clusters, state } = rig();
  const index = path.join(home, 'state', 'cache', 'layout', 'index.json');
  mkdirSync(path.dirname(index), { recursive: true });
  writeFileSync(index, '{}');
  state.failure = new Error('no such luck');
  await expect(createUnchecked(clusters, path.join(home, 'state'), docker)).rejects.toBe(state.failure);
  expect(existsSync(index)).toBe(true);
});

test('a start writes a lost kubeconfig again, unless kubectl would not read it', async () => {
  const { clusters } = rig();
  const temporary = path.join(home, 'ci.yaml');
  await createUnchecked(clusters, 'a', docker);
  await clusters.mergeKubeconfig('a', temporary);
  for (const file of [userFile(), temporary]) rmSync(file);
  await clusters.start('a');
  expect(readFileSync(userFile(), 'utf8')).toBe(clusters.kubeconfig('a'));
  expect(existsSync(temporary)).toBe(false);
});
