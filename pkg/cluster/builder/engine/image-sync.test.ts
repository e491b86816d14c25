import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { ImageSync, type ImageSides } from './image-sync.ts';

let engine: Map<string, string>;
let cluster: Map<string, string>;
let directory: string;
let sync: ImageSync;

const sides: ImageSides = {
  inEngine: async () => Object.fromEntries(engine),
  inCluster: () => Object.fromEntries(cluster),
  async copyToCluster(images) {
    if (Object.values(images).includes('invalid')) {
      throw new Error('cannot unpack');
    }
    cluster = new Map([...cluster, ...Object.entries(images)]);
    return images;
  },
  async copyToEngine(name) {
    engine.set(name, String(cluster.get(name)));
    return engine.get(name);
  },
  removeFromEngine: async (names) => names.forEach((name) => engine.delete(name)),
};

beforeEach(async () => {
  engine = new Map();
  cluster = new Map([['app', 'first']]);
  directory = temporaryDirectory('image-sync-');
  sync = new ImageSync(sides, directory);
  await sync.reconcile();
});

test('an image that the engine names reaches the cluster', async () => {
  const finish = sync.beginChange();
  engine.set('app', 'built');
  await finish();
  expect(cluster.get('app')).toBe('built');
});

test('a load while the engine was stopped is not undone', async () => {
  cluster.set('app', 'loaded');
  await new ImageSync(sides, directory).reconcile();
  expect(cluster.get('app')).toBe('loaded');
  expect(engine.get('app')).toBe('loaded');
});

test('an image that the cluster has lost leaves the engine, and can be built again', async () => {
  cluster.clear();
  await sync.reconcile();
  expect(engine.has('app')).toBe(false);
  engine.set('app', 'first');
  await sync.reconcile();
  expect(cluster.get('app')).toBe('first');
});

test('an image that is removed from the engine stays only in the cluster', async () => {
  engine.clear();
  await sync.reconcile();
  expect(engine.has('app')).toBe(false);
  expect(cluster.get('app')).toBe('first');
});

test('a failed load fails its request even if another has tried it, and the name keeps its image', async () => {
  const finish = sync.beginChange();
  engine.set('app', 'invalid');
  await sync.reconcile();
  await expect(finish()).rejects.toThrow('cannot unpack');
  expect(engine.get('app')).toBe('first');
  await expect(sync.beginChange()()).resolves.toBeUndefined();
});
