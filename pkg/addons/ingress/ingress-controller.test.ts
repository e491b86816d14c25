import { beforeEach, expect, test } from '@jest/globals';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { EventRecorder } from '../../client/event-recorder.ts';
import { endpointSlices, ingressClasses, ingresses, services } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { ClusterState } from './cluster/cluster-state.ts';
import { Proxy } from './haproxy/proxy.ts';
import { IngressController } from './ingress-controller.ts';
import { FakeProxyProcess } from './testing/fake-proxy-process.ts';

const clock = new VirtualClock(1_700_000_000_000);
const deps = { clock, random: new SeededRandom(1), logger: silentLogger };
let directory: string;
beforeEach(() => {
  directory = temporaryDirectory('coxswain-ingress-');
});

function slice(name: string, address: string): object {
  return {
    metadata: { namespace: 'shop', name, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: [{ name: '', port: 80 }],
    endpoints: [{ addresses: [address], conditions: { ready: true } }],
  };
}

test('batches changes into one reload, writes the status once, and does nothing while idle for an hour', async () => {
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  const client = transport.client(deps);
  const running = new FakeProxyProcess(directory);
  server.seed(ingressClasses, {
    metadata: { name: 'c' },
    spec: { controller: 'coxswain.io/ingress-controller' },
  } as never);
  const spec = (clusterIP: string): object => ({ clusterIP, clusterIPs: [clusterIP], ports: [{ port: 80 }] });
  server.seed(services, { metadata: { namespace: 'kube-system', name: 'ingress' }, spec: spec('10.96.0.9') } as never);
  for (const name of ['web', 'unused']) {
    server.seed(services, { metadata: { namespace: 'shop', name }, spec: spec('10.96.0.1') } as never);
    server.seed(endpointSlices, slice(name, '10.0.0.1') as never);
  }
  const state = new ClusterState(client, [], deps);
  const controller = new IngressController(
    {
      namespace: 'kube-system',
      service: 'ingress',
      ports: { http: 8080, https: 8443 },
    },
    {
      ...deps,
      client,
      state,
      others: [],
      proxy: new Proxy(
        { directory, ipv6: false, accessLog: false },
        { ...deps, runtimeApi: running.runtimeApi, checkConfig: running.checkConfig },
      ),
      events: new EventRecorder(client, { component: 'test' }, deps),
    },
  );
  const stop = new AbortController();
  const done = Promise.all([state.run(stop.signal), controller.run(stop.signal)]);
  await advanceSeconds(clock, 5);
  expect(running.reloads).toBe(1);

  for (const name of ['a', 'b', 'c'])
    server.seed(ingresses, {
      metadata: { namespace: 'shop', name },
      spec: {
        ingressClassName: 'c',
        rules: [
          {
            host: `${name}.example.com`,
            http: {
              paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }],
            },
          },
        ],
      },
      status: {},
    } as never);
  await advanceSeconds(clock, 5);
  expect(running.reloads).toBe(2);
  expect(server.all(ingresses).map(({ status }) => status.loadBalancer?.ingress)).toEqual(
    Array.from({ length: 3 }, () => [{ ip: '10.96.0.9' }]),
  );

  transport.takeCalls();
  server.change(endpointSlices, 'shop/unused', (old) => ({ ...old, endpoints: [] }));
  await advanceSeconds(clock, 3600);
  const calls = Object.keys(transport.takeCalls()).filter((name) => !name.startsWith('watch '));
  expect({ calls, reloads: running.reloads, commands: running.commands }).toEqual({
    calls: [],
    reloads: 2,
    commands: [],
  });

  server.change(endpointSlices, 'shop/web', (old) => ({ ...old, ...slice('web', '10.0.0.2') }));
  await advanceSeconds(clock, 0.01);
  expect(controller.isUpToDate).toBe(false);
  await advanceSeconds(clock, 1);
  expect(controller.isUpToDate).toBe(true);
  expect(running.commands[0]).toMatch(/^set server shop_web_80_\w+\/s2 addr 10\.0\.0\.2 port 80$/);
  expect(running.reloads).toBe(2);
  expect(running.checks).toBe(1);
  stop.abort(new Error('done'));
  await done;
});
