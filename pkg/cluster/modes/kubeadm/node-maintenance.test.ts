import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { createCa } from '../../../base/pki/certificates.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { FakeNode } from '../../testing/fake-node.ts';
import { renewControlPlanes, renewIfExpiring, renewKubelets } from './renew-certificates.ts';
import { runsOtherBuild, upgradeNode } from '../upgrade/upgrade.ts';

const pki = '/etc/kubernetes/pki';
const validFor = async (days: number): Promise<string> =>
  (await createCa('x', 0, Date.now() + days * 86_400_000)).certPem;

describe('certificate renewal', () => {
  test('renews if any certificate but a CA expires soon, and restarts the control plane', async () => {
    const node = new FakeNode('m-k8s', (command) =>
      command.startsWith('crictl ps') ? { stdout: 'a\nb\n' } : undefined,
    );
    const soon = await validFor(20);
    node.files.set(`${pki}/apiserver.crt`, await validFor(900)).set(`${pki}/etcd/ca.crt`, soon);
    await renewIfExpiring(node);
    expect(node.commands).toEqual([]);
    node.files.set(`${pki}/etcd/server.crt`, soon);
    await renewIfExpiring(node);
    expect(node.commands).toEqual(['kubeadm certs renew all', expect.stringMatching(/^crictl ps/), 'crictl stop a b']);
  });

  test('finds a damaged certificate on a node that cannot list files itself', async () => {
    const fake = new FakeNode('m-k8s', (command) =>
      command.startsWith('find') ? { stdout: '/etc/kubernetes/pki\n/etc/kubernetes/pki/etcd/peer.crt\n' } : undefined,
    );
    fake.files.set(`${pki}/etcd/peer.crt`, 'damaged');
    const node: ClusterNode = Object.assign(fake, { listFiles: undefined });
    await renewIfExpiring(node);
    expect(fake.commands).toContain('kubeadm certs renew all');
  });

  const unreadable = (probe: { readonly code: number; readonly stderr?: string }): FakeNode =>
    Object.assign(new FakeNode('m2-k8s', () => probe), { readFile: () => Promise.reject(new Error('cat failed')) });

  test('skips a node that has not joined', async () => {
    const node = unreadable({ code: 1 });
    await renewControlPlanes([node]);
    expect(node.commands).toEqual(['test -e /etc/kubernetes/admin.conf']);
  });

  test.each([{ code: 0 }, { code: 255 }, { code: 1, stderr: 'nsenter: no such process' }])(
    'does not mistake a failed read for a node that has not joined: %j',
    async (probe) => {
      const node = unreadable(probe);
      await expect(renewControlPlanes([node])).rejects.toThrow('cannot read /etc/kubernetes/admin.conf on m2-k8s');
      await expect(renewKubelets([node], node, 0)).rejects.toThrow('cannot read /var/lib/kubelet/pki');
    },
  );
});

describe('upgrade', () => {
  test('restarts the kubelet only after kubeadm has succeeded', async () => {
    const [good, bad] = [new FakeNode('m-k8s'), new FakeNode('w1-k8s', () => ({ code: 1, stderr: 'no space' }))];
    await upgradeNode(good, true, () => undefined);
    expect(good.commands).toEqual(['kubeadm upgrade apply --yes', 'systemctl restart kubelet']);
    await expect(upgradeNode(bad, false, () => undefined)).rejects.toThrow('on w1-k8s exited with code 1: no space');
    expect(bad.commands).toEqual(['kubeadm upgrade node']);
  });

  test.each([
    ['coxswain:v1.38.0-0123456789', false],
    ['coxswain:v1.38.0-9876543210', true],
  ])('compares the image %s of the API server with the build', async (image, isOther) => {
    const node = new FakeNode('m-k8s');
    node.files.set('/etc/kubernetes/manifests/kube-apiserver.yaml', `spec:\n    image: ${image}\n`);
    const bundle = path.join(temporaryDirectory('bundle-'), 'coxswain.cjs');
    writeFileSync(bundle, '//release=0123456789\n');
    expect(await runsOtherBuild({ bundle }, [node])).toBe(isOther);
  });
});
