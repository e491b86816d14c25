import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { withContext } from '../../../pkg/cluster/contexts/kubeconfig-text.ts';
import { kindScript } from '../../../cmd/cli/kind/install.ts';

const root = temporaryDirectory('kind command-');
const clusters = path.join(root, 'state/coxswain/clusters');
const start = path.join(__dirname, '../../../dist/coxswain/start.cjs');

function bash(script: string) {
  const env = {
    HOME: root,
    XDG_STATE_HOME: path.join(root, 'state'),
    COXSWAIN_OFFLINE: '1',
    PATH: `${root}/bin:${process.env['PATH']}`,
  };
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script], { env, cwd: root, encoding: 'utf8' });
  return { status, stdout, stderr };
}

/** Writes the state directory of a stopped cluster. */
function stoppedCluster(name: string, spec: object): void {
  const names = { context: 'admin', cluster: 'kubernetes', user: 'kubernetes-admin' };
  const entries = { names, cluster: { server: 'https://127.0.0.1:1' }, user: { token: name } };
  mkdirSync(path.join(clusters, name), { recursive: true });
  writeFileSync(path.join(clusters, name, 'kubeconfig'), withContext('', entries, true));
  const record = { version: 1, spec: { driver: 'namespaces', apiPort: 1, ...spec }, isComplete: true };
  writeFileSync(path.join(clusters, name, 'coxswain-cluster.json'), JSON.stringify(record));
}

beforeAll(() => {
  stoppedCluster('kind', { kindName: 'kind', controlPlanes: 1, workers: 0 });
  stoppedCluster('dev', { kindName: 'dev', controlPlanes: 1, workers: 2 });
  stoppedCluster('own', {});
  stoppedCluster('fork', { kindName: 'dev' });
  bash(`node '${start}' kind --install bin`);
});

test.each([
  ['kind get clusters', 'dev\nkind\n'],
  ['kind get nodes --name ""', 'kind-control-plane\n'],
  ['KIND_CLUSTER_NAME=dev kind -v 3 get nodes', 'dev-control-plane\ndev-worker\ndev-worker2\n'],
  ['KIND_CLUSTER_NAME=dev kind get nodes -n own', ''],
  ['kind get nodes -A | wc -l', '4\n'],
  ['. <(kind completion bash); COMP_WORDS=(kind get k) COMP_CWORD=2; _kind; echo "${COMPREPLY[@]}"', 'kubeconfig\n'],
  ['kind version | cut -d " " -f 1,2; kind version -q', 'kind v0.33.0\n0.33.0\n'],
  [
    'kind get kubeconfig --internal | grep -Eo "(server|current-context): .*" | sort',
    'current-context: kind-kind\nserver: https://kind-control-plane:6443\n',
  ],
])('"%s" prints what kind prints', (script, stdout) => {
  expect(bash(script)).toMatchObject({ status: 0, stdout });
});

const config = (text: string): string =>
  `echo '{kind: Cluster, apiVersion: kind.x-k8s.io/v1alpha4, ${text}}' | kind create cluster --name new --config=-`;

test.each([
  ['kind create cluster', 'node(s) already exist for a cluster with the name "kind"'],
  ['kind create cluster --name own', 'a cluster named "own" already exists'],
  ['kind create cluster --name new --wait 5', '--wait: "5" is not a duration'],
  [config('kubeadmConfigPatches: ["{kind: KubeletConfiguration, maxPods: many}"]'), 'maxPods'],
  ['kind load docker-image app --nodes kind-worker', 'unknown node: "kind-worker"'],
  ['kind get kubeconfig --name own', 'no nodes found for cluster "own"'],
  ['kind delete clusters', 'no cluster names provided'],
  ['kind build node-image', 'unknown command "build node-image"'],
])('"%s" fails with code 1', (script, message) => {
  expect(bash(script)).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining(message) as string });
});

test('the installation never replaces another program', () => {
  writeFileSync(path.join(root, 'kind'), 'the real kind');
  expect(['.', 'bin'].map((directory) => bash(`kind --install ${directory}`).status)).toEqual([1, 0]);
  expect(readFileSync(path.join(root, 'kind'), 'utf8')).toBe('the real kind');
});

test('the installation says if scripts would run another kind', () => {
  expect(bash('kind --install bin').stderr).toBe('');
  expect(bash('kind --install later').stderr).toContain(`"kind" runs ${root}/bin/kind`);
});

test('an error states its cause once', () => {
  const { stderr } = bash(config('nodes: [{extraMounts: [{hostPath: /etc/absent.yaml, containerPath: /a}]}]'));
  expect(stderr.match(/does not exist/g)).toHaveLength(1);
});

test('Windows gets a batch file', () => {
  expect(kindScript('win32', 'C:\\node.exe', 'C:\\100% ours\\command.cjs')).toEqual([
    'kind.cmd',
    expect.stringContaining('%node% "C:\\100%% ours\\command.cjs" kind %*\r\n'),
  ]);
});

test('deletion removes contexts, and spares the clusters that kind did not create', () => {
  const script = 'kind export kubeconfig -n dev && grep -c kind-dev .kube/config && kind delete cluster -n own';
  expect(bash(`${script} && kind -q delete clusters -A && kind delete cluster`)).toMatchObject({
    status: 0,
    stdout: '6\n',
  });
  expect(readFileSync(path.join(root, '.kube/config'), 'utf8')).not.toContain('kind-dev');
  expect(readdirSync(clusters)).toEqual(['fork', 'own']);
});
