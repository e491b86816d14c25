// Which images the collector removes from a disk of 1,000 bytes. Each has 50 bytes.
import { VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { ImageCollector } from './image-collector.ts';

function nodeWithImages(...ids: string[]) {
  const node = { images: new Set(ids), used: [] as string[], availableBytes: 1000 };
  const deps = {
    ...new VirtualDependencies(),
    settings: {
      imageGcHighPercent: 85,
      imageGcLowPercent: 80,
      imageMinimumGcAgeMs: 120_000,
      imageMaximumGcAgeMs: Infinity,
    },
    usage: { diskUse: () => ({ capacityBytes: 1000, availableBytes: node.availableBytes }) },
    cri: {
      imageFilesystems: async () => [],
      listImages: async () =>
        [...node.images].map((id) => ({ id, sizeBytes: 50, tags: [`${id}:1`], digests: [], pinned: id === 'pause' })),
      removeImage: async (id: string) => node.images.delete(id),
    },
    cache: { images: () => node.used },
    volumeImages: () => [],
    onImagesRemoved: jest.fn(),
  };
  return { ...deps, node, collector: new ImageCollector(stub(deps)) };
}

test.each([
  [160, ['recent', 'earlier', 'never']],
  [150, ['recent', 'earlier']],
  [100, ['recent']],
])('removes the least recently used images if %i bytes are free', async (availableBytes, remaining) => {
  const { node, collector, clock } = nodeWithImages('recent', 'earlier', 'never');
  await collector.begin();
  for (const image of ['earlier', 'recent']) {
    node.used = [image];
    await collector.collect();
    clock.advance(1000);
  }
  Object.assign(node, { used: [], availableBytes });
  await collector.collect();
  expect([...node.images]).toEqual(remaining);
});

test('keeps images that are pinned, in use or new', async () => {
  const { node, collector, clock, onImagesRemoved } = nodeWithImages('pause', 'running', 'old');
  node.used = ['running:1'];
  await collector.begin();
  node.images.add('new');
  await collector.removeUnused();
  expect([...node.images]).toEqual(['pause', 'running', 'new']);
  expect(onImagesRemoved).toHaveBeenCalled();
  clock.advance(120_000);
  await collector.removeUnused();
  expect([...node.images]).toEqual(['pause', 'running']);
});
