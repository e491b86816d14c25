/**
 * Generates odd layouts around a cluster, runs a command that removes something, and checks that the user's files,
 * containers and VMs are intact and that nothing of the cluster is left. SEED and SEEDS select other layouts.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { sweepSize } from '../../../pkg/base/testing/sweep-size.ts';
import { ClusterError } from '../../../pkg/cluster/model/contracts/cluster-error.ts';
import { connectClusterEngine, recordEngine } from '../../../pkg/cluster/drivers/docker/cluster-engine.ts';
import { VagrantDriver } from '../../../pkg/cluster/drivers/vagrant/vagrant-driver.ts';
import { withContext } from '../../../pkg/cluster/contexts/kubeconfig-text.ts';
import { LocalCluster } from '../../../pkg/cluster/cluster.ts';
import { Clusters } from '../../../pkg/cluster/clusters.ts';
import { startFakeEngine, writeFakeVagrant, type FakeEngine } from '../../../pkg/cluster/testing/fake-providers.ts';
import { pruneCache } from '../../../pkg/cluster/host/removal.ts';
import { quietHost, startedCluster } from '../../../pkg/cluster/testing/fake-backend.ts';
import { plannedNodes } from '../../../pkg/cluster/model/settings/resolve.ts';
import type { ClusterBackend, BackendContext } from '../../../pkg/cluster/drivers/backend.ts';
import { openBackend } from '../../../pkg/cluster/drivers/drivers.ts';
import { resetDisks } from '../../../pkg/cluster/saved/open-cluster.ts';
import { createUnchecked } from '../../../pkg/cluster/testing/create-unchecked.ts';

const canMount = process.getuid?.() === 0 && spawnSync('unshare', ['-m', 'true']).status === 0;
const firstSeed = Number(process.env['SEED'] ?? 1);
const seeds = Number(process.env['SEEDS'] ?? sweepSize({ quick: 15, full: 60 }));
const ours = 'written by the cluster';
const clusterFiles = [
  'sandbox/host-port',
  'sandbox/nodes/m-k8s/srv/data',
  'sandbox/saved/disks',
  'bin/coxswain.cjs',
  'cache/debs/a',
];
const cacheFiles = [
  'images/layout/index.json',
  'layers/a',
  'downloads/a',
  'clients/kubectl',
  '0123456789ab/dist/a',
  'envtest-0123456789ab/etcd',
];

let root: string;
let engines: readonly FakeEngine[];
let mounts: string[];
const { env } = process;
const original = { ...env };

beforeEach(async () => {
  root = fs.realpathSync(fs.mkdtempSync(path.join(tmpdir(), 'removal ')));
  mounts = [];
  engines = await Promise.all(['a', 'b'].map((name) => startFakeEngine(path.join(root, `${name}.sock`))));
  writeFakeVagrant(path.join(root, 'package'));
  for (const [index, { url }] of engines.entries()) {
    const id = createHash('sha256').update(`engine-${index}`).digest('hex');
    write(`docker/contexts/meta/${id}/meta.json`, JSON.stringify({ Endpoints: { docker: { Host: url } } }));
  }
  Object.assign(env, { DOCKER_CONFIG: `${root}/docker`, PATH: `${root}/package/bin:${original['PATH']}` });
  useEngine(0);
});
afterEach(async () => {
  for (const mount of mounts) execFileSync('umount', [mount]);
  await Promise.all(engines.map((engine) => engine.close()));
  fs.rmSync(root, { recursive: true });
  for (const name of ['DOCKER_CONFIG', 'DOCKER_HOST', 'PATH']) delete env[name];
  Object.assign(env, original);
});

const useEngine = (index: number): void => void (env['DOCKER_HOST'] = engines[index]?.url);

function write(name: string, text: string): string {
  const file = path.resolve(root, name);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, text);
  return file;
}

const vmId = (name: string): string => path.join(root, 'package/vagrant/.vagrant/machines', name, 'libvirt/id');
const vms = (): string[] => ['m-k8s', 'w1-k8s', 'w2-k8s'].filter((name) => fs.existsSync(vmId(name)));

/** Does what the real bring-up does to the host, without booting anything. */
async function bringUp({ spec, stateDirectory, host }: BackendContext): Promise<void> {
  if (spec.driver === 'vagrant') await new VagrantDriver({ ...host, stateDirectory, spec }).up(() => undefined);
  else if (spec.driver === 'docker') {
    const engine = await connectClusterEngine(stateDirectory, env);
    await recordEngine(stateDirectory, engine);
    engines
      .find(({ url }) => url === engine.address.url)
      ?.containers.set(`node-${stateDirectory.at(-1)}`, engine.label);
  } else {
    for (const name of clusterFiles) write(path.join(stateDirectory, name), ours);
    write(path.join(stateDirectory, 'sandbox/nodes.json'), JSON.stringify(plannedNodes(spec)));
  }
  const names = { context: 'admin', cluster: 'kubernetes', user: 'kubernetes-admin' };
  const cluster = {
    server: spec.driver === 'vagrant' ? 'https://192.168.1.10:6443' : `https://127.0.0.1:${spec.apiPort}`,
  };
  write(path.join(stateDirectory, 'kubeconfig'), withContext('', { names, cluster, user: { token: ours } }, true));
}

