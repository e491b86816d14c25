import { kubeconfig } from '../../kubeadm/pki/kubeconfigs.ts';
import { adminKubeconfig } from './admin-kubeconfig.ts';
import { createIdentity } from './identity.ts';

test('the kubeconfig matches the one that kubeadm writes', async () => {
  const { ca, issue } = await createIdentity();
  const certificate = await issue('kubernetes-admin', 'system:masters');
  const url = 'https://127.0.0.1:43210';
  expect(adminKubeconfig(url, ca.certPem, certificate)).toBe(
    kubeconfig('embedded', url, ca.certPem, 'admin', { certificate }),
  );
});
