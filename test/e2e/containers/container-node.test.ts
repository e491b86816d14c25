// A node that is a container has what other nodes have: load balancers, the host's names, loads, builds and logs.
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { getContainerRuntimeClient } from 'testcontainers';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { CoxswainContainer, type StartedCoxswainContainer } from '../../../pkg/libraries/testcontainers/library.ts';
import { makeLocalImage } from './local-image.ts';
import { until } from './until.ts';

const directory = temporaryDirectory('container-node-');
let cluster: StartedCoxswainContainer;

function startOrReuse(): Promise<StartedCoxswainContainer> {
  return new CoxswainContainer()
    .withReuse()
    .withLabels({ directory })
    .withExposedPorts(80)
    .withExtraHosts([{ host: 'host.testcontainers.internal', ipAddress: '192.0.2.7' }])
    .start();
}

async function shell(script: string): Promise<string> {
  const { exitCode, stdout, output } = await cluster.exec(['sh', '-ec', script]);
  if (exitCode !== 0) throw new Error(`${script}: ${output}`);
  return stdout.trim();
}

function podOutput(image: string, command: string, pullPolicy = 'Never'): Promise<string> {
  const name = `pod-${randomBytes(4).toString('hex')}`;
  return shell(`
    kubectl run ${name} --restart=Never --image=${image} --image-pull-policy=${pullPolicy} --command -- ${command} >&2
    kubectl wait --for=jsonpath={.status.phase}=Succeeded --timeout=90s pod/${name} >&2
    kubectl logs ${name}`);
}

async function build(tag: string, dockerfile: string, buildArgs: Record<string, string> = {}): Promise<void> {
  const context = path.join(directory, 'context');
  mkdirSync(context, { recursive: true });
  const files = { Dockerfile: dockerfile, '.dockerignore': 'ignored', ignored: '', included: '' };
  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(context, name), content);
  await cluster.buildImage({ tag, context, buildArgs });
}

async function publishedPage(): Promise<string> {
  const url = `http://${cluster.getHost()}:${cluster.getMappedPort(80)}/`;
  return until(async () => (await fetch(url, { headers: { connection: 'close' } })).text());
}

beforeAll(async () => {
  cluster = await startOrReuse();
});

afterAll(async () => {
  await cluster?.stop();
});

test('a load balancer has an address for pods, and its port can be published', async () => {
  await shell('kubectl run web --image=nginx; kubectl expose pod web --port=80 --type=LoadBalancer');
  expect(await publishedPage()).toContain('Welcome to nginx!');
  expect(await cluster.url('web')).toBe(`http://${cluster.getHost()}:${cluster.getMappedPort(80)}`);
  const address = await shell('kubectl get service web -o jsonpath={.status.loadBalancer.ingress[0].ip}');
  expect(await podOutput('busybox', `wget -qO- http://${address}/`)).toContain('Welcome to nginx!');
  await cluster.reset();
});

test('a Service or an Ingress has a URL without an exposed port, which survives new pods and a restart', async () => {
  const createWeb = `
    kubectl run web --image=nginx
    kubectl expose pod web --port=80
    kubectl expose pod web --port=80 --name=headless --cluster-ip=None
    kubectl expose pod web --port=80 --name=node-port --type=NodePort
    kubectl expose pod web --port=81 --name=balancer --type=LoadBalancer --target-port=80
    kubectl create ingress web '--rule=shop.example.com/*=web:80'`;
  await shell(createWeb);
  const references = ['web', 'headless', 'node-port', 'balancer', 'ingress/web'];
  const urls = await Promise.all(references.map((reference) => cluster.url(reference)));
  const expectPages = async (): Promise<void> => {
    for (const url of urls) await until(async () => (await (await fetch(url)).text()).includes('Welcome to nginx!'));
  };
  await expectPages();
  await cluster.reset();
  await shell(createWeb);
  await cluster.restart();
  await expectPages();
  expect(await cluster.url('web')).toBe(urls[0]);
  await cluster.reset();
});

test('a restart keeps the objects, the volumes and the snapshots', async () => {
  const mounts = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const containers = [{ name: 'main', image: 'busybox', command: ['sleep', '3600'], ...mounts }];
  const overrides = JSON.stringify({ spec: { containers, volumes: [{ name: 'data', emptyDir: {} }] } });
  await shell(`kubectl run writer --image=busybox --overrides='${overrides}'
    kubectl wait --for=condition=Ready --timeout=90s pod/writer
    kubectl exec writer -- sh -c 'echo kept > /data/note'`);
  const withWriter = await cluster.snapshot();
  await shell('kubectl create configmap latest');
  await cluster.restart();
  expect(await shell('kubectl get configmap latest --output=name')).toBe('configmap/latest');
  expect(await shell('kubectl exec writer -- cat /data/note')).toBe('kept');
  await cluster.restore(withWriter);
  expect(await shell('kubectl get configmaps')).not.toContain('latest');
  await cluster.reset();
  expect(await shell('kubectl get pods --output=name')).toBe('');
});

