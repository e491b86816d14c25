import { getEventListeners } from 'node:events';
import * as fc from 'fast-check';
import type { JsonObject } from '../../base/json.ts';
import { keyText } from './keys.ts';
import { ResourceCache } from './resource-cache.ts';
import { StoredObject } from './stored-object.ts';
import type { Stored, StorageEvent } from './storage.ts';

const names = ['a/1', 'a/2', 'a-b/1', 'b/1', 'b/2'];
const keyOf = (text: string) => ({
  namespace: text.slice(0, text.indexOf('/')),
  name: text.slice(text.indexOf('/') + 1),
});
const object = (value: number): JsonObject => ({ kind: 'Pod', apiVersion: 'v1', metadata: {}, spec: { value } });
const summary = (items: readonly Stored[]): string[] => items.map((item) => `${keyText(item.key)}@${item.revision}`);

describe('ResourceCache', () => {
  test('a watch that falls behind ends without an error, and only between two revisions', async () => {
    const cache = new ResourceCache({ historyEventsMax: 100, historyBytesMax: 1e6, watcherEventsMax: 2 });
    cache.reset([], 10);
    const options = { namespace: '', bookmarks: false, after: 10, initialEventsEnd: false };
    const watch = cache.watch(options, new AbortController().signal);
    for (const revision of [11, 12])
      cache.apply(names.map((name) => ({ key: keyOf(name), object: object(0), revision })));
    const seen: Stored[] = [];
    for await (const event of watch) if (event.type !== 'BOOKMARK') seen.push(event.stored);
    expect(summary(seen)).toEqual(names.map((name) => `${name}@11`));
  });

  test('a list by field equals a filtered list, at every revision and in every namespace', async () => {
    const of = ({ object: { spec } }: Stored) => String((spec as JsonObject)['value']);
    const change = fc.record({ name: fc.constantFrom(...names), value: fc.constantFrom(0, 1, undefined) });
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 20 }), fc.nat(20), (changes, firstListAt) => {
        const cache = new ResourceCache({ historyEventsMax: 100, historyBytesMax: 1e6, watcherEventsMax: 100 });
        const filter = ({ spec }: JsonObject) => (spec as JsonObject)['value'] === 1;
        const field = { of, value: '1' };
        cache.reset([], 10);
        for (const [i, { name, value }] of changes.entries()) {
          if (i === firstListAt) cache.list({ filter, field });
          cache.apply([
            { key: keyOf(name), object: value === undefined ? undefined : object(value), revision: 11 + i },
          ]);
        }
        for (let revision = 10; revision <= cache.revision; revision++)
          for (const options of [{}, { namespace: 'a' }, { limit: 1, after: keyOf('a/1') }])
            expect(cache.list({ ...options, filter, field }, revision)?.items).toEqual(
              cache.list({ ...options, filter }, revision)?.items,
            );
      }),
    );
  });

  test('a list by field tests only the objects that have the value', () => {
    const cache = new ResourceCache({ historyEventsMax: 100, historyBytesMax: 1e6, watcherEventsMax: 100 });
    cache.reset(
      names.map((name) => new StoredObject(keyOf(name), object(0), 1)),
      10,
    );
    const filter = jest.fn(() => true);
    const field = { of: ({ key }: Stored) => key.name, value: '2' };
    expect(summary(cache.list({ filter, field })?.items ?? [])).toEqual(['a/2@1', 'b/2@1']);
    expect(filter).toHaveBeenCalledTimes(2);
  });

  test('lists, pages and watches at every revision of the history agree with a model', async () => {
    const changes = fc.array(fc.record({ name: fc.constantFrom(...names), put: fc.boolean() }), {
      minLength: 1,
      maxLength: 30,
    });
    await fc.assert(
      fc.property(changes, fc.integer({ min: 1, max: 12 }), async (list, eventsMax) => {
        // So that each of the two limits is reached in some runs.
        const cache = new ResourceCache({ historyEventsMax: eventsMax, historyBytesMax: 3000, watcherEventsMax: 100 });
        cache.reset([], 10);
        const states: Map<string, number>[] = [new Map()];
        const log: { revision: number; text: string }[] = [];
        for (const [i, { name, put }] of list.entries()) {
          const revision = 11 + i;
          const state = new Map(states.at(-1));
          const was = state.has(name);
          if (put) state.set(name, revision);
          else state.delete(name);
          states.push(state);
          if (put || was) log.push({ revision, text: `${put ? (was ? 'MODIFIED' : 'ADDED') : 'DELETED'} ${name}` });
          cache.apply([{ key: keyOf(name), object: put ? object(i) : undefined, revision }]);
        }
        for (const [i, state] of states.entries()) {
          const revision = 10 + i;
          const listed = cache.list({}, revision);
          expect(listed === undefined).toBe(revision < cache.floor);
          if (listed === undefined) continue;
          const expected = [...state]
            .map(([name, at]) => `${name}@${at}`)
            .sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
          expect(summary(listed.items)).toEqual(expected);
          expect(summary(pages(cache, revision))).toEqual(expected);
          for (const namespace of ['', 'a']) {
            const count = expected.filter((text) => namespace === '' || text.startsWith('a/')).length;
            expect(cache.list({ namespace, limit: 1 }, revision)?.remaining).toBe(count > 1 ? count - 1 : undefined);
          }
          for (const name of names)
            expect(summary(cache.list(keyOf(name), revision)?.items ?? [])).toEqual(
              expected.filter((text) => text.startsWith(`${name}@`)),
            );
          const stop = new AbortController();
          const events = cache.watch(
            { namespace: '', bookmarks: false, after: revision, initialEventsEnd: false },
            stop.signal,
          );
          for (const { text } of log.filter((entry) => entry.revision > revision))
            expect(describeEvent((await events.next()).value as StorageEvent)).toBe(text);
          stop.abort();
          expect((await events.next()).done).toBe(true);
        }
      }),
      { numRuns: 60 },
    );
  });

  test('the JSON text of an object is encoded once, on first use', () => {
    const stored = new StoredObject({ namespace: 'a', name: '1' }, object(1), 7);
    expect(stored.jsonBytes).toBe(0);
    expect(stored.json).toBe(stored.json);
    expect(JSON.parse(stored.json.toString())).toEqual({
      kind: 'Pod',
      apiVersion: 'v1',
      metadata: { resourceVersion: '7' },
      spec: { value: 1 },
    });
  });

  test('the history has a limit of bytes, and does not keep JSON texts', () => {
    const cache = new ResourceCache({ historyEventsMax: 1000, historyBytesMax: 100_000, watcherEventsMax: 100 });
    cache.reset([], 1);
    const large = (i: number): JsonObject => ({ ...object(i), data: 'x'.repeat(10_000) });
    for (let i = 0; i < 100; i++) {
      cache.apply([{ key: keyOf('a/1'), object: large(i), revision: 2 + i }]);
      expect(cache.get(keyOf('a/1'))?.json.length).toBeGreaterThan(10_000);
    }
    expect(cache.historyBytes).toBeLessThanOrEqual(100_000);
    expect(cache.historyBytes).toBeGreaterThan(80_000);
    const past = cache.list({}, cache.floor + 1)?.items[0];
    expect(JSON.parse(past?.json.toString() ?? '')).toMatchObject({ data: 'x'.repeat(10_000) });
    expect([past?.jsonBytes, past?.life]).toEqual([0, undefined]);
    expect(cache.get(keyOf('a/1'))?.life).toBe(cache.get(keyOf('a/1'))?.life);
  });

  test('changes expire while nothing changes, except for the latest 100, which stay until a compaction', () => {
    const cache = new ResourceCache({ historyEventsMax: 1000, historyBytesMax: 10_000_000, watcherEventsMax: 100 });
    cache.reset([], 1);
    for (let i = 0; i < 150; i++) cache.apply([{ key: keyOf('a/1'), object: object(i), revision: 2 + i }]);
    for (let i = 0; i < 3; i++) cache.age();
    expect(cache.floor).toBe(1);
    for (let i = 0; i < 9; i++) cache.age();
    expect(cache.floor).toBe(51);
    expect(cache.list({}, 51)?.items).toHaveLength(1);
    cache.trim(151);
    expect(cache.historyBytes).toBe(0);
  });

  test.each([
    [10, 10],
    [30, 30],
    [100, 40],
  ])('with %i objects, the history keeps %i changes', (objects, kept) => {
    const limits = { historyEventsMax: 10, historyBytesMax: 10_000, historyGrowthMax: 4, watcherEventsMax: 100 };
    const cache = new ResourceCache(limits);
    cache.reset([], 0);
    for (let revision = 1; revision <= 200; revision++)
      cache.apply([{ key: keyOf(`a/${revision % objects}`), object: object(revision), revision }]);
    expect(cache.revision - cache.floor).toBe(kept);
  });

  test('a reload ends watches; waiting ends at the revision or when the signal aborts', async () => {
    const cache = new ResourceCache();
    const patience = new AbortController();
    const reached = cache.waitFor(5, new AbortController().signal);
    const given = cache.waitFor(50, patience.signal);
    cache.reset([], 7);
    expect(await reached).toBe(true);
    patience.abort();
    expect(await given).toBe(false);
    const { signal } = new AbortController();
    const events = cache.watch({ namespace: '', bookmarks: false, after: 7, initialEventsEnd: false }, signal);
    const next = events.next();
    cache.reset([], 20);
    await expect(next).rejects.toMatchObject({ code: 'compacted' });
    // Mirrors watch again and again under one signal.
    expect([cache.watcherCount, getEventListeners(signal, 'abort')]).toEqual([0, []]);
  });

  test('changes out of order fail an assertion', () => {
    const cache = new ResourceCache();
    cache.reset([], 7);
    expect(() => cache.apply([{ key: keyOf('a/1'), object: object(1), revision: 7 }])).toThrow(
      'changes come in order of revision',
    );
  });
});

function pages(cache: ResourceCache, revision: number): readonly Stored[] {
  const items: Stored[] = [];
  for (let after: Stored['key'] | undefined; ;) {
    const page = cache.list({ limit: 2, ...(after === undefined ? {} : { after }) }, revision);
    items.push(...(page?.items ?? []));
    if (page?.next === undefined) return items;
    after = page.next;
  }
}

function describeEvent(event: StorageEvent): string {
  return event.type === 'BOOKMARK' ? 'BOOKMARK' : `${event.type} ${keyText(event.stored.key)}`;
}
