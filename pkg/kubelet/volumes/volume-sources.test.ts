// Sets up one volume of each kind, and checks what the pod gets or why it does not start.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { must } from '../../base/assert.ts';
import { VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { webPod } from '../testing/web-pod.ts';
import { PodVolumes } from './pod-volumes.ts';

const claimSource = { persistentVolumeClaim: { claimName: 'data' } };
const boundClaim = { metadata: {}, spec: { volumeName: 'pv' }, status: { phase: 'Bound' } };

function nodeWith({ claim = boundClaim, volume }: { readonly claim?: object; readonly volume?: object } = {}) {
  const mounted: string[] = [];
  const mounter = {
    below: async (directory: string) => mounted.filter((point) => point.startsWith(directory)).reverse(),
    hasOwnFileSystem: async (directory: string) => mounted.includes(directory),
    tmpfs: async (target: string) => mounted.push(target),
    bind: jest.fn(async (_source: string, target: string) => mounted.push(target)),
    unmount: jest.fn(async (target: string) => mounted.splice(mounted.indexOf(target), 1)),
    makePrivate: jest.fn(),
    hugePages: jest.fn(),
  };
  const deps = {
    ...new VirtualDependencies(),
    rootDir: temporaryDirectory('volumes-'),
    mounter,
    features: { atLeast: () => true },
    objects: {
      claim: async (_namespace: string, name: string) => (name === 'absent' ? undefined : claim),
      volume: async () => volume && { metadata: { name: 'pv' }, spec: volume },
      configMap: async () => ({ data: { key: 'text' } }),
      secret: async () => ({ data: { key: btoa('secret') } }),
      token: async () => 'token',
    },
    csi: { setUp: jest.fn(async () => '/csi'), tearDown: jest.fn() },
    sizes: { add: jest.fn(), forget: jest.fn() },
    images: { release: jest.fn() },
    onRemoved: jest.fn(),
  };
  const volumes = new PodVolumes(stub(deps));
  const setUp = async (pod: Pod): Promise<string> =>
    must((await volumes.setUp(pod, stub({ allocatable: {} }))).get('v'), 'the volume');
  return { ...deps, mounted, volumes, setUp };
}

function podWith(source: object, container: object = {}): Pod {
  const resources = { requests: { cpu: '2', 'hugepages-2Mi': '2Mi' } };
  const volumeMounts = [{ name: 'v', mountPath: '/v' }];
  return webPod({
    volumes: [{ name: 'v', ...source }],
    containers: [{ name: 'app', resources, volumeMounts, ...container }],
  });
}

const items = [
  { key: 'absent', path: 'other' },
  { key: 'key', path: 'file' },
];

test.each([
  ['persistentvolumeclaim "absent" not found', { persistentVolumeClaim: { claimName: 'absent' } }, {}],
  ['volume "pv" : persistentvolume "pv" not found', claimSource, {}],
  ['PVC shop/data is not bound', claimSource, { claim: { ...boundClaim, status: { phase: 'Lost' } } }],
  ['PVC shop/web-v was not created for pod shop/web', { ephemeral: {} }, {}],
  ['Mount options are not supported', claimSource, { volume: { hostPath: { path: '/' }, mountOptions: ['ro'] } }],
  ['is of kind iscsi', claimSource, { volume: { capacity: {}, iscsi: {} } }],
  ['has volumeMode Block, but is specified in volumeMounts', claimSource, { volume: { volumeMode: 'Block' } }],
  ['neither a directory nor a block device', claimSource, { volume: { local: { path: __filename } } }],
  ['unknown storage medium "Tape"', { emptyDir: { medium: 'Tape' } }, {}],
  ['unknown type Pipe', { hostPath: { path: '/', type: 'Pipe' } }, {}],
  ['non-existent config key: absent', { configMap: { items } }, {}],
  ['non-existent secret key: absent', { secret: { items } }, {}],
])('reports: %s', async (message, source, objects) => {
  await expect(nodeWith(objects).setUp(podWith(source))).rejects.toThrow(message);
});

test('a file system cannot be used as a device', async () => {
  const pod = podWith(claimSource, { volumeMounts: [], volumeDevices: [{ name: 'v' }] });
  await expect(nodeWith({ volume: {} }).setUp(pod)).rejects.toThrow('is specified in volumeDevices');
});

test.each([
  [{ configMap: { items, optional: true } }, 'text', false],
  [{ secret: { items, optional: true } }, 'secret', true],
  [{ projected: { sources: [{ serviceAccountToken: { path: 'file' } }] } }, 'token', true],
  [
    {
      downwardAPI: { items: [{ path: 'file', resourceFieldRef: { containerName: 'app', resource: 'requests.cpu' } }] },
    },
    '2',
    true,
  ],
])('writes the file of %j', async (source, content, isInMemory) => {
  const { setUp, mounted, volumes } = nodeWith();
  const directory = await setUp(podWith(source));
  expect(readFileSync(`${directory}/file`, 'utf8')).toBe(content);
  expect(existsSync(`${directory}/other`)).toBe(false);
  expect(mounted).toEqual(isInMemory ? [directory] : []);
  expect(statSync(directory).mode & 0o7777).toBe(isInMemory ? 0o1777 : 0o777);
  expect(volumes.ownVolumes(podWith(source))).toMatchObject([{ directory, isOnDisk: !isInMemory }]);
});

test.each([
  ['DirectoryOrCreate', 'a/b', true],
  ['FileOrCreate', 'a', false],
])('creates a host path of the type %s', async (type, name, isDirectory) => {
  const { setUp, rootDir } = nodeWith();
  expect(statSync(await setUp(podWith({ hostPath: { type, path: `${rootDir}/${name}` } }))).isDirectory()).toBe(
    isDirectory,
  );
});

test('mounts huge pages of the requested size', async () => {
  const { setUp, mounter } = nodeWith();
  const directory = await setUp(podWith({ emptyDir: { medium: 'HugePages' } }));
  expect(mounter.hugePages).toHaveBeenCalledWith(directory, 2 ** 21);
});

test('mounts the claim of an ephemeral volume for writing, and follows its size', async () => {
  const claim = { ...boundClaim, metadata: { ownerReferences: [{ uid: 'u' }] } };
  const source = temporaryDirectory('local-');
  const { setUp, mounter, volumes, sizes } = nodeWith({ claim, volume: { local: { path: source } } });
  const pod = podWith({ ephemeral: {} });
  expect(volumes.mountedClaims(pod)).toEqual([]);
  const directory = await setUp(pod);
  expect(mounter.bind).toHaveBeenCalledWith(source, directory, []);
  expect(sizes.add).toHaveBeenCalledWith(pod, { claim, path: directory });
  expect(volumes.mountedClaims(pod)).toMatchObject([{ claim: 'web-v', directory }]);
  expect(volumes.persistentNames('u').get('v')).toBe('pv');
});

test('leaves a CSI volume to its driver', async () => {
  expect(await nodeWith({ volume: { csi: { driver: 'd', volumeHandle: 'h' } } }).setUp(podWith(claimSource))).toBe(
    '/csi',
  );
});

test('tearing down unmounts inner mounts first, without propagating that to the host', async () => {
  const node = nodeWith();
  const directory = await node.setUp(podWith({ secret: {} }));
  node.mounted.push(`${directory}/inner`);
  await node.volumes.tearDown('u');
  expect(node.mounter.makePrivate.mock.calls).toEqual([[directory]]);
  expect(node.mounter.unmount.mock.calls).toEqual([[`${directory}/inner`], [directory]]);
  expect(await node.volumes.uids()).toEqual([]);
  for (const release of [node.csi.tearDown, node.images.release, node.sizes.forget, node.onRemoved]) {
    expect(release).toHaveBeenCalledTimes(1);
  }
});

test('tearing down deletes nothing while a volume is still mounted', async () => {
  const { setUp, mounter, volumes } = nodeWith();
  const directory = await setUp(podWith({ secret: {} }));
  mounter.unmount.mockResolvedValue([]);
  await expect(volumes.tearDown('u')).rejects.toThrow('found remaining mounts');
  expect(existsSync(`${directory}/key`)).toBe(true);
});
