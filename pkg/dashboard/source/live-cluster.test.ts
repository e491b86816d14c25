import { History } from '../../recording/history/history.ts';
import { LiveCluster } from './live-cluster.ts';
import type { BrowserTransport } from './browser-transport.ts';

test('a compaction between the search for the oldest revision and the first list does not stop the dashboard', async () => {
  const transport: BrowserTransport = {
    send: ({ path }) => {
      const isFirstList = path.includes('resourceVersionMatch=Exact') && !path.includes('limit=');
      return Promise.resolve({
        status: isFirstList ? 410 : 200,
        header: (name) => (name === 'content-type' ? 'application/json' : undefined),
        headers: () => [],
        body: (async function* () {
          yield JSON.stringify({ metadata: { resourceVersion: '50' }, items: [] });
        })(),
      });
    },
    openSocket: () => ({ binaryType: 'blob', onopen: null, onmessage: null, onclose: null, close: () => undefined }),
    close: () => undefined,
  };
  jest.useFakeTimers();
  const stop = new AbortController();
  const cluster = new LiveCluster(transport, new History(), () => undefined);
  void cluster.run(stop.signal);
  await jest.advanceTimersByTimeAsync(1000);
  stop.abort();
  jest.useRealTimers();
  expect(cluster.connection).toMatchObject({ lostSince: undefined, isCompacted: true });
  expect([...cluster.connection.loaded]).toContain('pods');
});
