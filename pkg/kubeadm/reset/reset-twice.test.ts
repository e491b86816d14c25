import { completeReset } from '../config/defaults.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { initializedMachine } from '../testing/initialized-node.ts';
import type { LivingMachine } from '../testing/simulated-node.ts';
import { phasesTwice } from '../testing/phases-twice.ts';
import { settingsOf } from '../testing/fixture.ts';
import { resetPhases } from './reset-phases.ts';

/** One of two machines of a control plane, with pods and with what others have on it. */
async function usedMachine(): Promise<LivingMachine> {
  const machine = await initializedMachine({
    settings: settingsOf(
      'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\ncontrolPlaneEndpoint: api.example.com\n',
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
    await machine.files.write(file, text);
  for (const name of ['coredns', 'etcd']) machine.containers.add(name);
  const member = (id: string, name: string, address: string): LivingMachine['etcdMembers'][number] => ({
    id,
    name,
    peerURLs: [`https://${address}:2380`],
    clientURLs: [`https://${address}:2379`],
    isLearner: false,
  });
  machine.etcdMembers = [member('1', 'm-k8s', '192.168.1.10'), member('2', 'm2-k8s', '192.168.1.11')];
  return machine;
}

phasesTwice('kubeadm reset', {
  phases: resetPhases,
  begin: usedMachine,
  context: (machine, life) => ({
    ...machine.context(life),
    reset: completeReset({}),
    ignoredChecks: new Set<string>(),
  }),
  rows: {
    preflight: 'writes nothing',
    'remove-etcd-member': { warns: true },
    'cleanup-node': {
      warns: true,
      keeps: {
        'nothing but adds a pod network': (machine) => machine.files.write('/etc/cni/net.d/05-own.conflist', '{}'),
        'the machine to one for etcd alone': (machine) => machine.files.write('/var/lib/etcd/member/wal', 'other data'),
      },
    },
  },
});
