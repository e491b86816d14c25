import { connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { featuresOfVersion } from '../api/features/features-of-version.ts';
import { listen, stopListening } from '../base/http/listen.ts';
import { freePorts } from '../base/testing/free-ports.ts';
import { until } from '../base/testing/until.ts';
import { endpointSlices, services } from '../client/resources.ts';
import type { Service, ServiceSpec } from '../generated/types/core-v1.ts';
import type { EndpointSlice } from '../generated/types/discovery-v1.ts';
import { servesLocalhost } from './localhost-node-ports.ts';
import { NftablesWriter } from './nftables/nftables-writer.ts';
import { proxySettings } from './settings.ts';
import { ProxyRig } from './testing/proxy-rig.ts';

test.each([
  ['1.38', 'nftables', ['primary', 'localhost'], true],
  ['1.38', 'nftables', ['0.0.0.0/0', '127.0.0.1/32'], true],
  ['1.38', 'nftables', ['all'], false],
  ['1.38', 'nftables', ['::1/128'], false],
  ['1.38', 'nftables', [], false],
  ['1.38', 'iptables', ['localhost'], false],
  ['1.37', 'nftables', ['localhost'], false],
] as const)('%s in %s mode with %j serves 127.0.0.1: %s', (version, mode, nodePortAddresses, expected) => {
  const { settings } = proxySettings({ mode, nodePortAddresses });
  expect(servesLocalhost(settings, 'IPv4', featuresOfVersion(version))).toBe(expected);
});

describe('a node port on localhost', () => {
  let rig: ProxyRig;
  let nodePort = 0;
  const backends: Server[] = [];

  /** Adds a backend that answers with its node's name when the client has sent everything. */
  async function addBackend(nodeName: string): Promise<void> {
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      const chunks: Buffer[] = [];
      socket.on('data', (chunk: Buffer) => chunks.push(chunk));
      socket.on('end', () => socket.end(`${nodeName} got ${String(Buffer.concat(chunks))}`));
    });
    backends.push(server);
    const port = await listen(server, { host: '127.0.0.1', port: 0 });
    rig.server.seed(endpointSlices, {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { namespace: 'a', name: nodeName, labels: { 'kubernetes.io/service-name': 'web' } },
      addressType: 'IPv4',
      ports: [{ port }],
      endpoints: [{ addresses: ['127.0.0.1'], nodeName }],
    } as EndpointSlice);
  }

  const request = (): Promise<string> =>
    text(connect({ host: '127.0.0.1', port: nodePort }).end('hello')).catch(
      (err: NodeJS.ErrnoException) => err.code ?? '',
    );

  const waitFor = (answer: RegExp): Promise<boolean> =>
    until(`an answer like ${answer.source}`, async () => {
      await rig.advanceSeconds(1);
      return answer.test(await request());
    });

  async function start(spec: ServiceSpec): Promise<void> {
    rig.server.seed(services, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace: 'a', name: 'web' },
      spec: { clusterIP: '10.96.0.5', type: 'NodePort', ports: [{ port: 80, nodePort }], ...spec },
      status: {},
    } as Service);
    rig.start('IPv4', new NftablesWriter(rig.kernel.run, 'IPv4'), {
      mode: 'nftables',
      nodePortAddresses: ['localhost'],
    });
    await waitFor(/got hello/);
  }

  async function distinctAnswers(): Promise<readonly string[]> {
    const answers = new Set<string>();
    for (let count = 0; count < 12; count++) answers.add(await request());
    return [...answers].sort();
  }

  beforeEach(async () => {
    rig = new ProxyRig();
    rig.version = '1.38';
    [nodePort = 0] = await freePorts(1);
    await addBackend('n');
    await addBackend('other');
  });
  afterEach(async () => {
    await rig.end();
    await Promise.all(backends.splice(0).map(stopListening));
  });

  test('reaches every backend, and closes with its Service', async () => {
    await start({});
    expect(await distinctAnswers()).toEqual(['n got hello', 'other got hello']);
    rig.server.remove(services, 'a/web');
    await waitFor(/ECONNREFUSED/);
  });

  test('keeps to one backend with session affinity', async () => {
    await start({ sessionAffinity: 'ClientIP' });
    expect(await distinctAnswers()).toHaveLength(1);
  });

  test('reaches only local backends with the traffic policy Local', async () => {
    await start({ externalTrafficPolicy: 'Local' });
    expect(await distinctAnswers()).toEqual(['n got hello']);
    rig.server.remove(endpointSlices, 'a/n');
    await waitFor(/ECONNREFUSED/);
  });
});
