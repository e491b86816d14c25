import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import type { CommandResult } from '../../../pkg/cluster/model/contracts/node.ts';
import { mustRun, runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { blobFile } from '../../../pkg/cluster/images/oci/oci.ts';
import {
  sampleImage,
  sampleLayer,
  sampleLayoutFiles,
  tarOf,
} from '../../../pkg/cluster/images/testing/sample-images.ts';
import { makeLocalImage } from './local-image.ts';
import { startMockHub, type MockHub } from './mock-hub.ts';
import { until } from './until.ts';

jest.setTimeout(600_000);

const directory = temporaryDirectory('docker-nodes-');
const shared = path.join(directory, 'shared');
const loopbackServers = [0, 1].map(() => createServer((_, response) => response.end('loopback')));
const portOf = (server: Server | undefined): number => (server?.address() as AddressInfo).port;
let hub: MockHub;
let registryPort: number;

function run(args: readonly string[], input?: string): Promise<CommandResult> {
  const env = { ...hub.env, KUBECONFIG: path.join(directory, 'kubeconfig'), XDG_STATE_HOME: directory };
  return runCommand(process.execPath, ['dist/coxswain/start.cjs', ...args], { env, ...(input && { input }) });
}

async function coxswain(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(args);
  if (code !== 0) throw new Error(`coxswain ${args.join(' ')}: ${stdout}${stderr}`);
  return stdout + stderr;
}

const kubectl = (line: string): Promise<string> => coxswain('kubectl', ...line.split(' '));
const ready = (pod: string): Promise<string> => kubectl(`wait --for=condition=Ready --timeout=120s pod/${pod}`);
const events = (pod: string): Promise<string> => kubectl(`get events --field-selector=involvedObject.name=${pod}`);
const onWorker = (script: string): Promise<CommandResult> => run(['shell', 'w1-k8s', '--', 'sh', '-c', script]);
const outside = (): string => `curl -sS -m 5 --noproxy '*' http://host.coxswain.internal:${hub.proxyPort}`;

beforeAll(async () => {
  hub = await startMockHub(directory);
  registryPort = await freePort();
  mkdirSync(shared);
  for (const server of loopbackServers) await once(server.listen(0, '127.0.0.1'), 'listening');
  await coxswain(
    ...['create', '--driver=docker', '--workers=1', `--api-port=${await freePort()}`],
    ...[`--mount=${shared}:/shared`, `--registry=${registryPort}`, '--disable=ingress,metrics-server,volume-snapshots'],
    ...['--etcd-members=3', '--registry-login=docker.io', `--host-loopback-port=${portOf(loopbackServers[0])}`],
  );
});

afterAll(async () => {
  await coxswain('delete', '--force');
  hub.close();
  for (const server of loopbackServers) server.close();
});

test("a pull uses the host's proxy, CA and login, and the node port and load balancer respond at localhost", async () => {
  await kubectl('run hub --image=nginx:1.26.3 --port=80');
  const port = await freePort();
  await kubectl(`expose pod hub --type=LoadBalancer --port=${port} --target-port=80`);
  await ready('hub');
  const nodePort = await kubectl('get service hub -o jsonpath={.spec.ports[0].nodePort}');
  for (const each of [port, nodePort]) {
    const server = await until(() =>
      fetch(`http://127.0.0.1:${each}`).then(
        ({ headers }) => headers.get('server') ?? undefined,
        () => undefined,
      ),
    );
    // The registry's image under that name, not the built-in one.
    expect(server).toBe('nginx/1.22.1');
  }
  expect(await coxswain('status')).toContain(`:${nodePort}`);
  expect(await coxswain('url', 'hub')).toContain(`http://127.0.0.1:${port}`);
});

test('a loaded image and a pushed image run with the pull policy Always', async () => {
  await makeLocalImage(directory, 'loaded:1');
  await coxswain('load', 'loaded:1');
  const pushed = `localhost:${registryPort}/pushed:1`;
  execFileSync('docker', ['tag', 'loaded:1', pushed]);
  expect(await runCommand('docker', ['push', pushed])).toMatchObject({ code: 0 });
  for (const [pod, image] of [
    ['loaded', 'loaded:1'],
    ['pushed', pushed],
  ] as const) {
    await kubectl(`run ${pod} --image=${image} --image-pull-policy=Always --command -- /bin/busybox sleep 600`);
    await ready(pod);
  }
});

test('a changed image shares its base layer on both nodes, and can be tagged, listed and removed', async () => {
  const base = sampleLayer({ base: randomBytes(2 ** 20) });
  const archive = path.join(directory, 'app.tar');
  for (const id of ['first', 'second']) {
    const files = sampleLayoutFiles({ 'app:dev': sampleImage(id, { below: [base] }) });
    // The second load would fail if it read the base layer.
    const unreadBase =
      id === 'first' ? {} : { [blobFile('blobs/sha256', base.digest)]: Buffer.alloc(base.bytes.length) };
    writeFileSync(archive, tarOf({ ...files, ...unreadBase }));
    await coxswain('load', archive);
  }
  const unpacked =
    'cd /var/lib/containerd/*.overlayfs/snapshots; stat -c %h */fs/base; realpath */fs/base | cut -d/ -f3; ' +
    'cat */fs/id | grep -o -e first -e second';
  expect(await onWorker(unpacked)).toEqual({ code: 0, stdout: '1\nshared-layers\nsecond\n', stderr: '' });
  await coxswain('image', 'tag', 'app:dev', 'app:1');
  await coxswain('image', 'rm', 'app:dev');
  const listed = await coxswain('image', 'ls');
  expect(listed).toMatch(/library\/app:1 .* loaded +all/);
  expect(listed).not.toContain('app:dev');
  expect((await run(['image', 'rm', 'loaded:1'])).stderr).toContain('Pod default/loaded uses the image');
});

test('a node has the mount, etcdctl and a shell that passes input and the exit code', async () => {
  writeFileSync(path.join(shared, 'in'), 'from the host');
  expect(await onWorker('cp /shared/in /shared/out; exit 3')).toMatchObject({ code: 3 });
  expect(readFileSync(path.join(shared, 'out'), 'utf8')).toBe('from the host');
  const health = await run(['shell', 'm-k8s'], 'etcdctl endpoint health --cluster');
  expect([health.stdout.match(/is healthy/g)?.length, health.stderr]).toEqual([3, '']);
});

test('nodes reach the host, and its loopback interface only at an allowed port', async () => {
  const request = (port: number): Promise<CommandResult> =>
    onWorker(`curl -sS -m 20 http://host.coxswain.internal:${port}`);
  expect((await onWorker(outside())).stdout).toBe('outside');
  const [allowed, other] = await Promise.all(loopbackServers.map((server) => request(portOf(server))));
  expect([allowed?.stdout, other?.code]).toEqual(['loopback', 7]);
});

test('another loopback port opens and closes in the running container', async () => {
  const [first, second] = loopbackServers.map(portOf);
  const script = `for port in ${first} ${second}; do curl -s http://host.coxswain.internal:$port || printf closed; echo; done`;
  await onWorker('echo same boot > /run/marker');
  await coxswain('start', `--host-loopback-port=${second}`);
  expect((await onWorker(script)).stdout).toBe('loopback\nloopback\n');
  await coxswain('start', `--close-host-loopback-port=${second}`);
  expect((await onWorker(script)).stdout).toBe('loopback\nclosed\n');
  expect((await onWorker('cat /run/marker')).stdout).toBe('same boot\n');
});

test('a node reaches the API server of another cluster', async () => {
  await coxswain('create', 'spoke', '--driver=docker', '--quick', `--kubeconfig=${path.join(directory, 'spoke')}`);
  try {
    const { stdout: kubeconfig } = await run(['kubeconfig', 'spoke', '--internal']);
    const script = 'cat > /tmp/spoke; kubectl --kubeconfig=/tmp/spoke get --raw /readyz';
    expect((await run(['shell', '--name=default', '--', 'sh', '-c', script], kubeconfig)).stdout).toBe('ok');
  } finally {
    await coxswain('delete', 'spoke', '--force');
  }
});

test('a node can be disconnected, and the logs of all nodes are exported', async () => {
  const reachesApi = async (): Promise<boolean> => (await onWorker('curl -sk -m 3 https://m-k8s:6443')).code === 0;
  await coxswain('disconnect', 'w1-k8s');
  expect(await reachesApi()).toBe(false);
  await coxswain('connect', 'w1-k8s');
  await until(async () => (await reachesApi()) || undefined);
  await coxswain('logs', path.join(directory, 'logs'));
  expect(readFileSync(path.join(directory, 'logs/w1-k8s/kubelet.log'), 'utf8')).not.toBe('');
});

test('pods get their stop signal from stop and from a change of settings, whatever the Docker context is', async () => {
  await kubectl('delete pod --all --grace-period=0 --force');
  const container = {
    ...{ name: 'store', image: 'loaded:1', volumeMounts: [{ name: 'shared', mountPath: '/shared' }] },
    command: ['/bin/busybox', 'sh', '-c', "trap 'echo flushed >> /shared/log; exit' TERM; busybox sleep 600 & wait"],
  };
  const spec = { containers: [container], volumes: [{ name: 'shared', hostPath: { path: '/shared' } }] };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'store' }, spec };
  expect(await run(['kubectl', 'apply', '-f', '-'], JSON.stringify(pod))).toMatchObject({ code: 0 });
  await ready('store');
  const env = { XDG_STATE_HOME: directory, DOCKER_HOST: `unix://${directory}/another.sock` };
  await mustRun(process.execPath, ['dist/coxswain/start.cjs', 'stop'], { env });
  expect(readFileSync(path.join(shared, 'log'), 'utf8')).toBe('flushed\n');
  await coxswain('start');
  await coxswain('start', '--offline');
  expect(readFileSync(path.join(shared, 'log'), 'utf8')).toBe('flushed\nflushed\n');
  await coxswain('start', '--offline=false');
});

