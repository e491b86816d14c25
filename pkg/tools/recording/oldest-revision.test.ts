import type { Transport } from '../../client/transport.ts';
import { oldestRevision } from './oldest-revision.ts';

/** A fake server that has compacted all revisions before `first`. */
function serverFrom(first: number): { readonly transport: Transport; readonly specChanged: number[] } {
  const specChanged: number[] = [];
  const transport: Transport = {
    send: ({ path }) => {
      const revision = Number(new URL(path, 'http://server').searchParams.get('resourceVersion'));
      specChanged.push(revision);
      return Promise.resolve({
        status: revision < first ? 410 : 200,
        header: () => undefined,
        headers: () => [],
        body: (async function* () {
          yield '';
        })(),
      });
    },
    close: () => undefined,
  };
  return { transport, specChanged };
}

const { signal } = new AbortController();

test('needs one request if nothing was compacted', async () => {
  const { transport, specChanged } = serverFrom(1);
  expect(await oldestRevision(transport, 90_000, signal)).toBe(1);
  expect(specChanged).toEqual([1]);
});

test('needs about ten requests after a compaction and never returns a compacted revision', async () => {
  const { transport, specChanged } = serverFrom(61_234);
  const oldest = await oldestRevision(transport, 90_000, signal);
  expect(oldest).toBeGreaterThanOrEqual(61_234);
  expect(oldest).toBeLessThan(61_234 + 200);
  expect(specChanged.length).toBeLessThan(12);
});

test.each([0, 1, 60])('finds all of the %i revisions after a restart that skipped trillions', async (count) => {
  const first = 6_000_000_000_000;
  const { transport, specChanged } = serverFrom(first);
  expect(await oldestRevision(transport, first + count, signal)).toBe(first);
  expect(specChanged.length).toBeLessThan(20);
});

test('finds the revisions of a small cluster that was compacted', async () => {
  expect(await oldestRevision(serverFrom(120).transport, 180, signal)).toBe(120);
});
