import { text } from 'node:stream/consumers';
import type { CommandOptions, CommandResult } from '../../model/contracts/node.ts';
import { FakeNode } from '../../testing/fake-node.ts';
import { recoverEtcd } from './recover-etcd.ts';

jest.mock('../../../kubeadm/control-plane/etcd-plan.ts', () => ({
  readEtcdPlan: () => ({ members: [{ dataDir: '/data' }], data: { mountPath: '/data', hostPath: '/var/lib/etcd' } }),
}));

class EtcdNode extends FakeNode {
  readonly archives: string[] = [];

  constructor(name: string, { failing = /^$/, backups = 'member.replaced' } = {}) {
    super(name, (command) => {
      if (failing.test(command)) return { code: 1, stderr: 'disk full' };
      if (command.startsWith('crictl ps')) return { stdout: 'a\nb\n' };
      if (command.startsWith('etcdutl')) return { stdout: `Kept ${command.split('=')[1]}\n` };
      if (command.startsWith('find')) return { stdout: backups };
      return command.includes('skip=0') ? { stdout: btoa(`from ${name}`) } : {};
    });
    this.files.set('/etc/kubernetes/manifests/etcd.yaml', '');
  }

  override async exec(command: readonly string[], { input }: CommandOptions = {}): Promise<CommandResult> {
    if (typeof input === 'object') this.archives.push(`${await text(input)} to ${command.at(-1)}`);
    return super.exec(command);
  }
}

test('stops the control plane while it recovers the members of one node', async () => {
  const node = new EtcdNode('m1');
  expect(await recoverEtcd([node])).toBe('Kept /var/lib/etcd');
  const listing: unknown = expect.stringMatching(/^crictl ps/);
  expect(node.commands).toEqual([
    listing,
    'systemctl stop kubelet',
    listing,
    'crictl rm --force a b',
    'etcdutl recover --data-dir=/var/lib/etcd',
    'systemctl start kubelet',
  ]);
});

/** A node whose container `b` is still starting for this many removals. containerd removes the other one. */
function nodeWithStartingContainer(refusals: number): FakeNode {
  let containers = 'a\nb\n';
  const node = new FakeNode('m1', (command) => {
    if (command.startsWith('crictl ps')) return { stdout: containers };
    if (!command.startsWith('crictl rm')) return {};
    containers = refusals-- > 0 ? 'b\n' : '';
    return containers === '' ? {} : { code: 1, stderr: "b: container is in starting state, can't be removed" };
  });
  node.files.set('/etc/kubernetes/manifests/etcd.yaml', '');
  return node;
}

test('waits for a container that was starting when the kubelet stopped', async () => {
  const node = nodeWithStartingContainer(2);
  await recoverEtcd([node]);
  expect(node.commands.filter((command) => /^(crictl rm|etcdutl)/.test(command))).toEqual([
    'crictl rm --force a b',
    'crictl rm --force b',
    'crictl rm --force b',
    'etcdutl recover --data-dir=/var/lib/etcd',
  ]);
});

test('deletes a task that a cancelled start has left behind', async () => {
  let hasTask = true;
  const node = new FakeNode('m1', (command) => {
    if (command.startsWith('crictl ps')) return { stdout: 'a\n' };
    if (command === 'ctr -n k8s.io tasks delete --force a') hasTask = false;
    return command.startsWith('crictl rm') && hasTask ? { code: 1, stderr: 'cannot delete running task a' } : {};
  });
  node.files.set('/etc/kubernetes/manifests/etcd.yaml', '');
  await recoverEtcd([node]);
  expect(node.commands).toContain('etcdutl recover --data-dir=/var/lib/etcd');
});

test('leaves the data alone if a container cannot be removed, and starts the kubelet again', async () => {
  const node = Object.assign(nodeWithStartingContainer(Infinity), { readyTimeoutMs: 0 });
  await expect(recoverEtcd([node])).rejects.toThrow('container is in starting state');
  expect(node.commands.join()).not.toContain('etcdutl');
  expect(node.commands.at(-1)).toBe('systemctl start kubelet');
});

test('recovers copies of all members on the first node, and then activates them on their own', async () => {
  const first = new EtcdNode('m1');
  const second = new EtcdNode('m2');
  expect(await recoverEtcd([first, second])).toBe('Kept m1:/var/lib/etcd,m2:/var/lib/etcd');
  expect(first.archives).toContain('from m2 to /var/lib/etcd-recovery/m2/member');
  expect(second.archives).toEqual(['from m1 to /var/lib/etcd/member.building']);
  expect(second.commands.join('\n')).toMatch(
    /^rm -rf .*^mkdir .*^tar -czf .*member\.ready.*^rm -rf .*start kubelet$/ms,
  );
});

test('copies nothing back if the members are intact', async () => {
  const second = new EtcdNode('m2');
  await recoverEtcd([new EtcdNode('m1', { backups: '' }), second]);
  expect(second.archives).toEqual([]);
});

test('activates no member if a copy fails, and starts the kubelets again', async () => {
  const first = new EtcdNode('m1');
  await expect(recoverEtcd([first, new EtcdNode('m2', { failing: /-xzf/ })])).rejects.toThrow(
    "cannot copy etcd's data to m2: disk full",
  );
  expect(first.commands.join()).not.toContain('member.ready');
  expect(first.commands.at(-1)).toBe('systemctl start kubelet');
});

test('leaves a cluster without etcd alone', async () => {
  expect(await recoverEtcd([new FakeNode('m1')])).toContain('nothing to recover');
});
