import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { startCluster } from '../../../pkg/libraries/start-cluster/start-cluster.ts';
import { driver, eventually, stateDirectory, up } from './cluster.ts';
import { cluster, kubectlOf, must, withImages } from './cluster-command.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

// A separate cluster, which reuses the shared cluster's images.
const home = temporaryDirectory('quick cluster ');
const [state, file] = [path.join(home, 'state'), path.join(home, 'app.tar')];
const port = driver.hostPort + 1400;
const kubectl = kubectlOf(state);

const manifest = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: keeper}
spec:
  selector: {matchLabels: {app: keeper}}
  template:
    metadata: {labels: {app: keeper}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - {name: c, image: busybox, command: [sleep, '100000'], volumeMounts: [{name: data, mountPath: /data}]}
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {terminationGracePeriodSeconds: 1, containers: [{name: c, image: nginx}]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}
`;

const inKeeper = (script: string): Promise<string> => kubectl('exec', 'deployment/keeper', '--', 'sh', '-c', script);
/** Waits until a pod reaches, by name, a Service with endpoints on both nodes. */
const webResponds = (): Promise<unknown> =>
  eventually(
    'the Service responds by its name',
    () => inKeeper('for i in 1 2 3 4 5 6 7 8; do wget -qO- -T 2 http://web/ || exit 1; done').catch(() => ''),
    (text) => text.split('Welcome to nginx!').length >= 9,
  );
const restarts = (): Promise<string> =>
  kubectl('get', 'pods', '-l', 'app=web', '-o', 'jsonpath={.items[*].status.containerStatuses[0].restartCount}');

beforeAll(async () => {
  withImages(state);
  must(...up, '--quick', '--workers=1', `--state-dir=${state}`, `--api-port=${port}`);
  const objects = path.join(home, 'objects.yaml');
  writeFileSync(objects, manifest);
  await kubectl('apply', '-f', objects);
  await kubectl('rollout', 'status', 'deployment/keeper', '--timeout=30s');
  await kubectl('rollout', 'status', 'daemonset/web', '--timeout=30s');
  await inKeeper('echo first > /data/file');
});

afterAll(() => {
  cluster('delete', '--purge', `--state-dir=${state}`);
});

test('a two-node quick cluster has DNS, Services across nodes, and load balancers', async () => {
  expect((await kubectl('get', 'nodes', '-o', 'name')).trim().split('\n')).toEqual(['node/m-k8s', 'node/w1-k8s']);
  await webResponds();
  await eventually(
    'the load balancer responds',
    () => kubectl('get', 'service', 'web', '-o', 'jsonpath={.status.loadBalancer.ingress[0].ip}'),
    (address) => /^192\.168\.1\.2\d\d$/.test(address),
  );
});

test('a pod gets its host port and its limit of bandwidth, and both go with it', async () => {
  const onNode = (...command: string[]): string => must('shell', `--state-dir=${state}`, 'w1-k8s', '--', ...command);
  const containers = [{ name: 'limited', image: 'nginx', ports: [{ containerPort: 80, hostPort: 18_085 }] }];
  const overrides = JSON.stringify({ spec: { nodeName: 'w1-k8s', containers } });
  const limit = '--annotations=kubernetes.io/ingress-bandwidth=80M';
  await kubectl('run', 'limited', '--image=nginx', limit, `--overrides=${overrides}`);
  await kubectl('wait', '--for=condition=Ready', 'pod/limited', '--timeout=60s');
  await eventually(
    'the host port responds',
    () => inKeeper('wget -qO- -T 2 http://192.168.1.101:18085/').catch(() => ''),
    (text) => text.includes('Welcome to nginx!'),
  );
  expect(onNode('tc', 'qdisc', 'show')).toContain('rate 80Mbit');
  await kubectl('delete', 'pod', 'limited');
  expect(onNode('iptables-save')).not.toContain('--dport 18085');
  expect(onNode('tc', 'qdisc', 'show')).not.toContain('rate 80Mbit');
});

test('each node writes with its own identity', () => {
  for (const node of ['m-k8s', 'w1-k8s'])
    expect(
      must(
        ...['shell', `--state-dir=${state}`, node, '--', 'coxswain', 'kubectl'],
        ...['--kubeconfig=/etc/kubernetes/kubelet.conf', 'auth', 'whoami'],
      ),
    ).toContain(`system:node:${node}`);
});

test('the first Ingress starts the controller, whose redirect leads to the HTTPS port of the host', async () => {
  await kubectl('create', 'ingress', 'web', '--class=nginx', '--rule=web.localhost/*=web:80,tls');
  // The shared cluster and the Service web have the usual ports.
  const page = (): string => {
    const status = must('status', `--state-dir=${state}`);
    const httpPort = /localhost:(\d+) +LoadBalancer +kube-system\/ingress:80\b/.exec(status)?.[1];
    if (httpPort === undefined) return '';
    const flags = ['--silent', '--insecure', '--location', '--noproxy', '*', '--write-out', '%{scheme}'];
    return spawnSync('curl', [...flags, `http://web.localhost:${httpPort}/`], { encoding: 'utf8' }).stdout;
  };
  await eventually(
    'the page is served over HTTPS',
    async () => page(),
    (text) => /Welcome to nginx!.*https$/is.test(text),
  );
});

