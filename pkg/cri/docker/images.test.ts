import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { VirtualClock } from '../../base/clock.ts';
import { imageCalls } from './calls.ts';
import { bindMount, mountStatus } from './host-config.ts';
import { ImageMounts } from './image-mounts.ts';
import { Images } from './images.ts';
import { recordLabel } from './record.ts';

/** A fake engine with one image and these containers that use it. */
function engine(...labels: readonly Readonly<Record<string, string>>[]): [Docker, string[]] {
  const removed: string[] = [];
  const docker = {
    listContainers: () =>
      Promise.resolve(labels.map((Labels) => ({ Id: 'c', Names: ['/db'], ImageID: 'sha256:1', Labels }))),
    getImage: (name: string) => ({
      inspect: () => Promise.resolve({ Id: 'sha256:1' }),
      remove: () => Promise.resolve(removed.push(name)),
    }),
  };
  return [docker as unknown as Docker, removed];
}

test("removes an image that only terminated pods use, but not one that a user's own container uses", async () => {
  const [pods, removed] = engine({ [recordLabel]: '{}' });
  await new Images(pods, new VirtualClock(), undefined).remove('postgres');
  expect(removed).toEqual(['sha256:1']);
  const [mixed, kept] = engine({ [recordLabel]: '{}' }, { app: 'mine' });
  await expect(new Images(mixed, new VirtualClock(), undefined).remove('postgres')).rejects.toMatchObject({
    code: 'precondition',
    message: 'image "postgres" is used by the container /db',
  });
  expect(kept).toEqual([]);
});

test('simultaneous calls remove an image once', async () => {
  const [docker, removed] = engine();
  const images = new Images(docker, new VirtualClock(), undefined);
  const calls = imageCalls({ images, imageMounts: new ImageMounts('/run/none', images) });
  await Promise.all(['postgres', 'sha256:1'].map((image) => calls.RemoveImage({ image: { image } })));
  expect(removed).toEqual(['sha256:1']);
});

/** Docker 29's responses: its images are stored in containerd, and older fields are gone. */
function newEngine(): Images {
  const docker = {
    info: () => Promise.resolve({ DockerRootDir: '/' }),
    df: () => Promise.resolve({ ImageUsage: { TotalSize: 7000 } }),
    createImage: () => Promise.resolve(Readable.from(['{"errorDetail":{"message":"no route to host"}}\n'])),
    getImage: () => ({ inspect: () => Promise.resolve({ Id: 'sha256:1', Config: {} }) }),
  };
  return new Images(docker as unknown as Docker, new VirtualClock(), undefined);
}

test('reports image sizes and pull errors for an engine without the older fields', async () => {
  const { image_filesystems: [images] = [] } = await newEngine().filesystem();
  expect(images?.used_bytes).toEqual({ value: 7000 });
  await expect(newEngine().pull({ image: { image: 'nginx' } }, undefined)).rejects.toThrow('no route to host');
});

test('an engine that keeps its images in containerd mounts them itself', async () => {
  const mount = { image: { image: 'data:1' }, container_path: '/data' };
  const mounts = new ImageMounts('/run/none', newEngine());
  const whole = { Type: 'image', Source: 'sha256:1', Target: '/data', ReadOnly: true };
  expect(await mounts.mount(mount)).toEqual(whole);
  expect(await mounts.mount({ ...mount, image_sub_path: 'a/b' })).toEqual({
    ...whole,
    ImageOptions: { Subpath: 'a/b' },
  });
});

test('the sandbox image is reported as pinned', async () => {
  const rows = ['registry.k8s.io/pause:3.10', 'nginx:1'].map((tag) => ({ Id: tag, RepoTags: [tag], Size: 1 }));
  const docker = { listImages: () => Promise.resolve(rows) } as unknown as Docker;
  const images = await new Images(docker, new VirtualClock(), undefined, 'registry.k8s.io/pause:3.10').list('');
  expect(images.map(({ pinned }) => pinned)).toEqual([true, undefined]);
});

test('an image that was pulled from the mirror by digest has its own name', async () => {
  const digest = `@sha256:${'1'.repeat(64)}`;
  const RepoDigests = [`mirror.test/gcr.io/app${digest}`, `mirror.test/localhost__5001/app${digest}`];
  const docker = { listImages: () => Promise.resolve([{ Id: 'a', RepoDigests }]) } as unknown as Docker;
  const [image] = await new Images(docker, new VirtualClock(), 'mirror.test').list('');
  expect(image?.repo_digests).toEqual([`gcr.io/app${digest}`, `localhost:5001/app${digest}`]);
});

test('a read-only mount is not recursive', () => {
  const mount = { host_path: '/var/lib/kubelet', container_path: '/kubelet' };
  expect(bindMount({ ...mount, readonly: true }).BindOptions).toEqual({
    Propagation: 'rprivate',
    ReadOnlyNonRecursive: true,
  });
  expect(bindMount(mount).BindOptions).toEqual({ Propagation: 'rprivate' });
});

test.each(['PROPAGATION_PRIVATE', 'PROPAGATION_HOST_TO_CONTAINER', 'PROPAGATION_BIDIRECTIONAL'] as const)(
  "a mount's status has %s",
  (propagation) => {
    const mount = { host_path: '/a', container_path: '/b', readonly: false, propagation };
    const { Source, Target, BindOptions } = bindMount(mount);
    const inspected = { Type: 'bind', Source, Destination: Target, Mode: '', RW: true } as const;
    expect(mountStatus({ ...inspected, Propagation: BindOptions?.Propagation ?? '' })).toEqual(mount);
  },
);

test('an image that an optional mirror lacks is pulled from its registry, with the credentials', async () => {
  const pulls: unknown[] = [];
  const docker = {
    createImage: (auth: object, { fromImage }: { fromImage: string }) => {
      pulls.push([fromImage, auth]);
      const missing = Object.assign(new Error('(HTTP code 500) server error - manifest unknown '), { statusCode: 500 });
      return fromImage.startsWith('mirror.test/') ? Promise.reject(missing) : Promise.resolve(Readable.from([]));
    },
    getImage: () => ({ inspect: () => Promise.resolve({ Id: 'sha256:1', Config: {} }) }),
  };
  const images = new Images(docker as unknown as Docker, new VirtualClock(), 'mirror.test', '', true);
  const auth = { username: 'user', password: 'secret' };
  await images.pull({ image: { image: 'private.test/app:1' }, auth }, undefined);
  expect(pulls).toMatchObject([
    ['mirror.test/private.test/app:1', auth],
    ['private.test/app:1', auth],
  ]);
});
