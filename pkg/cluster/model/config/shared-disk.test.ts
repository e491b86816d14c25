import type { ClusterNode } from '../contracts/node.ts';
import { sharedDiskFlags } from './shared-disk.ts';
import { FakeNode } from '../../testing/fake-node.ts';

test("a kubelet that shares the host's disk gets only a memory eviction threshold", async () => {
  const fake = new FakeNode('m-k8s');
  const written = fake.files;
  const node = (sharesDisk: boolean): ClusterNode => Object.assign(fake, { sharesDisk });
  expect(await sharedDiskFlags(node(false), [])).toEqual([]);
  expect(written.size).toBe(0);
  expect(await sharedDiskFlags(node(true), [])).toEqual(['--patches=/etc/kubernetes/patches']);
  const [[file, text] = ['', '']] = written;
  expect(file).toBe('/etc/kubernetes/patches/kubeletconfiguration+merge.json');
  expect(JSON.parse(text)).toMatchObject({
    evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '0%', 'nodefs.inodesFree': '0%' },
  });
});
