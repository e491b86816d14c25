import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { managerWithoutNodes } from '../../../pkg/cluster/images/testing/image-manager.ts';
import {
  descriptorOf,
  sampleArchitecture,
  sampleBlob,
  sampleImage,
  sampleLayer,
  sampleLayoutFiles,
  tarOf,
  writeSampleLayout,
  type SampleImage,
  type SampleLayer,
} from '../../../pkg/cluster/images/testing/sample-images.ts';
import { adoptSavedImages } from '../../../pkg/cluster/images/changes/adopt-saved-images.ts';
import { imagePlaces } from '../../../pkg/cluster/images/store/cluster-images.ts';
import { ImageCatalog } from '../../../pkg/cluster/images/registry/image-catalog.ts';
import type { ImageHost } from '../../../pkg/cluster/images/image-manager.ts';
import { archivePrefix, enginePrefix, type ImageSource } from '../../../pkg/cluster/images/sources/image-source.ts';
import { describeLoaded, withStagedImages, type LoadedImage } from '../../../pkg/cluster/images/load-images.ts';
import { layerType, OciLayout } from '../../../pkg/cluster/images/oci/oci-layout.ts';
import { blobFile, digestOf, hostPlatform, indexType, type OciManifest } from '../../../pkg/cluster/images/oci/oci.ts';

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

const quiet = (): void => undefined;
const load = (sources: readonly ImageSource[], host: Partial<ImageHost> = {}): Promise<readonly LoadedImage[]> =>
  managerWithoutNodes(layout, host).load(sources, quiet);
const blobNames = (): readonly string[] => readdirSync(path.join(layout, 'blobs/sha256')).sort();
const listed = async (): Promise<readonly string[]> =>
  (await managerWithoutNodes(layout).list()).map(({ name, source }) => `${name} ${source}`);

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

test('every image of an archive keeps its ID, and loading again moves the tags and frees the former blobs', async () => {
  const names = ['team/my/app:1', 'team/my_app:1', 'nginx'];
  await load([write('1.tar', dockerSave('first', ...names))]);
  const blobCount = blobNames().length;
  const loaded = await load([write('2.tar.gz', gzipSync(dockerSave('second', ...names)))]);
  expect(loaded.map(({ name }) => served(name)?.config?.digest)).toEqual(
    names.map((name) => sampleImage(`second ${name}`).config.digest),
  );
  expect(blobNames()).toHaveLength(blobCount);
});

