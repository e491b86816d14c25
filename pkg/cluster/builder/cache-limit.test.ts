import type { BuildahImage, BuildahLayer } from './buildah-storage.ts';
import { imagesMax, planEviction } from './cache-limit.ts';

const megabyte = 1e6;
const layer = (id: string, megabytes: number, parent?: string): BuildahLayer => ({
  id,
  'diff-size': megabytes * megabyte,
  ...(parent !== undefined && { parent }),
});

const layers = [layer('base', 100), layer('deps', 50, 'base'), layer('old', 10, 'deps'), layer('new', 10, 'deps')];
const images: readonly BuildahImage[] = [
  { id: 'base', layer: 'base', names: ['docker.io/library/node:22'] },
  ...['deps', 'old', 'new'].map((id) => ({ id, layer: id })),
];
const usage = { images: { base: 1, deps: 9, old: 2, new: 9 }, trees: {} };

test('a shared layer counts once', () => {
  expect(planEviction({ images, layers }, usage, 171 * megabyte)).toEqual({
    images: [],
    trees: [],
    emptiesStorage: false,
  });
});

test('the least recently used step goes first, and a base image stays while it has children', () => {
  expect(planEviction({ images, layers }, usage, 165 * megabyte).images).toEqual(['old']);
});

test('images go before their parents', () => {
  expect(planEviction({ images, layers }, usage, 120 * megabyte).images).toEqual(['new', 'old', 'deps']);
});

test('cache mounts and contexts count too', () => {
  const trees = { mounts: { bytes: 10 * megabyte, usedMs: 5 }, 'contexts/a': { bytes: 10 * megabyte, usedMs: 1 } };
  const eviction = planEviction({ images, layers }, { ...usage, trees }, 175 * megabyte);
  expect(eviction).toEqual({ images: ['old'], trees: ['contexts/a'], emptiesStorage: false });
});

test('a limit of 0 keeps nothing', () => {
  const trees = { mounts: { bytes: 1, usedMs: 9 } };
  expect(planEviction({ images, layers }, { ...usage, trees }, 0)).toMatchObject({
    trees: ['mounts'],
    emptiesStorage: true,
  });
});

test('layers without an image count, and empty the storage when they fill half of the limit', () => {
  const withOrphan = (megabytes: number) => ({ images, layers: [...layers, layer('orphan', megabytes)] });
  expect(planEviction(withOrphan(35), usage, 200 * megabyte)).toMatchObject({ images: ['old'], emptiesStorage: false });
  expect(planEviction(withOrphan(101), usage, 200 * megabyte).emptiesStorage).toBe(true);
});

test('the number of images has a limit', () => {
  const many = Array.from({ length: imagesMax + 1 }, (_, index) => ({ id: `image${index}`, layer: 'base' }));
  const used = Object.fromEntries(many.map(({ id }, index) => [id, index]));
  expect(planEviction({ images: many, layers }, { images: used, trees: {} }, Infinity).images).toEqual(['image0']);
});
