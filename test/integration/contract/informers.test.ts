import type { JsonObject } from '../../../pkg/base/json.ts';
import { ContractServer } from './server.ts';
import { at, itemsOf, nameOf, versionOf, withMeta } from './read-field.ts';
import { encodings, metadataAccept, protobufType, type WireClient } from './wire-client.ts';

/**
 * The requests of a client-go reflector: paged lists, resumed watches, bookmarks, streaming lists, and the errors when
 * the requested history is gone.
 */

let server: ContractServer;
beforeAll(async () => {
  server = await ContractServer.start();
});
afterAll(async () => {
  await server.stop();
});

const maps = '/api/v1/namespaces/default/configmaps';
const map = (name: string, data: JsonObject = {}, labels: JsonObject = {}): JsonObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, labels },
  data,
});

describe.each(encodings)('in %s', (encoding) => {
  let client: WireClient;
  const name = (suffix: string): string => `${encoding}-${suffix}`;
  beforeAll(async () => {
    client = server.client(encoding);
    for (let i = 0; i < 7; i++)
      expect((await client.create(maps, map(name(`page-${i}`), { n: String(i) }, { page: encoding }))).status).toBe(
        201,
      );
    // A consistent list waits for the cache, which serves resourceVersion=0 and may lag behind these writes.
    await client.get(maps);
  });

  test('a list with resourceVersion=0 and limit=500 is returned in one page, and a watch can start at its version', async () => {
    const list = await client.get(`${maps}?limit=500&resourceVersion=0`);
    expect(list.status).toBe(200);
    expect(list.headers['content-type']).toBe(encoding === 'json' ? 'application/json' : protobufType);
    expect(list.object).toMatchObject({ kind: 'ConfigMapList', apiVersion: 'v1' });
    expect(at(list.object, 'metadata', 'continue') ?? '').toBe('');
    const watch = await client.watch(
      `${maps}?watch=true&allowWatchBookmarks=true&resourceVersion=${versionOf(list.object)}&timeout=7m3s&timeoutSeconds=423`,
    );
    expect(watch.contentType).toBe(encoding === 'json' ? 'application/json' : `${protobufType};stream=watch`);
    await client.create(maps, map(name('after-list')));
    expect(await watch.next()).toMatchObject({
      type: 'ADDED',
      object: { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: name('after-list') } },
    });
    watch.close();
  });

  test('a paged list is consistent: changes between two pages are not included', async () => {
    const first = await client.get(`${maps}?limit=3&labelSelector=page%3D${encoding}`);
    const remaining = at(first.object, 'metadata', 'remainingItemCount');
    expect(itemsOf(first.object)).toHaveLength(3);
    expect(remaining).toBeUndefined();
    await client.remove(`${maps}/${name('page-6')}`);
    await client.create(maps, map(name('page-61'), {}, { page: encoding }));
    const names = itemsOf(first.object).map(nameOf);
    for (let page = first.object; (at(page, 'metadata', 'continue') ?? '') !== '';) {
      page = (
        await client.get(
          `${maps}?limit=3&labelSelector=page%3D${encoding}&continue=${String(at(page, 'metadata', 'continue'))}`,
        )
      ).object;
      expect(versionOf(page)).toBe(versionOf(first.object));
      names.push(...itemsOf(page).map(nameOf));
    }
    expect(names).toEqual([0, 1, 2, 3, 4, 5, 6].map((n) => name(`page-${n}`)));
  });

  test('a watch resumes after the last observed version', async () => {
    const made = await client.create(maps, map(name('resume'), { n: '0' }));
    const path = (version: string): string =>
      `${maps}?watch=true&allowWatchBookmarks=true&fieldSelector=metadata.name%3D${name('resume')}&resourceVersion=${version}&timeoutSeconds=400`;
    const first = await client.watch(path(versionOf(made.object)));
    const second = await client.update(`${maps}/${name('resume')}`, { ...made.object, data: { n: '1' } });
    const seen = await first.next();
    expect(seen).toMatchObject({ type: 'MODIFIED', object: { data: { n: '1' } } });
    first.close();
    await client.update(`${maps}/${name('resume')}`, { ...second.object, data: { n: '2' } });
    await client.remove(`${maps}/${name('resume')}`);
    const again = await client.watch(path(versionOf(seen?.object ?? {})));
    const events = await again.until(({ type }) => type === 'DELETED');
    expect(events.map(({ type, object }) => [type, at(object, 'data', 'n')])).toEqual([
      ['MODIFIED', '2'],
      ['DELETED', '2'],
    ]);
    expect(Number(versionOf(events[1]?.object ?? {}))).toBeGreaterThan(Number(versionOf(events[0]?.object ?? {})));
    again.close();
  });

  test('a streaming list sends existing objects, a bookmark, then changes', async () => {
    const watch = await client.watch(
      `${maps}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&labelSelector=page%3D${encoding}&timeoutSeconds=400`,
    );
    const initial = await watch.until(({ type }) => type === 'BOOKMARK');
    const listed = await client.get(`${maps}?labelSelector=page%3D${encoding}`);
    expect(initial.slice(0, -1).map(({ type, object }) => [type, nameOf(object)])).toEqual(
      itemsOf(listed.object).map((item) => ['ADDED', nameOf(item)]),
    );
    const end = initial.at(-1)?.object ?? {};
    expect(end).toMatchObject({
      kind: 'ConfigMap',
      apiVersion: 'v1',
      metadata: { annotations: { 'k8s.io/initial-events-end': 'true' } },
    });
    expect(versionOf(end)).toMatch(/^[1-9]\d*$/);
    await client.patch(`${maps}/${name('page-0')}`, 'merge-patch', { data: { n: 'later' } });
    expect(await watch.next()).toMatchObject({ type: 'MODIFIED', object: { data: { n: 'later' } } });
    watch.close();
  });

  test('an object that no longer matches the selector is reported as deleted, and as added when it matches again', async () => {
    const made = await client.create(maps, map(name('moves'), {}, { colour: `${encoding}-red` }));
    const watch = await client.watch(
      `${maps}?watch=true&labelSelector=colour%3D${encoding}-red&resourceVersion=${versionOf(made.object)}`,
    );
    await client.patch(`${maps}/${name('moves')}`, 'merge-patch', { metadata: { labels: { colour: 'blue' } } });
    const back = await client.patch(`${maps}/${name('moves')}`, 'merge-patch', {
      metadata: { labels: { colour: `${encoding}-red` } },
    });
    const [left, came] = [await watch.next(), await watch.next()];
    expect(left).toMatchObject({ type: 'DELETED', object: { metadata: { labels: { colour: `${encoding}-red` } } } });
    expect(Number(versionOf(left?.object ?? {}))).toBeLessThan(Number(versionOf(back.object)));
    expect(came).toMatchObject({ type: 'ADDED', object: { metadata: { resourceVersion: versionOf(back.object) } } });
    watch.close();
  });

  test('metadata-only informers get PartialObjectMetadata, listed and watched', async () => {
    const list = await client.get(`${maps}?limit=500&resourceVersion=0`, {
      accept: metadataAccept('PartialObjectMetadataList'),
    });
    expect(list.headers['content-type']).toBe(protobufType);
    expect(list.object).toMatchObject({ kind: 'PartialObjectMetadataList', apiVersion: 'meta.k8s.io/v1' });
    const item = itemsOf(list.object).find((one) => nameOf(one) === name('page-1'));
    expect(item).toMatchObject({ metadata: { labels: { page: encoding } } });
    expect(item?.['data']).toBeUndefined();
    const watch = await client.watch(
      `${maps}?watch=true&allowWatchBookmarks=true&resourceVersion=${versionOf(list.object)}`,
      metadataAccept('PartialObjectMetadata'),
    );
    expect(watch.contentType).toBe(`${protobufType};stream=watch`);
    await client.create(maps, map(name('meta'), { secret: 'x' }));
    const event = await watch.next();
    expect(event).toMatchObject({
      type: 'ADDED',
      object: { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata: { name: name('meta') } },
    });
    expect(event?.object['data']).toBeUndefined();
    watch.close();
    const json = await client.get(`${maps}/${name('meta')}`, {
      accept: 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1',
    });
    expect(json.object).toMatchObject({ kind: 'PartialObjectMetadata', metadata: { name: name('meta') } });
  });

  test('a metadata-only streaming list ends with a bookmark of the same kind', async () => {
    const watch = await client.watch(
      `${maps}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true`,
      metadataAccept('PartialObjectMetadata'),
    );
    const events = await watch.until(({ type }) => type === 'BOOKMARK');
    expect(events.at(-1)?.object).toMatchObject({
      kind: 'PartialObjectMetadata',
      apiVersion: 'meta.k8s.io/v1',
      metadata: { annotations: { 'k8s.io/initial-events-end': 'true' } },
    });
    watch.close();
  });

  test('a kubelet watches a single ConfigMap and a single Secret by name', async () => {
    for (const [path, kind] of [
      [maps, 'ConfigMap'],
      ['/api/v1/namespaces/default/secrets', 'Secret'],
    ] as const) {
      const selector = `fieldSelector=metadata.name%3D${name('one')}`;
      const list = await client.get(`${path}?${selector}&limit=500&resourceVersion=0`);
      expect(itemsOf(list.object)).toEqual([]);
      const watch = await client.watch(
        `${path}?${selector}&watch=true&allowWatchBookmarks=true&resourceVersion=${versionOf(list.object)}`,
      );
      await client.create(path, { apiVersion: 'v1', kind, metadata: { name: name('another') } });
      await client.create(path, { apiVersion: 'v1', kind, metadata: { name: name('one') } });
      expect(await watch.next()).toMatchObject({ type: 'ADDED', object: { kind, metadata: { name: name('one') } } });
      watch.close();
    }
  });

  test('a resourceVersion from the future is rejected as too large', async () => {
    const future = await client.get(`${maps}?resourceVersion=99999999&resourceVersionMatch=NotOlderThan`);
    expect(future.status).toBe(504);
    expect(future.object).toMatchObject({
      kind: 'Status',
      reason: 'Timeout',
      details: { causes: [{ reason: 'ResourceVersionTooLarge' }] },
    });
  });

  test('an update with an old resourceVersion is a conflict, one with the current version is not', async () => {
    const made = await client.create(maps, map(name('race'), { n: '0' }));
    expect((await client.update(`${maps}/${name('race')}`, { ...made.object, data: { n: '1' } })).status).toBe(200);
    expect(await client.update(`${maps}/${name('race')}`, { ...made.object, data: { n: '2' } })).toMatchObject({
      status: 409,
      object: { kind: 'Status', reason: 'Conflict' },
    });
    expect(
      (
        await client.update(
          `${maps}/${name('race')}`,
          withMeta({ ...made.object, data: { n: '3' } }, { resourceVersion: '' }),
        )
      ).status,
    ).toBe(200);
  });
});

