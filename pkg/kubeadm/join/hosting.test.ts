import { ensureCertificates } from '../pki/certificates.ts';
import { makeRig, nodeOf, settingsOf, startMs } from '../testing/fixture.ts';
import { hostingFaults } from './join-phases.ts';

test('a machine joins the control plane without the key of an authority that has signed for it', async () => {
  const rig = makeRig();
  const node = nodeOf(
    settingsOf('apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\ncontrolPlaneEndpoint: a.b\n'),
  );
  const faults = (): readonly string[] => hostingFaults(node.cluster, false, rig.files);
  expect(faults()).toEqual([expect.stringContaining('ca.crt, ca.key, front-proxy-ca.crt')]);
  await ensureCertificates(node, { files: rig.files, nowMs: startMs, say: () => undefined });
  await rig.files.remove('/etc/kubernetes/pki/ca.key');
  expect(faults()).toEqual([]);
  await rig.files.remove('/etc/kubernetes/pki/apiserver.crt');
  expect(faults()).toEqual([expect.stringContaining('/etc/kubernetes/pki: ca.key; give --certificate-key')]);
  rig.remove();
});
