import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { SmallCluster } from '../../../pkg/tools/what-if/testing/small-cluster.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { coxswain } from '../../support/control-plane/test-process.ts';

const directory = temporaryDirectory('what-if-');
let cluster: SmallCluster;

beforeAll(async () => {
  coxswain();
  const web = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: c, image: nginx, resources: {requests: {cpu: 200m}}}]
      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: web}}}
`;
  cluster = await SmallCluster.start(['w1-k8s', 'w2-k8s'], web);
  await cluster.kubectl('rollout status deployment/web');
  writeFileSync(path.join(directory, 'kubeconfig'), cluster.controlPlane.kubeconfig);
}, 120_000);
afterAll(async () => {
  await cluster.stop();
});

interface Ended {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

function run(...args: readonly string[]): Promise<Ended> {
  const env = { ...process.env, KUBECONFIG: path.join(directory, 'kubeconfig') };
  return new Promise((resolve) => {
    execFile(process.execPath, [coxswain(), ...args], { env }, (error, out, err) =>
      resolve({ code: error === null ? 0 : Number(error.code), out, err }),
    );
  });
}

test('the documented commands exit with the documented codes', async () => {
  const lines = blockOf('docs/what-if.md', 'coxswain what-if drain w1-k8s').trim().split('\n');
  const ended: Ended[] = [];
  for (const line of lines) ended.push(await run(...line.split(' ').slice(1)));
  const [drained, deleted, scaled, upgraded] = ended;
  expect(ended.map(({ code, err }) => [code, err])).toEqual([0, 0, 3, 0].map((code) => [code, '']));
  expect(drained?.out).toBe(`drain w1-k8s: 1 pod moves

Pods
  Deployment default/web  1 pod  w1-k8s -> w2-k8s
`);
  expect(deleted?.out).toMatch(/^delete node w2-k8s: 1 pod moves\n/);
  expect(scaled?.out).toMatch(
    /^scale deployment\/web --replicas=40: 38 pods are new, 20 pods are unschedulable\n[^]*, 20 pods: 0\/2 nodes are available: 2 Insufficient cpu/,
  );
  expect(JSON.parse(upgraded?.out ?? '')).toMatchObject({
    change: 'upgrade',
    nodes: [
      { name: 'w1-k8s', drained: true },
      { name: 'w2-k8s', drained: true },
    ],
  });
});

test('rejects an invalid command with the reason', async () => {
  const unknown = await run('what-if', 'drain', 'w9-k8s');
  expect(unknown).toEqual({ code: 1, out: '', err: 'Error from server (NotFound): nodes "w9-k8s" not found\n' });
  const wrong = await run('what-if', 'get', 'pods');
  expect([wrong.code, wrong.err]).toEqual([
    2,
    'what-if: "get" does not modify any objects; see "coxswain what-if --help"\n',
  ]);
});