describe.each(encodings)('after the history was compacted, in %s', (encoding) => {
  test('a watch from a compacted version ends with an error event; an expired continue token comes with a new one', async () => {
    const client = server.client(encoding);
    const first = await client.get(`${maps}?limit=2`);
    const now = (await client.patch(`${maps}/${encoding}-page-1`, 'merge-patch', { data: { n: 'compact' } })).object;
    await server.store.compact(Number(versionOf(now)));
    // The API server also caches recent history, so this requests a version that neither it nor etcd has.
    const watch = await client.watch(`${maps}?watch=true&resourceVersion=1`);
    expect(await watch.next()).toMatchObject({
      type: 'ERROR',
      object: { kind: 'Status', status: 'Failure', reason: 'Expired', code: 410 },
    });
    expect(await watch.next()).toBeUndefined();
    await server.restart({});
    const again = server.client(encoding);
    const gone = await again.get(`${maps}?limit=2&continue=${String(at(first.object, 'metadata', 'continue'))}`);
    expect(gone).toMatchObject({ status: 410, object: { kind: 'Status', reason: 'Expired' } });
    const rest = await again.get(`${maps}?limit=500&continue=${String(at(gone.object, 'metadata', 'continue'))}`);
    expect(rest.status).toBe(200);
    expect(itemsOf(rest.object).map(nameOf)).not.toContain(nameOf(itemsOf(first.object)[1] ?? {}));
    const broken = await again.watch(
      `${maps}?watch=true&allowWatchBookmarks=true&resourceVersion=${versionOf(first.object)}`,
    );
    expect(await broken.next()).toMatchObject({ type: 'ERROR', object: { reason: 'Expired', code: 410 } });
  });
});
