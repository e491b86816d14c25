import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { unversionedImageTag } from '../../../pkg/base/kubernetes-version.ts';
import { MockHost } from '../../support/registries/mock-host.ts';

jest.setTimeout(900_000);
const host = new MockHost();
const image = { image: 'plain.test/team/app:1', imagePullPolicy: 'IfNotPresent' } as const;
const hostNames = ['host.coxswain.internal', 'host.docker.internal', 'host.minikube.internal'];

/** Serves TCP and UDP at each ADDRESS:PORT. Every reply is that pair, and the client's address. */
const servers = `for (const at of process.argv.slice(1)) {
  const [, address, port] = /(.*):(\\d+)/.exec(at);
  require('http').createServer(({ socket }, response) => response.end(at + ' ' + socket.remoteAddress)).listen(port, address);
  const udp = require('dgram').createSocket(address.includes(':') ? 'udp6' : 'udp4');
  udp.on('message', (_, from) => udp.send(at + ' ' + from.address, from.port, from.address)).bind(port, address);
}`;
/** Prints the reply of each PROTOCOL/ADDRESS/PORT, or "none" after a number of attempts. */
const client = `const [attempts, ...targets] = process.argv.slice(1);
const once = (protocol, host, port) => new Promise((resolve) => {
  setTimeout(resolve, 2000);
  if (protocol === 'tcp') return require('http').get({ host, port }, (r) => r.on('data', resolve)).on('error', () => {});
  require('dgram').createSocket(host.includes(':') ? 'udp6' : 'udp4').on('message', resolve).send('?', port, host);
});
Promise.all(targets.map(async (target) => {
  let reply;
  for (let attempt = 0; attempt < attempts; attempt++) reply ??= await once(...target.split('/'));
  return String(reply ?? 'none').split(' ')[0];
})).then((replies) => process.stdout.write(replies.join(), () => process.exit()));`;

const fromHost = async (attempts: number, ...targets: string[]): Promise<readonly string[]> =>
  (await host.run([process.execPath, '-e', client, `${attempts}`, ...targets])).stdout.split(',');
const fromNode = async (attempts: number, ...targets: string[]): Promise<readonly string[]> =>
  (await host.coxswain(['shell', 'w1-k8s', '--', 'node', '-e', client, `${attempts}`, ...targets])).split(',');
const get = async (what: string, template: string): Promise<readonly string[]> =>
  (await host.kubectl(['get', ...what.split(' '), '-o', `jsonpath=${template}`])).split(' ');
const onHost = (script: string): Promise<unknown> => host.run(['sh', '-ec', script]);
const fetchAll = (urls: readonly string[], attempts = 20): string =>
  urls
    .map(
      (url) =>
        `(for i in $(seq ${attempts}); do timeout 3 wget -qO- ${url} && exit; sleep 1; done 2> /dev/null; printf none); echo`,
    )
    .join('; ');

async function fromPod(urls: readonly string[], attempts?: number): Promise<readonly string[]> {
  const pod = ['exec', 'client', '--', 'sh', '-c', fetchAll(urls, attempts)];
  return (await host.kubectl(pod)).trim().split('\n');
}

/** A server on the worker, a client on the control plane node, and a Service for each choice of families. */
async function deploy(): Promise<void> {
  const ports = (more: (protocol: string) => object): readonly object[] =>
    ['TCP', 'UDP'].map((protocol) => ({ name: protocol.toLowerCase(), protocol, ...more(protocol) }));
  const service = (name: string, nodePort: number, spec: object): object => ({
    ...{ apiVersion: 'v1', kind: 'Service', metadata: { name } },
    spec: {
      type: 'LoadBalancer',
      selector: { app: 'server' },
      ports: ports(() => ({ port: 7000, nodePort })),
      ...spec,
    },
  });
  const pod = (name: string, nodeName: string, container: object): object => ({
    ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } } },
    spec: { nodeName, terminationGracePeriodSeconds: 0, containers: [{ name, ...container }] },
  });
  const items = [
    pod('server', 'w1-k8s', {
      image: `coxswain:${unversionedImageTag}`,
      command: ['node', '-e', servers, ':::7000'],
      ports: ports(() => ({ containerPort: 7000, hostPort: 7001 })),
    }),
    pod('client', 'm-k8s', { ...image, command: ['sleep', '9999'] }),
    service('both', 30001, { ipFamilyPolicy: 'RequireDualStack' }),
    service('six', 30002, { ipFamilies: ['IPv6'] }),
  ];
  await host.kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await host.kubectl(['wait', '--for=condition=Ready', 'pod', '--all', '--timeout=180s']);
}