testWith(installed('zstd')).each(['manifest', 'index'] as const)(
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

test('invalid sources are rejected with the reason, and change nothing', async () => {
  const [image, good] = [sampleImage('own'), dockerSave('', 'a:1')];
  const files = sampleLayoutFiles({ 'a:1': image });
  const layerFile = `blobs/sha256/${image.layer.digest.slice(7)}`;
  const saved = (row: object): Buffer =>
    tarOf({ c: image.config.bytes, l: image.layer.bytes, 'manifest.json': JSON.stringify([row]) });
  const cases: Readonly<Record<string, Buffer | string>> = {
    'is not a valid tar archive': 'hello',
    'is not a valid tar archive:': good.subarray(0, 700),
    'contains neither manifest.json': tarOf({ readme: 'hello' }),
    'has no name': saved({ Config: 'c', Layers: ['l'], RepoTags: null }),
    'invalid image name': saved({ Config: 'c', Layers: [], RepoTags: ['Upper:1'] }),
    '"../../etc/passwd" is missing': saved({ Config: 'c', Layers: ['../../etc/passwd'], RepoTags: ['a:1'] }),
    'is corrupt': tarOf({ ...files, [layerFile]: 'other' }),
    'does not list its 0 layers': saved({ Config: 'c', Layers: [], RepoTags: ['a:1'] }),
    'does not match its digest': tarOf({
      c: image.config.bytes,
      l: tarOf({ id: 'other' }),
      'manifest.json': '[{"Config":"c","RepoTags":["a:1"],"Layers":["l"]}]',
    }),
    'exceeded max depth': tarOf({ 'manifest.json': `[{"RepoTags":${'['.repeat(1e6)}${']'.repeat(1e6)}}]` }),
    'xxx...': saved({ Config: 'c', RepoTags: [`Upper${'x'.repeat(1e6)}`] }),
    'more than 1000 images': saved({ Config: 'c', RepoTags: Array.from({ length: 1001 }, (_, tag) => `a:${tag}`) }),
    'more than 500 layers': saved({ Config: 'c', Layers: Array<string>(501).fill('l'), RepoTags: ['a:1'] }),
    'an invalid manifest or index': tarOf({
      'index.json': JSON.stringify({ manifests: [{ digest: image.manifest.digest, mediaType: { toString: 1 } }] }),
    }),
    'does not state its platform': tarOf({
      c: '{"os":{"toString":1},"architecture":"amd64"}',
      'manifest.json': '[{"Config":"c","RepoTags":["a:1"]}]',
    }),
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
  expect(readdirSync(directory).filter((name) => name.startsWith('image-change-'))).toEqual([]);
});

test.each(['manifest', 'index'] as const)('the %s of an image for another architecture is loaded', async (top) => {
  const image = sampleImage('own', { architecture: 'riscv64' });
  const loaded = await load([write('a.tar', tarOf(sampleLayoutFiles({ 'a:1': image }, top)))]);
  expect(loaded).toMatchObject([{ digest: image.manifest.digest }]);
  expect(describeLoaded(loaded)).toContain('built for riscv64');
});

describe('an image for several CPU variants', () => {
  const [baseline, newer, newest] = sampleArchitecture === 'arm64' ? ['v8', 'v8.2', 'v9'] : ['v1', 'v2', 'v3'];
  const annotations = { 'io.containerd.image.name': 'a:1' };

  // The index is kept only if containerd would take the same manifest from it.
  test.each([
    { form: 'nested', variants: [newest, ''], expected: '', keepsIndex: true },
    { form: 'nested', variants: [newest, baseline], expected: baseline, keepsIndex: true },
    { form: 'nested', variants: [newest, newer], expected: newer, keepsIndex: false },
    { form: 'nested', variants: ['', newer], absent: '', expected: newer, keepsIndex: false },
    { form: 'flat', variants: [newer, '', newest], expected: '', keepsIndex: false },
  ])('is loaded as $expected from $form $variants', async ({ form, variants, absent, expected, keepsIndex }) => {
    const manifests = variants.map((variant) => ({
      ...descriptorOf(sampleImage(variant).manifest),
      platform: { os: 'linux', architecture: sampleArchitecture, variant },
    }));
    const index = sampleBlob({ schemaVersion: 2, mediaType: indexType, manifests }, indexType);
    const blobs = variants.filter((variant) => variant !== absent).flatMap((variant) => sampleImage(variant).blobs);
    for (const { digest, bytes } of [index, ...blobs]) write(blobFile('oci/blobs/sha256', digest), bytes);
    const rows = (form === 'flat' ? manifests : [descriptorOf(index)]).map((row) => ({ ...row, annotations }));
    write('oci/index.json', JSON.stringify({ schemaVersion: 2, manifests: rows }));

    const { manifest, config } = sampleImage(expected);
    const { digest } = keepsIndex ? index : manifest;
    expect(await load([path.join(directory, 'oci')])).toMatchObject([{ digest }]);
    expect(served('docker.io/library/a:1')?.config?.digest).toBe(config.digest);
  });
});

function uncompressedLayer(content: string | Buffer): SampleLayer {
  const blob = sampleBlob(tarOf({ content }), layerType);
  return { ...blob, diffId: blob.digest };
}

/** Returns an archive like that of Docker before version 25, in which no name tells a layer's digest. */
function legacyArchive(image: SampleImage, layers: readonly Buffer[]): Buffer {
  const names = layers.map((_, index) => `${index}/layer.tar`);
  return tarOf({
    ...Object.fromEntries(layers.map((bytes, index) => [names[index], bytes])),
    c: image.config.bytes,
    'manifest.json': JSON.stringify([{ Config: 'c', RepoTags: ['app:dev'], Layers: names }]),
  });
}

describe('a layer that the cluster has', () => {
  const base = uncompressedLayer(randomBytes(5 * 2 ** 20));
  const first = sampleImage('first', { below: [base] });
  const second = sampleImage('second', { below: [base] });
  // Reading this in place of the base layer would fail the load.
  const garbage = Buffer.alloc(base.bytes.length, 'x');
  const ociFiles = { ...sampleLayoutFiles({ 'app:dev': second }), [`blobs/sha256/${base.digest.slice(7)}`]: garbage };
  const servedLayers = (): unknown => served('docker.io/library/app:dev')?.layers?.map(({ digest }) => digest);

  /** Returns the environment of a Docker that has one image, and logs each export. */
  function dockerWith(image: SampleImage, diffIds: readonly string[], archive: Buffer): Partial<ImageHost> {
    const inspect = `echo ${image.config.digest} ${diffIds.join(' ')}`;
    const save = `echo save >> ${directory}/calls; exec cat ${write('saved.tar', archive)}`;
    write('bin/docker', `#!/bin/sh\n[ $1 = save ] || exec ${inspect}\n${save}\n`);
    return { env: { PATH: `${directory}/bin:/usr/bin:/bin` } };
  }

  beforeEach(() => load([write('first.tar', tarOf(sampleLayoutFiles({ 'app:dev': first })))]));

  test.each<[string, () => ImageSource]>([
    ['an OCI archive', () => write('second.tar', tarOf(ociFiles))],
    ['a compressed OCI archive', () => write('second.tar.gz', gzipSync(tarOf(ociFiles)))],
    ['a stream', () => Readable.from([tarOf(ociFiles)], { objectMode: false })],
    ["Docker's older archive", () => write('second.tar', legacyArchive(second, [garbage, second.layer.bytes]))],
    [
      'a layout',
      () => {
        for (const [name, content] of Object.entries(ociFiles)) write(`oci/${name}`, content);
        return path.join(directory, 'oci');
      },
    ],
  ])('is not read from %s', async (_, source) => {
    await load([source()]);
    expect(servedLayers()).toEqual([base.digest, second.layer.digest]);
    expect(digestOf(readFileSync(path.join(layout, 'blobs/sha256', base.digest.slice(7))))).toBe(base.digest);
  });

  test("is not stored again from an older Docker's export", async () => {
    const statuses: string[] = [];
    const large = uncompressedLayer(randomBytes(11 * 2 ** 20));
    const versions = ['a', 'b'].map((id) => sampleImage(id, { below: [large] }));
    for (const image of versions) {
      const host = dockerWith(image, [large.diffId], legacyArchive(image, [large.bytes, image.layer.bytes]));
      await managerWithoutNodes(layout, host).load(['app:dev'], (status) => statuses.push(status));
    }
    expect(statuses.filter((status) => /^reading .*MB/.test(status))).toHaveLength(1);
    expect(servedLayers()).toEqual([large.digest, versions[1]?.layer.digest]);
  });

  test('is not mistaken for a new layer of the same size', async () => {
    const twin = uncompressedLayer(randomBytes(5 * 2 ** 20));
    const image = sampleImage('', { below: [base], layer: twin });
    await load(
      ['app:dev'],
      dockerWith(image, [base.diffId, twin.diffId], legacyArchive(image, [base.bytes, twin.bytes])),
    );
    expect(servedLayers()).toEqual([base.digest, twin.digest]);
  });

  test('is read again if its file is truncated', async () => {
    writeFileSync(path.join(layout, 'blobs/sha256', base.digest.slice(7)), 'damaged');
    await load([write('second.tar', legacyArchive(second, [base.bytes, second.layer.bytes]))]);
    expect(digestOf(readFileSync(path.join(layout, 'blobs/sha256', base.digest.slice(7))))).toBe(base.digest);
  });

  test('does not leave the host of a cluster in a container', async () => {
    const known = { layers: managerWithoutNodes(layout).layers() };
    const options = { known, architecture: hostPlatform().architecture, env: {}, progress: quiet };
    const staged = await withStagedImages([write('second.tar', tarOf(ociFiles))], options, async ({ blobs }) =>
      readdirSync(blobs),
    );
    expect(staged.sort()).toEqual(
      [second.manifest, second.config, second.layer].map(({ digest }) => digest.slice(7)).sort(),
    );
  });
});

test('a small load finishes while a large one is still reading', async () => {
  const archive = tarOf(
    sampleLayoutFiles({ 'large:1': sampleImage('', { layer: sampleLayer({ a: randomBytes(9999) }) }) }),
  );
  const input = new PassThrough();
  input.write(archive.subarray(0, 4096));
  const large = load([input]);
  await load([write('small.tar', dockerSave('', 'small:1'))]);
  input.end(archive.subarray(4096));
  await large;
  expect(await listed()).toEqual([
    'docker.io/library/large:1 loaded',
    'docker.io/library/nginx:latest built-in',
    'docker.io/library/small:1 loaded',
  ]);
});

describe('tag and remove', () => {
  const manager = () => managerWithoutNodes(layout);

  test('a tag outlives the name that it was made from, and the last name takes the blobs along', async () => {
    const builtIn = blobNames();
    const image = sampleImage('own');
    await load([write('a.tar', tarOf(sampleLayoutFiles({ 'app:dev': image }, 'index')))]);
    expect(await manager().tag('app:dev', 'r.test/app', quiet)).toMatchObject({ digest: image.index.digest });
    await manager().remove(['app:dev'], false, quiet);
    expect(served('docker.io/library/app:dev')).toBeUndefined();
    expect(served('r.test/app:latest')?.config?.digest).toBe(image.config.digest);
    await manager().remove([image.config.digest.slice(7, 19)], false, quiet);
    expect(blobNames()).toEqual(builtIn);
    expect(readdirSync(path.join(layout, 'indexes'))).toEqual([]);
  });

  test('a built-in image can be tagged but not removed, and returns when its replacement is removed', async () => {
    const builtIn = sampleImage('built-in').config.digest;
    await manager().tag('nginx', 'nginx:1.21.4', quiet);
    expect(served('docker.io/library/nginx:1.21.4')?.config?.digest).toBe(builtIn);
    await expect(manager().remove(['nginx'], false, quiet)).rejects.toThrow('is a built-in image');
    await load([write('a.tar', dockerSave('', 'nginx'))]);
    await manager().remove(['nginx', 'nginx:1.21.4'], false, quiet);
    expect(await listed()).toEqual(['docker.io/library/nginx:latest built-in']);
    expect(served('docker.io/library/nginx:latest')?.config?.digest).toBe(builtIn);
  });

  test('an unknown or invalid name changes nothing', async () => {
    await load([write('a.tar', dockerSave('', 'app:1'))]);
    const before = await listed();
    await expect(manager().remove(['app:1', 'app:2'], false, quiet)).rejects.toThrow('has no image app:2');
    await expect(manager().tag('app:2', 'app:3', quiet)).rejects.toThrow('has no image app:2');
    await expect(manager().tag('app:1', 'App', quiet)).rejects.toThrow('not a valid image name');
    await expect(manager().tag('app:1', `app@${digestOf('')}`, quiet)).rejects.toThrow('not a valid image name');
    expect(await listed()).toEqual(before);
  });

  test("a snapshot's image goes with its digest when it is removed or replaced, and returns with a reset", async () => {
    const places = { ...imagePlaces(directory), layout };
    const [a, b] = [sampleImage('a'), sampleImage('b')];
    writeSampleLayout(places.saved, {
      'r.test/a:1': a,
      [`r.test/a@${a.manifest.digest}`]: a,
      'r.test/b:1': b,
      [`r.test/b@${b.manifest.digest}`]: b,
    });
    const initial = await listed();
    expect(initial.slice(1)).toEqual(['r.test/a:1 restored', 'r.test/b:1 restored']);
    await manager().remove(['r.test/a:1'], false, quiet);
    await load([write('b.tar', dockerSave('', 'r.test/b:1'))]);
    expect((await listed()).slice(1)).toEqual(['r.test/b:1 loaded']);
    const request = { registry: 'r.test', repository: 'a', kind: 'manifests', reference: a.manifest.digest } as const;
    expect(new ImageCatalog(layout, places).find(request)).toBeUndefined();
    await adoptSavedImages(places);
    expect(await listed()).toEqual(initial);
  });
});

describe('what a killed command has left', () => {
  const work = () => path.join(directory, 'image-change-1-gone-abcd1234');

  test('is removed if it had changed nothing yet', async () => {
    write('image-change-1-gone-abcd1234/blobs/sha256/.1.part', 'half');
    expect(await listed()).toEqual(['docker.io/library/nginx:latest built-in']);
    expect(readdirSync(directory)).toEqual(['layout']);
  });

  test('is finished if it had written its journal', async () => {
    const image = sampleImage('own');
    writeSampleLayout(work(), { unused: image });
    const { bytes: _, ...manifest } = image.manifest;
    const annotations = { 'io.containerd.image.name': 'r.test/app:1', 'io.coxswain.image.loaded': 'true' };
    const after = { loaded: [{ ...manifest, annotations }], dropped: [] };
    const journal = { names: ['r.test/app:1'], before: { loaded: [], dropped: [] }, after, replaced: [] };
    writeFileSync(path.join(work(), 'change.json'), JSON.stringify(journal));
    await managerWithoutNodes(layout).settle();
    expect(served('r.test/app:1')?.config?.digest).toBe(image.config.digest);
    expect(readdirSync(directory)).toEqual(['layout']);
  });
});

describe('with an engine', () => {
  const image = sampleImage('own');
  const calls = (): string[] => readFileSync(path.join(directory, 'calls'), 'utf8').trim().split('\n');
  function engineWith(tags: readonly string[] | null): Partial<ImageHost> {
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

  test('an image is not exported again while the cluster has it under that name', async () => {
    const host = engineWith(['a:1']);
    const first = await load(['a:1'], host);
    expect(await load(['a:1'], host)).toEqual(first);
    expect(calls()).toHaveLength(1);
    await managerWithoutNodes(layout).remove(['a:1'], false, quiet);
    expect(await load(['a:1'], host)).toEqual(first);
    expect(calls()).toHaveLength(2);
  });
});
