import { VirtualClock } from '../../base/clock.ts';
import { runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { EventRecorder } from '../../client/event-recorder.ts';
import { InformerSet } from '../../client/informer-set.ts';
import { configMaps, events, nodes, services } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { Node, Service } from '../../generated/types/core-v1.ts';
import type { CloudContext } from './contracts.ts';
import { AddressAnnouncer, addressesAnnotation } from './local/address-announcer.ts';
import { allocateAddresses, parsePool, type AddressClaim } from './local/address-pool.ts';
import { assignAddresses } from './local/assignment.ts';
import { LocalProvider, poolName } from './local/local-provider.ts';
import { NodeController } from './node-controller.ts';
import { ServiceController } from './service-controller.ts';

describe('the pool', () => {
  const pool = parsePool('192.168.1.200-192.168.1.201, fd00::8/127');
  const claim = (fields: Partial<AddressClaim>): AddressClaim => ({
    families: ['IPv4'],
    current: [],
    requestedAddress: undefined,
    ...fields,
  });
  test('prefers the requested address, then the current one, then the lowest free one of each family', () => {
    expect(allocateAddresses(pool, claim({}), new Set())).toEqual(['192.168.1.200']);
    expect(allocateAddresses(pool, claim({}), new Set(['192.168.1.200']))).toEqual(['192.168.1.201']);
    expect(allocateAddresses(pool, claim({ current: ['192.168.1.201'] }), new Set())).toEqual(['192.168.1.201']);
    expect(allocateAddresses(pool, claim({ current: ['10.0.0.1'] }), new Set())).toEqual(['192.168.1.200']);
    expect(allocateAddresses(pool, claim({ requestedAddress: '192.168.1.201' }), new Set())).toEqual(['192.168.1.201']);
    expect(allocateAddresses(pool, claim({ families: ['IPv6', 'IPv4'] }), new Set(['fd00::8']))).toEqual([
      'fd00::9',
      '192.168.1.200',
    ]);
  });
  test.each<[string, Partial<AddressClaim>, string]>([
    ['is not in the pool', { requestedAddress: '10.0.0.1' }, 'the address 10.0.0.1 is not in the pool'],
    [
      'belongs to another',
      { requestedAddress: '192.168.1.200' },
      'the address 192.168.1.200 belongs to another Service',
    ],
    ['are all taken', {}, 'all addresses of the pool are taken'],
  ])('explains why no address is available: %s', (_, fields, message) => {
    expect(() => allocateAddresses(pool, claim(fields), new Set(['192.168.1.200', '192.168.1.201']))).toThrow(message);
  });
  test('rejects an invalid range', () => {
    for (const text of ['192.168.1.9-192.168.1.1', '192.168.1', '192.168.1.1-fd00::1', '10.0.0.0/8-10.0.0.1'])
      expect(() => parsePool(text)).toThrow(`invalid pool entry "${text}"`);
  });
});

test('an address stays on a healthy node, and otherwise moves to the node with the fewest addresses', () => {
  const usable = ['w1', 'w2'];
  expect([
    ...assignAddresses([
      { address: 'a', current: 'w1', usable: ['w1'] },
      { address: 'b', current: 'w3', usable },
      { address: 'c', current: undefined, usable },
      { address: 'd', current: 'w3', usable: [] },
      { address: 'e', current: undefined, usable: [] },
    ]),
  ]).toEqual([
    ['a', 'w1'],
    ['d', 'w3'],
    ['b', 'w2'],
    ['c', 'w1'],
  ]);
});

function node(name: string, ip: string, fields: Partial<Node['spec']> = {}, ready: 'True' | 'Unknown' = 'True'): Node {
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name },
    spec: fields,
    status: { addresses: [{ type: 'InternalIP', address: ip }], conditions: [{ type: 'Ready', status: ready }] },
  };
}

function balancer(name: string, fields: Partial<Service['spec']> = {}): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'default' },
    spec: { type: 'LoadBalancer', ipFamilies: ['IPv4'], ports: [{ port: 80 }], ...fields },
    status: {},
  };
}

