import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { LayerMount } from '../../cri/client/snapshot-client.ts';
import type { SandboxConfig } from '../../cri/client/messages.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { ImageError } from '../images/image-puller.ts';
import { type ImageMounts, ImageVolumes, mountsImages, volumeImages } from './image-volumes.ts';
import { layerArguments } from './layer-arguments.ts';
import type { Mounter } from './mounts.ts';

const pod = {
  metadata: { name: 'p', uid: 'u1' },
  spec: {
    containers: [
      { name: 'main', image: 'busybox', volumeMounts: [{ name: 'site', mountPath: '/site' }] },
      { name: 'other', image: 'busybox' },
    ],
    volumes: [
      { name: 'site', image: { reference: 'nginx:1.22', pullPolicy: 'Always' } },
      { name: 'scratch', emptyDir: {} },
    ],
  },
} as unknown as Pod;
const main = pod.spec.containers[0] as Container;

/** A runtime of the given version that records all calls to it and to the mount table. */
class Node {
  readonly log: string[] = [];
  readonly mounted = new Set<string>();
  missing = false;
  readonly volumes: ImageVolumes;
  readonly root: string;
  constructor(root: string, runtimeVersion: string) {
    this.root = root;
    const mounter = {
      below: (directory: string) => Promise.resolve([...this.mounted].filter((point) => point === directory)),
      layers: (view: LayerMount, target: string) => {
        this.log.push(`mount ${view.source}`);
        this.mounted.add(target);
        return Promise.resolve();
      },
    } as unknown as Mounter;
    this.volumes = new ImageVolumes({
      mounter,
      cri: {
        version: () => Promise.resolve({ runtimeName: 'containerd', runtimeVersion }),
        snapshotter: () => Promise.resolve('fast'),
        imageChainId: (ref) => Promise.resolve(`chain of ${ref}`),
      },
      images: {
        ensure: (_, container) => {
          this.log.push(`pull ${container.image} ${container.imagePullPolicy}`);
          return this.missing
            ? Promise.reject(new ImageError('ErrImagePull', 'no such image'))
            : Promise.resolve({ ref: 'sha256:1', uid: undefined, username: '' });
        },
      },
      snapshots: {
        view: (snapshotter, key, chain) => {
          this.log.push(`view ${snapshotter} ${key} ${chain}`);
          return Promise.resolve([{ type: 'bind', source: '/layers/1', options: ['ro', 'rbind'] }]);
        },
        remove: (snapshotter, key) => {
          this.log.push(`remove ${snapshotter} ${key}`);
          return Promise.resolve();
        },
      },
    });
  }
  prepare(container: Container): Promise<ImageMounts> {
    const directories = new Map([['site', ImageVolumes.directory(this.root, 'site')]]);
    return this.volumes.prepare(pod, container, directories, {
      secrets: () => Promise.resolve([]),
      sandbox: {} as SandboxConfig,
      signal: new AbortController().signal,
    });
  }
}

let root = '';
beforeEach(() => {
  root = temporaryDirectory('image-volumes-');
});

test('with an old containerd the image is pulled and mounted once for each pod, and released with it', async () => {
  const node = new Node(root, '1.6.20~ds1');
  expect([...(await node.prepare(main))]).toEqual([['site', undefined]]);
  expect([...(await node.prepare(main))]).toEqual([['site', undefined]]);
  await node.volumes.release('u1', root);
  expect(node.log).toEqual([
    'pull nginx:1.22 Always',
    'view fast volume/u1/site chain of sha256:1',
    'mount /layers/1',
    'remove fast volume/u1/site',
  ]);
});

test('newer runtimes mount the image themselves; it is not pulled for containers that do not mount it', async () => {
  const node = new Node(root, 'v2.2.0');
  expect((await node.prepare(main)).get('site')).toEqual({ image: 'sha256:1', user_specified_image: 'nginx:1.22' });
  expect((await node.prepare(pod.spec.containers[1] as Container)).size).toBe(0);
  await node.volumes.release('u1', root);
  expect(node.log).toEqual(['pull nginx:1.22 Always']);
});

test('a failed pull keeps its own reason', async () => {
  const node = new Node(root, '1.6.20');
  node.missing = true;
  await expect(node.prepare(main)).rejects.toMatchObject({ code: 'ErrImagePull' });
  expect(node.mounted.size).toBe(0);
});

test('containerd supports image mounts with subpaths since 2.2, and other runtimes always do', () => {
  expect(
    ['1.7.9', '2.0.4', '2.1.9', '2.2.0-rc.1', 'v2.2.1', '3.0.0'].map((version) => mountsImages('containerd', version)),
  ).toEqual([false, false, false, true, true, true]);
  expect(mountsImages('cri-o', '1.31.0')).toBe(true);
});

test('volume images are reported with their full names', () => {
  expect(volumeImages([pod])).toEqual(['docker.io/library/nginx:1.22']);
  // Runtimes list an image that was pulled by digest without its tag.
  const digest = `sha256:${'b'.repeat(64)}`;
  const volumes = [{ name: 'data', image: { reference: `example.com:5000/data:1@${digest}` } }];
  const byDigest: Pod = { ...pod, spec: { ...pod.spec, volumes } };
  expect(volumeImages([byDigest])).toEqual([`example.com:5000/data@${digest}`]);
});

test('a hundred layers fit into one page of mount options', () => {
  const lower = Array.from(
    { length: 100 },
    (_, index) => `/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/${index}/fs`,
  );
  const { cwd, args } = layerArguments({
    type: 'overlay',
    source: 'overlay',
    options: ['index=off', `lowerdir=${lower.join(':')}`],
  });
  expect(cwd).toBe('/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots');
  expect(args.slice(0, 3)).toEqual(['-t', 'overlay', '-o']);
  expect(args[3]).toMatch(/^ro,index=off,lowerdir=0\/fs:1\/fs:/);
  expect(args.join(' ').length).toBeLessThan(4096);
  expect(layerArguments({ type: 'bind', source: '/layers/1', options: ['ro', 'rbind'] })).toEqual({
    cwd: '/',
    args: ['-o', 'bind,ro', '/layers/1'],
  });
});
