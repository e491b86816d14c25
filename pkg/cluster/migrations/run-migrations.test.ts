import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { isTemporaryName } from '../../base/files/replace-file.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { Toolbox } from '../host/toolbox.ts';
import { nameAnnotation } from '../images/oci/layout-index.ts';
import { loadedImages } from '../images/store/cluster-images.ts';
import { extraCniPlugins } from '../rootfs/unpack-packages.ts';
import { LocalCluster } from '../cluster.ts';
import { fakeBackend, quietHost } from '../testing/fake-backend.ts';
import { migrations } from './migrations.ts';
import { migrateDisks } from './run-migrations.ts';

/** Once it is used up, every write fails, as if the process had been killed. */
const mockBudget = { writesLeft: Infinity };

jest.mock('node:fs/promises', () => {
  const actual = jest.requireActual<Record<string, (...args: unknown[]) => unknown>>('node:fs/promises');
  const limited = ['rename', 'rm', 'rmdir', 'unlink', 'mkdir', 'link', 'symlink', 'writeFile', 'open'].map((name) => [
    name,
    (...args: unknown[]) =>
      mockBudget.writesLeft-- > 0 ? actual[name]?.(...args) : Promise.reject(new Error('killed')),
  ]);
  return { ...actual, ...Object.fromEntries(limited) };
});
// The host's cgroups are not part of these tests.
jest.mock('../drivers/namespaces/boot.ts', () => ({ killSandbox: jest.fn(), cleanUpSandbox: jest.fn() }));

beforeEach(async () => {
  mockBudget.writesLeft = Infinity;
  jest.spyOn(Toolbox.prototype, 'sync').mockResolvedValue();
  // A kill loses nothing that was written, and syncing would take most of the time.
  const handle = await open(__filename);
  jest.spyOn(Object.getPrototypeOf(handle), 'sync').mockResolvedValue(undefined);
  await handle.close();
});

afterEach(() => jest.restoreAllMocks());

const image = { digest: 'sha256:a', size: 1, annotations: { [nameAnnotation]: 'docker.io/own/app:1' } };
const disk = 'lab/nodes/m-k8s';

/** Has the former files of every release, which no single cluster has. */
const sample: Readonly<Record<string, unknown>> = {
  'coxswain-cluster.json': { version: 1, isComplete: true, spec: { driver: 'lab' } },
  'lab/machines.json': [{ name: 'm-k8s', ip: '192.168.1.10', role: 'control-plane' }],
  'lab/host-port': '7443',
  'lab/page.json': { port: 1, token: 'secret' },
  'lab/lab.log': 'booted',
  'lab/begun.json': [],
  'lab/layers-converted': 'true',
  [`${disk}/var-lib/etcd/wal`]: 'objects',
  [`${disk}/var-lib/kubelet/config.yaml`]: 'kind: KubeletConfiguration\n',
  [`${disk}/etc/upper/kubernetes/kubeadm-config.yaml`]: '- token: "123456.1234567890123456"\n  ttl: 0s\n',
  [`${disk}/home/user/notes`]: 'home',
  [`${disk}/disk/%tmp/upper/file`]: 'tmp',
  [`${disk}/disk/%usr/upper/local/etc/file`]: 'local',
  [`${disk}/disk/%usr/upper/bin/tool`]: 'would hide /usr/bin',
  'bin/coxswain.cjs': 'bundle',
  'bin/node': 'link',
  'cache/layout/index.json': { manifests: [image] },
  'cache/layout/refs/app.json': image,
  'cache/layout/loaded': '',
  'cache/builder/storage/layer': 'cache',
  'cache/pulled/image': 'cache',
  ...Object.fromEntries(extraCniPlugins.map((name) => [`cache/rootfs-1/usr/lib/cni/${name}`, name])),
};

function write(directory: string, files: Readonly<Record<string, unknown>>): string {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return directory;
}

function formerCluster(files = sample): LocalCluster {
  const directory = write(temporaryDirectory('migrations-'), files);
  const states = new Map([[directory, 'stopped' as const]]);
  return new LocalCluster(
    directory,
    quietHost((context) => fakeBackend(context, states)),
  );
}

function filesIn(directory: string): Readonly<Record<string, string>> {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (name) => statSync(path.join(directory, name)).isFile() && !isTemporaryName(path.basename(name)),
  );
  const read = (name: string): string =>
    readFileSync(path.join(directory, name), 'utf8').replace(/token: "(?!123456\.)\w+\.\w+"/, 'token: RANDOM');
  return Object.fromEntries(names.map((name) => [name, read(name)]));
}

test('the files are numbered as the list is', () => {
  const files = readdirSync(__dirname).filter((name) => /^\d{4}-[\w-]+\.ts$/.test(name));
  const listed = files.map((name) =>
    migrations.findIndex((each) => Object.values(require(`./${name}`)).includes(each)),
  );
  expect(listed).toEqual(migrations.map((_, index) => index));
  expect(files.map((name) => Number.parseInt(name) - 1)).toEqual(listed);
});

