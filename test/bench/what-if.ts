/**
 * Prints the CPU seconds of `coxswain what-if` for a drain and an upgrade, or for the given arguments. The cluster has
 * BENCH_NODES (20) nodes and BENCH_PODS (400) pods, in Deployments of ten with a Service and a PodDisruptionBudget
 * each.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { defaultKubernetesVersion } from '../../pkg/base/kubernetes-version.ts';
import { fakeNode } from '../../pkg/libraries/embedded/fake-nodes/fake-node.ts';

const nodes = Number(process.env['BENCH_NODES'] ?? 20);
const pods = Number(process.env['BENCH_PODS'] ?? 400);
const given = process.argv.slice(2);
const commands = given.length > 0 ? [given] : [['drain', 'node-1'], ['upgrade']];
const replicas = 10;
const start = path.resolve('dist/coxswain/start.cjs');
const createdMs = Date.parse('2026-01-01T00:00:00Z');

const owner = (apiVersion: string, kind: string, name: string): object => ({
  ownerReferences: [{ apiVersion, kind, name, uid: `${kind}-${name}`, controller: true, blockOwnerDeletion: true }],
});

/** Returns a fully rolled-out Deployment with its related objects. */
function appObjects(app: string, first: number): readonly object[] {
  const labels = { app, 'pod-template-hash': 'x' };
  const selector = { matchLabels: { app } };
  const resources = { requests: { cpu: '50m', memory: '16Mi' } };
  const spec = { containers: [{ name: 'c', image: 'nginx', resources }] };
  const meta = (kind: string, more: object = {}): object => ({
    metadata: { name: app, namespace: 'default', uid: `${kind}-${app}`, generation: 1, ...more },
  });
  const status = { observedGeneration: 1, replicas, updatedReplicas: replicas, readyReplicas: replicas };
  const conditions = ['PodScheduled', 'Ready'].map((type) => ({ type, status: 'True' }));
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      ...meta('Deployment'),
      spec: { replicas, selector, template: { metadata: { labels: { app } }, spec } },
      status: { ...status, availableReplicas: replicas },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      ...meta('ReplicaSet', { labels, ...owner('apps/v1', 'Deployment', app) }),
      spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
      status: { observedGeneration: 1, replicas, readyReplicas: replicas, availableReplicas: replicas },
    },
    { apiVersion: 'v1', kind: 'Service', ...meta('Service'), spec: { selector: { app }, ports: [{ port: 80 }] } },
    { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', ...meta('Budget'), spec: { maxUnavailable: 1, selector } },
    ...Array.from({ length: replicas }, (_, at) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      ...meta('Pod', { name: `${app}-${at}`, uid: `${app}-${at}`, labels, ...owner('apps/v1', 'ReplicaSet', app) }),
      spec: { ...spec, nodeName: `node-${((first + at) % nodes) + 1}` },
      status: { phase: 'Running', podIP: `198.19.${(first + at) >> 8}.${(first + at) & 255}`, conditions },
    })),
  ];
}

async function main(): Promise<void> {
  const folder = mkdtempSync(path.join(tmpdir(), 'bench-what-if-'));
  const state = path.join(folder, 'state.json');
  const items = [
    ...['default', 'kube-system'].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace: 'default' } },
    ...Array.from({ length: nodes }, (_, at) => fakeNode(`node-${at + 1}`, at, createdMs, defaultKubernetesVersion)),
    ...Array.from({ length: pods / replicas }, (_, at) => appObjects(`app-${at}`, at * replicas)).flat(),
  ];
  writeFileSync(state, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const flags = ['--output=json', '--exit-with-parent', `--state=${state}`, '--controllers=', '--scheduler=false'];
  const cluster = spawn(process.execPath, [start, 'control-plane', ...flags], { stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = once(cluster, 'close');
  try {
    const [line] = (await Promise.race([once(cluster.stdout, 'data'), ended])) as [Buffer | number];
    const { kubeconfig } = JSON.parse(String(line)) as { readonly kubeconfig: string };
    for (const words of commands) {
      const timed = ['-c', 'TIMEFORMAT="%U %S"; time "$@"', 'bash', process.execPath, start, 'what-if', ...words];
      const env = { ...process.env, KUBECONFIG: kubeconfig };
      const { stdout, stderr } = await promisify(execFile)('bash', timed, { env });
      const seconds = stderr
        .trim()
        .split(' ')
        .reduce((sum, part) => sum + Number(part), 0);
      process.stdout.write(`${seconds.toFixed(1).padStart(6)} s  ${stdout.split('\n')[0] ?? ''}\n`);
    }
  } finally {
    cluster.stdin.end();
    await ended;
    rmSync(folder, { recursive: true });
  }
}

void main();
