import { Store } from './store.ts';
import { WatchHub, type WatchEvent, type WatchOptions, type WatchSink } from './watch-hub.ts';

class RecordingSink implements WatchSink {
  readonly seen: string[] = [];
  readonly revisions: number[] = [];
  capacity = Infinity;
  compactedAt: number | undefined;
  deliver(revision: number, events: readonly WatchEvent[]): boolean {
    if (this.capacity <= 0) return false;
    this.capacity--;
    this.revisions.push(revision);
    for (const { version, previous } of events) {
      this.seen.push(
        `${version.version === 0 ? 'del' : 'put'} ${version.key}@${version.modRevision}${previous === undefined ? '' : ` was ${previous.value.toString()}`}`,
      );
    }
    return true;
  }
  compacted(compactRevision: number): void {
    this.compactedAt = compactRevision;
  }
}

function setUp(): {
  readonly store: Store;
  readonly hub: WatchHub;
  put(key: string, value?: string): void;
  del(key: string): void;
} {
  const store: Store = new Store((revision, versions) => hub.commit(revision, versions));
  const hub: WatchHub = new WatchHub(store);
  return {
    store,
    hub,
    put: (key, value = '') => {
      store.write((txn) => txn.put(key, Buffer.from(value), 0n));
    },
    del: (key) => {
      store.write((txn) => txn.deleteRange({ key, end: undefined }));
    },
  };
}

const options: WatchOptions = {
  key: 'a',
  end: 'b',
  startRevision: 0,
  withPrevious: false,
  noPut: false,
  noDelete: false,
};

