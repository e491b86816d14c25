import { formatAdvice } from '../../../base/advice.ts';
import { ClientError } from '../../../client/client-error.ts';
import { keepalivedConfig } from '../../model/config/keepalived-config.ts';
import { joinControlPlanes, quorumWarning, untaintControlPlanes } from './control-planes.ts';
import { JoinToken, kubeadmConfigFile } from './join-token.ts';
import { nodeSpecsOf } from '../../model/contracts/topology.ts';
import { FakeNode } from '../../testing/fake-node.ts';
import { completeSpec } from '../../model/settings/resolve.ts';

const node = (name: string, isUp = true): FakeNode => Object.assign(new FakeNode(name), { isUp });

test('three control-plane nodes and a worker get fixed names and addresses', () => {
  expect(nodeSpecsOf(3, 1).map(({ name, ip }) => `${name} ${ip}`)).toEqual([
    'm-k8s 192.168.1.10',
    'm2-k8s 192.168.1.20',
    'm3-k8s 192.168.1.30',
    'w1-k8s 192.168.1.101',
  ]);
});

test("nodes that have not joined yet join one at a time, with the first node's certificates", async () => {
  const [whole, missing, key] = [node('m2-k8s'), node('m3-k8s'), 'ab'.repeat(32)];
  whole.files.set('/var/lib/kubelet/config.yaml', '');
  const first = new FakeNode('m-k8s', (command) => ({
    stdout: command.includes('upload-certs')
      ? `[upload-certs] Using certificate key:\n${key}\n`
      : 'abcdef.0123456789abcdef\n',
  }));
  await joinControlPlanes(
    [whole, missing],
    first,
    { endpoint: '192.168.1.100:6443', token: new JoinToken(first) },
    { spec: completeSpec({}) },
  );
  expect(first.commands[0]).toBe('kubeadm init phase upload-certs --upload-certs');
  expect(whole.commands).toEqual([]);
  expect(missing.commands).toEqual([`kubeadm join --config=${kubeadmConfigFile} --node-name=m3-k8s`]);
  for (const line of [`certificateKey: ${key}`, 'token: abcdef.0123456789abcdef', '192.168.1.100:6443'])
    expect(missing.files.get(kubeadmConfigFile)).toContain(`${line}\n`);
});

test.each([
  [[true, true, true], ''],
  [[true, false, true], ''],
  [[true, false, false], /needs 2 of its 3 members, and m2-k8s, m3-k8s are down/],
])('the quorum warning for nodes with power states %j', (on, message) => {
  const names = ['m-k8s', 'm2-k8s', 'm3-k8s'];
  const nodes = [...on.map((isUp, index) => node(names[index] ?? '', isUp)), node('w1-k8s', false)];
  const text = formatAdvice(quorumWarning(nodes));
  if (message === '') expect(text).toBe('');
  else expect(text).toMatch(message);
});

const role = 'node-role.kubernetes.io/control-plane';

/** Returns the patches that untaint these nodes. The first patches fail with `failures`. */
async function patchesOf(items: readonly object[], ...failures: ClientError[]): Promise<readonly unknown[]> {
  const patches: unknown[] = [];
  const raw = async <T>(method: string, path: string, body?: unknown): Promise<T> => {
    if (method === 'GET') return { items } as T;
    patches.push([path, body]);
    const failure = failures.shift();
    return failure === undefined ? ({} as T) : Promise.reject(failure);
  };
  await untaintControlPlanes({ raw });
  return patches;
}

test('the taint is removed from the nodes that have it, again after a conflict, and other failures are errors', async () => {
  const nodes = [
    { metadata: { name: 'm-k8s', resourceVersion: '7' }, spec: { taints: [{ key: role }, { key: 'other' }] } },
    { metadata: { name: 'w1-k8s' }, spec: {} },
  ];
  const patch = ['/api/v1/nodes/m-k8s', { metadata: { resourceVersion: '7' }, spec: { taints: [{ key: 'other' }] } }];
  expect(await patchesOf(nodes)).toEqual([patch]);
  expect(await patchesOf(nodes, new ClientError('conflict', 'modified', { status: 409, reason: 'Conflict' }))).toEqual([
    patch,
    patch,
  ]);
  await expect(
    patchesOf(nodes, new ClientError('forbidden', 'no', { status: 403, reason: 'Forbidden' })),
  ).rejects.toMatchObject({
    code: 'command-failed',
  });
});

test('the taint is removed after a request has timed out', async () => {
  const nodes = [{ metadata: { name: 'm-k8s' }, spec: { taints: [{ key: role }] } }];
  const timeout = new ClientError('unavailable', 'no response within 30000 ms', { status: 0, reason: '' });
  expect(await patchesOf(nodes, timeout)).toHaveLength(2);
});

test('keepalived prefers a node whose API server is ready, and a returning node does not preempt', () => {
  const text = keepalivedConfig('m2-k8s', '192.168.1.100');
  expect(text).toMatch(/192\.168\.1\.100\/24/);
  expect(text.match(/priority \d+/g)).toEqual(['priority 100']);
  expect(text).toMatch(/readyz"[^}]*weight 50/);
});

test('without workers, the control-plane nodes serve load balancers', async () => {
  const excluded = 'node.kubernetes.io/exclude-from-external-load-balancers';
  const nodes = [
    { metadata: { name: 'm-k8s', labels: { [role]: '', [excluded]: '' } }, spec: {} },
    { metadata: { name: 'w1-k8s', labels: { [excluded]: '' } }, spec: {} },
  ];
  expect(await patchesOf(nodes)).toEqual([['/api/v1/nodes/m-k8s', { metadata: { labels: { [excluded]: null } } }]]);
});
