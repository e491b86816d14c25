import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { Informer } from '../../client/informer.ts';
import type { ClientConfig } from '../../client/kubeconfig.ts';
import { nodes, pods } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { Node, Pod } from '../../generated/types/core-v1.ts';
import { kubeletReader, kubeletUrl } from './kubelet-reader.ts';
import { serveMetrics } from './metrics-api.ts';
import { MetricsServer } from './metrics-server.ts';
import { parseResourceSamples } from './resource-samples.ts';
import { Scraper } from './scraper.ts';
import { UsageStore, usageBetween } from './usage-store.ts';

const clock = new VirtualClock();
const access = { addressTypes: ['InternalIP', 'Hostname'], port: 10250, useStatusPort: true, insecure: true } as const;

describe('samples of a kubelet', () => {
  it('parses node and container samples with their timestamps', () => {
    const sample = parseResourceSamples(
      [
        '# TYPE node_cpu_usage_seconds_total counter',
        'node_cpu_usage_seconds_total 12.5 2000',
        'node_memory_working_set_bytes 1.048576e+06 2000',
        'container_cpu_usage_seconds_total{container="web",namespace="shop",pod="a"} 3 1990',
        'container_memory_working_set_bytes{container="web",namespace="shop",pod="a"} 4096 1990',
        'container_start_time_seconds{container="web",namespace="shop",pod="a"} 1.5',
        'kubelet_something_else{x="y"} 1',
      ].join('\n'),
      9999,
    );
    expect(sample.node).toEqual({ cpuSeconds: 12.5, memoryBytes: 1_048_576, atMs: 2000 });
    expect(sample.pods.get('shop/a')?.get('web')).toEqual({
      cpuSeconds: 3,
      memoryBytes: 4096,
      atMs: 1990,
      startMs: 1500,
    });
  });

  it('omits a pod if one of its containers has no sample', () => {
    const text = [
      'container_cpu_usage_seconds_total{container="a",namespace="n",pod="p"} 3 1',
      'container_memory_working_set_bytes{container="a",namespace="n",pod="p"} 1 1',
      'container_cpu_usage_seconds_total{container="b",namespace="n",pod="p"} 3 1',
    ].join('\n');
    expect(parseResourceSamples(text, 0).pods.size).toBe(0);
  });
});

describe('usage between two samples', () => {
  const point = (atMs: number, cpuSeconds: number, startMs?: number) => ({
    atMs,
    cpuSeconds,
    memoryBytes: 1,
    ...(startMs !== undefined && { startMs }),
  });
  it.each([
    ['the rate between them', point(0, 10), point(10_000, 15), 0.5],
    ['a new container, from its start', undefined, point(11_000, 2.5, 6_000), 0.5],
    ['a container that restarted in between, from its new start', point(0, 10), point(11_000, 2.5, 6_000), 0.5],
    [
      'a two-second-old container, whose usage is mostly startup: unknown',
      undefined,
      point(8_000, 1, 6_000),
      undefined,
    ],
    ['an old container seen for the first time: unknown', undefined, point(100_000, 50, 1_000), undefined],
    ['a first sample without a start: unknown', undefined, point(10_000, 2), undefined],
    ['the same sample twice: unknown', point(10_000, 2), point(10_000, 2), undefined],
  ])('%s', (_, previous, last, cores) => {
    expect(usageBetween(previous, last, 30_000)?.cores).toBe(cores);
  });
});

test('a kubelet is scraped at its preferred address and port', () => {
  const node = {
    metadata: { name: 'w1' },
    status: {
      addresses: [
        { type: 'Hostname', address: 'w1' },
        { type: 'InternalIP', address: 'fd00::1' },
      ],
      daemonEndpoints: { kubeletEndpoint: { Port: 1234 } },
    },
  } as unknown as Node;
  expect(kubeletUrl(node, { ...access, caPath: undefined })).toBe('https://[fd00::1]:1234');
  expect(kubeletUrl(node, { ...access, caPath: undefined, useStatusPort: false })).toBe('https://[fd00::1]:10250');
  expect(() => kubeletUrl(node, { ...access, caPath: undefined, addressTypes: ['ExternalIP'] })).toThrow(
    'node w1 has no address of the types ExternalIP',
  );
});