test('a stopped cluster can be stopped again, and starts offline with the built-in images', async () => {
  await kubectl('delete pod --all --grace-period=0 --force');
  await coxswain('stop');
  await coxswain('stop');
  await coxswain('start', '--offline');
  expect((await onWorker(outside())).code).toBe(7);
  await kubectl('run built-in --image=nginx');
  await ready('built-in');
  expect(await events('built-in')).toContain('because the cluster is offline');
});

test('a change of the mounts replaces the container, and keeps the data and the networks', async () => {
  await kubectl('delete pod --all --grace-period=0 --force');
  await kubectl('create configmap kept');
  const docker = (line: string): string => execFileSync('docker', line.split(' '), { encoding: 'utf8' }).trim();
  const network = docker(`network create ${path.basename(directory)}`);
  docker(`network connect ${network} ${docker(`ps --quiet --filter=publish=${registryPort}`)}`);
  await coxswain('start', `--mount=${shared}:/other:ro`, '--workers=0');
  const listing = await run(['shell', 'm-k8s', '--', 'sh', '-c', 'cat /other/in; touch /other/new']);
  expect(listing).toMatchObject({ stdout: 'from the host', code: 1 });
  expect(await kubectl('get nodes -o name')).toBe('node/m-k8s\n');
  expect(await kubectl('get configmap kept -o name')).toBe('configmap/kept\n');
  const joined = docker(`ps --quiet --filter=network=${network}`);
  expect(joined).not.toBe('');
  docker(`network disconnect ${network} ${joined}`);
  docker(`network rm ${network}`);
});
