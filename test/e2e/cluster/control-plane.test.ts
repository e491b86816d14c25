import { afterAll, expect, test } from '@jest/globals';
import { blockOf } from '../../docs/code-blocks.ts';
import { eventually, clusterNode, runCluster } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('destructive');

const address = clusterNode('m-k8s').ip;
const etcdFiles = '/etc/kubernetes/pki/etcd';

/** stdout of a command on a machine; throws with what it said when it fails. */
async function run(name: string, ...command: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await clusterNode(name).exec(command);
  if (code !== 0) throw new Error(`${command.join(' ')} on ${name} ended with ${code}: ${stdout}${stderr}`);
  return stdout;
}

/** Names of the etcd members that vote. */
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

/** Runs kubeadm until it says `line`, and kills it there. */
async function killAt(name: string, line: string, command: readonly string[]): Promise<void> {
  const pid = '/run/kubeadm-test.pid';
  let killing: Promise<unknown> | undefined;
  const { code, stdout, stderr } = await clusterNode(name).exec(
    ['sh', '-c', `echo $$ > ${pid}; exec "$0" "$@"`, ...command],
    {
      onLine: (said) => {
        if (said.includes(line)) killing ??= run(name, 'sh', '-c', `kill -9 $(cat ${pid})`);
      },
    },
  );
  await killing;
  if (code !== 137) throw new Error(`${command.join(' ')} ended with ${code} before it was killed: ${stdout}${stderr}`);
}

// The other suites find their cluster as it was.
afterAll(async () => {
  for (const name of ['w2-k8s', 'w1-k8s', 'm-k8s']) await clusterNode(name).exec(['kubeadm', 'reset', '--force']);
  runCluster('up');
}, 300_000);

test('a control plane grows by a machine and shrinks again, with kubeadm killed on the way', async () => {
  for (const name of ['w2-k8s', 'w1-k8s', 'm-k8s']) await run(name, 'kubeadm', 'reset', '--force');
  // After a restore etcd's data was elsewhere: reset empties that directory, and init refuses what lies in this one.
  await run('m-k8s', 'sh', '-c', 'rm -rf /var/lib/etcd/*');
  const [first = '', others = ''] = blockOf('docs/servers.md', '--upload-certs').split('\n');
  const init = [...first.split(' '), `--apiserver-advertise-address=${address}`];
  await killAt('m-k8s', '[wait-control-plane]', init);
  const said = await run('m-k8s', ...init);
  expect(said).toContain('Resuming an interrupted init');
  const join =
    /kubeadm join .*\\\n.*\\\n.*--certificate-key \w+/.exec(said)?.[0].replaceAll('\\\n', '').split(/\s+/) ?? [];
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
