import { expect, test } from '@jest/globals';
import { parseCluster } from '../cluster/session.ts';
import { newEtcdPlan } from '../control-plane/etcd-plan.ts';
import { currentEtcdPlan, renderManifest } from '../control-plane/manifests.ts';
import { manifestFile } from '../control-plane/static-pods.ts';
import { createFixture, nodeOf } from '../testing/fixture.ts';
import { upgradeTarget } from './version-policy.ts';

/** The ConfigMap kubeadm-config as the first build of Coxswain 1.36.0 wrote it. */
const stored = `apiServer:
  certSANs:
    - 127.0.0.1
    - localhost
apiVersion: kubeadm.k8s.io/v1beta4
caCertificateValidityPeriod: 87600h0m0s
certificateValidityPeriod: 8760h0m0s
certificatesDir: /etc/kubernetes/pki
clusterName: kubernetes
controlPlaneEndpoint: 192.168.1.10:6443
encryptionAlgorithm: ECDSA-P256
etcd:
  local:
    dataDir: /var/lib/etcd
kind: ClusterConfiguration
kubernetesVersion: v1.36.2
networking:
  dnsDomain: cluster.local
  podSubnet: 172.16.0.0/16
  serviceSubnet: 10.96.0.0/12
`;

test('a cluster from the first release can be upgraded, and keeps the three etcd members on its only node', async () => {
  const cluster = parseCluster(stored);
  expect(upgradeTarget(cluster.kubernetesVersion, '')).toBe('v1.36.2');
  const fixture = createFixture();
  try {
    const { controlPlaneEndpoint: _, ...alone } = cluster;
    const before = { ...nodeOf(), cluster: alone };
    const manifest = (await renderManifest('etcd', before, newEtcdPlan(before), fixture.context)) ?? '';
    await fixture.files.write(manifestFile('etcd'), manifest);
    const node = { ...before, cluster };
    const plan = await currentEtcdPlan(node, fixture.context);
    expect(plan?.members.map(({ name, dataDir }) => `${name} ${dataDir}`)).toEqual([
      'etcd-0 /var/lib/etcd/etcd-0',
      'etcd-1 /var/lib/etcd/etcd-1',
      'etcd-2 /var/lib/etcd/etcd-2',
    ]);
    expect(await renderManifest('etcd', node, plan, fixture.context)).toBe(manifest);
  } finally {
    fixture.remove();
  }
});