test('keeps one connection per node and closes it when the node is deleted', async () => {
  const open = new Set<string>();
  const connect = jest.fn((config: ClientConfig) => {
    open.add(config.server);
    const raw = async (): Promise<string> => Promise.resolve('');
    return { config, raw, close: () => open.delete(config.server) } as unknown as ApiClient;
  });
  const deps = { clock, random: new SeededRandom(1), logger: silentLogger };
  const read = kubeletReader({ server: '' } as ClientConfig, { ...access, caPath: undefined }, { ...deps, connect });
  const at = (address: string): Node =>
    ({ metadata: { name: 'w1' }, status: { addresses: [{ type: 'InternalIP', address }] } }) as unknown as Node;
  for (const faultyRun of [new AbortController(), new AbortController()]) {
    await read(at('192.0.2.1'), faultyRun.signal);
    await read(at('192.0.2.1'), faultyRun.signal);
    await read(at('192.0.2.2'), faultyRun.signal);
    expect([...open]).toEqual(['https://192.0.2.2:10250']);
    faultyRun.abort();
    expect(open.size).toBe(0);
  }
  expect(connect).toHaveBeenCalledTimes(4);
});

/** Two nodes whose kubelets report that a pod uses half a core; the API server knows one token and allows one user. */
class Rig {
  readonly deps = { clock, random: new SeededRandom(1), logger: silentLogger };
  readonly api = new FakeApiServer(this.deps);
  readonly stop = new AbortController();
  readonly store = new UsageStore(30_000);
  readonly scraped: string[] = [];
  readonly unreachable = new Set<string>();
  readonly server: MetricsServer;
  readonly scraper: Scraper;
  readonly #running: Promise<void>[];
  constructor() {
    const client = new MemoryTransport(this.api).client(this.deps);
    const nodeInformer = new Informer(client, nodes, {}, this.deps);
    const podInformer = new Informer(client, pods, {}, this.deps);
    const startMs = clock.nowMs();
    this.scraper = new Scraper({
      nodes: nodeInformer,
      store: this.store,
      resolutionMs: 15_000,
      clock,
      logger: silentLogger,
      read: (node) => {
        const name = node.metadata.name ?? '';
        this.scraped.push(name);
        if (this.unreachable.has(name)) return Promise.reject(new Error('no route'));
        const now = clock.nowMs();
        const seconds = (now - startMs) / 1000;
        const of = '{container="web",namespace="shop",pod="web-1"}';
        return Promise.resolve(
          [
            `node_cpu_usage_seconds_total ${100 + seconds} ${now}`,
            `node_memory_working_set_bytes 1048576 ${now}`,
            ...(name === 'w1'
              ? [
                  `container_cpu_usage_seconds_total${of} ${seconds / 2} ${now}`,
                  `container_memory_working_set_bytes${of} 2097152 ${now}`,
                ]
              : []),
          ].join('\n'),
        );
      },
    });
    this.server = new MetricsServer({ store: this.store, nodes: nodeInformer, pods: podInformer });
    for (const name of ['w1', 'w2'])
      this.api.seed(nodes, { apiVersion: 'v1', kind: 'Node', metadata: { name } } as Node);
    this.api.seed(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'shop', name: 'web-1', labels: { app: 'web' } },
    } as unknown as Pod);
    this.#running = [nodeInformer, podInformer, this.scraper].map((part) => part.run(this.stop.signal));
  }
  get(path: string, headers: Readonly<Record<string, string>> = {}) {
    return this.server.handle(new URL(path, 'https://metrics'), { method: 'GET', headers });
  }
  async end(): Promise<void> {
    this.stop.abort(new Error('test over'));
    await Promise.all(this.#running);
  }
}

test("the table sums a pod's container usage across units", () => {
  const use = (memoryBytes: number) => ({ atMs: 0, windowMs: 15_000, cores: 0.1, memoryBytes });
  const containers = new Map([
    ['a', use(2 * 1024 ** 2)],
    ['b', use(512 * 1024)],
  ]);
  const pod = { metadata: { namespace: 'shop', name: 'web' } };
  const sources = { store: { pod: () => containers }, pods: { list: () => [pod], get: () => pod } };
  const apiVersion = 'metrics.k8s.io/v1beta1';
  const requested = { apiVersion, resource: 'pods', namespace: 'shop', name: undefined } as const;
  expect(serveMetrics(requested, new URLSearchParams(), 'as=Table', sources as never).body).toMatchObject({
    rows: [{ cells: ['web', '200m', '2560Ki', '15s'] }],
  });
});

