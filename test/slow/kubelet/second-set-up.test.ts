import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { VirtualClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { testIdempotence } from '../../../pkg/base/testing/idempotence.ts';
import { FaultyRun, never } from '../../../pkg/base/testing/faulty-run.ts';
import { memoryDirectory } from '../../../pkg/base/testing/memory-directory.ts';
import { latin1File, makeDeepTree } from '../../../pkg/base/testing/odd-files.ts';
import type { PersistentVolume, Pod, Volume } from '../../../pkg/generated/types/core-v1.ts';
import type { CsiDriver } from '../../../pkg/kubelet/volumes/csi/csi-driver.ts';
import { CsiDrivers } from '../../../pkg/kubelet/volumes/csi/csi-drivers.ts';
import { CsiVolumes } from '../../../pkg/kubelet/volumes/csi/csi-volumes.ts';
import type { Mounter } from '../../../pkg/kubelet/volumes/mounts.ts';
import { makeClaimDirectory } from '../../../pkg/kubelet/volumes/copy-directory.ts';
import { PodVolumes, type PodVolumesDeps } from '../../../pkg/kubelet/volumes/pod-volumes.ts';

const group = process.getgid?.() ?? 0;

interface World {
  readonly rootDir: string;
  readonly mounts: Set<string>;
  /** The path of the volume after it was set up. */
  directory: string;
}

async function world(): Promise<World> {
  const rootDir = await mkdtemp(path.join(memoryDirectory, 'again-'));
  for (const name of ['pods', 'data']) mkdirSync(path.join(rootDir, name));
  return { rootDir, mounts: new Set(), directory: '' };
}

/** As on a node, a mount differs from other directories only by being in the mount table. */
function mounterOf({ mounts }: World, faultyRun: FaultyRun): Mounter {
  const mount = async (target: string): Promise<void> => {
    faultyRun.call('mount');
    if (!faultyRun.write()) return never;
    expect(mounts).not.toContain(target);
    mkdirSync(target, { recursive: true });
    mounts.add(target);
  };
  const check = async <T>(response: T): Promise<T> => {
    if (faultyRun.wasKilled) return never;
    faultyRun.call('list mounts');
    return faultyRun.read() ? response : Promise.reject(new Error('cannot read the list of mounts'));
  };
  return {
    below: async (directory: string) => check([...mounts].filter((each) => each.startsWith(directory))),
    hasOwnFileSystem: async (directory: string) => check(mounts.has(directory)),
    tmpfs: mount,
    hugePages: mount,
    bind: async (_: string, target: string) => mount(target),
    nfs: async (_: string, target: string) => mount(target),
    unmount: async (target: string) => {
      faultyRun.call('unmount');
      return faultyRun.write() ? void mounts.delete(target) : never;
    },
  } as unknown as Mounter;
}

const driverOf = ({ mounts }: World, { bind, unmount }: Mounter): CsiDriver =>
  ({
    capabilities: async () => Promise.resolve(new Set(['STAGE_UNSTAGE_VOLUME'])),
    stage: async ({ staging_target_path: target = '' }) => (mounts.has(target) ? undefined : bind('', target)),
    unstage: async (_: string, target: string) => unmount(target),
    publish: async ({ target_path: target = '' }) => (mounts.has(target) ? undefined : bind('', target)),
    unpublish: async (_: string, target: string) => {
      await unmount(target);
      // The mounted contents disappear. Drivers tolerate a repeated call.
      for (const name of existsSync(target) ? await readdir(target) : [])
        await rm(path.join(target, name), { recursive: true });
    },
  }) as unknown as CsiDriver;

const persistent = (source: object): PersistentVolume =>
  ({ metadata: { name: 'pv' }, spec: { accessModes: ['ReadWriteOnce'], ...source } }) as unknown as PersistentVolume;
const claims = ({ rootDir }: World): Readonly<Record<string, PersistentVolume>> => ({
  directory: persistent({ local: { path: path.join(rootDir, 'data') } }),
  bound: persistent({ mountOptions: ['noatime'], local: { path: path.join(rootDir, 'data') } }),
  driver: persistent({ csi: { driver: 'd', volumeHandle: 'h', fsType: 'ext4' } }),
});

interface Started {
  readonly volumes: PodVolumes;
  readonly csi: CsiVolumes;
  readonly pod: Pod;
}

/** The volumes of a kubelet that has just started, and a pod with this one. */
async function start(world: World, faultyRun: FaultyRun, volume: object): Promise<Started> {
  const { rootDir } = world;
  const mounter = mounterOf(world, faultyRun);
  const driver = driverOf(world, mounter);
  const clock = new VirtualClock(0);
  const data = { a: 'first', b: 'second' };
  const objects = {
    configMap: async () => Promise.resolve({ metadata: {}, data }),
    secret: async () => Promise.resolve({ metadata: {}, data: { a: btoa('first'), b: btoa('second') } }),
    claim: async (_: string, name: string) =>
      Promise.resolve({
        metadata: { name, ownerReferences: [{ uid: 'u' }] },
        // The ephemeral claim is named after its pod.
        spec: { volumeName: name === 'db-v' ? 'directory' : name },
        status: { phase: 'Bound' },
      }),
    volume: async (name: string) => Promise.resolve(claims(world)[name]),
    csiDriver: async () =>
      Promise.resolve({
        spec: { attachRequired: false, fsGroupPolicy: 'File', volumeLifecycleModes: ['Persistent', 'Ephemeral'] },
      }),
  };
  const drivers = new CsiDrivers({ nodeName: 'w1', connect: () => driver, client: () => undefined });
  drivers.get = () => driver;
  drivers.need = () => driver;
  const deps = {
    rootDir,
    clock,
    logger: silentLogger,
    mounter,
    objects,
    random: new SeededRandom(Math.random() * 1e6),
  };
  const csi = new CsiVolumes({
    ...deps,
    nodeName: 'w1',
    drivers,
    onChange: () => undefined,
    events: { pod: () => undefined },
    reject: () => undefined,
  } as unknown as ConstructorParameters<typeof CsiVolumes>[0]);
  const others = {
    sizes: { add: async () => Promise.resolve(), forget: () => undefined },
    images: { release: async () => Promise.resolve() },
    onRemoved: () => undefined,
  };
  const volumes = new PodVolumes({ ...deps, csi, ...others } as unknown as PodVolumesDeps);
  const pod = {
    metadata: { namespace: 'ns', name: 'db', uid: 'u', labels: { app: 'db' } },
    spec: {
      containers: [{ name: 'c', volumeMounts: [{ name: 'v' }], resources: { requests: { 'hugepages-2Mi': '2Mi' } } }],
      volumes: [{ name: 'v', ...volume }],
      securityContext: { fsGroup: group },
    },
  } as unknown as Pod;
  await csi.start();
  return { volumes, csi, pod };
}

/** Removes the pod, and makes one attempt to unstage its volume. */
async function tearDown(world: World, faultyRun: FaultyRun): Promise<void> {
  const { volumes, csi } = await start(world, faultyRun, {});
  await volumes.tearDown('u');
  const stopping = new AbortController();
  const running = csi.run(stopping.signal);
  stopping.abort();
  await running;
  if (csi.inUse().length > 0) throw new Error('the volume is still staged');
}

async function setUp(world: World, faultyRun: FaultyRun, volume: object): Promise<void> {
  const { volumes, pod } = await start(world, faultyRun, placed(world, volume));
  const facts = { nodeName: 'w1', hostIps: [], podIps: [], allocatable: { memory: '1Gi' } };
  world.directory = (await volumes.setUp(pod, facts)).get('v') ?? '';
}

const mode = (file: string): string => (statSync(file).mode & 0o7777).toString(8);

/** Returns a volume's contents and permissions. Hidden directory names differ between writes. */
function picture({ directory, mounts }: World): unknown {
  const entries = existsSync(directory) ? readdirSync(directory, { recursive: true, withFileTypes: true }) : [];
  const names = entries.map((entry) => path.join(path.relative(directory, entry.parentPath), entry.name));
  const shown = names.filter((name) => !name.startsWith('..')).concat('.');
  return {
    files: shown.sort().map((name) => {
      const file = path.join(directory, name);
      return [name, mode(file), statSync(file).isFile() ? readFileSync(file, 'utf8') : ''];
    }),
    // Old files must not remain where containers could read them.
    hidden: names.filter((name) => /^\.\.[^/]*$/.test(name)).length,
    mounts: mounts.size,
  };
}

/** Volume types that containers write to. */
const writable: readonly (readonly [string, Partial<Volume>])[] = [
  ['emptyDir', { emptyDir: {} }],
  ['emptyDir in memory', { emptyDir: { medium: 'Memory' } }],
  ['emptyDir in huge pages', { emptyDir: { medium: 'HugePages' } }],
  ['claim on a local directory', { persistentVolumeClaim: { claimName: 'directory' } }],
  ['claim on a mounted local directory', { persistentVolumeClaim: { claimName: 'bound' } }],
  ['claim of a driver', { persistentVolumeClaim: { claimName: 'driver' } }],
  ['ephemeral claim', { ephemeral: {} }],
  ['volume of a driver', { csi: { driver: 'd', fsType: 'ext4' } }],
  ['NFS export', { nfs: { server: 's', path: '/' } }],
  ['hostPath', { hostPath: { path: '', type: 'DirectoryOrCreate' } }],
];
/** Volume types that the kubelet writes. */
const written: readonly (readonly [string, Partial<Volume>])[] = [
  ['configMap', { configMap: { name: 'c', items: [] } }],
  ['secret', { secret: { secretName: 's', items: [] } }],
  ['downwardAPI', { downwardAPI: { items: [{ path: 'a', fieldRef: { fieldPath: 'metadata.name' } }] } }],
  ['projected', { projected: { sources: [{ configMap: { name: 'c', items: [] } }] } }],
];

/** Paths that depend on the test's directory. */
const placed = ({ rootDir }: World, volume: Partial<Volume>): Partial<Volume> =>
  volume.hostPath === undefined ? volume : { hostPath: { ...volume.hostPath, path: path.join(rootDir, 'on-host') } };

/** Sets strict modes, as a database or SSH client requires. */
function useAsContainer({ directory }: World): void {
  writeFileSync(path.join(directory, 'id_ed25519'), 'secret', { mode: 0o600 });
  mkdirSync(path.join(directory, 'pgdata'), { mode: 0o700 });
  chmodSync(directory, 0o700);
}

const end = ({ rootDir }: World): void => rmSync(rootDir, { recursive: true });

describe.each([...writable, ...written])('%s', (kind, source) => {
  const isWritable = writable.some(([name]) => name === kind);
  testIdempotence<World>('the volume', {
    world,
    directory: ({ rootDir }) => rootDir,
    run: async (node, faultyRun) => setUp(node, faultyRun, source),
    outcome: picture,
    changes: isWritable ? { 'its files and modes': useAsContainer } : {},
    failsEachCall: true,
    end,
  });

  testIdempotence<World>('the end of the pod', {
    world: async () => {
      const node = await world();
      await setUp(node, new FaultyRun(node.rootDir), source);
      if (isWritable) useAsContainer(node);
      return node;
    },
    directory: ({ rootDir }) => rootDir,
    run: tearDown,
    outcome: ({ rootDir, mounts }) => ({
      pods: readdirSync(path.join(rootDir, 'pods')),
      // Files that outlive the pod.
      others: readdirSync(rootDir, { recursive: true }).filter((name) => /^(data|on-host)/.test(String(name))),
      records: readdirSync(rootDir, { recursive: true }).filter((name) => String(name).endsWith('vol_data.json')),
      mounts: [...mounts],
    }),
    failsEachCall: true,
    end,
  });
});

test('a pod from a kubelet version without markers keeps its volumes too', async () => {
  const node = await world();
  const setUpAgain = async (): Promise<void> => setUp(node, new FaultyRun(node.rootDir), { emptyDir: {} });
  await setUpAgain();
  writeFileSync(path.join(node.rootDir, 'pods/u/etc-hosts'), '');
  rmSync(path.join(node.rootDir, 'pods/u/plugins'), { recursive: true });
  chmodSync(node.directory, 0o700);
  await setUpAgain();
  expect(mode(node.directory)).toBe('700');
  end(node);
});

testIdempotence<World>('the directory of a claim of the default class', {
  world,
  directory: ({ rootDir }) => rootDir,
  run: async (node) => {
    node.directory = path.join(node.rootDir, 'pvc-1');
    await makeClaimDirectory(node.directory);
  },
  outcome: picture,
  changes: { 'its mode': ({ directory }) => chmodSync(directory, 0o700) },
  failsEachCall: true,
  end,
});

test('a pod is removed regardless of the file names and depths that its containers wrote', async () => {
  const node = await world();
  await setUp(node, new FaultyRun(node.rootDir), { emptyDir: {} });
  writeFileSync(latin1File(node.directory), '');
  makeDeepTree(node.directory);
  await tearDown(node, new FaultyRun(node.rootDir));
  expect(readdirSync(path.join(node.rootDir, 'pods'))).toEqual([]);
  end(node);
});
