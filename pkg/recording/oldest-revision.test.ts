import type { Transport } from '../client/transport.ts';
import { oldestRevision } from './oldest-revision.ts';

/** A server that has forgotten everything before a revision. */
function serverFrom(first: number): { readonly transport: Transport; readonly asked: number[] } {
  const asked: number[] = [];
  const transport: Transport = {
    send: ({ path }) => {
      const revision = Number(new URL(path, 'http://server').searchParams.get('resourceVersion'));
      asked.push(revision);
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
  return { transport, asked };
}

const { signal } = new AbortController();

test('a new cluster remembers everything, and one question tells it', async () => {
  const { transport, asked } = serverFrom(1);
  expect(await oldestRevision(transport, 90_000, signal)).toBe(1);
  expect(asked).toEqual([1]);
});

test('an old one is asked some ten times, and the answer is never from what it has forgotten', async () => {
  const { transport, asked } = serverFrom(61_234);
  const oldest = await oldestRevision(transport, 90_000, signal);
  expect(oldest).toBeGreaterThanOrEqual(61_234);
  expect(oldest).toBeLessThan(61_234 + 200);
  expect(asked.length).toBeLessThan(12);
});
