import { ensureCertificates } from '../pki/certificates.ts';
import { createFixture, nodeOf, settingsOf, startMs } from '../testing/fixture.ts';
import { controlPlaneJoinErrors } from './join-phases.ts';

test('a node joins the control plane without the CA key if an external CA has signed its certificates', async () => {
  const fixture = createFixture();
  const node = nodeOf(
    settingsOf(
      'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\ncontrolPlaneEndpoint: a.b\nencryptionAlgorithm: ECDSA-P256\n',
    ),
  );
  const problems = (): readonly string[] => controlPlaneJoinErrors(node.cluster, false, fixture.files);
  expect(problems()).toEqual([expect.stringContaining('ca.crt, ca.key, front-proxy-ca.crt')]);
  await ensureCertificates(node, { files: fixture.files, nowMs: startMs, printLine: () => undefined });
  await fixture.files.remove('/etc/kubernetes/pki/ca.key');
  expect(problems()).toEqual([]);
  await fixture.files.remove('/etc/kubernetes/pki/apiserver.crt');
  expect(problems()).toEqual([
    expect.stringContaining('/etc/kubernetes/pki: ca.key; copy them from a control plane node'),
  ]);
  fixture.remove();
});
