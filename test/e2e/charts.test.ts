/** What charts need with their default values: URLs, shared volumes, and nodes of a known size. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { freePort } from '../../pkg/base/testing/free-ports.ts';
import { until } from '../../pkg/base/testing/until.ts';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import type { PublishedPort } from '../../pkg/cluster/model/contracts/node.ts';
import { OrdinaryUser } from '../support/ordinary-user.ts';
import { TestCluster } from '../support/test-cluster.ts';
import { testDriver } from '../support/test-driver.ts';

jest.setTimeout(900_000);

/** Each pod serves the shared volume, and says its node's name at /node. */
const application = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: files}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  strategy: {type: Recreate}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      tolerations: [{operator: Exists}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}
      containers:
        - name: web
          image: busybox
          command: [sh, -c, 'echo $NODE > /www/node; echo hello > /www/index.html; exec httpd -f -h /www']
          env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
          readinessProbe: {httpGet: {port: 80}, periodSeconds: 1}
          resources: {requests: {cpu: 10m}, limits: {cpu: "8"}}
          volumeMounts: [{name: files, mountPath: /www/files}]
      volumes: [{name: files, persistentVolumeClaim: {claimName: files}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: headless}
spec: {clusterIP: None, selector: {app: web}, ports: [{port: 8000, targetPort: 80}]}`;

const routes = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec: {gatewayClassName: coxswain, listeners: [{name: http, port: 8100, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec: {parentRefs: [{name: edge}], hostnames: [route.test], rules: [{backendRefs: [{name: web, port: 80}]}]}`;

const curl = (url: string, ...flags: readonly string[]): Promise<string> =>
  mustRun('curl', ['--silent', '--show-error', '--fail', '--noproxy', '*', '--max-time', '20', ...flags, url]);

describe.each([
  { title: 'a quick cluster', flags: ['--quick'], isRootless: testDriver() === 'namespaces' },
  { title: 'a kubeadm cluster', flags: ['--disable=metrics-server'], isRootless: false },
])('$title, rootless: $isRootless', ({ flags, isRootless }) => {
  let cluster: TestCluster;
  let ports: { readonly ingress: number; readonly service: number };
  const url = async (reference: string, of = cluster): Promise<string> =>
    (await of.coxswain(['url', reference])).trim();
  const rolledOut = (of = cluster): Promise<string> =>
    of.kubectl('rollout', 'status', 'deployment/web', '--timeout=5m');

  async function inEachPod(script: string, of = cluster): Promise<readonly string[]> {
    const pods = (await of.kubectl('get', 'pods', '--selector=app=web', '--output=name')).trim().split('\n');
    const outputs: string[] = [];
    for (const pod of pods) outputs.push(await of.kubectl('exec', pod, '--', 'sh', '-c', script));
    return outputs;
  }

  beforeAll(async () => {
    cluster = new TestCluster(isRootless ? { user: new OrdinaryUser() } : {});
    ports = { ingress: await freePort(), service: await freePort() };
    const mappings = [`--port=${ports.ingress}:80@loadbalancer`, `--port=${ports.service}:80@default/web`];
    await cluster.create(...flags, '--workers=1', '--node-cpus=1', '--node-memory=2Gi', ...mappings);
    await cluster.apply(application);
    await rolledOut();
  });
  afterAll(() => cluster.remove());

  test('the nodes have their size, and no pod that needs more is scheduled', async () => {
    const capacity = 'jsonpath={range .items[*]}{.status.capacity.cpu} {.status.capacity.memory} {end}';
    expect(await cluster.kubectl('get', 'nodes', '--output', capacity)).toBe('1 2Gi 1 2Gi ');
    const container = { name: 'large', image: 'busybox', resources: { requests: { memory: '3Gi' } } };
    await cluster.kubectl(
      'run',
      'large',
      '--image=busybox',
      `--overrides=${JSON.stringify({ spec: { containers: [container] } })}`,
    );
    await cluster.kubectl('wait', 'pod/large', '--for=jsonpath={.status.conditions[0].reason}=Unschedulable');
    await cluster.kubectl('delete', 'pod/large');
  });

  test('a headless Service leads to the pods of both nodes', async () => {
    const address = await url('headless');
    const nodes = new Set<string>();
    await until('both nodes have responded', async () => nodes.add(await curl(`${address}/node`)).size === 2);
    expect([...nodes].sort()).toEqual(['m-k8s\n', 'w1-k8s\n']);
  });

  test('a UDP port has a URL', async () => {
    const { port } = new URL(await url('kube-system/kube-dns:53'));
    const socket = createSocket('udp4');
    const question = '\x0akubernetes\x07default\x03svc\x07cluster\x05local\0\0\x01\0\x01';
    socket.send(Buffer.from(`\x12\x34\x01\0\0\x01\0\0\0\0\0\0${question}`, 'latin1'), Number(port), '127.0.0.1');
    const [answer] = (await once(socket, 'message').finally(() => socket.close())) as [Buffer];
    expect([...answer.subarray(-4)]).toEqual([10, 96, 0, 1]);
  });

  test('a mapping can name a ClusterIP Service', async () => {
    expect(await url('web')).toBe(`http://127.0.0.1:${ports.service}`);
    expect(await curl(await url('web'))).toBe('hello\n');
  });

  test('Ingresses and routes have URLs that work as they are', async () => {
    await cluster.kubectl('create', 'ingress', 'secure', '--class=nginx', '--rule=shop.example.com/*=web:80,tls');
    await cluster.kubectl('create', 'ingress', 'local', '--class=traefik', '--rule=shop.localhost/*=web:80');
    const secure = await url('ingress/secure');
    // Each request has its own TLS handshake.
    for (let count = 0; count < 20; count++) expect(await curl(secure)).toBe('hello\n');
    expect(await curl(await url('ingress/local'))).toBe('hello\n');
    await cluster.apply(routes);
    expect(await curl(await url('httproute/web'))).toBe('hello\n');
    const status = JSON.parse(await cluster.coxswain(['status', '--output=json'])) as { routes: { url: string }[] };
    expect(status.routes).toHaveLength(3);
    expect(status.routes[0]?.url).toBe(`http://shop.localhost:${ports.ingress}`);
    for (const route of status.routes) expect(await curl(route.url)).toBe('hello\n');
  });

  test('pods reach a local host at the port of the host, which stays the same', async () => {
    const version = (): Promise<string> =>
      cluster.kubectl('get', '--namespace=kube-system', 'service/ingress', '-o=jsonpath={.metadata.resourceVersion}');
    const versionBefore = await version();
    const pages = await inEachPod(`wget -T 20 -q -O - http://shop.localhost:${ports.ingress}`);
    expect(await version()).toBe(versionBefore);
    expect(pages).toEqual(['hello\n', 'hello\n']);
  });

  test('every port listens only on the loopback interface', async () => {
    const status = JSON.parse(await cluster.coxswain(['status', '--output=json'])) as { ports: PublishedPort[] };
    expect(status.ports.map(({ type }) => type)).toEqual(expect.arrayContaining(['ClusterIP', 'Mapping', 'NodePort']));
    for (const { hostPort, protocol } of status.ports) {
      const sockets = await mustRun('ss', ['-Hln', `--${protocol.toLowerCase()}`, `sport = :${hostPort}`]);
      expect(sockets.match(/\S+(?=:\d)/g)).toEqual(['127.0.0.1']);
    }
  });

  test('pods on both nodes share a volume, which a rollback restores and a fork copies', async () => {
    const address = await url('headless');
    await inEachPod('echo x >> /www/files/list');
    await cluster.coxswain(['checkpoint']);
    await inEachPod('echo y >> /www/files/list');
    await cluster.kubectl('delete', 'service/headless');
    await cluster.coxswain(['rollback']);
    expect(await inEachPod('cat /www/files/list')).toEqual(['x\nx\n', 'x\nx\n']);
    expect(await curl(`${address}/files/list`)).toBe('x\nx\n');

    const fork = cluster.named('copy');
    await cluster.coxswain(['fork', 'dev', 'copy']);
    await rolledOut(fork);
    await inEachPod('echo z >> /www/files/list', fork);
    expect(await inEachPod('tail -n 3 /www/files/list', fork)).toEqual(['x\nz\nz\n', 'x\nz\nz\n']);
    expect(await inEachPod('cat /www/files/list')).toEqual(['x\nx\n', 'x\nx\n']);
    await fork.coxswain(['delete', 'copy', '--force']);
  });

  test('URLs survive new pods and a restart', async () => {
    const addresses = [await url('headless'), await url('ingress/secure')];
    await cluster.kubectl('rollout', 'restart', 'deployment/web');
    await rolledOut();
    expect(await curl(await url('headless'))).toBe('hello\n');
    expect(await url('headless')).toBe(addresses[0]);

    await cluster.coxswain(['stop']);
    await cluster.coxswain(['start']);
    for (const address of addresses) {
      expect(await curl(`${address}/files/list`)).toBe('x\nx\n');
    }
  });

  test('a deleted claim leaves no directory', async () => {
    await cluster.kubectl('delete', 'deployment/web', 'pvc/files');
    await cluster.kubectl('wait', 'pv', '--all', '--for=delete', '--timeout=2m');
    expect(await cluster.coxswain(['shell', 'w1-k8s', 'ls', '-A', '/run/coxswain-volumes'])).toBe('');
  });
});
