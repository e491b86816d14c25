import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { imageName, layoutImages } from './layout-index.ts';
import { sampleImage, sampleLayoutFiles, tarOf, writeSampleLayout } from '../testing/sample-images.ts';
import { OciLayout } from './oci-layout.ts';
import { ImageCatalog } from './image-catalog.ts';
import { archivePrefix, enginePrefix } from './image-source.ts';
import { describeLoaded, loadImages, type LoadOptions } from './load-images.ts';
import { digestOf, type OciManifest } from './oci.ts';

let [directory, layout] = ['', ''];
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'load-images-'));
  layout = path.join(directory, 'layout');
  writeSampleLayout(layout, { 'docker.io/library/nginx:latest': sampleImage('built-in') });
});
afterEach(() => rmSync(directory, { recursive: true }));

function write(name: string, content: string | Buffer): string {
  mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
  writeFileSync(path.join(directory, name), content, { mode: 0o755 });
  return path.join(directory, name);
}

/** Returns the manifest that the cluster's registry serves for the nodes' platform. */
function served(name: string): OciManifest | undefined {
  const [, registry, repository = '', tag = ''] = /^([^/]+)\/(.+):(.+)$/.exec(name) ?? [];
  const read = (reference: string): OciManifest | undefined => {
    const found = new ImageCatalog(layout).find({ registry, repository, kind: 'manifests', reference });
    const manifest = found && (JSON.parse(readFileSync(found.file, 'utf8')) as OciManifest);
    return manifest?.manifests === undefined ? manifest : read(manifest.manifests.at(-1)?.digest ?? '');
  };
  return read(tag);
}

/** A fake node whose crictl pulls from the layout, or only pretends to. */
function nodeOf(name: string, { pulls = true, isUp = true } = {}): LoadOptions['nodes'][number] {
  const ids = new Map<string, string | undefined>();
  const exec = ([, verb, image = '']: readonly string[]): Promise<{ code: number; stdout: string; stderr: string }> => {
    if (verb === 'pull' && pulls) ids.set(image, served(image)?.config?.digest);
    const images = [...ids].map(([tag, id]) => ({ id, repoTags: [tag] }));
    return Promise.resolve({ code: 0, stdout: JSON.stringify({ images }), stderr: '' });
  };
  return { name, isUp, exec };
}

const load = (sources: readonly string[], more: Partial<LoadOptions> = {}): ReturnType<typeof loadImages> =>
  loadImages({ sources, nodes: [], delivery: { layout }, ...more });

/** Returns an archive in the format of "docker save" before version 25. */
function dockerSave(text: string, ...names: readonly string[]): Buffer {
  const images = names.map((name) => sampleImage(`${text} ${name}`));
  const rows = names.map((name, at) => ({ Config: `${at}.json`, RepoTags: [name], Layers: [`${at}/layer.tar`] }));
  const files = images.flatMap(({ config, layer }, at) => [
    [`./${at}.json`, config.bytes],
    [`${at}/layer.tar`, { link: `../shared/${at}.tar` }],
    [`shared/${at}.tar`, layer.bytes],
  ]);
  return tarOf({ ...(Object.fromEntries(files) as Record<string, Buffer>), 'manifest.json': JSON.stringify(rows) });
}

test('every image of an archive reaches every node with its ID, and loading again moves the tags', async () => {
  const [names, nodes] = [
    ['team/my/app:1', 'team/my_app:1', 'nginx'],
    [nodeOf('a'), nodeOf('b')],
  ];
  await load([write('1.tar', dockerSave('first', ...names))], { nodes });
  const blobs = readdirSync(path.join(layout, 'blobs/sha256')).length;
  const loaded = await load([write('2.tar.gz', gzipSync(dockerSave('second', ...names)))], { nodes });
  expect(loaded.map(({ name }) => served(name)?.config?.digest)).toEqual(
    names.map((name) => sampleImage(`second ${name}`).config.digest),
  );
  expect(describeLoaded(loaded.slice(2))).toBe(
    'image: docker.io/library/nginx:latest\n  replaced on a\n  replaced on b\n',
  );
  expect(readdirSync(path.join(layout, 'blobs/sha256'))).toHaveLength(blobs);
});

