import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { silentLogger } from '../../../base/log.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { sampleImage, sampleLayer, type SampleBlob } from '../testing/sample-images.ts';
import { LayerCache } from './layer-cache.ts';
import { blobFile } from '../oci/oci.ts';

let directory: string;
let cache: LayerCache;
const warn = jest.fn();
beforeEach(() => {
  directory = temporaryDirectory('layer-cache-');
  cache = new LayerCache(
    path.join(directory, 'cache'),
    2 ** 20,
    Object.assign(Object.create(silentLogger) as typeof silentLogger, { warn }),
  );
});

/** Returns the cache's response when a node requests a blob of REGISTRY/REPOSITORY. */
async function fetchLayer(node: string, name: string, { digest, mediaType }: SampleBlob): Promise<Buffer | undefined> {
  const [registry = '', repository = ''] = name.split('/');
  const kind = mediaType?.includes('manifest') === true ? 'manifests' : 'blobs';
  const found = await cache.get({ registry, repository, kind, reference: digest }, path.join(directory, node));
  return found && ('file' in found ? readFileSync(found.file) : buffer(found.chunks));
}

/** Does what containerd does at the end of a download. */
function store(node: string, { digest, bytes }: SampleBlob): void {
  mkdirSync(path.join(directory, node, 'blobs/sha256'), { recursive: true });
  writeFileSync(blobFile(path.join(directory, node, 'blobs/sha256'), digest), bytes);
}

const isCached = (name: string, { digest }: SampleBlob): boolean =>
  existsSync(blobFile(path.join(directory, 'cache', name.replace('/', '/repositories/')), digest));

async function pull(node: string, name: string, blob: SampleBlob): Promise<void> {
  expect(await fetchLayer(node, name, blob)).toBeUndefined();
  store(node, blob);
  while (!isCached(name, blob)) await delay(10);
}

const layer = sampleLayer({ secret: 'a private layer' });

test("a node waits for another node's download, and gets the blob only under the same repository", async () => {
  expect(await fetchLayer('a', 'r.test/app', layer)).toBeUndefined();
  const waiting = fetchLayer('b', 'r.test/app', layer);
  store('a', layer);
  expect(await waiting).toEqual(layer.bytes);
  expect([await fetchLayer('c', 'r.test/other', layer), await fetchLayer('c', 'evil.test/app', layer)]).toEqual([
    undefined,
    undefined,
  ]);
});

test.each(['', 'other bytes'])('a cached blob that has become "%s" is downloaded again', async (text) => {
  await pull('a', 'r.test/app', layer);
  writeFileSync(blobFile(path.join(directory, 'cache/r.test/blobs'), layer.digest), text);
  await pull('b', 'r.test/app', layer);
  expect(await fetchLayer('c', 'r.test/app', layer)).toEqual(layer.bytes);
});

test('a blob that was changed on a node is not shared', async () => {
  await fetchLayer('a', 'r.test/app', layer);
  store('a', { ...layer, bytes: Buffer.from('changed') });
  expect(await fetchLayer('b', 'r.test/app', layer)).toBeUndefined();
  expect(warn).toHaveBeenCalledWith(expect.objectContaining({ digest: layer.digest }), expect.any(String));
});

test('a layer that a node already had is shared for a second image of the same registry, but not of another', async () => {
  const { manifest } = sampleImage('second', { below: [layer] });
  await pull('a', 'r.test/first', layer);
  await pull('a', 'evil.test/second', manifest);
  await pull('a', 'r.test/second', manifest);
  while (!isCached('r.test/second', layer)) await delay(10);
  expect([await fetchLayer('b', 'r.test/second', layer), await fetchLayer('b', 'evil.test/second', layer)]).toEqual([
    layer.bytes,
    undefined,
  ]);
});