test('a start gives the files of earlier releases the current layout', async () => {
  const cluster = formerCluster();
  await cluster.start();
  const files = filesIn(cluster.stateDirectory);
  const node = 'sandbox/nodes/m-k8s';
  expect(files).toMatchObject({
    'sandbox/dashboard.json': expect.stringContaining('secret'),
    'sandbox/nodes.json': expect.stringContaining('m-k8s'),
    [`${node}/var-lib/etcd/wal`]: 'objects',
    [`${node}/var-lib/kubelet/config.yaml`]: expect.stringContaining('evictionHard'),
    [`${node}/etc/upper/kubernetes/kubeadm-config.yaml`]: '- token: RANDOM\n  ttl: 1h\n',
    [`${node}/disk/%/upper/home/user/notes`]: 'home',
    [`${node}/disk/%/upper/tmp/file`]: 'tmp',
    [`${node}/disk/%/upper/usr/local/etc/file`]: 'local',
    [`bin/cni-plugins/${extraCniPlugins[0]}`]: extraCniPlugins[0],
  });
  expect(Object.keys(files).filter((name) => /lab|begun|converted|pulled|storage|bin\/node/.test(name))).toEqual([]);
  expect(files[`${node}/disk/%/upper/usr/bin/tool`]).toBeUndefined();
  expect(loadedImages(path.join(cluster.stateDirectory, 'cache/layout'))).toMatchObject([image]);
  expect(cluster.record).toMatchObject({ migration: migrations.length, spec: { driver: 'namespaces', apiPort: 7443 } });
});

const { 'coxswain-cluster.json': _, ...withoutRecord } = sample;

test.each([
  ['with', sample, Infinity],
  // After its first writes, it has a record too.
  ['without', withoutRecord, 20],
])(
  'a cluster %s a record that is killed at any write is still found, and the next start completes it',
  async (_case, files, countMax) => {
    const uninterrupted = formerCluster(files);
    mockBudget.writesLeft = 10_000;
    await uninterrupted.start();
    const writeCount = 10_000 - mockBudget.writesLeft;
    expect(writeCount).toBeGreaterThan(migrations.length);
    const expected = filesIn(uninterrupted.stateDirectory);
    for (let count = 0; count < Math.min(writeCount, countMax); count++) {
      const cluster = formerCluster(files);
      mockBudget.writesLeft = count;
      await cluster.start().catch(() => undefined);
      mockBudget.writesLeft = Infinity;
      expect(cluster.creation).toBe('complete');
      await cluster.start();
      expect(filesIn(cluster.stateDirectory)).toEqual(expected);
    }
  },
  300_000,
);

test('a migration runs once', async () => {
  const cluster = formerCluster();
  await cluster.start();
  write(cluster.stateDirectory, { 'cache/builder/engine.log': 'new' });
  await cluster.start();
  expect(filesIn(cluster.stateDirectory)['cache/builder/engine.log']).toBe('new');
});

test('a listing and a stop change no file, and a deletion removes all', async () => {
  const cluster = formerCluster();
  const before = filesIn(cluster.stateDirectory);
  expect(await cluster.statusOfAnyRelease()).toMatchObject({ state: 'stopped' });
  await cluster.stop();
  expect(filesIn(cluster.stateDirectory)).toEqual(before);
  await cluster.remove();
  expect(existsSync(cluster.stateDirectory) ? filesIn(cluster.stateDirectory) : {}).toEqual({});
});

test("the user's directories of either name are left alone", async () => {
  const fresh = new LocalCluster(
    write(temporaryDirectory('migrations-'), { 'lab/notes': 'mine' }),
    quietHost((context) => fakeBackend(context, new Map())),
  );
  await fresh.start();
  expect(filesIn(fresh.stateDirectory)['lab/notes']).toBe('mine');

  const cluster = formerCluster({ ...sample, 'sandbox/notes': 'mine' });
  const before = filesIn(cluster.stateDirectory);
  await expect(cluster.start()).rejects.toThrow('sandbox does not belong to the cluster');
  expect(filesIn(cluster.stateDirectory)).toEqual(before);
});

test("a symbolic link in a saved disk does not lead a migration to the host's files", async () => {
  const host = write(temporaryDirectory('host-'), { 'local/etc/file': 'host', config: '123456.1234567890123456' });
  const nodes = write(temporaryDirectory('nodes-'), {
    'a/disk/%usr/upper/local/etc/file': 'node',
    'a/disk/%/upper/file': '',
    'a/etc/upper/kubernetes/file': '',
  });
  symlinkSync(host, path.join(nodes, 'a/disk/%/upper/usr'));
  symlinkSync(path.join(host, 'config'), path.join(nodes, 'a/etc/upper/kubernetes/kubeadm-config.yaml'));
  await migrateDisks(nodes);
  expect(filesIn(host)).toEqual({ 'local/etc/file': 'host', config: '123456.1234567890123456' });
  expect(filesIn(nodes)['a/disk/%/upper/usr/local/etc/file']).toBe('node');
});
