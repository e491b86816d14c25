// The library's cluster, as root and with three etcd members. The smoke test covers an ordinary user's cluster.
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '../../pkg/base/testing/free-ports.ts';
import type { Cluster } from '../../pkg/cluster/model/contracts/node.ts';
import { runCommand } from '../../pkg/cluster/host/run-command.ts';
import { startCluster } from '../../pkg/libraries/start-cluster/start-cluster.ts';
import { eventually, repository } from './cluster/cluster.ts';
import { SampleApp } from './smoke/sample-app.ts';

// The images stay in this directory for the next run.
const stateDirectory = path.join(repository, '.cache/root');
const snapshot = path.join(repository, '.cache/root.tar');
const startTimeoutMs = 600_000;

let cluster: Cluster;
let apiPort = 0;

function coxswain(...args: readonly string[]): Promise<unknown> {
  const command = [path.join(repository, 'dist/coxswain/start.cjs'), ...args];
  return promisify(execFile)(process.execPath, [...command, `--state-dir=${stateDirectory}`]);
}

async function kubectl(args: readonly string[], input = ''): Promise<string> {
  const { code, stdout, stderr } = await runCommand('kubectl', args, {
    env: { KUBECONFIG: cluster.kubeconfigFile },
    input,
  });
  if (code !== 0) throw new Error(`kubectl ${args.join(' ')} exited with ${code}: ${stderr}`);
  return stdout;
}

const app = new SampleApp(kubectl);

beforeAll(async () => {
  // An interrupted run may have left its cluster.
  await coxswain('delete');
  [apiPort = 0] = await freePorts(1);
  cluster = await startCluster({ stateDirectory, apiPort });
  await app.deploy();
}, startTimeoutMs);

afterAll(async () => {
  await coxswain('delete');
  rmSync(snapshot, { force: true });
});

test(
  'a saved cluster is restored with its objects, volumes and Services',
  async () => {
    await app.inClient('echo saved > /data/restored');
    await coxswain('save', snapshot);
    await app.inClient('echo changed > /data/restored');
    await kubectl(['delete', 'service', 'web']);
    await coxswain('delete');
    cluster = await startCluster({ stateDirectory, apiPort, from: snapshot });
    await app.prints('cat /data/restored', 'saved');
    await app.responds();
  },
  startTimeoutMs,
);

test('the pods of a killed node move to another one, and the node rejoins', async () => {
  await app.runsOn('web', ['w1-k8s', 'w2-k8s']);
  const node = cluster.nodes.find(({ name }) => name === 'w2-k8s');
  if (node === undefined) throw new Error('the cluster has no node w2-k8s');
  await node.powerOff();
  await app.runsOn('web', ['w1-k8s', 'w1-k8s']);
  await app.responds();
  await node.powerOn();
  await kubectl(['wait', '--for=condition=Ready', 'node/w2-k8s', '--timeout=120s']);
  // Spreads the pods again, because the scheduler does not rebalance.
  await kubectl(['scale', 'deployment/web', '--replicas=1']);
  await app.runsOn('web', ['w1-k8s']);
  const taints = (): Promise<string> => kubectl(['get', 'node', 'w2-k8s', '-o', 'jsonpath={.spec.taints[*].key}']);
  await eventually('w2-k8s has no taints', taints, (keys) => keys === '');
  await kubectl(['scale', 'deployment/web', '--replicas=2']);
  await app.runsOn('web', ['w1-k8s', 'w2-k8s']);
}, 400_000);
