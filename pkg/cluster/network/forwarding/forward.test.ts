import { createSocket, type Socket } from 'node:dgram';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import type { Service, ServiceSpec } from '../../../generated/types/core-v1.ts';
import { forwardConnections } from './forward.ts';
import { forwardDatagrams } from './forward-datagrams.ts';
import { planPorts, portsOfKindCluster } from './forward-plan.ts';
import { withMappings } from './plan-mappings.ts';

const nodes = ['192.168.1.10', '192.168.1.101'];
const service = (name: string, spec: ServiceSpec, ip?: string): Service => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace: 'default', creationTimestamp: `2026-01-01T00:00:0${name.length}Z` },
  spec,
  status: ip === undefined ? {} : { loadBalancer: { ingress: [{ ip }] } },
});

test('node ports go to the nodes, load balancers to their address, and a Service with endpoints has priority', () => {
  const rows = planPorts(
    [
      service('web', { type: 'LoadBalancer', ports: [{ port: 80, nodePort: 30001 }] }, '192.168.1.200'),
      service('dns', { type: 'NodePort', ports: [{ port: 53, nodePort: 30002, protocol: 'UDP' }] }),
      service('db', { type: 'ClusterIP', ports: [{ port: 5432 }] }),
      service('ingress', { type: 'NodePort', ports: [{ port: 443, nodePort: 30003 }] }),
    ],
    nodes,
    [],
    ['default/ingress'],
  );
  expect(rows.map(({ service: name, kind, candidates, targets }) => [name, kind, candidates, targets[0]])).toEqual([
    ['default/ingress', 'NodePort', [30003, 0], { host: '192.168.1.10', port: 30003 }],
    ['default/ingress', 'LoadBalancer', [443, 8443, 0], { host: '192.168.1.10', port: 30003 }],
    ['default/dns', 'NodePort', [30002, 0], { host: '192.168.1.10', port: 30002 }],
    ['default/web', 'NodePort', [30001, 0], { host: '192.168.1.10', port: 30001 }],
    ['default/web', 'LoadBalancer', [80, 8080, 0], { host: '192.168.1.200', port: 80 }],
  ]);
});

const listening = (server: Server): Promise<number> =>
  new Promise((resolve) => {
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port));
  });

function exchange(port: number, text: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ port, host: '127.0.0.1' }, () => socket.end(text));
    let answer = '';
    socket.on('data', (chunk: Buffer) => (answer += chunk.toString()));
    socket.on('error', reject);
    socket.on('end', () => resolve(answer));
  });
}

test('a connection goes to the first target that accepts it, and either side can close first', async () => {
  const echo = createServer({ allowHalfOpen: true }, (socket) => {
    let text = '';
    socket.on('data', (chunk: Buffer) => (text += chunk.toString()));
    socket.on('end', () => socket.end(`got ${text}`));
  });
  const unused = createServer();
  const closedPort = await listening(unused);
  unused.close();
  const echoPort = await listening(echo);
  const front = createServer();
  let targets = [closedPort, echoPort];
  forwardConnections(front, () => targets.map((port) => ({ host: '127.0.0.1', port })));
  const port = await listening(front);
  expect(await exchange(port, 'hello')).toBe('got hello');
  targets = [closedPort];
  await expect(exchange(port, 'hello')).rejects.toThrow('ECONNRESET');
  front.close();
  echo.close();
});

test('a connection to a Service with a ready pod waits until its port opens', async () => {
  const late = createServer((socket) => socket.end('hello').resume());
  const latePort = await listening(late);
  late.close();
  const front = createServer();
  forwardConnections(front, () => [{ host: '127.0.0.1', port: latePort, isReady: true }]);
  front.on('connection', () => setTimeout(() => late.listen(latePort, '127.0.0.1'), 100));
  expect(await exchange(await listening(front), '')).toBe('hello');
  front.close();
  late.close();
});

const bound = (socket: Socket): Promise<number> =>
  new Promise((resolve) => {
    socket.bind(0, '127.0.0.1', () => resolve(socket.address().port));
  });

test('datagrams go to the first target that accepts them, and replies go back to their client', async () => {
  const echo = createSocket('udp4');
  echo.on('message', (data, { port }) => echo.send(`got ${data.toString()}`, port, '127.0.0.1'));
  const unused = createSocket('udp4');
  const closedPort = await bound(unused);
  unused.close();
  const echoPort = await bound(echo);
  const front = createSocket('udp4');
  forwardDatagrams(front, () => [closedPort, echoPort].map((port) => ({ host: '127.0.0.1', port })));
  const port = await bound(front);
  const clients = [createSocket('udp4'), createSocket('udp4')];
  for (const text of ['one', 'two'])
    for (const [index, client] of clients.entries()) {
      const answer = new Promise<string>((resolve) => client.once('message', (data) => resolve(data.toString())));
      client.send(`${text} ${index}`, port, '127.0.0.1');
      expect(await answer).toBe(`got ${text} ${index}`);
    }
  for (const socket of [...clients, front, echo]) socket.close();
});

test('a mapping goes to its node, comes first, and replaces the node port that it publishes', () => {
  const ofServices = planPorts(
    [
      service('web', {
        type: 'NodePort',
        ports: [
          { port: 80, nodePort: 30080 },
          { port: 81, nodePort: 30081 },
        ],
      }),
    ],
    nodes,
  );
  const mappings = [
    { listenAddress: '127.0.0.1', hostPort: 30080, node: 'm-k8s', containerPort: 30080, protocol: 'TCP' },
    { listenAddress: '::1', hostPort: 5353, node: 'w2-k8s', containerPort: 53, protocol: 'UDP' },
  ] as const;
  expect(withMappings(ofServices, mappings, ['172.18.0.10'])).toMatchObject([
    { kind: 'Mapping', candidates: [30080], targets: [{ host: '172.18.0.10', port: 30080 }] },
    { address: '::1', protocol: 'UDP', candidates: [5353], targets: [{ host: '172.18.0.102', port: 53 }] },
    { kind: 'NodePort', servicePort: 81 },
  ]);
});

test('a kind cluster publishes no port of a pending load balancer, except the built-in ingress controller', () => {
  const rows: readonly Service[] = [
    ['a', 'pending', 'LoadBalancer'],
    ['a', 'ingress', 'NodePort'],
    ['a', 'announced', 'LoadBalancer', '192.0.2.1'],
    ['kube-system', 'ingress', 'LoadBalancer'],
  ].map(([namespace, name, type, ip], at) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace, name, creationTimestamp: String(at) },
    spec: { type: type as ServiceSpec['type'], ports: [{ port: 80, nodePort: 30_000 + at }] },
    status: { loadBalancer: { ingress: ip === undefined ? [] : [{ ip }] } },
  }));
  const published = portsOfKindCluster(planPorts(rows, ['192.0.2.10']), rows);
  expect(published.map(({ service, candidates }) => `${service} ${candidates[0]}`).sort()).toEqual([
    'a/announced 30002',
    'a/announced 80',
    'a/ingress 30001',
    'kube-system/ingress 30003',
    'kube-system/ingress 80',
  ]);
});
