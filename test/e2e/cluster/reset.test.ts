import { expect, test } from '@jest/globals';
import { json, kubectl, clusterNode, readyNode, readyPods } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

/** kubeadm reset restores a worker's original state; joining again with token and hash makes it a working node. */
test('a worker is reset and joins again', async () => {
  const worker = clusterNode('w2-k8s');
  await kubectl('drain', 'w2-k8s', '--ignore-daemonsets', '--timeout=60s');
  await kubectl('delete', 'node', 'w2-k8s');
  expect((await worker.exec(['kubeadm', 'reset'])).code).toBe(2);
  expect((await worker.exec(['kubeadm', 'reset', '--force'])).code).toBe(0);
  expect((await worker.exec(['ctr', '-n', 'k8s.io', 'tasks', 'list', '-q'])).stdout.trim()).toBe('');
  expect((await worker.exec(['ls', '/etc/kubernetes/pki'])).stdout).toBe('');
  const command = (await clusterNode('m-k8s').exec(['kubeadm', 'token', 'create', '--print-join-command'])).stdout
    .trim()
    .split(' ');
  const wrong = await worker.exec([
    ...command.slice(0, -1),
    `sha256:${'0'.repeat(64)}`,
    '--node-name=w2-k8s',
    '--timeout=60s',
  ]);
  expect(wrong.code).not.toBe(0);
  expect(wrong.stderr).toContain('matches none of the given hashes');
  const joined = await worker.exec([...command, '--node-name=w2-k8s']);
  expect(joined.stderr).toBe('');
  await readyNode('w2-k8s');
  if (worker.sharesDisk === true) {
    expect(await kubectl('get', '--raw=/api/v1/nodes/w2-k8s/proxy/configz')).toContain('"nodefs.available":"0%"');
  }
  await kubectl('run', 'after-reset', '--image=nginx:1.22.1', '--overrides={"spec":{"nodeName":"w2-k8s"}}');
  const [row] = await readyPods('run=after-reset', 1);
  expect(row?.spec.nodeName).toBe('w2-k8s');
  expect((await json<{ readonly spec: { readonly podCIDR?: string } }>('get', 'node', 'w2-k8s')).spec.podCIDR).toMatch(
    /^172\.16\.\d+\.0\/24$/,
  );
  await kubectl('delete', 'pod', 'after-reset', '--grace-period=1');
});
