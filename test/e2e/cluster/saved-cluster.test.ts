import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { apply, driver, eventually, kubectl, readyPods, stateDirectory, up } from './cluster.ts';
import { cluster, kubectlOf, must, withImages } from './cluster-command.ts';
import { loadImage } from './load-image.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

// A separate directory, port and name, as on another host. It reuses the shared cluster's images.
const home = temporaryDirectory('saved cluster ');
const [file, other, namespace] = [path.join(home, 'app.tar'), path.join(home, 'other'), 'saved'];
const port = driver.hostPort + 1300;

const manifest = `
apiVersion: v1
kind: Namespace
metadata: {name: ${namespace}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: words, namespace: ${namespace}}
data: {greeting: saved}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: ${namespace}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: keeper, namespace: ${namespace}}
spec:
  selector: {matchLabels: {app: keeper}}
  template:
    metadata: {labels: {app: keeper}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - {name: c, image: busybox, command: [sleep, '100000'], volumeMounts: [{name: data, mountPath: /data}]}
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
`;

const there = (...args: readonly string[]): Promise<string> => kubectlOf(other)('-n', namespace, ...args);
const inPod = (script: string): readonly string[] => ['exec', 'deployment/keeper', '--', 'sh', '-c', script];
const greeting = ['get', 'configmap', 'words', '-o', 'jsonpath={.data.greeting}'];

let saveOutput: string;

// Each test starts with the restored cluster, and leaves its greeting and its nodes as they were.
beforeAll(async () => {
  await apply(manifest);
  await readyPods('app=keeper', 1, namespace);
  await kubectl('-n', namespace, ...inPod('echo saved > /data/file'));
  withImages(other);
  // The other cluster can get this image only from the snapshot.
  await loadImage(home, 'docker.io/library/later:1', 'later');
  saveOutput = must('save', file, `--state-dir=${stateDirectory}`);
  await kubectl('-n', namespace, 'patch', 'configmap', 'words', '-p', '{"data":{"greeting":"changed"}}');
  await kubectl('-n', namespace, ...inPod('echo changed > /data/file'));
  must(...up, `--from=${file}`, `--state-dir=${other}`, `--api-port=${port}`);
});

afterAll(async () => {
  cluster('delete', '--purge', `--state-dir=${other}`);
  await kubectl('delete', 'namespace', namespace, '--wait=false');
});

test('a snapshot is restored in another directory while the original keeps running', async () => {
  expect(saveOutput).toMatch(/\d+\.\d MB, cluster paused for \d+ ms/);
  expect(await there(...greeting)).toBe('saved');
  // "up" returns when the kubelets have reported, and a container may take a moment longer.
  await eventually(
    'the volume has its data',
    () => there(...inPod('cat /data/file')),
    (text) => text === 'saved\n',
  );
  expect(await kubectl('-n', namespace, ...greeting)).toBe('changed');
  // Controllers and the scheduler work too.
  await there('scale', 'deployment', 'keeper', '--replicas=2');
  await eventually(
    'the second pod runs',
    () => there('get', 'deployment', 'keeper', '-o', 'jsonpath={.status.readyReplicas}'),
    (text) => text === '2',
  );
});

test('an image that no pod used when the cluster was saved is available after the restore', async () => {
  await there('run', 'later', '--image=later:1', '--image-pull-policy=Always');
  await there('wait', '--for=condition=Ready', '--timeout=30s', 'pod/later');
});

test('opening the same snapshot twice keeps later changes, and a reset discards them', async () => {
  await there('patch', 'configmap', 'words', '-p', '{"data":{"greeting":"mine"}}');
  expect(must(...up, `--from=${file}`, `--state-dir=${other}`)).toContain('keeping its changes');
  expect(await there(...greeting)).toBe('mine');
  must('reset', `--state-dir=${other}`);
  expect(await there(...greeting)).toBe('saved');
});

test("workers join and leave a running cluster, unless they hold a volume's data", async () => {
  const nodes = async (): Promise<readonly string[]> => (await there('get', 'nodes', '-o', 'name')).trim().split('\n');
  must(...up, '--workers=3', `--state-dir=${other}`);
  expect(await nodes()).toContain('node/w3-k8s');
  must(...up, '--workers=2', `--state-dir=${other}`);
  expect(await nodes()).toEqual(['node/m-k8s', 'node/w1-k8s', 'node/w2-k8s']);
  const [text, status] = cluster(...up, '--workers=0', `--state-dir=${other}`);
  expect([text, status]).toEqual([expect.stringMatching(/it stores the data of .*saved\/data/), 1]);
});

test('an invalid or truncated snapshot is rejected and leaves nothing behind', () => {
  const [half, fresh] = [path.join(home, 'half.tar'), path.join(home, 'fresh')];
  const whole = readFileSync(file);
  writeFileSync(half, whole.subarray(0, whole.length / 2));
  expect(cluster(...up, `--from=${half}`, `--state-dir=${fresh}`)).toEqual([
    expect.stringContaining('is truncated'),
    1,
  ]);
  expect(cluster(...up, `--from=${file}`, `--state-dir=${stateDirectory}`)).toEqual([
    expect.stringContaining('there is another cluster'),
    1,
  ]);
  expect(cluster('save', file, `--state-dir=${fresh}`)).toEqual([expect.stringContaining('no cluster is up'), 1]);
  expect(readFileSync(file).equals(whole)).toBe(true);
});