const kindFile = `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
networking:
  ipFamily: dual
  podSubnet: 192.168.0.0/16,fd00:aa::/56
  serviceSubnet: 10.0.0.0/16,fd00:bb::/112
nodes:
  - role: control-plane
    extraPortMappings:
      - {hostPort: 9001, containerPort: 30001, listenAddress: 127.0.0.7}
      - {hostPort: 9001, containerPort: 30001, listenAddress: 127.0.0.7, protocol: UDP}
      - {hostPort: 9002, containerPort: 30002, listenAddress: '::1'}
  - role: worker
    extraPortMappings:
      - {hostPort: 9003, containerPort: 7001, listenAddress: 0.0.0.0}
      - {hostPort: 9003, containerPort: 7001, listenAddress: 0.0.0.0, protocol: UDP}
`;

beforeAll(async () => {
  await host.start();
  writeFileSync(path.join(host.directory, 'kind.yaml'), kindFile);
  writeFileSync(path.join(host.directory, 'servers.cjs'), servers.replace('slice(1)', 'slice(2)'));
  // A LAN on the first network that the pod range leaves, and a route of a VPN in a table of its own.
  await onHost(`ip link add lan up type veth peer name peer; ip link set peer up
    ip address add 10.213.213.5/24 dev lan; ip route add default dev lan; ip route add 10.213.214.0/24 dev lan table 52
    setsid -f ${process.execPath} servers.cjs 0.0.0.0:5000 127.0.0.1:6001 127.0.0.1:6002 ::1:6003 > /dev/null 2>&1`);
});
afterAll(async () => {
  await onHost(`ss -Hltnp 'sport = 5000' | grep -oP 'pid=\\K\\d+' | xargs -r kill`);
  await host.stop();
});

