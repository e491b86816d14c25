import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { EngineNames, type ImageTransfer } from './engine-names.ts';
import type { ProducedImage } from './produced-images.ts';

let engine: Map<string, string>;
let cluster: Map<string, string>;
let directory: string;
let names: EngineNames;

const removeNames = async (removed: readonly string[]): Promise<void> => removed.forEach((name) => engine.delete(name));
const transfer: ImageTransfer = {
  inEngine: async () => Object.fromEntries(engine),
  inCluster: () => Object.fromEntries(cluster),
  isBuiltIn: ({ digest }) => digest === 'built-in',
  async copyToCluster(images) {
    if (images.some(({ digest }) => digest === 'invalid')) {
      throw new Error('cannot unpack');
    }
    const entries = images.map(({ name, digest }) => [name, digest] as const);
    cluster = new Map([...cluster, ...entries]);
    return Object.fromEntries(entries);
  },
  async copyToEngine(name) {
    const digest = cluster.get(name);
    return digest && engine.set(name, digest).get(name);
  },
  nameInEngine: async (name, digest) => [...engine.values()].includes(digest) && engine.set(name, digest).has(name),
  untagInEngine: removeNames,
  removeFromEngine: removeNames,
};

/** Runs a successful request. Another client lists the images during it, and after it. */
async function produce(name: string, digest: string, origin: ProducedImage['origin'] = 'local'): Promise<void> {
  const release = names.claim([name]);
  engine.set(name, digest);
  await names.followCluster();
  await names.deliver([{ name, digest: undefined, origin }]).finally(release);
  await names.followCluster();
}

async function startEngine(): Promise<void> {
  names = new EngineNames(transfer, directory);
  await names.untagForeignImages();
  await names.followCluster();
}

beforeEach(async () => {
  engine = new Map();
  cluster = new Map([['app', 'first']]);
  directory = temporaryDirectory('engine-names-');
  await startEngine();
});

test('a request delivers its own names, and not those of a concurrent one', async () => {
  names.claim(['other']);
  engine.set('other', 'unfinished');
  await produce('app', 'built');
  expect([...cluster]).toEqual([['app', 'built']]);
});

test('a request delivers its own image, although a concurrent one has moved the name', async () => {
  engine.set('app', 'unfinished');
  await names.deliver([{ name: 'app', digest: 'built', origin: 'local' }]);
  expect(cluster.get('app')).toBe('built');
});

test('what a failed request has named is taken back', async () => {
  engine.set('app', 'failed').set('other', 'failed');
  await names.followCluster();
  expect([...cluster]).toEqual([['app', 'first']]);
  expect([...engine]).toEqual([['app', 'first']]);
});

test('a request fails if the nodes refuse its image, and the name keeps its meaning', async () => {
  await expect(produce('app', 'invalid')).rejects.toThrow('cannot unpack');
  await names.followCluster();
  expect(engine.get('app')).toBe('first');
});

test('the engine follows the loads and removals of the time when it was stopped', async () => {
  await produce('other', 'built');
  cluster = new Map([['app', 'loaded']]);
  await startEngine();
  expect([...engine]).toEqual([['app', 'loaded']]);
});

test('an image that is removed from the engine stays only in the cluster', async () => {
  await names.withRemoval(() => removeNames(['app']));
  await startEngine();
  expect(engine.has('app')).toBe(false);
  expect(cluster.get('app')).toBe('first');
});

test.each([
  ['base', 'any'],
  ['pulled', 'built-in'],
] as const)('a %s image with the digest %s stays only in the engine', async (origin, digest) => {
  await produce('busybox', digest, origin);
  expect(engine.get('busybox')).toBe(digest);
  expect(cluster.has('busybox')).toBe(false);
});

test('a built-in base image loses its name when the engine starts with access to registries', async () => {
  await produce('nginx', 'built-in', 'base');
  await produce('redis', 'pulled', 'base');
  names = new EngineNames(transfer, directory);
  names.forgetBuiltInImages();
  await names.untagForeignImages();
  await names.followCluster();
  expect([...engine.keys()].sort()).toEqual(['app', 'redis']);
});
