import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { BlobStores } from '../../images/oci/blob-stores.ts';
import { imagePlaces, userImages } from '../../images/store/cluster-images.ts';
import { listedImages } from '../../images/ctr-tables.ts';
import { imageName, type LayoutImage } from '../../images/oci/layout-index.ts';
import { blobFile, digestOf, manifestBytesMax } from '../../images/oci/oci.ts';
import { keepReplacedBuild } from '../../images/retention/replaced-builds.ts';
import { sampleImage, writeSampleLayout } from '../../images/testing/sample-images.ts';
import { imagesToSave, isBuiltImage } from './images-to-save.ts';
import { markLoaded } from '../../images/oci/layout-index.ts';

const folder = temporaryDirectory('node-images-');

const row = (name: string, digest: string): LayoutImage => ({
  digest,
  annotations: { 'io.containerd.image.name': name },
});

test("containerd's image list is parsed without the names that it generates", () => {
  const list = `REF TYPE DIGEST SIZE PLATFORMS LABELS
docker.io/own/app:1 application/vnd.oci.image.manifest.v1+json sha256:aa 1.2 MiB linux/amd64 io.cri-containerd.image=managed
sha256:bb           application/vnd.oci.image.manifest.v1+json sha256:aa 1.2 MiB linux/amd64 -
`;
  expect(listedImages(list)).toEqual([
    { ...row('docker.io/own/app:1', 'sha256:aa'), mediaType: 'application/vnd.oci.image.manifest.v1+json' },
  ]);
});

test('only the images that every installation builds are omitted from a snapshot', () => {
  const layout = path.join(folder, 'layout');
  mkdirSync(layout);
  const manifests = [
    row('docker.io/library/nginx:1.22', 'sha256:n'),
    markLoaded(row('docker.io/own/app:1', 'sha256:a')),
  ];
  writeFileSync(path.join(layout, 'index.json'), JSON.stringify({ manifests }));
  writeFileSync(path.join(layout, 'loaded'), 'docker.io/own/app:1\n');
  const isBuilt = isBuiltImage(layout);
  expect(isBuilt(row('docker.io/library/nginx:1.22', 'sha256:n'))).toBe(true);
  expect(isBuilt(row('docker.io/library/nginx@sha256:n', 'sha256:n'))).toBe(true);
  expect(isBuilt(row('docker.io/library/nginx:1.22', 'sha256:other'))).toBe(false);
  expect(isBuilt(row('docker.io/own/app:1', 'sha256:a'))).toBe(false);
  // The image of the release that first started the node.
  expect(isBuilt(row('docker.io/library/coxswain:1.36.0-7b74a416f0', 'sha256:old'))).toBe(true);
});

test('loaded images are saved before any node has pulled them, including those of a restored snapshot', () => {
  const [layout, saved] = [path.join(folder, 'brought'), path.join(folder, 'opened')];
  mkdirSync(layout);
  const manifests = [
    row('docker.io/library/nginx:1.22', 'sha256:n'),
    markLoaded(row('docker.io/own/app:1', 'sha256:a')),
  ];
  writeFileSync(path.join(layout, 'index.json'), JSON.stringify({ manifests }));
  // A copy of this directory may share the list but lack the images that were loaded later.
  writeFileSync(path.join(layout, 'loaded'), 'docker.io/own/app:1\ndocker.io/own/app:2\n');
  expect(userImages({ layout, saved })).toEqual([manifests[1]]);
  mkdirSync(saved);
  const index = { ...row('docker.io/own/test:1', 'sha256:t'), mediaType: 'index' };
  writeFileSync(path.join(saved, 'index.json'), JSON.stringify({ manifests: [index] }));
  expect(userImages({ layout, saved })).toContainEqual(index);
});

const isComplete = (image: LayoutImage, stores: readonly string[]): boolean => new BlobStores(stores).isComplete(image);
const writeLayout = (directory: string, images: readonly LayoutImage[], stores: readonly string[]): Promise<void> =>
  new BlobStores(stores).writeLayout(directory, images);
