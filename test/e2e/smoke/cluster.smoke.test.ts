import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import type { Cluster } from '../../../pkg/cluster/contracts/node.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { startCluster } from '../../../pkg/cluster/start-cluster.ts';
import { eventually, isReady, repository, type PodRow } from '../cluster/cluster.ts';

// The images stay in this directory for the next run.
const stateDirectory = path.join(repository, '.cache/smoke');
const snapshot = path.join(repository, '.cache/smoke.tar');
const startTimeoutMs = 600_000;

const manifest = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: nginx, image: nginx, readinessProbe: {httpGet: {port: 80}, periodSeconds: 1}}]
      tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 1}]
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: web}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: client}
spec:
  selector: {matchLabels: {app: client}}
  template:
    metadata: {labels: {app: client}}
    spec:
      terminationGracePeriodSeconds: 1
      nodeSelector: {kubernetes.io/hostname: w1-k8s}
      containers:
        - {name: shell, image: busybox, command: [sleep, '100000'], volumeMounts: [{name: data, mountPath: /data}]}
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
`;

let cluster: Cluster;
let apiPort = 0;

function coxswain(...args: readonly string[]): Promise<unknown> {
  const command = [path.join(repository, 'dist/coxswain/start.cjs'), 'cluster', ...args];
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

const inClient = (script: string): Promise<string> => kubectl(['exec', 'deployment/client', '--', 'sh', '-c', script]);

/** Waits until the app's ready pods run on exactly these nodes. */
async function runsOn(app: string, nodes: readonly string[]): Promise<void> {
  const readyNodes = async (): Promise<string> => {
    const { items } = JSON.parse(await kubectl(['get', 'pods', '-l', `app=${app}`, '-o', 'json'])) as {
      readonly items: readonly PodRow[];
    };
    return items
      .filter(isReady)
      .map(({ spec }) => spec.nodeName ?? '')
      .sort()
      .join();
  };
  await eventually(`${app} runs on ${nodes.join()}`, readyNodes, (found) => found === nodes.join(), 120_000);
}

async function prints(script: string, text: string): Promise<void> {
  await eventually(
    `"${script}" prints "${text}"`,
    () => inClient(script),
    (output) => output.includes(text),
  );
}

const serviceResponds = (): Promise<void> => prints('wget -qO- -T 2 http://web/', 'Welcome to nginx!');

beforeAll(async () => {
  // An interrupted run may have left its cluster.
  await coxswain('down');
  [apiPort = 0] = await freePorts(1);
  cluster = await startCluster({ stateDirectory, apiPort });
  await kubectl(['apply', '-f', '-'], manifest);
  await runsOn('client', ['w1-k8s']);
}, startTimeoutMs);

afterAll(async () => {
  await coxswain('down');
  rmSync(snapshot, { force: true });
});

test('a Deployment runs on both workers, and a pod reaches it across nodes', async () => {
  await runsOn('web', ['w1-k8s', 'w2-k8s']);
  const ips = await kubectl(['get', 'pods', '-l', 'app=web', '-o', 'jsonpath={.items[*].status.podIP}']);
  expect(ips.split(' ')).toHaveLength(2);
  for (const ip of ips.split(' ')) await prints(`wget -qO- -T 2 http://${ip}/`, 'Welcome to nginx!');
});

test('DNS resolves a Service, which responds', async () => {
  const clusterIp = await kubectl(['get', 'service', 'web', '-o', 'jsonpath={.spec.clusterIP}']);
  await prints('nslookup web.default.svc.cluster.local', clusterIp);
  await serviceResponds();
});

test('a volume keeps its data when its pod is replaced', async () => {
  await inClient('echo kept > /data/replaced');
  await kubectl(['delete', 'pod', '-l', 'app=client']);
  await runsOn('client', ['w1-k8s']);
  expect(await inClient('cat /data/replaced')).toBe('kept\n');
});

test(
  'a saved cluster is restored with its objects, volumes and Services',
  async () => {
    await inClient('echo saved > /data/restored');
    await coxswain('save', snapshot);
    await inClient('echo changed > /data/restored');
    await kubectl(['delete', 'service', 'web']);
    await coxswain('down');
    cluster = await startCluster({ stateDirectory, apiPort, from: snapshot });
    await prints('cat /data/restored', 'saved');
    await serviceResponds();
  },
  startTimeoutMs,
);

test('the pods of a killed node move to another one, and the node rejoins', async () => {
  await runsOn('web', ['w1-k8s', 'w2-k8s']);
  const node = cluster.machines.find(({ name }) => name === 'w2-k8s');
  if (node === undefined) throw new Error('the cluster has no node w2-k8s');
  await node.powerOff();
  await runsOn('web', ['w1-k8s', 'w1-k8s']);
  await serviceResponds();
  await node.powerOn();
  await kubectl(['wait', '--for=condition=Ready', 'node/w2-k8s', '--timeout=120s']);
  // Spreads the pods again, because the scheduler does not rebalance.
  await kubectl(['scale', 'deployment/web', '--replicas=1']);
  await runsOn('web', ['w1-k8s']);
  const taints = (): Promise<string> => kubectl(['get', 'node', 'w2-k8s', '-o', 'jsonpath={.spec.taints[*].key}']);
  await eventually('w2-k8s has no taints', taints, (keys) => keys === '');
  await kubectl(['scale', 'deployment/web', '--replicas=2']);
  await runsOn('web', ['w1-k8s', 'w2-k8s']);
}, 400_000);
