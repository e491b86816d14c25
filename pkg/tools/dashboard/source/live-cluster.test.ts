import type { ApiObject } from '../../../client/resource.ts';
import { History } from '../../history/history.ts';
import type { BrowserSocket, BrowserTransport } from './browser-transport.ts';
import { LiveCluster } from './live-cluster.ts';

const pod = (name: string, revision: number, namespace = 'shop'): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace, resourceVersion: String(revision) },
});

/** An API server at revision 50 whose only objects are pods. */
class FakeServer implements BrowserTransport {
  /** The pods at revision 1 and now, and the watch events in between. */
  initial: readonly ApiObject[] = [];
  current: readonly ApiObject[] = [];
  events: readonly (readonly [string, ApiObject])[] = [];
  /** Returns the status of a request. A promise that does not settle makes the request hang. */
  statusOf: (url: URL) => number | Promise<number> = () => 200;
  rejectsWatches = false;
  /** Lists can go back further than this. */
  oldestWatchable = 1;
  readonly sockets: { readonly url: URL; readonly socket: BrowserSocket; isOpen: boolean }[] = [];

  async send({ path }: { readonly path: string }): ReturnType<BrowserTransport['send']> {
    const url = new URL(path, 'http://server');
    const status = await this.statusOf(url);
    const resourceVersion = url.searchParams.get('resourceVersion') ?? '50';
    const pods = resourceVersion === '50' ? this.current : this.initial;
    const body = {
      metadata: { resourceVersion },
      items: url.pathname.endsWith('/pods') ? pods : [],
      message: 'denied',
    };
    return {
      status,
      header: (name) => (name === 'content-type' ? 'application/json' : undefined),
      headers: () => [],
      body: (async function* () {
        yield JSON.stringify(body);
      })(),
    };
  }

  openSocket(path: string): BrowserSocket {
    const url = new URL(path, 'http://server');
    const close = (): void => void (entry.isOpen = false);
    const socket: BrowserSocket = { binaryType: 'blob', onopen: null, onmessage: null, onclose: null, close };
    const entry = { url, socket, isOpen: true };
    this.sockets.push(entry);
    setTimeout(() => {
      if (this.rejectsWatches) return (socket.onclose as (() => void) | null)?.();
      socket.onopen?.(new Event('open'));
      const since = Number(url.searchParams.get('resourceVersion'));
      if (since < this.oldestWatchable) {
        const message = `too old resource version: ${since} (${this.oldestWatchable})`;
        return this.#emit(socket, 'ERROR', { kind: 'Status', code: 410, reason: 'Expired', message });
      }
      const isReplay = url.pathname.endsWith('/pods') && since === this.oldestWatchable;
      for (const [type, object] of isReplay ? this.events : []) this.#emit(socket, type, object);
      return undefined;
    });
    return socket;
  }

  /** Sends an event to the live watch of pods. */
  push(type: string, object: ApiObject): void {
    for (const { url, socket } of this.sockets)
      if (url.pathname.endsWith('/pods') && url.searchParams.has('allowWatchBookmarks'))
        this.#emit(socket, type, object);
  }

  close(): void {
    // There is nothing to close.
  }

  #emit(socket: BrowserSocket, type: string, object: object): void {
    socket.onmessage?.(new MessageEvent('message', { data: JSON.stringify({ type, object }) }));
  }
}

let server: FakeServer;
let history: History;
let cluster: LiveCluster;
let stop: AbortController;

beforeEach(() => {
  jest.useFakeTimers();
  [server, history, stop] = [new FakeServer(), new History(), new AbortController()];
  cluster = new LiveCluster(server, history, () => undefined, { fallbackNamespace: Promise.resolve('shop') });
});
afterEach(() => {
  stop.abort();
  jest.useRealTimers();
});

async function run(ms: number): Promise<void> {
  cluster.run(stop.signal).catch(() => undefined);
  await jest.advanceTimersByTimeAsync(ms);
}

const podsAfter = (count: number): readonly string[] =>
  Array.from(
    history.stateAfter(count).of('pods').values(),
    ({ metadata }) => `${metadata.name}@${metadata.resourceVersion}`,
  ).sort();
const podsNow = (): readonly string[] => podsAfter(history.changes.length);

const never = new Promise<number>(() => undefined);

