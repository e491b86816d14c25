import { completeReset } from '../../../pkg/kubeadm/config/defaults.ts';
import { kubeadmPaths } from '../../../pkg/kubeadm/config/constants.ts';
import { initializedNode } from '../../../pkg/kubeadm/testing/initialized-node.ts';
import type { SimulatedNode } from '../../../pkg/kubeadm/testing/simulated-node.ts';
import { testPhaseIdempotence } from '../../../pkg/kubeadm/testing/phase-idempotence.ts';
import { settingsOf } from '../../../pkg/kubeadm/testing/fixture.ts';
import { resetPhases } from '../../../pkg/kubeadm/reset/reset-phases.ts';

/** Returns one of two control plane nodes, with pods and files that belong to other software. */
async function usedNode(): Promise<SimulatedNode> {
  const simulated = await initializedNode({
    settings: settingsOf(
      'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\ncontrolPlaneEndpoint: api.example.com\nencryptionAlgorithm: ECDSA-P256\n',
    ),
  });
  for (const [file, text] of [
    [kubeadmPaths.cniConfig, '{}'],
    ['/etc/cni/net.d/87-podman-bridge.conflist', '{}'],
    ['/var/lib/etcd/member/wal', 'data'],
    ['/var/lib/kubelet/pods/1/volumes/a', 'data'],
    ['/var/log/pods/kube-system_a/a/0.log', 'text'],
    ['/srv/own', 'mine'],
  ] as const)
    await simulated.files.write(file, text);
  for (const name of ['coredns', 'etcd']) simulated.containers.add(name);
  const member = (id: string, name: string, address: string): SimulatedNode['etcdMembers'][number] => ({
    id,
    name,
    peerURLs: [`https://${address}:2380`],
    clientURLs: [`https://${address}:2379`],
    isLearner: false,
  });
  simulated.etcdMembers = [member('1', 'm-k8s', '192.168.1.10'), member('2', 'm2-k8s', '192.168.1.11')];
  return simulated;
}

testPhaseIdempotence('kubeadm reset', {
  phases: resetPhases,
  begin: usedNode,
  context: (simulated, faultyRun) => ({
    ...simulated.context(faultyRun),
    reset: completeReset({}),
    ignoredChecks: new Set<string>(),
  }),
  rows: {
    preflight: 'writes nothing',
    'remove-etcd-member': { warns: true },
    'cleanup-node': {
      warns: true,
      keeps: {
        'nothing but adds a pod network': (simulated) => simulated.files.write('/etc/cni/net.d/05-own.conflist', '{}'),
        'the machine to one for etcd alone': (simulated) =>
          simulated.files.write('/var/lib/etcd/member/wal', 'other data'),
      },
    },
  },
});