describe.each([
  ['kubeadm', []],
  ['quick', ['--quick']],
])('a dual-stack %s cluster with its own ranges', (name, flags) => {
  beforeAll(async () => {
    await host.coxswain(['delete', '--all']);
    await host.create(name, [...flags, '--config=kind.yaml', '--host-loopback-port=6001,6003', `--ca=${host.caFile}`]);
    await deploy();
  });

  test("nodes avoid the ranges and the host's routes, and have both families", async () => {
    expect(await get('nodes', '{.items[*].status.addresses[?(@.type=="InternalIP")].address}')).toEqual([
      ...['10.213.215.10', 'fd63:10:213:215::10', '10.213.215.101', 'fd63:10:213:215::101'],
    ]);
    expect(await fromPod(['http://10.213.213.5:5000'])).toEqual(['0.0.0.0:5000 10.213.213.5']);
  });

  test('the API server and cluster DNS have their addresses in the Service range', async () => {
    expect(await host.kubectl(['exec', 'client', '--', 'cat', '/etc/resolv.conf'])).toContain('nameserver 10.0.0.10\n');
    const curl = 'curl -sS --cacert /etc/kubernetes/pki/ca.crt https://10.0.0.1/healthz';
    expect(await host.coxswain(['shell', 'm-k8s', '--', ...curl.split(' ')])).toBe('ok');
    expect(await host.coxswain(['shell', '--', 'cat', '/etc/coxswain/proxy.env'])).toContain(',10.0.0.0/16,');
  });

  test('pods reach pods, Services, node ports and load balancers on another node with both families', async () => {
    const [own, pod, service, balancer] = await Promise.all([
      get('pod client', '{.status.podIPs[*].ip}'),
      get('pod server', '{.status.podIPs[*].ip}'),
      get('service both', '{.spec.clusterIPs[*]}'),
      get('service both', '{.status.loadBalancer.ingress[*].ip}'),
    ]);
    expect([...pod, ...service, ...balancer].join(' ')).toMatch(
      /^192\.168\.\S+ fd00:aa:\S+ 10\.0\.\S+ fd00:bb:\S+ 10\.213\.215\.2\S+ fd63:\S+$/,
    );
    const url = (address: string): string => `http://${address.includes(':') ? `[${address}]` : address}:7000`;
    const [four, six] = [`:::7000 ::ffff:${own[0]}`, `:::7000 ${own[1]}`];
    expect(await fromPod([...pod, ...service, 'six'].map(url))).toEqual([four, six, four, six, six]);
    const outer = [...balancer.map(url), ...[30001, 30002].map((port) => `http://[fd63:10:213:215::10]:${port}`)];
    expect(await fromPod(outer)).toEqual(outer.map(() => expect.stringMatching(/^:::7000 /)));
    expect(await fromNode(9, `udp/${service[1]}/7000`, `tcp/${service[1]}/7000`)).toEqual([':::7000', ':::7000']);
  });

  test('port mappings reach node ports and host ports, only at their listen address', async () => {
    const open = ['127.0.0.7/9001', '10.213.213.5/9003', '127.0.0.1/30002'].flatMap((to) => [`tcp/${to}`, `udp/${to}`]);
    expect(await fromHost(15, ...open, 'tcp/::1/9002')).toEqual(Array(7).fill(':::7000'));
    expect(await fromHost(1, 'tcp/127.0.0.1/9001', 'udp/127.0.0.1/9001')).toEqual(['none', 'none']);
  });

  test('pods reach the host by name, and its loopback only at the allowed ports', async () => {
    const urls = hostNames.map((each) => `http://${each}:5000`);
    expect(await fromPod(urls)).toEqual(urls.map(() => '0.0.0.0:5000 10.213.213.5'));
    const allowed = [6001, 6003].map((port) => `http://host.docker.internal:${port}`);
    expect(await fromPod(allowed)).toEqual(['127.0.0.1:6001 127.0.0.1', '::1:6003 ::1']);
    expect(await fromPod(['http://host.docker.internal:6002'], 1)).toEqual(['none']);
    const udp = (port: number): string => `udp/host.coxswain.internal/${port}`;
    expect(await fromNode(3, ...[5000, 6001, 6002, 6003].map(udp))).toEqual([
      '0.0.0.0:5000',
      '127.0.0.1:6001',
      'none',
      '::1:6003',
    ]);
  });

  test('a loopback port opens and closes while the nodes run', async () => {
    const urls = [6001, 6002].map((port) => `http://host.docker.internal:${port}`);
    await host.coxswain(['start', '--host-loopback-port=6002']);
    expect(await fromPod(urls, 1)).toEqual(['127.0.0.1:6001 127.0.0.1', '127.0.0.1:6002 127.0.0.1']);
    await host.coxswain(['start', '--close-host-loopback-port=6002']);
    expect(await fromPod(urls, 1)).toEqual(['127.0.0.1:6001 127.0.0.1', 'none']);
  });

  test('a cluster with outbound access resolves the internal name of an API server too', async () => {
    const input = await host.coxswain(['kubeconfig', '--internal']);
    const script = 'cat > /tmp/config; kubectl --kubeconfig=/tmp/config get --raw /readyz';
    expect(await host.coxswain(['shell', 'w1-k8s', '--', 'sh', '-c', script], { input })).toBe('ok');
  });

  test('the name follows the host to a network inside the pod range, and back', async () => {
    for (const address of ['192.168.77.5', '10.213.213.5']) {
      await onHost(`ip -4 address flush dev lan; ip address add ${address}/24 dev lan; ip route replace default dev lan
        ip route replace 10.213.214.0/24 dev lan table 52`);
      expect(await fromPod(['http://host.coxswain.internal:5000'])).toEqual([`0.0.0.0:5000 ${address}`]);
    }
  });

  test('a restored cluster keeps its addresses, and offline it reaches only the allowed ports of the host', async () => {
    await host.coxswain(['save', 'saved.tar']);
    await host.coxswain(['delete', '--all']);
    await host.create('restored', ['--from=saved.tar', '--offline', '--host-loopback-port=6002']);
    expect(await get('node w1-k8s', '{.status.addresses[*].address}')).toContain('fd63:10:213:215::101');
    expect(await fromPod(['http://six:7000', 'http://host.coxswain.internal:6002'], 60)).toEqual([
      expect.stringMatching(/^:::7000 fd00:aa:/),
      '127.0.0.1:6002 127.0.0.1',
    ]);
    expect(
      await fromPod(
        [5000, 6001].map((port) => `http://host.coxswain.internal:${port}`),
        1,
      ),
    ).toEqual(['none', 'none']);
  });
});