/** The clusters have their real back ends, except for their start. */
function hostWith(afterStart = (): void => undefined) {
  const backendOf = async (context: BackendContext): Promise<ClusterBackend> => {
    const backend = await openBackend(context);
    backend.start = async ({ plan }) => {
      if (plan === 'reset')
        await resetDisks(path.join(context.stateDirectory, 'sandbox'), async () => {}, context.host.progress);
      await bringUp(context);
      afterStart();
      return startedCluster(context);
    };
    return backend;
  };
  const env = { HOME: path.join(root, 'home'), XDG_STATE_HOME: path.join(root, 'state') };
  return quietHost(backendOf, { deployDirectory: path.join(root, 'package/deploy'), env });
}

function filesBelow(directory: string): string[] {
  return fs.readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(directory, entry.name);
    return entry.isDirectory() ? filesBelow(file) : entry.isFile() ? [file] : [];
  });
}

/** Places the user's files in and around a state directory and a cache. */
class Layout {
  readonly canaries: string[] = [];
  readonly #random: SeededRandom;
  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  pick<T>(...choices: readonly T[]): T {
    return choices[Math.floor(this.#random.next() * choices.length)] as T;
  }

  canary(name: string): string {
    const file = write(name, 'canary');
    this.canaries.push(fs.realpathSync(file));
    return file;
  }

  /** Returns a directory of the user, whose files have names that a cluster also uses. */
  #outside(): string {
    const directory = path.join(root, `user-${this.canaries.length}`);
    for (const name of ['thesis', 'nodes/pid', 'debs/a']) this.canary(path.join(directory, name));
    return directory;
  }

  /** Sometimes makes `directory` a symbolic link to one that has other files. */
  maybeLink(directory: string): void {
    if (this.pick(true, true, false)) return;
    const target = path.dirname(this.canary(`shared-${this.canaries.length}/notes`));
    fs.mkdirSync(path.dirname(directory), { recursive: true });
    fs.symlinkSync(target, directory);
  }

  /** Adds files beside those of `owned`, and links and mounts among them. */
  clutter(directory: string, owned: readonly string[]): void {
    const present = owned.map((name) => path.join(directory, name)).filter((file) => fs.existsSync(file));
    for (let count = this.pick(0, 1, 2, 3); count > 0; count--) {
      const inside = path.join(path.dirname(this.pick(...present) ?? path.join(directory, 'a')), `entry ${count}`);
      const kind = this.pick('beside', 'beside', 'nested', 'link', 'link', 'mount');
      if (kind === 'beside')
        this.canary(path.join(directory, this.pick('', 'sandbox', 'bin', 'cache'), `backup-${count}.tar`));
      if (kind === 'nested') for (const name of clusterFiles) this.canary(path.join(directory, 'second', name));
      if (kind === 'link') fs.symlinkSync(this.#outside(), inside);
      if (kind !== 'mount' || !canMount) continue;
      fs.mkdirSync(inside);
      // A bind mount of the same file system has the same device number as its parent.
      execFileSync('mount', ['--bind', this.#outside(), inside]);
      mounts.push(inside);
    }
  }
}

test.each(Array.from({ length: seeds }, (_, index) => firstSeed + index))('layout %d', async (seed) => {
  const layout = new Layout(seed);
  const driver = layout.pick('namespaces', 'namespaces', 'docker', 'vagrant' as const);
  const command = layout.pick('delete', 'delete', 'purge', 'failed create', 'reset');
  const clusters = new Clusters(hostWith());
  const [directory, cache] = [clusters.directoryOf('a'), path.join(root, 'cache/coxswain')];
  for (const each of [path.dirname(directory), directory, path.join(directory, 'sandbox'), cache])
    layout.maybeLink(each);
  layout.canary(path.join(clusters.directoryOf('plans'), 'todo'));
  for (const name of cacheFiles) write(path.join(cache, name), ours);
  layout.clutter(cache, cacheFiles);
  for (const { containers } of engines) containers.set('other', path.join(root, 'other'));

  const disturb = (): void => {
    layout.clutter(directory, clusterFiles);
    useEngine(layout.pick(0, 1));
  };
  const remove = (): Promise<unknown> => clusters.delete('a');
  /** A command may refuse only because of a mount, and must work once that is gone. */
  const run = async (work: () => Promise<unknown>, retry = work): Promise<void> => {
    const refusal: unknown = await work().then(
      () => undefined,
      (err: unknown) => err,
    );
    if (refusal === undefined) return;
    expect(refusal).toMatchObject({ message: expect.stringContaining('a file system is mounted at') as string });
    for (const mount of mounts.splice(0)) execFileSync('umount', [mount]);
    await retry();
  };
  if (command === 'failed create') {
    const failure = new ClusterError('bad-file', 'no such luck', '');
    const failing = hostWith(() => {
      disturb();
      throw failure;
    });
    await expect(createUnchecked(new Clusters(failing), 'a', { driver })).rejects.toBe(failure);
    if (mounts.length > 0) await run(remove);
  } else {
    await createUnchecked(clusters, 'a', { driver });
    disturb();
    if (command === 'reset' && driver === 'namespaces') await run(() => clusters.reset('a'));
    if (command === 'purge') await run(() => new LocalCluster(directory, hostWith()).delete({ purge: true }));
    else await run(remove);
  }
  for (const name of clusters.names({ leftovers: true })) await run(() => clusters.deleteIfIncomplete(name));
  await run(() => pruneCache(cache, '', true));

  expect(layout.canaries.filter((file) => !fs.existsSync(file))).toEqual([]);
  const isFixture = (file: string): boolean =>
    ['package', 'docker', 'home'].includes(path.relative(root, file).split('/')[0] ?? '');
  const left = filesBelow(root).filter((file) => !isFixture(file) && fs.readFileSync(file, 'utf8') !== 'canary');
  expect([left, vms(), engines.map(({ containers }) => [...containers.keys()])]).toEqual([
    [],
    [],
    [['other'], ['other']],
  ]);
});

describe('a Docker cluster', () => {
  const engineFileOf = (clusters: Clusters): string => path.join(clusters.directoryOf('a'), 'coxswain-engine.json');
  let clusters: Clusters;
  beforeEach(async () => {
    clusters = new Clusters(hostWith());
    await createUnchecked(clusters, 'a', { driver: 'docker' });
    useEngine(1);
  });

  test('of release 2.0.0 is found in another context', async () => {
    fs.rmSync(engineFileOf(clusters));
    await clusters.delete('a');
    expect(engines[0]?.containers.size).toBe(0);
  });

  test('is kept while its engine does not respond', async () => {
    fs.renameSync(path.join(root, 'a.sock'), path.join(root, 'stopped.sock'));
    await expect(clusters.delete('a')).rejects.toThrow('the container engine of this cluster does not respond');
    expect(clusters.names()).toEqual(['a']);
  });

  test('keeps its containers when a copy of its directory is deleted, and when the directory is moved', async () => {
    fs.cpSync(clusters.directoryOf('a'), clusters.directoryOf('copy'), { recursive: true });
    await clusters.delete('copy');
    expect(engines[0]?.containers.size).toBe(1);
    fs.renameSync(clusters.directoryOf('a'), clusters.directoryOf('moved'));
    await clusters.delete('moved');
    expect(engines[0]?.containers.size).toBe(0);
  });

  test('is deleted with its containers even if its record is damaged', async () => {
    write(path.join(clusters.directoryOf('a'), 'coxswain-cluster.json'), '{');
    await clusters.delete('a');
    expect([engines[0]?.containers.size, clusters.names({ leftovers: true })]).toEqual([0, []]);
  });
});

describe('a Vagrant cluster', () => {
  const create = (name: string): Promise<unknown> =>
    createUnchecked(new Clusters(hostWith()), name, { driver: 'vagrant' });
  const remove = (name: string): Promise<unknown> => new Clusters(hostWith()).delete(name);

  test.each([
    ['the user', () => Promise.resolve(write(vmId('w2-k8s'), 'mine'))],
    ['another cluster', () => create('first')],
  ])('is rejected while VMs of %s exist, and leaves them alone', async (_, createOthers) => {
    await createOthers();
    const before = vms();
    await expect(create('a')).rejects.toThrow('these VMs belong to another');
    expect(vms()).toEqual(before);
  });

  test('destroys the VMs that a failed "vagrant up" has created', async () => {
    write('package/vagrant/fails', '');
    await expect(create('a')).rejects.toThrow('vagrant up failed');
    expect([vms(), destroyed()]).toEqual([[], 'm-k8s\n']);
  });

  test('leaves a VM that has replaced one of its own', async () => {
    await create('a');
    write(vmId('w1-k8s'), 'mine');
    await remove('a');
    expect(vms()).toEqual(['w1-k8s']);
  });

  test('keeps its VMs when a copy of its directory is deleted', async () => {
    await create('a');
    const clusters = path.join(root, 'state/coxswain/clusters');
    fs.cpSync(`${clusters}/a`, `${clusters}/copy`, { recursive: true });
    await remove('copy');
    expect(vms()).toHaveLength(3);
  });

  const destroyed = (): string => fs.readFileSync(path.join(root, 'package/vagrant/destroyed'), 'utf8');
  const update = (): void => {
    fs.rmSync(path.join(root, 'package'), { recursive: true });
    writeFakeVagrant(path.join(root, 'package'));
  };

  test('keeps its VMs and their keys when the installation is replaced', async () => {
    await create('a');
    const id = fs.readFileSync(vmId('m-k8s'), 'utf8');
    update();
    const clusters = new Clusters(hostWith());
    // The checkout may have a cluster of its own.
    jest.spyOn(clusters, 'cloneCluster').mockReturnValue(undefined);
    expect(await clusters.list()).toMatchObject([{ nodes: 3 }]);
    expect(fs.readFileSync(`${clusters.directoryOf('a')}/vagrant-ssh-config`, 'utf8')).not.toContain('/package/');
    await clusters.start('a');
    expect(fs.readFileSync(vmId('m-k8s'), 'utf8')).toBe(id);
    update();
    await remove('a');
    expect([destroyed(), fs.existsSync(clusters.directoryOf('a'))]).toEqual(['m-k8s\nw1-k8s\nw2-k8s\n', false]);
  });

  test('of release 2.1.0 moves its VMs out of the installation when it starts', async () => {
    await create('a');
    await new Clusters(hostWith()).open('a').stop({ force: true });
    const own = path.join(root, 'state/coxswain/clusters/a/coxswain-vagrant');
    const record = { version: 1, spec: { driver: 'vagrant' }, isComplete: true };
    write(`${own}/../coxswain-cluster.json`, JSON.stringify(record));
    const shared = path.join(root, 'package/vagrant/.vagrant');
    fs.rmSync(shared, { recursive: true });
    fs.renameSync(own, shared);
    const id = fs.readFileSync(vmId('m-k8s'), 'utf8');
    await new Clusters(hostWith()).start('a');
    update();
    expect(fs.readFileSync(`${own}/machines/m-k8s/libvirt/id`, 'utf8')).toBe(id);
    write(`${own}/../coxswain-vms.json`, '');
    await remove('a');
    expect(destroyed()).toBe('m-k8s\nw1-k8s\nw2-k8s\n');
  });

  test('of release 2.0.0 is deleted with its VMs', async () => {
    await create('a');
    fs.rmSync(path.join(root, 'state/coxswain/clusters/a/coxswain-vms.json'));
    await remove('a');
    expect(vms()).toEqual([]);
  });
});

test("a cache that is a link to another cluster's is left to that cluster", async () => {
  const clusters = new Clusters(hostWith());
  for (const name of ['a', 'b']) await createUnchecked(clusters, name, { driver: 'namespaces' });
  const [own, other] = [`${clusters.directoryOf('a')}/cache`, `${clusters.directoryOf('b')}/cache`];
  fs.rmSync(own, { recursive: true });
  fs.symlinkSync(other, own);
  await clusters.delete('a');
  expect(fs.readdirSync(other)).toEqual(['debs']);
});