interface Rig {
  readonly clock: VirtualClock;
  readonly server: FakeApiServer;
  readonly transport: MemoryTransport;
  readonly context: CloudContext;
}

function rig(): Rig {
  const clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
  const deps = { clock, random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  const client = transport.client(deps);
  const recorder = (component: string): EventRecorder => new EventRecorder(client, { component }, deps);
  return { clock, server, transport, context: { ...deps, client, informers: new InformerSet(client, deps), recorder } };
}

const addressOf = (server: FakeApiServer, name: string): string | undefined =>
  server.get(services, `default/${name}`)?.status?.loadBalancer?.ingress?.[0]?.ip;
const announcers = (server: FakeApiServer): Readonly<Record<string, string>> =>
  Object.fromEntries(
    server.all(nodes).flatMap(({ metadata }) => {
      const addresses = metadata.annotations?.[addressesAnnotation];
      return addresses === undefined ? [] : [[metadata.name ?? '', addresses]];
    }),
  );

test('a Service loses the addresses that its load balancer no longer has', async () => {
  const { clock, server, context } = rig();
  const controller = new ServiceController(context, {
    name: 'metal',
    serves: () => true,
    ensure: () => Promise.resolve({}),
    release: () => Promise.resolve(),
    waitUntilReady: () => Promise.resolve(),
    onChange: () => undefined,
  });
  server.seed(services, { ...balancer('web'), status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } });
  const stop = new AbortController();
  const done = runServices([context.informers, controller], stop.signal);
  await advanceSeconds(clock, 5);
  expect(server.get(services, 'default/web')?.status?.loadBalancer).toEqual({});
  stop.abort();
  await done;
});

test('a Service gets an address, which moves when its node is unhealthy and is released afterwards', async () => {
  const { clock, server, transport, context } = rig();
  const down = new Set<string>();
  const requested: string[] = [];
  const provider = new LocalProvider(context.informers.informer(services), silentLogger);
  provider.follow(context.informers.informer(configMaps, { namespace: 'kube-system' }));
  const running = [
    new ServiceController(context, provider),
    new AddressAnnouncer(context, (ip, port) => {
      requested.push(`${ip}:${port}`);
      return Promise.resolve(!down.has(ip));
    }),
  ];
  for (const [name, ip] of [
    ['w1', '10.0.0.1'],
    ['w2', '10.0.0.2'],
  ] as const)
    server.seed(nodes, node(name, ip));
  server.seed(services, balancer('web'));
  server.seed(services, balancer('other', { loadBalancerClass: 'example.org/metal' }));
  const stop = new AbortController();
  const done = runServices([context.informers, ...running], stop.signal);
  await advanceSeconds(clock, 5);
  // Without a pool, Services without a class are left to another controller.
  expect(addressOf(server, 'web')).toBeUndefined();
  expect(requested).toEqual([]);

  const metadata = { name: poolName, namespace: 'kube-system' };
  server.seed(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { addresses: '10.0.0.200' } });
  await advanceSeconds(clock, 1);
  expect([addressOf(server, 'web'), addressOf(server, 'other')]).toEqual(['10.0.0.200', undefined]);
  expect(announcers(server)).toEqual({ w1: '10.0.0.200' });
  transport.takeCalls();
  requested.length = 0;
  await advanceSeconds(clock, 60);
  expect(new Set(requested)).toEqual(new Set(['10.0.0.1:10256']));
  expect(Object.keys(transport.takeCalls()).filter((call) => !call.startsWith('watch'))).toEqual([]);

  down.add('10.0.0.1');
  await advanceSeconds(clock, 7);
  expect(announcers(server)).toEqual({ w2: '10.0.0.200' });

  server.seed(services, balancer('late'));
  await advanceSeconds(clock, 1);
  expect(addressOf(server, 'late')).toBeUndefined();
  expect(server.all(events).map(({ message }) => message)).toContain(
    'Error syncing load balancer: failed to ensure load balancer: all addresses of the pool are taken',
  );
  server.change(services, 'default/web', (old) => ({ ...old, spec: { ...old.spec, type: 'ClusterIP' as const } }));
  await advanceSeconds(clock, 5);
  expect(server.get(services, 'default/web')?.metadata.finalizers ?? []).toEqual([]);
  expect([addressOf(server, 'web'), addressOf(server, 'late')]).toEqual([undefined, '10.0.0.200']);

  // Another controller can take over, and nothing blocks the Service's deletion.
  server.remove(configMaps, `kube-system/${poolName}`);
  await advanceSeconds(clock, 5);
  expect(addressOf(server, 'late')).toBeUndefined();
  expect(server.get(services, 'default/late')?.metadata.finalizers ?? []).toEqual([]);
  expect(announcers(server)).toEqual({});
  stop.abort(new Error('test over'));
  await done;
});

