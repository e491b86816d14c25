import { linkSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { entriesSync } from 'tar';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { exportImages } from '../store/export-images.ts';
import { ociArchive } from './image-archives.ts';
import { Layer } from './layer.ts';
import { imageName, layoutImages, loadedAnnotation } from './layout-index.ts';
import { OciLayout } from './oci-layout.ts';
import { blobFile, digestOf } from './oci.ts';

let directory = '';
let layout: OciLayout;
beforeEach(() => {
  directory = temporaryDirectory('oci-layout-');
  layout = new OciLayout(path.join(directory, 'layout'));
});

/** Maps each entry of a tar archive to its mode and its content or link target. */
function entriesOf(archive: Buffer): Readonly<Record<string, readonly [mode: number, text: string]>> {
  const entries: Record<string, [number, string]> = {};
  for (const entry of entriesSync(archive, { strict: true })) {
    entries[entry.path] = [entry.mode ?? 0, (entry.linkpath ?? '') + Buffer.from(entry.bytes()).toString('latin1')];
  }
  return entries;
}

async function addImage(names: readonly string[], content: string | Buffer): Promise<void> {
  const layer = new Layer();
  layer.addFile('file', content);
  await layout.addImage(names, { Cmd: ['run'] }, [await layout.addLayer(layer)]);
  await layout.writeIndex();
}

test('a layer has parent directories, modes and long names, and does not depend on the order of additions', async () => {
  const [source, longName] = [path.join(directory, 'source'), 'n'.repeat(150)];
  writeFileSync(source, 'copied', { mode: 0o600 });
  const steps: readonly ((layer: Layer) => void)[] = [
    (layer) => layer.addCopy('usr/bin/tool', source, 0o755),
    (layer) => layer.addDirectory('tmp', 0o1777),
    (layer) => layer.addSymlink('bin', 'usr/bin'),
    (layer) => layer.addFile(`tmp/${longName}`, 'text'),
  ];
  const [forward, backward] = [new Layer(), new Layer()];
  for (const step of steps) step(forward);
  for (const step of [...steps].reverse()) step(backward);
  const stored = await layout.addLayer(forward);
  const archive = gunzipSync(readFileSync(blobFile(layout.blobs, stored.descriptor.digest)));
  expect(entriesOf(archive)).toEqual({
    bin: [0o777, 'usr/bin'],
    'tmp/': [0o1777, ''],
    [`tmp/${longName}`]: [0o644, 'text'],
    'usr/': [0o755, ''],
    'usr/bin/': [0o755, ''],
    'usr/bin/tool': [0o755, 'copied'],
  });
  expect(stored.diffId).toBe(digestOf(archive));
  expect(await layout.addLayer(backward)).toEqual(stored);
});

test('a layer with a missing source file is rejected and leaves no blob', async () => {
  const layer = new Layer();
  layer.addCopy('tool', path.join(directory, 'missing'));
  await expect(layout.addLayer(layer)).rejects.toMatchObject({ code: 'ENOENT' });
  expect(readdirSync(layout.blobs)).toEqual([]);
});

test('rebuilding an image keeps a linked layer file intact, and pruning removes only the old blobs', async () => {
  const [base, content] = [path.join(directory, 'base.tar.gz'), gzipSync('base layer')];
  writeFileSync(base, content);
  for (const text of ['first build', 'second build']) {
    const layer = new Layer();
    layer.addFile('app', text);
    await layout.addImage(['docker.io/library/app:1'], {}, [
      await layout.addLayerFile(base),
      await layout.addLayer(layer),
    ]);
  }
  expect(readdirSync(layout.blobs)).toHaveLength(7);
  await layout.pruneBlobs();
  expect(readdirSync(layout.blobs)).toHaveLength(4);
  expect(readFileSync(base)).toEqual(content);
  const layers = (await layout.refs()).flatMap((image) => layout.layersOf(image));
  expect(layers[0]).toMatchObject({ descriptor: { digest: digestOf(content) }, diffId: digestOf('base layer') });
});

test('removeDamagedRefs removes empty refs and images with a truncated blob, and keeps the others', async () => {
  await addImage(['docker.io/library/a:1'], 'a');
  await addImage(['docker.io/library/b:1'], 'b');
  expect(await layout.removeDamagedRefs()).toBe(true);
  const [layer] = (await layout.refs()).flatMap((image) => layout.layersOf(image));
  truncateSync(blobFile(layout.blobs, layer?.descriptor.digest ?? ''), 1);
  writeFileSync(path.join(layout.directory, 'refs/empty.json'), '');
  expect(await layout.removeDamagedRefs()).toBe(false);
  expect(readdirSync(path.join(layout.directory, 'refs'))).toEqual(['docker.io_library_b_1.json']);
});

test('an OCI archive is complete even if another cache links a blob while it is read', async () => {
  await addImage(['docker.io/library/app:1'], 'content');
  const images = layoutImages(layout.directory);
  const chunks: Buffer[] = [];
  for await (const chunk of ociArchive(layout, images))
    for (const name of readdirSync(layout.blobs).slice(0, chunks.push(chunk)))
      linkSync(path.join(layout.blobs, name), path.join(directory, `${chunks.length}-${name}`));
  const entries = entriesOf(Buffer.concat(chunks));
  expect(JSON.parse(entries['index.json']?.[1] ?? '')).toHaveProperty('manifests', images);
  for (const name of readdirSync(layout.blobs))
    expect(digestOf(Buffer.from(entries[`blobs/sha256/${name}`]?.[1] ?? '', 'latin1'))).toBe(`sha256:${name}`);
});

describe('export-images', () => {
  beforeEach(async () => {
    await addImage(['docker.io/library/busybox:latest', 'docker.io/library/busybox:1.37'], 'busybox');
    await addImage(['registry.k8s.io/pause:3.10.1'], 'pause');
    await addImage(['docker.io/library/nginx:mine'], 'loaded');
    const loaded = (await layout.refs()).find((image) => imageName(image).endsWith(':mine'));
    await layout.writeRef({
      digest: '',
      ...loaded,
      annotations: { ...loaded?.annotations, [loadedAnnotation]: 'true' },
    });
    await layout.writeIndex();
  });

  test('docker writes one entry per image with all requested tags', async () => {
    const stdout = new PassThrough();
    const archive = buffer(stdout);
    await exportImages(['docker', layout.directory, 'busybox:latest', 'busybox:1.37'], stdout);
    const entries = entriesOf(await archive);
    const manifest = JSON.parse(entries['manifest.json']?.[1] ?? '') as readonly { Config: string; Layers: string[] }[];
    expect(manifest).toMatchObject([
      { RepoTags: ['docker.io/library/busybox:1.37', 'docker.io/library/busybox:latest'] },
    ]);
    expect(Object.keys(entries).filter((name) => /^blobs\/sha256\/./.test(name))).toEqual(
      manifest.flatMap(({ Config, Layers }) => [Config, ...Layers]),
    );
  });

  test('npm and deb do not treat a loaded image as built in', async () => {
    const [npm, deb] = [path.join(directory, 'npm'), path.join(directory, 'deb')];
    await exportImages(['npm', layout.directory, npm], new PassThrough());
    await exportImages(['deb', layout.directory, deb], new PassThrough());
    const busybox = ['docker.io/library/busybox:1.37', 'docker.io/library/busybox:latest'];
    expect(layoutImages(npm).map(imageName)).toEqual([...busybox, 'registry.k8s.io/pause:3.10.1']);
    expect(await new OciLayout(npm).removeDamagedRefs()).toBe(true);
    const read = (name: string): string => readFileSync(path.join(deb, name), 'utf8');
    expect(Object.keys(JSON.parse(read('built-in.json')) as object)).toEqual(busybox);
    expect(read('control-plane.names')).toMatch(/^registry\.k8s\.io\/pause:3\.10\.1 sha256:\w{64}\n$/);
  });

  test.each([
    [['docker', 'LAYOUT', 'box:latest'], 'has no image box:latest'],
    [['docker', 'LAYOUT/none'], 'no images have been built'],
    [['deb', 'LAYOUT'], 'invalid arguments'],
  ])('rejects %j', async (args, message) => {
    const given = args.map((arg) => arg.replace('LAYOUT', layout.directory));
    await expect(exportImages(given, new PassThrough())).rejects.toThrow(message);
  });
});

test.each(['index.json', 'refs', 'refs/docker.io_library_a_1.json'])(
  'a layout recovers from the loss of %s',
  async (name) => {
    await addImage(['docker.io/library/a:1'], 'a');
    await addImage(['docker.io/library/b:1'], 'b');
    const images = layoutImages(layout.directory);
    rmSync(path.join(layout.directory, name), { recursive: true });
    expect(await layout.removeDamagedRefs()).toBe(true);
    expect([await layout.refs(), layoutImages(layout.directory)]).toEqual([images, images]);
  },
);

test('a layout that is gone is not intact', async () => {
  expect(await layout.removeDamagedRefs()).toBe(false);
});