describe('the metrics API', () => {
  let rig: Rig;
  beforeEach(() => {
    rig = new Rig();
  });
  afterEach(() => rig.end());

  it('reports node and pod usage two seconds after the first sample', async () => {
    await advanceSeconds(clock, 3);
    expect(rig.get('/apis/metrics.k8s.io/v1beta1/nodes/w1').body).toMatchObject({
      kind: 'NodeMetrics',
      metadata: { name: 'w1' },
      window: '2s',
      usage: { cpu: '1000000000n', memory: '1Mi' },
    });
    const list = rig.get('/apis/metrics.k8s.io/v1beta1/namespaces/shop/pods?labelSelector=app%3Dweb').body;
    expect(list).toMatchObject({
      kind: 'PodMetricsList',
      items: [
        {
          metadata: { namespace: 'shop', name: 'web-1', labels: { app: 'web' } },
          containers: [{ name: 'web', usage: { cpu: '500000000n', memory: '2Mi' } }],
        },
      ],
    });
    expect(rig.get('/apis/metrics.k8s.io/v1beta1/pods?labelSelector=app%3Dother').body['items']).toEqual([]);
  });

  it('is ready once it knows the usage of every node', async () => {
    await advanceSeconds(clock, 1);
    expect(rig.scraper.health()).toBe('no metrics to serve');
    await advanceSeconds(clock, 2);
    expect(rig.scraper.health()).toBeUndefined();
    expect(rig.get('/apis/metrics.k8s.io/v1beta1/nodes').body['items']).toHaveLength(2);
  });

  it('scrapes each kubelet every 15 seconds, even if it is down', async () => {
    await advanceSeconds(clock, 3);
    rig.unreachable.add('w2');
    rig.scraped.length = 0;
    await advanceSeconds(clock, 60);
    expect(rig.scraped.filter((name) => name === 'w1')).toHaveLength(4);
    expect(rig.scraped.filter((name) => name === 'w2')).toHaveLength(4);
    expect(rig.scraper.health()).toBeUndefined();
    rig.unreachable.add('w1');
    await advanceSeconds(clock, 60);
    expect(rig.scraper.health()).toBe('no kubelet has responded for three intervals');
  });

  it('omits a node after two failed scrapes, until it responds again', async () => {
    const known = (): unknown => (rig.get('/apis/metrics.k8s.io/v1beta1/nodes').body['items'] as unknown[]).length;
    await advanceSeconds(clock, 3);
    rig.unreachable.add('w2');
    await advanceSeconds(clock, 16);
    expect(known()).toBe(2);
    await advanceSeconds(clock, 15);
    expect(known()).toBe(1);
    rig.unreachable.clear();
    await advanceSeconds(clock, 18);
    expect(known()).toBe(2);
  });

  it('forgets a node that is deleted', async () => {
    await advanceSeconds(clock, 3);
    rig.api.remove(nodes, 'w2');
    await advanceSeconds(clock, 1);
    expect(rig.get('/apis/metrics.k8s.io/v1beta1/nodes').body['items']).toHaveLength(1);
  });

  it('serves v1 with the same content as v1beta1', async () => {
    await advanceSeconds(clock, 3);
    const text = (version: string, path: string): string =>
      JSON.stringify(rig.get(`/apis/metrics.k8s.io/${version}${path}`));
    for (const path of ['', '/nodes', '/nodes/w1', '/pods']) {
      expect(text('v1', path)).toContain('"metrics.k8s.io/v1"');
      expect(text('v1', path)).toBe(text('v1beta1', path).replaceAll('/v1beta1', '/v1'));
    }
  });

  it('serves discovery, tables and 404s', async () => {
    await advanceSeconds(clock, 3);
    expect(rig.get('/apis/metrics.k8s.io/v1beta1').body).toMatchObject({ kind: 'APIResourceList' });
    expect(rig.get('/apis/metrics.k8s.io/v1beta1/namespaces/shop/pods/gone').body['message']).toBe(
      'podmetrics.metrics.k8s.io "shop/gone" not found',
    );
    expect(rig.get('/apis/metrics.k8s.io/v1beta1/pods?watch=true')).toMatchObject({ status: 405 });
    expect(rig.get('/apis/metrics.k8s.io/v1beta1/pods?labelSelector=%3D%3D')).toMatchObject({ status: 400 });
    const table = rig.get('/apis/metrics.k8s.io/v1beta1/pods', {
      accept: 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json',
    });
    expect(table.body).toMatchObject({ kind: 'Table', rows: [{ cells: ['web-1', '500000000n', '2Mi', '2s'] }] });
  });
});