test('shows the present first, then loads the history behind it', async () => {
  server.initial = [pod('old', 1), pod('web', 1)];
  server.current = [pod('web', 40)];
  server.events = [
    ['DELETED', pod('old', 20)],
    ['MODIFIED', pod('web', 40)],
    ['ADDED', pod('brief', 45)],
    ['DELETED', pod('brief', 46)],
  ];
  await run(50);
  expect(cluster.connection).toMatchObject({ isReady: true, hasHistory: false, revision: 50 });
  expect(podsNow()).toEqual(['web@40']);
  server.push('ADDED', pod('new', 51));
  await jest.advanceTimersByTimeAsync(1000);
  expect(cluster.connection).toMatchObject({ hasHistory: true, isCompacted: false });
  expect(history.changes.map(({ revision, verb }) => `${revision} ${verb}`)).toEqual([
    '20 delete',
    '40 update',
    '45 create',
    '46 delete',
    '51 create',
  ]);
  expect([podsAfter(0), podsNow()]).toEqual([
    ['old@1', 'web@1'],
    ['new@51', 'web@40'],
  ]);
});

test('publishes nothing until every list has returned', async () => {
  server.current = [pod('web', 40)];
  server.statusOf = ({ pathname }) => (pathname.endsWith('/deployments') ? never : 200);
  await run(3000);
  expect([cluster.connection.isReady, podsNow()]).toEqual([false, []]);
});

test('does not wait for the list of events', async () => {
  server.statusOf = ({ pathname }) => (pathname.endsWith('/events') ? never : 200);
  await run(3000);
  expect(cluster.connection).toMatchObject({ isReady: true, hasEvents: false, hasHistory: false });
});

test('discards a history that does not lead to the present', async () => {
  server.initial = [pod('web', 1)];
  server.current = [pod('web', 40)];
  server.events = [['MODIFIED', pod('web', 30)]];
  await run(30_000);
  expect(cluster.connection).toMatchObject({ hasHistory: true, isCompacted: true });
  expect([history.changes, podsNow()]).toEqual([[], ['web@40']]);
});

test('a compaction after the search for the oldest revision only loses the history', async () => {
  server.current = [pod('web', 40)];
  server.statusOf = ({ searchParams }) =>
    searchParams.has('resourceVersionMatch') && !searchParams.has('limit') ? 410 : 200;
  await run(1000);
  expect(cluster.connection).toMatchObject({ isReady: true, lostSince: undefined, isCompacted: true });
  expect(podsNow()).toEqual(['web@40']);
});

test('loads the history since a restart, before which the server can list but not watch', async () => {
  server.oldestWatchable = 30;
  server.initial = [pod('web', 1)];
  server.current = [pod('web', 40)];
  server.events = [['MODIFIED', pod('web', 40)]];
  await run(2000);
  expect(cluster.connection).toMatchObject({ hasHistory: true, isCompacted: true });
  expect(history.changes.map(({ revision }) => revision)).toEqual([40]);
});

test('falls back to one namespace if pods cannot be listed across namespaces', async () => {
  server.current = [pod('web', 1)];
  server.initial = server.current;
  server.statusOf = ({ pathname }) => (pathname.includes('/namespaces/shop/') || pathname === '/version' ? 200 : 403);
  await run(1000);
  expect(cluster.connection).toMatchObject({
    namespace: 'shop',
    forbidden: new Set(['nodes', 'namespaces', 'ingressclasses.networking.k8s.io']),
    isCompacted: false,
  });
  expect(podsNow()).toEqual(['web@1']);
  expect(server.sockets.filter(({ url }) => !url.pathname.includes('/namespaces/shop/'))).toEqual([]);
});

test('one forbidden resource does not limit the others to a namespace', async () => {
  server.statusOf = ({ pathname }) => (pathname === '/api/v1/resourcequotas' ? 403 : 200);
  await run(1000);
  expect(cluster.connection).toMatchObject({ namespace: undefined, forbidden: new Set(['resourcequotas']) });
});

test('reports the error of a server that rejects the token', async () => {
  server.statusOf = () => 401;
  await run(1000);
  expect(cluster.connection).toMatchObject({ isReady: false, error: 'denied' });
});

test('polls if watches are rejected, instead of reconnecting in a loop', async () => {
  server.rejectsWatches = true;
  await run(1000);
  server.current = [pod('web', 50)];
  await jest.advanceTimersByTimeAsync(5000);
  expect(podsNow()).toEqual(['web@50']);
  expect(server.sockets.filter(({ url }) => url.pathname.endsWith('/pods')).length).toBeLessThan(5);
});

test('watch events count as a sign of life', async () => {
  await run(1000);
  server.statusOf = () => Promise.reject(new Error('timed out'));
  for (let revision = 51; revision < 60; revision++) {
    server.push('MODIFIED', pod('web', revision));
    await jest.advanceTimersByTimeAsync(2000);
  }
  expect(cluster.connection.lostSince).toBeUndefined();
  await jest.advanceTimersByTimeAsync(10_000);
  expect(cluster.connection.lostSince).toBeDefined();
});
