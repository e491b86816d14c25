import { lstatSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import { rootUser, testWith } from '../../base/testing/host-features.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Pod, VolumeMount } from '../../generated/types/core-v1.ts';
import { noteWrittenPath } from '../contracts/written-paths.ts';
import type { NodeFacts } from '../pod/downward.ts';
import { nestedMounts } from './nested-mounts.ts';
import { PodVolumes, type PodVolumesDeps } from './pod-volumes.ts';

jest.mock('../contracts/written-paths.ts');

const facts: NodeFacts = { nodeName: 'w1', hostIps: [], podIps: [], allocatable: { memory: '1Gi' } };
const group = process.getgid?.() ?? 0;

let rootDir: string;
let volumes: PodVolumes;
/** The data of the ConfigMap and the Secret `app`. */
let data: Readonly<Record<string, string>>;
let persistentVolume: object;
/** The arguments of each call that mounts something. */
let mounted: unknown[][];

beforeEach(() => {
  rootDir = temporaryDirectory('pod-volumes-');
  data = { 'app.conf': 'one', old: 'x' };
  mounted = [];
  const object = (encode: (text: string) => string) => async (_: string, name: string) =>
    Promise.resolve(
      name === 'app'
        ? { data: Object.fromEntries(Object.entries(data).map(([key, text]) => [key, encode(text)])) }
        : undefined,
    );
  const mount = async (...args: unknown[]): Promise<void> => Promise.resolve(void mounted.push(args));
  const nothing = async (): Promise<never[]> => Promise.resolve([]);
  const below = async (directory: string) => (mounted.some(([, target]) => target === directory) ? [directory] : []);
  volumes = new PodVolumes({
    rootDir,
    clock: new VirtualClock(0),
    random: new SeededRandom(1),
    mounter: { below, hasOwnFileSystem: async () => Promise.resolve(false), tmpfs: mount, nfs: mount },
    objects: {
      configMap: object(String),
      secret: object(btoa),
      token: async () => Promise.resolve('token'),
      claim: async () =>
        Promise.resolve({ metadata: { uid: 'c' }, spec: { volumeName: 'pv' }, status: { phase: 'Bound' } }),
      volume: async () => Promise.resolve(persistentVolume),
    },
    csi: { refresh: nothing },
    sizes: { refresh: nothing },
  } as unknown as PodVolumesDeps);
});

function podOf(sources: Readonly<Record<string, object>>, mounts?: readonly VolumeMount[], spec?: object): Pod {
  const volumeMounts = mounts ?? Object.keys(sources).map((name) => ({ name, mountPath: `/${name}` }));
  return {
    metadata: { namespace: 'ns', name: 'p', uid: 'u' },
    spec: {
      containers: [{ name: 'c', volumeMounts }],
      volumes: Object.entries(sources).map(([name, source]) => ({ name, ...source })),
      ...spec,
    },
  } as unknown as Pod;
}

/** Returns a function that gives paths in the volume `v`. */
async function setUp(pod: Pod): Promise<(name?: string) => string> {
  const directory = (await volumes.setUp(pod, facts)).get('v') ?? '';
  return (name = '') => path.join(directory, name);
}

const visible = (directory: string): readonly string[] =>
  readdirSync(directory)
    .map((name) => name.replace(/^\.\.\d{4}(_\d\d){5}\.\d+$/, '..TIME'))
    .sort();
const modeOf = (file: string): string => (lstatSync(file).mode & 0o7777).toString(8);

const written: readonly (readonly [string, object])[] = [
  ['configMap', { configMap: { name: 'app' } }],
  ['secret', { secret: { secretName: 'app' } }],
  ['projected', { projected: { sources: [{ configMap: { name: 'app' } }] } }],
];

describe.each(written)('a %s volume', (_, v) => {
  test('keeps the mount points of nested mounts through an update', async () => {
    const pod = podOf({ v, inner: { secret: { secretName: 'app' } } }, [
      { name: 'v', mountPath: '/etc/app/' },
      { name: 'inner', mountPath: '/etc/app/certs/own' },
      { name: 'inner', mountPath: '/etc/app/password', subPath: 'app.conf' },
    ]);
    const at = await setUp(pod);
    const points = (): unknown => ['certs/own', 'password'].map((name) => lstatSync(at(name)).ino);
    const before = points();
    expect([lstatSync(at('certs/own')).isDirectory(), lstatSync(at('password')).isFile()]).toEqual([true, true]);
    // A subPath that names no key is created as a directory.
    mkdirSync(at('missing'));
    expect(await volumes.refresh(pod, facts)).toEqual([]);
    data = { 'app.conf': 'two', certs: 'hidden' };
    expect(await volumes.refresh(pod, facts)).toEqual([]);
    await setUp(pod);
    expect(visible(at())).toEqual(['..TIME', '..data', 'app.conf', 'certs', 'missing', 'password']);
    expect(readFileSync(at('app.conf'), 'utf8')).toBe('two');
    expect(points()).toEqual(before);
  });

  test('has a mount point instead of a link for a key of the same name', async () => {
    const mounts = [
      { name: 'v', mountPath: '/a' },
      { name: 'inner', mountPath: '/a/old' },
    ];
    const pod = podOf({ v, inner: { emptyDir: {} } }, mounts);
    const at = await setUp(pod);
    data = {};
    expect(await volumes.refresh(pod, facts)).toEqual([]);
    expect(lstatSync(at('old')).isDirectory()).toBe(true);
  });

  test('has files for keys that are also properties of objects', async () => {
    data = JSON.parse('{"__proto__": "a", "constructor": "b"}') as typeof data;
    const at = await setUp(podOf({ v }));
    expect(['__proto__', 'constructor'].map((name) => readFileSync(at(name), 'utf8'))).toEqual(['a', 'b']);
  });
});

test('a file that an init container creates can be mounted inside a ConfigMap volume', async () => {
  const pod = podOf({ v: { configMap: { name: 'app' } }, work: { emptyDir: {} } }, [
    { name: 'v', mountPath: '/a' },
    { name: 'work', mountPath: '/a/made', subPath: 'made' },
  ]);
  writeFileSync(path.join((await volumes.setUp(pod, facts)).get('work') ?? '', 'made'), '');
  expect(lstatSync((await setUp(pod))('made')).isFile()).toBe(true);
});

test.each([
  [{ '/dir': 'v' }, []],
  [
    { '/dir': 'v', '/dir2': 'w', '/dir/a/b': 'w', '/dir/a': 'w', '/dir/a-b': 'w', '/dir/a.b': 'w' },
    ['a', 'a-b', 'a.b'],
  ],
  [{ '/dir': 'v', '/dir/a': 'w', other: 'v', '/other//b/./c/': 'w' }, ['a', 'b/c']],
])('the mounts %j have the nested mount points %j', (mounts, expected) => {
  const volumeMounts = Object.entries(mounts).map(([mountPath, name]) => ({ name, mountPath }));
  const pod = podOf({}, [], { initContainers: [{ name: 'init', volumeMounts }] });
  expect([...nestedMounts(pod, 'v').keys()].sort()).toEqual(expected);
});

describe.each([
  ['./a', 'a'],
  ['a/', 'a'],
  ['./d//e/./a', 'd/e/a'],
  ['./..a', '..a'],
])('the path %s', (given, file) => {
  const items = [{ key: 'old', path: given }];
  test.each([
    { configMap: { name: 'app', items } },
    { secret: { secretName: 'app', items } },
    { downwardAPI: { items: [{ path: given, fieldRef: { fieldPath: 'metadata.name' } }] } },
    { projected: { sources: [{ secret: { name: 'app', items } }, { serviceAccountToken: { path: given } }] } },
  ])('is written once in volume %#', async (v) => {
    const pod = podOf({ v });
    const at = await setUp(pod);
    const before = readdirSync(at());
    expect(await volumes.refresh(pod, facts)).toEqual([]);
    expect(readdirSync(at())).toEqual(before);
    expect(readFileSync(at(file), 'utf8')).toMatch(/^(x|p|token)$/);
  });
});

test.each([
  [undefined, ['777', '755', '755', '400']],
  [group, ['2777', '2755', '2755', '440']],
])('with the fsGroup %s, the directories and the file have the modes %j', async (fsGroup, expected) => {
  const v = { configMap: { name: 'app', defaultMode: 0o400, items: [{ key: 'old', path: 'd/a' }] } };
  const at = await setUp(podOf({ v }, undefined, { securityContext: { fsGroup } }));
  expect(['', '..data/', '..data/d', 'd/a'].map((name) => modeOf(at(name)))).toEqual(expected);
});

test('volumes in memory are sticky, and no larger than the node', async () => {
  const paths = await volumes.setUp(podOf({ a: { emptyDir: { medium: 'Memory' } }, b: { downwardAPI: {} } }), facts);
  expect([...paths.values()].map(modeOf)).toEqual(['1777', '1777']);
  expect(mounted.map(([, sizeBytes]) => sizeBytes)).toEqual([2 ** 30, 2 ** 30]);
});

test('a projected volume skips an empty source, and reports every missing object', async () => {
  const sources = [{}, { configMap: { name: 'a' } }, { secret: { name: 'b' } }, { secret: { name: 'b' } }];
  await expect(setUp(podOf({ v: { projected: { sources } } }))).rejects.toThrow(
    ': [configmap "a" not found, secret "b" not found]',
  );
});

test.each([
  ['192.0.2.1', '192.0.2.1:/data'],
  ['nfs.example', 'nfs.example:/data'],
  ['2001:db8::1', '[2001:db8::1]:/data'],
  ['[2001:db8::1]', '[2001:db8::1]:/data'],
])('the NFS server %s is mounted as %s', async (server, source) => {
  const at = await setUp(podOf({ v: { nfs: { server, path: '/data' } } }));
  expect(mounted).toEqual([[source, at(), []]]);
});

describe('a rollback is told of remote storage', () => {
  const nfs = { server: 'files', path: '/data' };
  const claim = { persistentVolumeClaim: { claimName: 'c' } };
  const provisioned = { annotations: { 'pv.kubernetes.io/provisioned-by': 'nfs' } };
  beforeEach(() => jest.mocked(noteWrittenPath).mockClear());

  test.each([
    ['that is inline', { nfs }, {}, ['nfs://files/data']],
    ['of a static PersistentVolume', claim, {}, ['nfs://files/data']],
    ['unless it is read-only', { nfs: { ...nfs, readOnly: true } }, {}, []],
    ['unless it has been provisioned for one claim', claim, provisioned, []],
    ['unless it has the label', claim, { labels: { 'coxswain.io/keep-running': 'true' } }, []],
  ])('%s', async (_, source, metadata, urls) => {
    persistentVolume = { metadata: { name: 'pv', ...metadata }, spec: { nfs, claimRef: { uid: 'c' } } };
    await setUp(podOf({ v: source }));
    expect(jest.mocked(noteWrittenPath).mock.calls.flat()).toEqual(urls);
  });
});

describe('a PersistentVolume', () => {
  const v = { persistentVolumeClaim: { claimName: 'c', readOnly: true } };
  const spec = { nfs: { server: 's', path: '/' }, mountOptions: ['hard'], claimRef: { uid: 'c' } };

  test.each([
    [true, false, ['hard', 'ro']],
    [false, true, ['hard']],
  ])('of NFS follows readOnly: %s of its claim, and not its own %s', async (ofClaim, ofVolume, options) => {
    persistentVolume = { metadata: { name: 'pv' }, spec: { ...spec, nfs: { ...spec.nfs, readOnly: ofVolume } } };
    await setUp(podOf({ v: { persistentVolumeClaim: { claimName: 'c', readOnly: ofClaim } } }));
    expect(mounted).toEqual([['s:/', expect.any(String), options]]);
  });

  test('is mounted under its own name, with the options and the group of its annotations', async () => {
    const annotations = { 'volume.beta.kubernetes.io/mount-options': 'soft,,ro', 'pv.beta.kubernetes.io/gid': '7' };
    persistentVolume = { metadata: { name: 'pv', annotations }, spec };
    const pod = podOf({ v }, undefined, { securityContext: { supplementalGroups: [5] } });
    await setUp(pod);
    expect(mounted).toEqual([['s:/', path.join(rootDir, 'pods/u/volumes/kubernetes.io~nfs/pv'), ['soft', 'ro']]]);
    expect(volumes.withVolumeGroups(pod).spec.securityContext?.supplementalGroups).toEqual([5, 7]);
  });

  test('has one writable mount if the pod also names its claim without readOnly', async () => {
    persistentVolume = { metadata: { name: 'pv' }, spec };
    await setUp(podOf({ v, writable: { persistentVolumeClaim: { claimName: 'c' } } }));
    expect(mounted).toEqual([['s:/', path.join(rootDir, 'pods/u/volumes/kubernetes.io~nfs/pv'), ['hard']]]);
  });

  test('is not mounted if it is bound to another claim', async () => {
    persistentVolume = { metadata: { name: 'pv' }, spec: { ...spec, claimRef: { uid: 'other' } } };
    await expect(setUp(podOf({ v }))).rejects.toThrow('does not point to claim.UID c');
    expect(mounted).toEqual([]);
  });
});

test('an emptyDir has the requested mode', async () => {
  expect(modeOf((await setUp(podOf({ v: { emptyDir: { mode: 0o1750 } } })))())).toBe('1750');
});

testWith(rootUser)("a file belongs to its item's user, or else the default user", async () => {
  const items = [
    { key: 'old', path: 'default' },
    { key: 'old', path: 'own', user: 1001 },
  ];
  const file = await setUp(podOf({ v: { configMap: { name: 'app', defaultUser: 1000, items } } }));
  expect(statSync(file('default')).uid).toBe(1000);
  expect(statSync(file('own')).uid).toBe(1001);
});