test('the least recently used blobs leave a full cache, under all of their repositories', async () => {
  const [first, second, third] = [sampleLayer({ a: '1' }), sampleLayer({ a: '2' }), sampleLayer({ a: '3' })];
  const blobs = path.join(directory, 'cache/r.test/blobs');
  cache = new LayerCache(path.join(directory, 'cache'), first.bytes.length * 2.5, silentLogger);
  await pull('a', 'r.test/app', first);
  await pull('a', 'r.test/app', second);
  utimesSync(blobFile(blobs, first.digest), 1, 1);
  utimesSync(blobFile(blobs, second.digest), 2, 2);
  expect(await fetchLayer('b', 'r.test/app', first)).toEqual(first.bytes);
  await pull('a', 'r.test/other', third);
  while (isCached('r.test/app', second)) await delay(10);
  await cache.trim();
  expect(readdirSync(blobs).sort()).toEqual([first, third].map(({ digest }) => blobFile('', digest)).sort());
});

test('a blob that exceeds the limit is not copied', async () => {
  cache = new LayerCache(path.join(directory, 'cache'), layer.bytes.length - 1, silentLogger);
  await fetchLayer('a', 'r.test/app', layer);
  store('a', layer);
  expect(await fetchLayer('b', 'r.test/app', layer)).toBeUndefined();
  expect(existsSync(path.join(directory, 'cache'))).toBe(false);
});

test('of two nodes that ask at the same moment, only one downloads', async () => {
  const responses = ['a', 'b'].map(async (node) => {
    const bytes = await fetchLayer(node, 'r.test/app', layer);
    if (bytes === undefined) store(node, layer);
    return bytes;
  });
  expect((await Promise.all(responses)).filter((bytes) => bytes === undefined)).toHaveLength(1);
});

describe('a download that outlasts the wait for it', () => {
  const request = { registry: 'r.test', repository: 'app', kind: 'blobs', reference: layer.digest } as const;
  const inStore = (name: string): string => path.join(directory, 'a', name);

  /** Lets node a download the first bytes, and returns the response to node b. */
  async function followFirstBytes(silenceMsMax: number): Promise<AsyncIterable<Buffer>> {
    const patience = { beginMsMax: 60_000, holdMsMax: 0, silenceMsMax };
    cache = new LayerCache(path.join(directory, 'cache'), 2 ** 20, silentLogger, patience);
    await fetchLayer('a', 'r.test/app', layer);
    mkdirSync(inStore('ingest/1'), { recursive: true });
    mkdirSync(inStore('blobs/sha256'), { recursive: true });
    writeFileSync(inStore('ingest/1/ref'), `k8s.io/1/layer-${layer.digest}`);
    writeFileSync(inStore('ingest/1/data'), layer.bytes.subarray(0, 10));
    const content = await cache.get(request, path.join(directory, 'b'));
    if (content === undefined || 'file' in content) throw new Error('the second node does not follow the download');
    return content.chunks;
  }

  test('reaches the second node as it arrives', async () => {
    const received: Buffer[] = [];
    for await (const chunk of await followFirstBytes(60_000)) {
      if (received.push(chunk) > 1) continue;
      appendFileSync(inStore('ingest/1/data'), layer.bytes.subarray(10));
      renameSync(inStore('ingest/1/data'), blobFile(inStore('blobs/sha256'), layer.digest));
    }
    expect(Buffer.concat(received)).toEqual(layer.bytes);
    while (!isCached('r.test/app', layer)) await delay(10);
  });

  test('is cut off if it stalls', async () => {
    await expect(buffer(await followFirstBytes(2_000))).rejects.toThrow('has stalled');
  });

  test('is cut off if the first node has completed another file', async () => {
    const chunks = (await followFirstBytes(60_000))[Symbol.asyncIterator]();
    await chunks.next();
    store('a', layer);
    await expect(chunks.next()).rejects.toThrow('started its download again');
    while (!isCached('r.test/app', layer)) await delay(10);
  });
});
