import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { ImageCollector, type ImageCollectorDeps } from './image-collector.ts';

interface Rig {
  readonly collector: ImageCollector;
  readonly removed: string[];
  readonly warnings: string[];
  readonly clock: VirtualClock;
}

/**
 * Three unused images on a disk where one must be removed. `foreign` is used by a container that the kubelet does not
 * manage.
 */
async function rig(
  imageMaximumGcAgeMs: number,
  disk = { availableBytes: 1.4e9, capacityBytes: 10e9 },
  saved: string[] = [],
): Promise<Rig> {
  const removed: string[] = [];
  const warnings: string[] = [];
  const images = ['foreign', 'old', 'recent'].map((id) => ({
    id,
    tags: [],
    digests: [],
    sizeBytes: 1e9,
    pinned: false,
  }));
  const clock = new VirtualClock(0);
  const made = new ImageCollector({
    settings: { imageGcHighPercent: 85, imageGcLowPercent: 80, imageMinimumGcAgeMs: 0, imageMaximumGcAgeMs },
    rootDir: '/',
    usage: { diskUse: () => disk },
    cri: {
      imageFilesystems: async () => Promise.resolve([]),
      listImages: async () => Promise.resolve(images),
      removeImage: async (id: string) => {
        if (id === 'foreign') throw new Error('the image is used by a running container');
        removed.push(id);
        return Promise.resolve();
      },
    },
    clock,
    logger: silentLogger,
    cache: { images: () => [] },
    volumeImages: () => [],
    checkpointImages: async () => saved,
    onImagesRemoved: () => undefined,
    warn: (reason: string, message: string) => warnings.push(`${reason}: ${message}`),
  } as unknown as ImageCollectorDeps);
  await made.begin();
  clock.advance(1000);
  return { collector: made, removed, warnings, clock };
}

test('an image that cannot be removed frees no space and does not block the others', async () => {
  const { collector, removed } = await rig(Infinity);
  await expect(collector.collect()).rejects.toThrow(
    'errors in image deletion: [the image is used by a running container]',
  );
  expect(removed).toEqual(['old']);
  const { collector: aged, removed: all } = await rig(500);
  await expect(aged.collect()).rejects.toThrow();
  expect(all).toEqual(['old', 'recent']);
});

test('an image that a checkpoint has is not removed', async () => {
  const { collector, removed } = await rig(500, undefined, ['foreign', 'old']);
  await collector.collect().catch(() => undefined);
  expect(removed).toEqual(['recent']);
});

test('the maximum image age applies only once the kubelet has run for that long', async () => {
  const { collector, removed, clock } = await rig(2000, { availableBytes: 9e9, capacityBytes: 10e9 });
  await collector.collect();
  expect(removed).toEqual([]);
  clock.advance(1001);
  await collector.collect();
  expect(removed).toEqual(['old', 'recent']);
});

test('records events when the disk stays full and collection keeps failing', async () => {
  const full = await rig(500, { availableBytes: 0, capacityBytes: 10e9 });
  const message =
    "Insufficient free disk space on the node's image filesystem (100% of 9.3 GiB used). Failed to free sufficient " +
    'space by deleting unused images (freed 0 bytes). Investigate disk usage, as it could be used by active images, ' +
    'logs, volumes, or other data.';
  for (const repeated of [[], [`ImageGCFailed: ${message}`]]) {
    full.warnings.length = 0;
    await expect(full.collector.collect()).rejects.toThrow(message);
    expect(full.warnings).toEqual([`FreeDiskSpaceFailed: ${message}`, ...repeated]);
  }
  const unknown = await rig(Infinity, { availableBytes: 0, capacityBytes: 0 });
  await expect(unknown.collector.collect()).rejects.toThrow('invalid capacity 0');
  expect(unknown.warnings).toEqual(['InvalidDiskCapacity: invalid capacity 0 on image filesystem']);
});
