import type { JsonObject } from '../../base/json.ts';
import { ResourceCache } from './resource-cache.ts';
import type { Stored, StorageEvent } from './storage.ts';

const nodeOf = ({ object }: Stored): string => String((object['spec'] as JsonObject)['nodeName'] ?? '');
const key = { namespace: 'a', name: 'p' };
const on = (nodeName: string): JsonObject => ({ spec: { nodeName } });

test('a watcher of one field value sees only changes to or from that value', async () => {
  const cache = new ResourceCache();
  cache.reset([], 1);
  const stop = new AbortController();
  const watch = (value: string | undefined): AsyncIterator<StorageEvent, undefined> =>
    cache.watch(
      {
        namespace: '',
        ...(value === undefined ? {} : { field: { of: nodeOf, value } }),
        bookmarks: true,
        after: 1,
        initialEventsEnd: false,
      },
      stop.signal,
    );
  const values = ['', 'n1', 'n2', undefined];
  const watches = values.map(watch);
  const first = watches.map((events) => events.next());
  cache.apply([
    { key, object: on(''), revision: 2 },
    { key, object: on('n1'), revision: 3 },
    { key, object: on('n1'), revision: 4 },
    { key, object: on('n2'), revision: 5 },
    { key, object: undefined, revision: 6 },
  ]);
  cache.sendBookmarks();
  const seen = await Promise.all(
    watches.map(async (events, i) => {
      const revisions: string[] = [];
      let next = await first[i];
      while (next !== undefined && next.done !== true) {
        if (next.value.type === 'BOOKMARK') break;
        revisions.push(`${next.value.type} ${next.value.stored.revision}`);
        next = await events.next();
      }
      return revisions;
    }),
  );
  expect(seen).toEqual([
    ['ADDED 2', 'MODIFIED 3'],
    ['MODIFIED 3', 'MODIFIED 4', 'MODIFIED 5'],
    ['MODIFIED 5', 'DELETED 6'],
    ['ADDED 2', 'MODIFIED 3', 'MODIFIED 4', 'MODIFIED 5', 'DELETED 6'],
  ]);
  stop.abort();
  await Promise.all(watches.map((events) => events.return?.()));
  expect(cache.watcherCount).toBe(0);
});
