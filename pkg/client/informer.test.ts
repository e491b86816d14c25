import * as fc from 'fast-check';
import { SystemClock, VirtualClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { SeededRandom } from '../base/random.ts';
import type { ConfigMap } from '../generated/types/core-v1.ts';
import type { ApiClient } from './api-client.ts';
import { connectClient } from './connect-client.ts';
import { ClientError } from './client-error.ts';
import { Informer } from './informer.ts';
import { keyOf } from './resource.ts';
import { configMaps } from './resources.ts';
import { FakeApiServer } from './testing/fake-api-server.ts';
import { until } from '../base/testing/until.ts';

const clock = new SystemClock();

class Rig {
  readonly deps = { clock, random: new SeededRandom(7), logger: silentLogger };
  readonly server = new FakeApiServer(this.deps);
  readonly stop = new AbortController();
  client!: ApiClient;
  informer!: Informer<ConfigMap>;
  running: Promise<void> = Promise.resolve();
  readonly events: string[] = [];
  async start(): Promise<void> {
    await this.server.start();
    this.client = connectClient({ server: this.server.url }, this.deps);
    this.informer = new Informer(
      this.client,
      configMaps,
      { indexes: { color: (object) => (object.data?.['color'] === undefined ? [] : [object.data['color']]) } },
      this.deps,
    );
    this.informer.onChange(({ kind, object }) => this.events.push(`${kind} ${object.metadata.name ?? ''}`));
    this.running = this.informer.run(this.stop.signal);
    await this.informer.waitForSync();
  }
  async end(): Promise<void> {
    this.stop.abort(new Error('test over'));
    await this.running;
    this.client.close();
    await this.server.stop();
  }
  put(name: string, color: string): void {
    if (this.server.get(configMaps, `x/${name}`) === undefined)
      this.server.seed(configMaps, {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { namespace: 'x', name },
        data: { color },
      } as ConfigMap);
    else this.server.change(configMaps, `x/${name}`, (old) => ({ ...old, data: { color } }));
  }
  async converged(): Promise<void> {
    const state = (objects: readonly ConfigMap[]): string =>
      objects
        .map((object) => `${keyOf(object)}=${object.data?.['color'] ?? ''}@${object.metadata.resourceVersion ?? ''}`)
        .sort()
        .join(' ');
    await until(
      'the informer equals the server',
      () => state(this.informer.list()) === state(this.server.all(configMaps)),
    );
  }
}

async function withRig(body: (rig: Rig) => Promise<void>): Promise<void> {
  const rig = new Rig();
  await rig.start();
  try {
    await body(rig);
  } finally {
    await rig.end();
  }
}

describe('informer', () => {
  test('a throwing listener is reported and does not affect the others', async () => {
    await withRig(async (rig) => {
      const errors: string[] = [];
      const logger = Object.assign(Object.create(silentLogger) as typeof silentLogger, {
        error: (_: unknown, text: string) => {
          errors.push(text);
        },
      });
      const informer = new Informer(rig.client, configMaps, {}, { ...rig.deps, logger });
      const received: string[] = [];
      informer.onChange(() => {
        throw new TypeError('a bug');
      });
      informer.onChange(({ kind, object }) => received.push(`${kind} ${object.metadata.name ?? ''}`));
      const running = informer.run(rig.stop.signal);
      await informer.waitForSync();
      rig.put('a', 'red');
      await until('the second listener hears of it', () => received.length > 0);
      rig.stop.abort(new Error('test over'));
      await running;
      expect(received).toEqual(['added a']);
      expect(errors).toEqual(['informer event handler failed']);
    });
  });

  test('a server that comes up after a minute is seen within a second', async () => {
    const virtual = new VirtualClock();
    const deps = { clock: virtual, random: new SeededRandom(7), logger: silentLogger };
    const pages = {
      list: () =>
        virtual.nowMs() < 60_000
          ? Promise.reject(new ClientError('unavailable', 'connection refused', { status: 0, reason: '' }))
          : Promise.resolve({ items: [], resourceVersion: '1', continue: undefined }),
      async *watch(_: unknown, __: unknown, { signal }: { readonly signal: AbortSignal }) {
        await new Promise((resolve) => {
          signal.addEventListener('abort', resolve);
        });
        yield* [];
      },
      config: {},
    } as unknown as ApiClient;
    const stop = new AbortController();
    // As many informers as the scheduler has. It starts only when all of them have synced.
    const informers = Array.from({ length: 12 }, () => new Informer(pages, configMaps, {}, deps));
    const running = informers.map((informer) => informer.run(stop.signal));
    let synced = 0;
    for (const informer of informers) void informer.waitForSync().then(() => synced++);
    await virtual.advanceAsync(59_999);
    expect(synced).toBe(0);
    await virtual.advanceAsync(1001);
    expect(synced).toBe(informers.length);
    stop.abort(new Error('test over'));
    await Promise.all(running);
  });

  test('sees every change once, in order, with indexes and previous state', async () => {
    await withRig(async (rig) => {
      rig.put('a', 'red');
      rig.put('a', 'blue');
      rig.put('b', 'blue');
      await rig.converged();
      expect(rig.informer.byIndex('color', 'blue').map((object) => object.metadata.name)).toEqual(['a', 'b']);
      expect(rig.informer.byIndex('color', 'red')).toEqual([]);
      rig.server.remove(configMaps, 'x/a');
      await rig.converged();
      expect(rig.events).toEqual(['added a', 'updated a', 'added b', 'deleted a']);
    });
  });

  test('an interrupted watch resumes without a new list and without loss', async () => {
    await withRig(async (rig) => {
      rig.put('a', 'red');
      await rig.converged();
      rig.server.cutWatches();
      rig.put('b', 'red');
      rig.server.remove(configMaps, 'x/a');
      await rig.converged();
      expect(rig.events).toEqual(['added a', 'added b', 'deleted a']);
    });
  });

  test('after a 410 the differences of the new list are reported as events', async () => {
    await withRig(async (rig) => {
      rig.put('a', 'red');
      rig.put('b', 'red');
      await rig.converged();
      rig.server.cutWatches();
      rig.server.remove(configMaps, 'x/a');
      rig.put('b', 'blue');
      rig.put('c', 'red');
      rig.server.expireHistory();
      await rig.converged();
      expect(rig.events.slice(2).sort()).toEqual(['added c', 'deleted a', 'updated b']);
    });
  });

  test('listeners see the whole new list, and its version, with its first event', async () => {
    await withRig(async (rig) => {
      for (const name of ['a', 'b']) rig.put(name, 'red');
      await rig.converged();
      const seen: string[] = [];
      rig.informer.onChange(({ kind, object }) => {
        if (kind !== 'updated') return;
        const colors = rig.informer.list().map(({ data }) => data?.['color']);
        const isCurrent = Number(rig.informer.resourceVersion) >= Number(object.metadata.resourceVersion);
        seen.push(`${colors.join()} ${String(isCurrent)}`);
      });
      rig.server.cutWatches();
      for (const name of ['a', 'b']) rig.put(name, 'blue');
      rig.server.expireHistory();
      await until('both events', () => seen.length === 2);
      expect(seen).toEqual(['blue,blue true', 'blue,blue true']);
    });
  });

  test('repeated bookmarks change nothing, and the informer reconnects after a server restart', async () => {
    await withRig(async (rig) => {
      rig.put('a', 'red');
      await rig.converged();
      rig.server.bookmark(3);
      await rig.server.stop();
      rig.put('a', 'green');
      await rig.server.start();
      await rig.converged();
      expect(rig.events).toEqual(['added a', 'updated a']);
    });
  });

  test('same name, new uid: reported as deleted, then added', async () => {
    await withRig(async (rig) => {
      rig.put('a', 'red');
      await rig.converged();
      await rig.server.stop();
      rig.server.remove(configMaps, 'x/a');
      rig.put('a', 'blue');
      rig.server.expireHistory();
      await rig.server.start();
      await rig.converged();
      expect(rig.events).toEqual(['added a', 'deleted a', 'added a']);
    });
  });

  test("property: whatever happens to the connection, the cache converges to the server's state", async () => {
    const step = fc.oneof(
      fc.record({
        kind: fc.constant('put' as const),
        name: fc.constantFrom('a', 'b', 'c', 'd'),
        color: fc.constantFrom('red', 'blue'),
      }),
      fc.record({ kind: fc.constant('remove' as const), name: fc.constantFrom('a', 'b', 'c', 'd') }),
      fc.record({
        kind: fc.constantFrom(
          'cut' as const,
          'expire' as const,
          'bookmark' as const,
          'fail' as const,
          'settle' as const,
        ),
      }),
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 25 }), async (steps) => {
        await withRig(async (rig) => {
          for (const action of steps) {
            if (action.kind === 'put') rig.put(action.name, action.color);
            else if (action.kind === 'remove' && rig.server.get(configMaps, `x/${action.name}`) !== undefined)
              rig.server.remove(configMaps, `x/${action.name}`);
            else if (action.kind === 'cut') rig.server.cutWatches();
            else if (action.kind === 'expire') rig.server.expireHistory();
            else if (action.kind === 'bookmark') rig.server.bookmark(2);
            else if (action.kind === 'fail') rig.server.failNext(1, 500, 'InternalError');
            else
              await new Promise<void>((resolve) => {
                setImmediate(resolve);
              });
          }
          await rig.converged();
        });
      }),
      { numRuns: 15, seed: 42 },
    );
  });
});