test.each(['manifest', 'index'] as const)(
  'an OCI image keeps the digest of its %s, also after a build',
  async (top) => {
    const image = sampleImage('own');
    const files = sampleLayoutFiles({ 'localhost/nginx:latest': image }, top);
    for (const [name, content] of Object.entries(files)) write(`oci/${name}`, content);
    const { digest } = image[top];
    for (const source of [
      path.join(directory, 'oci'),
      write('oci.tar.zst', execFileSync('zstd', { input: tarOf(files) })),
    ])
      expect(await load([source])).toEqual([{ name: 'localhost/nginx:latest', digest, replacedOn: [] }]);
    await new OciLayout(layout).writeIndex();
    await new OciLayout(layout).pruneBlobs();
    for (const reference of ['latest', digest])
      expect(
        new ImageCatalog(layout).find({ registry: 'localhost', repository: 'nginx', kind: 'manifests', reference }),
      ).toMatchObject({ digest });
    expect(served('localhost/nginx:latest')?.config?.digest).toBe(image.config.digest);
  },
);

test('a configuration without rootfs gets one', async () => {
  const layer = tarOf({ app: 'hello' });
  const config = JSON.stringify({ ...(JSON.parse(String(sampleImage('').config.bytes)) as object), rootfs: undefined });
  const rows = JSON.stringify([{ Config: 'c', RepoTags: ['a:1'], Layers: ['l'] }]);
  await load([write('a.tar', tarOf({ c: config, l: gzipSync(layer), 'manifest.json': rows }))]);
  const stored = path.join(layout, 'blobs/sha256', served('docker.io/library/a:1')?.config?.digest.slice(7) ?? '');
  expect(readFileSync(stored, 'utf8')).toContain(`"diff_ids":["${digestOf(layer)}"]`);
});

test('an image name is looked up in Docker, and then in Podman', async () => {
  const saved = write('saved.tar', dockerSave('', 'localhost/app:latest'));
  write('bin/docker', '#!/bin/sh\necho "No such image: $2" >&2; exit 1\n');
  write(
    'bin/podman',
    `#!/bin/sh\n[ "$*" = "save app:latest" ] && exec /bin/cat ${saved}; echo unknown >&2; exit 125\n`,
  );
  const env = { PATH: path.join(directory, 'bin') };
  expect(await load(['app'], { env })).toMatchObject([{ name: 'localhost/app:latest' }]);
  await expect(load(['other:1'], { env })).rejects.toThrow('(docker: No such image: other:1; podman: unknown)');
  await expect(load(['other:1'], { env: { PATH: directory } })).rejects.toThrow('docker is not installed');
});

test('a load fails and names each node that did not receive an image', async () => {
  const nodes = [nodeOf('good'), nodeOf('deaf', { pulls: false }), nodeOf('off', { isUp: false })];
  await expect(load([write('a.tar', dockerSave('', 'a:1'))], { nodes })).rejects.toThrow(
    'not every node received the images: deaf: missing docker.io/library/a:1; off: the node is not running',
  );
});

test('nodes without a registry get an OCI archive that also names each image by its digest', async () => {
  const image = sampleImage('own');
  const source = write('oci.tar', tarOf(sampleLayoutFiles({ 'r.test:5000/app:1': image }, 'index')));
  const importArchive = async (_: unknown, file: string): Promise<void> => void (await load([file]));
  const node = nodeOf('a');
  const delivery = {
    importArchive: (target: unknown, file: string) =>
      importArchive(target, file).then(async () => void (await node.exec(['crictl', 'pull', 'r.test:5000/app:1']))),
  };
  await load([source], { nodes: [node], delivery });
  expect(layoutImages(layout).map(imageName).slice(1)).toEqual([
    'r.test:5000/app:1',
    `r.test:5000/app@${image.index.digest}`,
  ]);
});

