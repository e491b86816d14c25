// Runs the forwarder against an API server in memory.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { runDuringTest, VirtualDependencies } from '../../../base/testing/service-rig.ts';
import { stub } from '../../../base/testing/stub.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { endpointSlices, services } from '../../../client/resources.ts';
import { FakeApiServer } from '../../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../../client/testing/virtual-time.ts';
import type { Endpoint } from '../../../generated/types/discovery-v1.ts';
import type { ForwardedPort } from '../../model/contracts/node.ts';
import type { HostListener, PortRequest } from './forward-listen.ts';
import { ServiceForwarder } from './forward-services.ts';

jest.mock('../../../client/connect-client.ts', () => ({ connectClient: jest.fn() }));

test('publishes the ports of Services once kubeadm has finished, and closes them when it stops', async () => {
  const deps = new VirtualDependencies();
  const server = new FakeApiServer(deps);
  jest.mocked(connectClient).mockReturnValue(new MemoryTransport(server).client(deps));
  const directory = temporaryDirectory('forward-');
  const kubeconfig = `${directory}/admin.conf`;
  const stateFile = `${directory}/ports.json`;
  mkdirSync(`${directory}/tmp`);
  writeFileSync(`${directory}/tmp/kubeadm-progress.json`, '');
  writeFileSync(
    kubeconfig,
    JSON.stringify({
      'current-context': 'test',
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      clusters: [{ name: 'test', cluster: { server: 'http://memory' } }],
      users: [{ name: 'test', user: {} }],
    }),
  );
  for (const name of ['first', 'second']) {
    server.seed(services, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace: 'default', name },
      spec: { type: 'LoadBalancer', ports: [{ port: 80 }] },
      status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } },
    });
  }
  const openPorts = new Set<number>();
  const listen = ({ candidates }: PortRequest): HostListener => {
    const port = candidates.find((candidate) => !openPorts.has(candidate)) ?? 0;
    openPorts.add(port);
    return { port, server: stub({ close: () => openPorts.delete(port) }) };
  };
  const pass = jest.fn();
  const stop = runDuringTest(
    new ServiceForwarder(
      {
        kubeconfig,
        stateFile,
        stateDirectory: directory,
        nodes: [],
        pass,
        open: async (requests) => requests.map(listen),
      },
      deps,
    ),
  );
  const serviceOnPort80 = async (): Promise<string | undefined> => {
    await advanceSeconds(deps.clock, 1);
    return (JSON.parse(readFileSync(stateFile, 'utf8')) as ForwardedPort[]).find(({ port }) => port === 80)?.service;
  };

  await advanceSeconds(deps.clock, 1);
  expect(openPorts.size).toBe(0);
  rmSync(`${directory}/tmp`, { recursive: true });
  expect(await serviceOnPort80()).toBe('default/first');
  expect(pass).toHaveBeenCalledTimes(2);
  expect(deps.logged).toEqual(['published port on the host', 'port is not available on the host']);

  const metadata = { namespace: 'default', name: 'slice', labels: { 'kubernetes.io/service-name': 'second' } };
  server.seed(endpointSlices, {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata,
    addressType: 'IPv4',
    endpoints: [],
  });
  expect(await serviceOnPort80()).toBe('default/first');
  server.change(endpointSlices, 'default/slice', (slice) => ({
    ...slice,
    endpoints: [stub<Endpoint>({ addresses: ['192.0.2.2'] })],
  }));
  expect(await serviceOnPort80()).toBe('default/second');
  server.remove(services, 'default/second');
  expect(await serviceOnPort80()).toBe('default/first');
  await stop();
  expect(openPorts.size).toBe(0);
});