describe('WatchHub', () => {
  test('a synced watcher gets new events of its range only', () => {
    const { hub, put, del } = setUp();
    put('a1');
    const sink = new RecordingSink();
    hub.watch(options, sink);
    put('a1');
    put('b');
    del('a1');
    expect(sink.seen).toEqual(['put a1@3', 'del a1@5']);
  });

  test('a watcher from the past catches up without gaps or duplicates, and is then synced', () => {
    const { hub, put } = setUp();
    for (let i = 0; i < 5; i++) put('a');
    const sink = new RecordingSink();
    const watcher = hub.watch({ ...options, startRevision: 3 }, sink);
    put('a');
    expect(sink.seen).toEqual([]);
    hub.catchUp();
    expect(watcher.state).toBe('synced');
    put('a');
    expect(sink.seen).toEqual(['put a@3', 'put a@4', 'put a@5', 'put a@6', 'put a@7', 'put a@8']);
  });

  test('a watcher from a future revision gets no earlier events', () => {
    const { hub, put } = setUp();
    const sink = new RecordingSink();
    hub.watch({ ...options, startRevision: 4 }, sink);
    for (let i = 0; i < 4; i++) put('a');
    expect(sink.seen).toEqual(['put a@4', 'put a@5']);
  });

  test('a watcher with a full sink loses no events and does not delay others', () => {
    const { hub, put } = setUp();
    const slow = new RecordingSink();
    const fast = new RecordingSink();
    slow.capacity = 1;
    const watcher = hub.watch(options, slow);
    hub.watch(options, fast);
    for (let i = 0; i < 4; i++) put('a');
    expect(watcher.state).toBe('behind');
    expect(fast.seen).toHaveLength(4);
    expect(hub.catchUp()).toBe(false);
    expect(slow.seen).toHaveLength(1);
    slow.capacity = Infinity;
    hub.resume(watcher);
    put('a');
    expect(slow.seen).toEqual(fast.seen);
  });

  test('a revision is never split', () => {
    const { store, hub } = setUp();
    store.write((txn) => {
      for (let i = 0; i < 1500; i++) txn.put(`a${i}`, Buffer.alloc(0), 0n);
    });
    store.write((txn) => txn.put('a', Buffer.alloc(0), 0n));
    const sink = new RecordingSink();
    hub.watch({ ...options, startRevision: 1 }, sink);
    hub.catchUp();
    expect(sink.revisions).toEqual([2, 3]);
    expect(sink.seen).toHaveLength(1501);
  });

  test('a watcher that needs compacted revisions is notified and removed', () => {
    const { store, hub, put } = setUp();
    for (let i = 0; i < 5; i++) put('a');
    store.compact(4);
    const late = new RecordingSink();
    const just = new RecordingSink();
    hub.watch({ ...options, startRevision: 3 }, late);
    hub.watch({ ...options, startRevision: 4 }, just);
    hub.catchUp();
    expect([late.compactedAt, late.seen]).toEqual([4, []]);
    expect(just.seen).toEqual(['put a@4', 'put a@5', 'put a@6']);
  });

  test('previous values and filters', () => {
    const { hub, put, del } = setUp();
    put('a', 'old');
    const both = new RecordingSink();
    const deletes = new RecordingSink();
    hub.watch({ ...options, end: undefined, withPrevious: true }, both);
    hub.watch({ ...options, noPut: true }, deletes);
    put('a', 'new');
    del('a');
    put('a', 'again');
    expect(both.seen).toEqual(['put a@3 was old', 'del a@4 was new', 'put a@5']);
    expect(deletes.seen).toEqual(['del a@4']);
  });

  test('a removed watcher gets no more events', () => {
    const { hub, put } = setUp();
    const sink = new RecordingSink();
    hub.remove(hub.watch(options, sink));
    put('a');
    expect(sink.seen).toEqual([]);
  });

  test('when a snapshot replaces the store, synced watchers get the missed events once', () => {
    const leader = setUp();
    const { hub, store, put } = setUp();
    for (const one of [leader, { put }]) one.put('a1', 'x');
    const sink = new RecordingSink();
    const late = new RecordingSink();
    const future = new RecordingSink();
    hub.watch(options, sink);
    hub.watch({ ...options, key: 'a1', end: undefined }, late);
    hub.watch({ ...options, startRevision: 6 }, future);
    for (const key of ['a1', 'b', 'a2']) leader.put(key, 'y');
    const seen = store.revision;
    store.restore(leader.store.capture());
    hub.jumped(seen);
    expect(hub.catchUp()).toBe(false);
    put('a1', 'z');
    expect(sink.seen).toEqual(['put a1@3', 'put a2@5', 'put a1@6']);
    expect(late.seen).toEqual(['put a1@3', 'put a1@6']);
    expect(future.seen).toEqual(['put a1@6']);
  });

  test('a long history with few matches is read in slices, completely', () => {
    const { hub, put } = setUp();
    put('a');
    for (let i = 0; i < 50_000; i++) put('z');
    put('a');
    const sink = new RecordingSink();
    const watcher = hub.watch({ ...options, startRevision: 2 }, sink);
    let rounds = 1;
    while (hub.catchUp()) rounds++;
    expect([sink.seen, watcher.state, rounds >= 3]).toEqual([['put a@2', 'put a@50003'], 'synced', true]);
  });

  test('large values are delivered in small batches', () => {
    const { hub, put } = setUp();
    for (let i = 0; i < 40; i++) put('a', 'x'.repeat(100_000));
    const sink = new RecordingSink();
    hub.watch({ ...options, startRevision: 2 }, sink);
    hub.catchUp();
    expect(sink.revisions.length).toBeGreaterThan(3);
    expect(sink.seen).toHaveLength(40);
  });

  test('a watcher with a full sink causes no work', () => {
    const { hub, put } = setUp();
    put('a');
    const sink = Object.assign(new RecordingSink(), {
      requested: 0,
      ready: () => {
        sink.requested++;
        return false;
      },
    });
    const watcher = hub.watch({ ...options, startRevision: 1 }, sink);
    expect([hub.catchUp(), sink.requested, sink.seen, watcher.state]).toEqual([false, 1, [], 'behind']);
  });
});