test('invalid sources are rejected with the reason, and change nothing', async () => {
  const [image, good] = [sampleImage('own'), dockerSave('', 'a:1')];
  const files = sampleLayoutFiles({ 'a:1': image });
  const layerFile = `blobs/sha256/${image.layer.digest.slice(7)}`;
  const saved = (row: object): Buffer => tarOf({ c: image.config.bytes, 'manifest.json': JSON.stringify([row]) });
  const cases: Readonly<Record<string, Buffer | string>> = {
    'is not a valid tar archive': 'hello',
    'is not a valid tar archive:': good.subarray(0, 700),
    'contains neither manifest.json': tarOf({ readme: 'hello' }),
    'has no name': saved({ Config: 'c', Layers: [], RepoTags: null }),
    'invalid image name': saved({ Config: 'c', Layers: [], RepoTags: ['Upper:1'] }),
    '"../../etc/passwd" is missing': saved({ Config: 'c', Layers: ['../../etc/passwd'], RepoTags: ['a:1'] }),
    'is corrupt': tarOf({ ...files, [layerFile]: 'other' }),
    'is for windows/amd64': tarOf({
      c: '{"os":"windows","architecture":"amd64"}',
      'manifest.json': '[{"Config":"c","RepoTags":["a:1"]}]',
    }),
  };
  const before = readdirSync(layout, { recursive: true });
  for (const [reason, content] of Object.entries(cases))
    await expect(load([write('good.tar', good), write('bad.tar', content)])).rejects.toThrow(reason);
  await expect(load([path.join(directory, 'absent.tar')])).rejects.toThrow('does not exist');
  await expect(load([directory])).rejects.toThrow('it is not an OCI layout');
  expect(readdirSync(layout, { recursive: true })).toEqual(before);
});

test.each(['manifest', 'index'] as const)('the %s of an image for another architecture is loaded', async (top) => {
  const image = sampleImage('own', { architecture: 'amd64' });
  const source = write('a.tar', tarOf(sampleLayoutFiles({ 'a:1': image }, top)));
  const loaded = await load([source], { architecture: 'arm64' });
  expect(loaded).toMatchObject([{ digest: image.manifest.digest }]);
  expect(describeLoaded(loaded)).toContain('built for amd64');
  // The index lists s390x too, but the archive lacks it.
  expect(await load([source], { architecture: 's390x' })).toMatchObject([{ digest: image.manifest.digest }]);
});

test('nodes that can import an archive do not pull, and messages have their host names', async () => {
  const node = { ...nodeOf('m-k8s', { pulls: false }), hostname: 'kind-control-plane' };
  const importArchive = jest.fn(() => Promise.reject(new Error('no space')));
  await expect(
    load([write('a.tar', dockerSave('', 'a:1'))], { nodes: [node], delivery: { layout, importArchive } }),
  ).rejects.toThrow('kind-control-plane: no space');
});

describe('with an engine', () => {
  const image = sampleImage('own');
  const calls = (): string[] => readFileSync(path.join(directory, 'calls'), 'utf8').trim().split('\n');
  function engineWith(tags: readonly string[] | null): Partial<LoadOptions> {
    const rows = JSON.stringify([{ Config: 'c', RepoTags: tags, Layers: ['l'] }]);
    const saved = write('saved.tar', tarOf({ c: image.config.bytes, l: image.layer.bytes, 'manifest.json': rows }));
    const script = `[ $1 = save ] || exec echo ${image.config.digest}\necho $2 >> ${directory}/calls; exec cat ${saved}`;
    write('bin/docker', `#!/bin/sh\n${script}\n`);
    return { env: { PATH: `${directory}/bin:/usr/bin:/bin` } };
  }

  test('an image of kind is not mistaken for a file of the same name', async () => {
    await load([`${enginePrefix}package.json`], engineWith(['package.json:latest']));
    expect(calls()).toEqual(['package.json']);
  });

  test('an image is loaded by its digest or its ID', async () => {
    const pinned = digestOf('elsewhere');
    const id = image.config.digest.slice(7, 19);
    const loaded = await load([`r.test/db:1@${pinned}`, id], engineWith(null));
    expect(calls()).toEqual([`r.test/db:1@${pinned}`, id]);
    expect(loaded.map(({ name }) => name)).toEqual([
      `r.test/db@${pinned}`,
      `docker.io/library/imported@${loaded[1]?.digest}`,
    ]);
    expect(await load([`${archivePrefix}${directory}/saved.tar`])).toEqual(loaded.slice(1));
  });

  test('an image is saved again only if a node lacks it, or its tag was pushed', async () => {
    const options = { ...engineWith(['a:1']), nodes: [nodeOf('a')] };
    const first = await load(['a:1'], options);
    expect(await load(['a:1'], options)).toEqual(first);
    expect(calls()).toHaveLength(1);
    await load(['a:1'], { ...options, nodes: [nodeOf('b')] });
    await load(['a:1'], { ...options, registryDigest: () => Promise.resolve(digestOf('pushed')) });
    expect(calls()).toHaveLength(3);
  });
});