test('the first request for metrics starts the metrics server', async () => {
  await eventually(
    'the use of both nodes is known',
    () => kubectl('get', '--raw', '/apis/metrics.k8s.io/v1beta1/nodes').catch(() => ''),
    (text) => text.includes('"m-k8s"') && text.includes('"w1-k8s"'),
  );
});

test('after its process is killed, a new one resumes from the saved state, and pods keep running', async () => {
  const before = await restarts();
  await kubectl('create', 'configmap', 'kept');
  const written = path.join(state, 'sandbox/nodes/m-k8s/var-lib/coxswain/state.tar');
  const objects = () => gunzipSync(execFileSync('tar', ['-xOf', written, 'objects.json.gz'], { maxBuffer: 2 ** 26 }));
  await eventually('the ConfigMap is on the disk', async () => objects().includes('"name":"kept"'), Boolean);
  must('shell', `--state-dir=${state}`, 'm-k8s', '--', 'pkill', '-KILL', '-x', 'single-node');
  await eventually(
    'the objects are back, and both nodes are ready',
    () =>
      kubectl(
        'get',
        'configmap,nodes',
        '-o',
        'jsonpath={.items[*].metadata.name} {..conditions[?(@.type=="Ready")].status}',
      ).catch(() => ''),
    (text) => /\bkept\b.*True True$/.test(text),
  );
  expect(await restarts()).toBe(before);
  await webResponds();
  expect(must(...up, `--state-dir=${state}`)).toMatch(/is ready/);
});

test('a snapshot restores the cluster, and so does a reset', async () => {
  must('save', file, `--state-dir=${state}`);
  must('delete', `--state-dir=${state}`);
  must(...up, `--from=${file}`, `--state-dir=${state}`, `--api-port=${port}`);
  await webResponds();
  await inKeeper('echo changed > /data/file');
  await kubectl('delete', 'configmap', 'kept');
  must('reset', `--state-dir=${state}`);
  expect(await inKeeper('cat /data/file')).toBe('first\n');
  expect(await kubectl('get', 'configmap', 'kept', '-o', 'name')).toBe('configmap/kept\n');
});

test('the library starts a cluster from a snapshot, and disposes of it', async () => {
  const own = path.join(home, 'own');
  withImages(own);
  {
    await using started = await startCluster({ stateDirectory: own, apiPort: port + 1, from: file });
    expect(started.nodes.map(({ name }) => name)).toEqual(['m-k8s', 'w1-k8s']);
    const there = kubectlOf(own);
    expect(await there('get', 'deployment', 'keeper', '-o', 'jsonpath={.status.readyReplicas}')).toBe('1');
  }
  expect(existsSync(path.join(own, 'sandbox'))).toBe(false);
});

test('an upgrade keeps the cluster quick, with its volumes', async () => {
  must('upgrade', `--state-dir=${state}`);
  expect(await kubectl('-n', 'kube-system', 'get', 'pods', '-l', 'component=kube-apiserver', '-o', 'name')).toBe('');
  expect(await inKeeper('cat /data/file')).toBe('first\n');
});

test('a cluster cannot be converted between kubeadm and quick', () => {
  expect(cluster(...up, '--quick', `--state-dir=${stateDirectory}`)).toEqual([
    expect.stringContaining('the existing cluster is not a quick cluster'),
    1,
  ]);
  expect(cluster(...up, '--quick', '--runtime=docker')).toEqual([
    expect.stringContaining('a quick cluster does not support this'),
    2,
  ]);
});
