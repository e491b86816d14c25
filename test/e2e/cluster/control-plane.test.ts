import { afterAll, expect, test } from '@jest/globals';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { eventually, clusterNode, runCluster } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('destructive');

const address = clusterNode('m-k8s').ip;
const etcdFiles = '/etc/kubernetes/pki/etcd';

/** Returns the output of a command on a node. Throws with its output if it fails. */
async function run(name: string, ...command: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await clusterNode(name).exec(command);
  if (code !== 0) throw new Error(`${command.join(' ')} on ${name} ended with ${code}: ${stdout}${stderr}`);
  return stdout;
}

/** Returns the names of the voting etcd members. */
async function voters(): Promise<readonly string[]> {
  const credentials = ['ca.crt', 'peer.crt', 'peer.key'].map(
    (file, index) => `--${['cacert', 'cert', 'key'][index]}=${etcdFiles}/${file}`,
  );
  const listing = await run('m-k8s', 'env', 'ETCDCTL_API=3', 'etcdctl', ...credentials, 'member', 'list');
  return listing
    .trim()
    .split('\n')
    .map((line) => line.split(', '))
    .filter((fields) => fields[1] === 'started' && fields[5] === 'false')
    .map((fields) => fields[2] ?? '')
    .sort();
}

/** Runs kubeadm, and kills it when it prints `line`. */
async function killAt(name: string, line: string, command: readonly string[]): Promise<void> {
  const pid = '/run/kubeadm-test.pid';
  let killing: Promise<unknown> | undefined;
  const { code, stdout, stderr } = await clusterNode(name).exec(
    ['sh', '-c', `echo $$ > ${pid}; exec "$0" "$@"`, ...command],
    {
      onLine: (output) => {
        if (output.includes(line)) killing ??= run(name, 'sh', '-c', `kill -9 $(cat ${pid})`);
      },
    },
  );
  await killing;
  if (code !== 137) throw new Error(`${command.join(' ')} ended with ${code} before it was killed: ${stdout}${stderr}`);
}

// Restores the default cluster, for runs with KEEP_CLUSTER=1.
afterAll(async () => {
  for (const name of ['w2-k8s', 'w1-k8s', 'm-k8s']) await clusterNode(name).exec(['kubeadm', 'reset', '--force']);
  runCluster('up');
}, 300_000);

test('a control plane node joins and leaves, although kubeadm is killed along the way', async () => {
  for (const name of ['w2-k8s', 'w1-k8s', 'm-k8s']) await run(name, 'kubeadm', 'reset', '--force');
  // If an earlier test restored etcd to another directory, reset leaves this one, and init rejects its content.
  await run('m-k8s', 'sh', '-c', 'rm -rf /var/lib/etcd/*');
  const [first = '', others = ''] = blockOf('docs/servers.md', '--upload-certs').split('\n');
  const init = [...first.split(' '), `--apiserver-advertise-address=${address}`];
  await killAt('m-k8s', '[wait-control-plane]', init);
  const output = await run('m-k8s', ...init);
  expect(output).toContain('Resuming an interrupted init');
  const join =
    /kubeadm join .*\\\n.*\\\n.*--certificate-key \w+/.exec(output)?.[0].replaceAll('\\\n', '').split(/\s+/) ?? [];
  expect(join.join(' ')).toMatch(new RegExp(`^${others.replaceAll('.', '\\.').replaceAll('\\.\\.\\.', '\\S+')}$`));
  expect(await voters()).toEqual(['m-k8s']);

  await killAt('w1-k8s', '[etcd] Announced', join);
  await run('w1-k8s', ...join);
  expect(await voters()).toEqual(['m-k8s', 'w1-k8s']);
  await eventually(
    'both nodes are Ready',
    () => run('w1-k8s', 'kubectl', `--server=https://${clusterNode('w1-k8s').ip}:6443`, 'get', 'nodes'),
    (text) => (text.match(/ Ready +control-plane /g) ?? []).length === 2,
  );

  await run('w1-k8s', 'kubeadm', 'reset', '--force');
  expect(await voters()).toEqual(['m-k8s']);
  await run('m-k8s', 'kubectl', 'delete', 'node', 'w1-k8s');
}, 600_000);
