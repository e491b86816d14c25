import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { freePort } from '../../../base/testing/free-ports.ts';
import { listening } from '../../../base/testing/listening.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { namedRow } from '../../images/oci/image-archives.ts';
import { writeBlob } from '../../images/oci/blob-writer.ts';
import { layoutRegistry, type NodeImagesOptions } from '../../images/registry/layout-registry.ts';
import { PushedImages } from '../../images/registry/pushed-images.ts';
import { clusterBlobStores, imagePlaces } from '../../images/store/cluster-images.ts';
import { imagesToSave } from '../../images/store/images-to-save.ts';
import { sandboxFiles, sandboxOf } from '../../model/state/layout.ts';
import { managerWithoutNodes } from '../../images/testing/image-manager.ts';
import { sampleImage, sampleLayoutFiles, tarOf, writeSampleLayout } from '../../images/testing/sample-images.ts';
import { tagAtLoad } from './registry-config.ts';

const loaded = sampleImage('loaded');
const pushed = sampleImage('pushed');
let directory: string;
let layout: string;

beforeEach(() => {
  directory = temporaryDirectory('registry-config-');
  layout = path.join(directory, 'layout');
  writeSampleLayout(layout, {});
});

async function load(name: string, registryDigest: NonNullable<NodeImagesOptions['registryDigest']>): Promise<void> {
  const archive = path.join(directory, 'app.tar');
  writeFileSync(archive, tarOf(sampleLayoutFiles({ [name]: loaded })));
  await managerWithoutNodes(layout, { registryDigest }).load([archive], () => undefined);
}

/** Returns the digest that a node gets for app:dev of a registry, or undefined if it must ask that registry. */
async function servedDigest(from: string, registry: string, options: NodeImagesOptions): Promise<string | undefined> {
  const port = await freePort();
  const stop = new AbortController();
  const running = layoutRegistry(from, { host: '127.0.0.1', port }, options).run(stop.signal);
  await listening(port);
  const { headers } = await fetch(`http://127.0.0.1:${port}/v2/app/manifests/dev?ns=${registry}`, { method: 'HEAD' });
  stop.abort();
  await running;
  return headers.get('docker-content-digest') ?? undefined;
}

describe('with the local registry', () => {
  const name = 'localhost:5001/app:dev';
  const images = (): PushedImages => new PushedImages(sandboxFiles.localRegistry.pathIn(sandboxOf(directory)));
  const served = (): Promise<string | undefined> =>
    servedDigest(layout, 'localhost:5001', { pushed: { port: 5001, images: images() } });

  async function push(): Promise<void> {
    for (const { bytes } of [pushed.config, pushed.layer]) await writeBlob(images().blobs, [bytes]);
    await images().putManifest('app', 'dev', pushed.manifest.bytes);
  }

  test('the same image wins again when it is pushed after a load', async () => {
    const network = { offline: true, mirrors: [], caFiles: [], localRegistryPort: 5001 };
    await push();
    await load(name, () => tagAtLoad(sandboxOf(directory), name, { network, env: {} }));
    expect(await served()).toBe(loaded.manifest.digest);
    await push();
    expect(await served()).toBe(pushed.manifest.digest);
  });

  test('a push wins over an image that was loaded before the cluster had the registry', async () => {
    await load(name, () => Promise.resolve(undefined));
    expect(await served()).toBe(loaded.manifest.digest);
    await push();
    expect(await served()).toBe(pushed.manifest.digest);
  });
});

describe('after a restore', () => {
  const name = 'r.test/app:dev';
  const before = sampleImage('before').manifest.digest;

  async function save(onNodes: Parameters<typeof imagesToSave>[1], ...blobs: string[]): Promise<string> {
    const places = { ...imagePlaces(directory), layout };
    const stores = clusterBlobStores(places, ...blobs);
    const saved = path.join(directory, 'snapshot');
    mkdirSync(saved);
    await stores.writeLayout(saved, imagesToSave(places, onNodes, stores, []).images);
    layout = path.join(directory, 'restored');
    writeSampleLayout(layout, {});
    return saved;
  }

  const served = (saved: string | undefined, inRegistry: string | undefined): Promise<string | undefined> =>
    servedDigest(layout, 'r.test', { saved, registryDigest: () => Promise.resolve(inRegistry) });

  test('a loaded image is served until its tag is pushed', async () => {
    await load(name, () => Promise.resolve(before));
    const saved = await save([]);
    expect(await served(saved, before)).toBe(loaded.manifest.digest);
    expect(await served(saved, pushed.manifest.digest)).toBeUndefined();
  });

  test('that holds for a single node too, which loads the images of its snapshot', async () => {
    await load(name, () => Promise.resolve(before));
    const saved = await save([]);
    const registryDigest = (): Promise<string> => Promise.resolve(pushed.manifest.digest);
    await managerWithoutNodes(layout, { registryDigest }).load([saved], () => undefined);
    expect(await served(undefined, before)).toBe(loaded.manifest.digest);
    expect(await served(undefined, pushed.manifest.digest)).toBeUndefined();
  });

  test('a pulled image is served without its registry, but not once its tag has moved', async () => {
    const node = path.join(directory, 'node');
    writeSampleLayout(node, { [name]: loaded });
    const saved = await save([namedRow(name, { digest: loaded.manifest.digest })], path.join(node, 'blobs/sha256'));
    expect(await served(saved, undefined)).toBe(loaded.manifest.digest);
    expect(await served(saved, pushed.manifest.digest)).toBeUndefined();
  });
});
