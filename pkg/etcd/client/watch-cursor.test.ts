import * as fc from 'fast-check';
import type { KeyEvent, WatchResponse } from './responses.ts';
import { WatchCursor } from './watch-cursor.ts';

const put = (revision: number, key = 'k'): KeyEvent => ({ key, value: Buffer.from('v'), revision });
const plain: WatchResponse = {
  watchId: 1,
  revision: 1,
  created: false,
  canceled: false,
  cancelReason: undefined,
  compactRevision: 0,
  fragment: false,
  events: [],
};
const created: WatchResponse = { ...plain, created: true };
const events = (...list: KeyEvent[]): WatchResponse => ({ ...plain, events: list });
const revisions = (cursor: WatchCursor, response: WatchResponse): number[] => {
  const step = cursor.accept(response);
  return step.kind === 'events' ? step.events.map((event) => event.revision) : [];
};

describe('WatchCursor', () => {
  test('fragments of a revision are delivered together, or not at all', () => {
    const cursor = new WatchCursor(7);
    cursor.accept(created);
    expect(revisions(cursor, { ...events(put(9, 'a')), fragment: true })).toEqual([]);
    cursor.restart();
    expect(cursor.next).toBe(7);
    cursor.accept(created);
    expect(revisions(cursor, { ...events(put(9, 'a')), fragment: true })).toEqual([]);
    expect(revisions(cursor, events(put(9, 'b')))).toEqual([9, 9]);
    expect(cursor.next).toBe(10);
  });

  test('progress never decreases, and is ignored before creation and between fragments', () => {
    const cursor = new WatchCursor(7);
    expect(cursor.progress(20)).toEqual({ kind: 'nothing' });
    cursor.accept(created);
    cursor.accept({ ...events(put(9)), fragment: true });
    expect(cursor.progress(20)).toEqual({ kind: 'nothing' });
    cursor.accept(events(put(9, 'b')));
    expect(cursor.accept({ ...plain, revision: 20 })).toEqual({ kind: 'progress', revision: 20 });
    expect(cursor.accept({ ...plain, revision: 15 })).toEqual({ kind: 'nothing' });
    expect(cursor.next).toBe(21);
  });

  test('distinguishes compaction from cancellation', () => {
    expect(new WatchCursor(1).accept({ ...plain, canceled: true, compactRevision: 5 })).toEqual({
      kind: 'compacted',
      revision: 5,
    });
    expect(new WatchCursor(1).accept({ ...plain, canceled: true, cancelReason: 'etcdserver: no leader' })).toEqual({
      kind: 'broken',
      cause: 'etcdserver: no leader',
    });
  });

  test('delivers each event once and in order, wherever streams break and revisions are split', async () => {
    const history = fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 1, maxLength: 12 });
    await fc.assert(
      fc.property(history, fc.array(fc.nat(40), { maxLength: 8 }), (sizes, breaks) => {
        const all = sizes.flatMap((size, i) => Array.from({ length: size }, (_, j) => put(i + 1, `k${j}`)));
        const cursor = new WatchCursor(1);
        const seen: string[] = [];
        const pendingBreaks = [...breaks];
        for (let streams = 0; streams <= breaks.length; streams++) {
          cursor.restart();
          cursor.accept(created);
          const rest = all.filter((event) => event.revision >= cursor.next);
          const stopAfter = pendingBreaks.shift() ?? Infinity;
          for (const [i, event] of rest.entries()) {
            if (i >= stopAfter) break;
            const more = rest[i + 1]?.revision === event.revision;
            const step = cursor.accept({ ...events(event), fragment: more });
            if (step.kind === 'events') seen.push(...step.events.map((given) => `${given.revision}/${given.key}`));
          }
        }
        expect(seen).toEqual(all.map((event) => `${event.revision}/${event.key}`));
      }),
    );
  });
});