test('a Service gets a finalizer and a status, and no annotation that its manifest lacks', async () => {
  const { clock, server, context } = rig();
  const metadata = { name: poolName, namespace: 'kube-system' };
  server.seed(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { addresses: '10.0.0.200' } });
  server.seed(services, balancer('web'));
  const provider = new LocalProvider(context.informers.informer(services), silentLogger);
  provider.follow(context.informers.informer(configMaps, { namespace: 'kube-system' }));
  const stop = new AbortController();
  const done = runServices([context.informers, new ServiceController(context, provider)], stop.signal);
  await advanceSeconds(clock, 30);
  expect(addressOf(server, 'web')).toBe('10.0.0.200');
  expect(server.get(services, 'default/web')?.metadata.annotations).toBeUndefined();
  stop.abort(new Error('test over'));
  await done;
});

test('MetalLB gets the Services without a class while it is installed, and its addresses are left alone', async () => {
  const { clock, server, context } = rig();
  const metadata = { name: poolName, namespace: 'kube-system' };
  const data = { addresses: '10.0.0.200-10.0.0.201' };
  server.seed(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
  server.seed(nodes, node('w1', '10.0.0.1'));
  server.seed(services, balancer('kept', { loadBalancerClass: 'coxswain.io/local', loadBalancerIP: '10.0.0.200' }));
  server.seed(services, balancer('web'));
  const provider = new LocalProvider(context.informers.informer(services), silentLogger);
  provider.follow(context.informers.informer(configMaps, { namespace: 'kube-system' }));
  const announcer = new AddressAnnouncer(context, () => Promise.resolve(true));
  const stop = new AbortController();
  const done = runServices([context.informers, new ServiceController(context, provider), announcer], stop.signal);
  const stateAfter = async (change: Promise<unknown>): Promise<readonly unknown[]> => {
    await Promise.all([change, advanceSeconds(clock, 5)]);
    return [addressOf(server, 'web'), announcers(server)['w1']];
  };
  const builtIn = ['10.0.0.201', '10.0.0.200,10.0.0.201'];
  expect(await stateAfter(Promise.resolve())).toEqual(builtIn);

  const webhook = { name: 'metallb-webhook-service', namespace: 'default' };
  const install = context.client.create(services, balancer(webhook.name, { type: 'ClusterIP' }));
  expect(await stateAfter(install)).toEqual([undefined, '10.0.0.200']);
  const body = { status: { loadBalancer: { ingress: [{ ip: '10.0.0.50' }] } } };
  const web = { name: 'web', namespace: 'default' };
  const assign = context.client.patch(services, web, { type: 'merge', body, subresource: 'status' });
  expect(await stateAfter(assign)).toEqual(['10.0.0.50', '10.0.0.200']);

  expect(await stateAfter(context.client.delete(services, webhook))).toEqual(builtIn);
  stop.abort(new Error('test over'));
  await done;
});

test('a restart releases no address before the pool has been read', async () => {
  const { clock, server, transport, context } = rig();
  const metadata = { name: poolName, namespace: 'kube-system' };
  server.seed(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { addresses: '10.0.0.200' } });
  const old = balancer('web');
  const finalizers = ['service.kubernetes.io/load-balancer-cleanup'];
  const annotations = { 'coxswain.io/load-balancer-provider': 'local' };
  const status = { loadBalancer: { ingress: [{ ip: '10.0.0.200', ipMode: 'VIP' }] } };
  server.seed(services, { ...old, metadata: { ...old.metadata, finalizers, annotations }, status });
  server.failNext(3, 500, 'InternalError', (_, path) => path.includes('configmaps'));
  const provider = new LocalProvider(context.informers.informer(services), silentLogger);
  provider.follow(context.informers.informer(configMaps, { namespace: 'kube-system' }));
  const stop = new AbortController();
  const done = runServices([context.informers, new ServiceController(context, provider)], stop.signal);
  await advanceSeconds(clock, 30);
  expect(addressOf(server, 'web')).toBe('10.0.0.200');
  expect(Object.keys(transport.takeCalls()).filter((call) => call.startsWith('patch'))).toEqual([]);
  stop.abort(new Error('test over'));
  await done;
});