test("a load balancer leaves its port to a pod with the node's network", async () => {
  await shell(`
    kubectl create service loadbalancer direct --tcp=80
    kubectl run direct --image=nginx --labels=app=direct --restart=Never --overrides='{"spec":{"hostNetwork":true}}'`);
  expect(await publishedPage()).toContain('Welcome to nginx!');
  await cluster.reset();
});

test("pods resolve the container's extra hosts", async () => {
  expect(await podOutput('busybox', 'nslookup host.testcontainers.internal.')).toContain('192.0.2.7');
});

test('images come from the engine by name or ID, and from archives', async () => {
  const { dockerode } = (await getContainerRuntimeClient()).container;
  const archive = path.join(directory, 'archive.tar');
  await makeLocalImage(directory, 'in-archive:1');
  await writeFile(archive, await dockerode.getImage('in-archive:1').get());
  await makeLocalImage(directory, 'in-engine:latest');
  await makeLocalImage(directory, 'by-id:1');
  await cluster.loadImage(archive, 'in-engine', (await dockerode.getImage('by-id:1').inspect()).Id);
  expect(await podOutput('in-archive:1', 'busybox cat /www/index.html')).toBe('made here');
  expect(await podOutput('in-engine', 'busybox cat /www/index.html', 'Always')).toBe('made here');
  expect(await shell('crictl images')).toContain('library/imported');
});

test('a failed load names its source', async () => {
  const invalid = path.join(directory, 'invalid.tar');
  writeFileSync(invalid, 'not an archive'.repeat(1000));
  await expect(cluster.use('nothing:here')).rejects.toThrow(/nothing:here: .* no such image/);
  await expect(cluster.loadImage('Not A Name')).rejects.toThrow('cannot load Not A Name');
  await expect(cluster.loadImage('missing.tar')).rejects.toThrow('missing.tar does not exist');
  await expect(cluster.loadImage(invalid)).rejects.toThrow(`${invalid} is not a valid tar archive`);
});

test('a build starts from a built-in or a built image, and replaces the former build', async () => {
  const dockerfile = 'FROM busybox\nARG TEXT\nCOPY . /app\nRUN echo $TEXT > /text\n';
  await build('base:1', dockerfile, { TEXT: 'first' });
  await build('base:1', dockerfile, { TEXT: 'second' });
  expect(await shell('ctr -n k8s.io images ls -q | grep -c library/base@')).toBe('1');
  await build('app:1', 'FROM base:1\nRUN ls /app >> /text\n');
  expect(await podOutput('app:1', 'cat /text', 'Always')).toBe('second\nDockerfile\nincluded');
});

test('a failed build reports the output of its step', async () => {
  await expect(build('bad:1', 'FROM busybox\nRUN echo result $((6 * 7)); false')).rejects.toThrow(/bad:1[^]*result 42/);
  await expect(build('bad:1', 'FROM absent:1')).rejects.toThrow(/offline.*absent:1/);
});

test('the logs of the node and of its pods are exported', async () => {
  await podOutput('busybox', 'echo evidence');
  const logs = path.join(directory, 'logs');
  expect(await cluster.exportLogs(logs)).toEqual([]);
  const read = (name: string): string => readFileSync(path.join(logs, name), 'utf8');
  const podLogs = readdirSync(logs, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('/0.log'));
  expect(podLogs.map(read).join()).toContain('evidence');
  expect(read('node-1/containerd.log')).toContain('containerd successfully booted');
  expect(read('pods.txt')).toContain('Completed');
});

test('a static pod runs', async () => {
  await shell('kubectl run static --image=nginx --dry-run=client -o yaml > /etc/kubernetes/manifests/static.yaml');
  const ready = await until(() => shell('kubectl wait --for=condition=Ready pod/static-node-1'));
  expect(ready).toContain('condition met');
  await shell('rm /etc/kubernetes/manifests/static.yaml');
});

test('a stopped container still has its output, and a reuse gives a working cluster with its images', async () => {
  await build('lasting:1', 'FROM busybox\nRUN echo lasting > /text\n');
  await shell('kubectl create configmap of-last-run');
  await cluster.restart();
  const id = cluster.getId();
  await cluster.stop({ remove: false });
  const logs = path.join(directory, 'stopped-logs');
  expect(await cluster.exportLogs(logs)).toContain('node-1: the node is stopped');
  expect(readFileSync(path.join(logs, 'node-1/single-node.log'), 'utf8')).toMatch(/^\{.*the cluster is ready/m);

  cluster = await startOrReuse();
  expect(cluster.getId()).toBe(id);
  const config = new KubeConfig();
  config.loadFromString(cluster.kubeconfig);
  expect((await config.makeApiClient(CoreV1Api).listNode()).items).toHaveLength(1);
  expect(await shell('kubectl get configmaps')).not.toContain('of-last-run');
  await cluster.reset();
  expect(await podOutput('lasting:1', 'cat /text', 'Always')).toBe('lasting');
});