const fileName = (name: string): string => blobFile('', digestOf(name));

test('a layout has all blobs of its images, and of a multi-platform image those that the node has', async () => {
  const [store, layout] = [path.join(folder, 'store'), path.join(folder, 'own')];
  mkdirSync(store);
  const parts = {
    index: { manifests: [{ digest: digestOf('manifest') }, { digest: digestOf('arm') }] },
    manifest: { config: { digest: digestOf('config') }, layers: [{ digest: digestOf('layer') }] },
    config: {},
    layer: {},
    other: {},
  };
  for (const [name, content] of Object.entries(parts))
    writeFileSync(blobFile(store, digestOf(name)), JSON.stringify(content));
  const image = { ...row('own/app:1', digestOf('index')), mediaType: 'index' };
  await writeLayout(layout, [image], ['/nowhere', store]);
  expect(readdirSync(path.join(layout, 'blobs/sha256')).sort()).toEqual(
    ['config', 'index', 'layer', 'manifest'].map(fileName).sort(),
  );
  expect(JSON.parse(readFileSync(path.join(layout, 'index.json'), 'utf8'))).toMatchObject({
    manifests: [
      { digest: digestOf('index'), mediaType: 'index', annotations: { 'io.containerd.image.name': 'own/app:1' } },
    ],
  });
  // The node had already unpacked that layer, so it did not download it.
  const built = path.join(folder, 'built');
  mkdirSync(built);
  renameSync(path.join(store, fileName('layer')), path.join(built, fileName('layer')));
  await writeLayout(path.join(folder, 'shared'), [image], [store, built]);
  expect(readdirSync(path.join(folder, 'shared/blobs/sha256'))).toContain(fileName('layer'));
  expect(isComplete(image, [store, built])).toBe(true);
  expect(isComplete(image, [store])).toBe(false);
  expect(isComplete(image, [built])).toBe(false);
  await expect(writeLayout(path.join(folder, 'half'), [image], [store])).rejects.toThrow(
    'of the image own/app:1 is missing',
  );
});

test('a blob that is too large for a manifest is not parsed, even if an index lists it as one', () => {
  const store = path.join(folder, 'large');
  mkdirSync(store);
  const write = (name: string, text: string): void => writeFileSync(blobFile(store, digestOf(name)), text);
  const manifest = JSON.stringify({ config: { digest: digestOf('missing') } });
  const image = row('own/app:1', digestOf('index'));
  write('index', JSON.stringify({ manifests: [{ digest: digestOf('manifest') }] }));
  write('manifest', manifest.padEnd(manifestBytesMax));
  expect(isComplete(image, [store])).toBe(false);
  write('manifest', manifest.padEnd(manifestBytesMax + 1));
  expect(isComplete(image, [store])).toBe(true);
});

test('a replaced build is saved only if an object names its digest', async () => {
  const places = imagePlaces(path.join(folder, 'cluster'));
  const [former, current] = [sampleImage('former'), sampleImage('current')];
  const onNode = path.join(folder, 'node');
  writeSampleLayout(places.layout, {});
  writeSampleLayout(onNode, { former, current });
  const stores = new BlobStores([path.join(onNode, 'blobs/sha256')]);
  const formerName = `r.test/app@${former.manifest.digest}`;
  await keepReplacedBuild(places.replaced, { id: former.config.digest, digestNames: [formerName] }, stores);
  const onNodes = [row('r.test/app:1', current.manifest.digest), row(formerName, former.manifest.digest)];
  const savedFor = (image: string): readonly LayoutImage[] =>
    imagesToSave(places, onNodes, stores, [{ image, object: 'Pod default/a', isActivePod: true }]).images;
  expect(savedFor('r.test/app:1').map(imageName)).toEqual(['r.test/app:1']);
  expect(savedFor(formerName).map(imageName)).toEqual(['r.test/app:1', formerName]);
  expect(savedFor(formerName)[1]?.annotations?.['io.coxswain.image.replaced']).toBe(former.config.digest);
});