test('with externalTrafficPolicy Local, the address goes to a node whose health check port responds', async () => {
  const { clock, server, context } = rig();
  const running = new AddressAnnouncer(context, (ip, port) => Promise.resolve(ip === '10.0.0.2' && port === 32000));
  for (const [name, ip] of [
    ['w1', '10.0.0.1'],
    ['w2', '10.0.0.2'],
  ] as const)
    server.seed(nodes, node(name, ip));
  const spec = { externalTrafficPolicy: 'Local' as const, healthCheckNodePort: 32000 };
  const web = balancer('web', spec);
  const finalizers = ['service.kubernetes.io/load-balancer-cleanup'];
  const metadata = { ...web.metadata, finalizers, annotations: { 'coxswain.io/load-balancer-provider': 'local' } };
  server.seed(services, { ...web, metadata, status: { loadBalancer: { ingress: [{ ip: '10.0.0.200' }] } } });
  const stop = new AbortController();
  const done = runServices([context.informers, running], stop.signal);
  await advanceSeconds(clock, 1);
  expect(announcers(server)).toEqual({ w2: '10.0.0.200' });
  stop.abort(new Error('test over'));
  await done;
});

test('initializes a waiting node, and keeps an unreachable one', async () => {
  const { clock, server, context } = rig();
  const taint = { key: 'node.cloudprovider.kubernetes.io/uninitialized', effect: 'NoSchedule' as const };
  server.seed(nodes, node('new', '10.0.0.1', { taints: [taint, { key: 'mine', effect: 'NoSchedule' }] }));
  server.seed(nodes, node('away', '10.0.0.3', {}, 'Unknown'));
  const stop = new AbortController();
  const done = runServices([context.informers, new NodeController(context)], stop.signal);
  await advanceSeconds(clock, 1);
  expect(
    server
      .all(nodes)
      .map(({ metadata }) => metadata.name)
      .sort(),
  ).toEqual(['away', 'new']);
  expect(server.get(nodes, 'new')).toMatchObject({
    metadata: { labels: { 'node.kubernetes.io/instance-type': 'local' } },
    spec: { providerID: 'local://new', taints: [{ key: 'mine' }] },
  });
  stop.abort(new Error('test over'));
  await done;
});

test('a Service that a rollback restores keeps its address, and not that of its namesake', async () => {
  const { clock, server, context } = rig();
  const provider = new LocalProvider(context.informers.informer(services), silentLogger);
  provider.follow(context.informers.informer(configMaps, { namespace: 'kube-system' }));
  const metadata = { namespace: 'kube-system', name: poolName };
  server.seed(configMaps, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata,
    data: { addresses: '192.0.2.1-192.0.2.9' },
  });
  server.seed(services, balancer('web'));
  const stop = new AbortController();
  const done = runServices([context.informers, new ServiceController(context, provider)], stop.signal);
  await advanceSeconds(clock, 5);
  expect(addressOf(server, 'web')).toBe('192.0.2.1');
  const loadBalancer = { ingress: [{ ip: '192.0.2.5' }] };
  server.change(services, 'default/web', (web) => ({ ...web, status: { ...web.status, loadBalancer } }));
  await advanceSeconds(clock, 5);
  expect(addressOf(server, 'web')).toBe('192.0.2.5');
  stop.abort();
  await done;
});
