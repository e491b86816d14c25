import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { ImageStore } from './image-store.ts';

test('images are unpacked only if a node has none yet', async () => {
  const directory = temporaryDirectory('image-store-');
  const [seeded, added] = [path.join(directory, 'seeded'), path.join(directory, 'added')];
  await mkdir(seeded);
  await writeFile(`${seeded}.images`, 'before an image was loaded');
  await writeFile(path.join(directory, 'index.json'), '{"manifests":[]}');
  const store = new ImageStore(path.join(directory, 'store'));
  // Stops the import before it starts containerd.
  const progress = (detail: string): never => {
    throw new Error(detail);
  };
  await store.prepareFor([seeded], directory, progress);
  await expect(store.prepareFor([seeded, added], directory, progress)).rejects.toThrow('unpacking images');
});

test('a loaded image does not outdate the template', async () => {
  const directory = temporaryDirectory('image-store-');
  const seeded = path.join(directory, 'seeded');
  await mkdir(seeded);
  await writeFile(`${seeded}.images`, '');
  const store = new ImageStore(path.join(directory, 'store'));
  const hashWith = async (manifests: readonly object[]): Promise<string> => {
    await writeFile(path.join(directory, 'index.json'), JSON.stringify({ manifests }));
    return store.prepareFor([seeded], directory, () => undefined);
  };
  const builtIn = { digest: 'sha256:a' };
  const loaded = { digest: 'sha256:b', annotations: { 'io.coxswain.image.loaded': 'true' } };
  expect(await hashWith([builtIn, loaded])).toBe(await hashWith([builtIn]));
  expect(await hashWith([])).not.toBe(await hashWith([builtIn]));
});
