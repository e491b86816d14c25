import { rmSync } from 'node:fs';
import type { FaultyRun } from '../../../pkg/base/testing/faulty-run.ts';
import { nodes } from '../../../pkg/client/resources.ts';
import { ClusterSession } from '../../../pkg/kubeadm/cluster/session.ts';
import { joinSettings } from '../../../pkg/kubeadm/config/load.ts';
import { readDocuments } from '../../../pkg/kubeadm/config/read-documents.ts';
import { kubeadmPaths } from '../../../pkg/kubeadm/config/constants.ts';
import { initializedNode } from '../../../pkg/kubeadm/testing/initialized-node.ts';
import { SimulatedNode } from '../../../pkg/kubeadm/testing/simulated-node.ts';
import { testPhaseIdempotence } from '../../../pkg/kubeadm/testing/phase-idempotence.ts';
import { testHostDefaults as defaults, settingsOf } from '../../../pkg/kubeadm/testing/fixture.ts';
import {
  edited,
  editFile,
  extraFlag,
  otherServer,
  customCa,
  customCertificate,
  secondCluster,
} from '../../../pkg/kubeadm/testing/user-changes.ts';
import { Discovery } from '../../../pkg/kubeadm/join/discovery.ts';
import type { JoinContext } from '../../../pkg/kubeadm/join/join-context.ts';
import { joinPhases } from '../../../pkg/kubeadm/join/join-phases.ts';

const info = '/root/cluster.conf';

/** Returns a fresh node next to an initialized cluster. */
async function secondNode(): Promise<SimulatedNode> {
  const first = await initializedNode({
    settings: settingsOf(
      'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\ncontrolPlaneEndpoint: api.example.com\nencryptionAlgorithm: ECDSA-P256\n',
    ),
  });
  const testHostDefaults = new SimulatedNode(first);
  const admin = await first.files.read(kubeadmPaths.adminConf);
  rmSync(testHostDefaults.folder, { recursive: true });
  await testHostDefaults.files.write(info, admin);
  const url = 'https://192.168.1.10:2380';
  testHostDefaults.etcdMembers = [{ id: '1', name: 'm-k8s', peerURLs: [url], clientURLs: [url], isLearner: false }];
  first.end();
  return testHostDefaults;
}

function contextOf(testHostDefaults: SimulatedNode, faultyRun: FaultyRun, more: string): JoinContext {
  const context = testHostDefaults.context(faultyRun);
  const text = `apiVersion: kubeadm.k8s.io/v1beta4
kind: JoinConfiguration
nodeRegistration: {name: m2-k8s}
discovery: {file: {kubeConfigPath: ${info}}}
${more}`;
  const join = joinSettings(readDocuments(Buffer.from(text), 'join.yaml'), defaults);
  return {
    ...context,
    join,
    discovery: new Discovery(join, context),
    session: new ClusterSession({ ...context, timeoutMs: 5000 }),
    nodeIp: undefined,
    resumed: false,
    ignoredChecks: new Set(['all']),
    begin: () => Promise.resolve(),
  };
}

const kubeletStart = {
  reverts: {
    'a setting of the kubelet, which belongs into a patch': (testHostDefaults: SimulatedNode) =>
      editFile(testHostDefaults, kubeadmPaths.kubeletConfig, (config) => `${config}maxPods: 20\n`),
  },
};

testPhaseIdempotence('kubeadm join --control-plane', {
  phases: joinPhases,
  begin: secondNode,
  context: (testHostDefaults, faultyRun) =>
    contextOf(
      testHostDefaults,
      faultyRun,
      `controlPlane: {localAPIEndpoint: {advertiseAddress: 192.168.1.11}, certificateKey: ${'ab'.repeat(32)}}\n`,
    ),
  rows: {
    preflight: 'writes nothing',
    'control-plane-prepare': 'writes nothing',
    'control-plane-prepare/download-certs': {
      reverts: { 'the authority, which all machines share': customCa('ca') },
    },
    'control-plane-prepare/certs': {
      keeps: { 'the certificate for one with more names': customCertificate('apiserver', 'ca') },
    },
    'control-plane-prepare/kubeconfig': {
      keeps: {
        'the server to a load balancer': otherServer(kubeadmPaths.adminConf),
        'nothing but adds a cluster': secondCluster(kubeadmPaths.adminConf),
      },
    },
    'control-plane-prepare/control-plane': {
      reverts: { 'an extra flag, which belongs into extraArgs': extraFlag('kube-apiserver') },
    },
    'kubelet-start': kubeletStart,
    'etcd-join': {},
    'kubelet-wait-bootstrap': {},
    'control-plane-join': 'writes nothing',
    'control-plane-join/mark-control-plane': {
      keeps: {
        'nothing but adds a label': edited(nodes, 'm2-k8s', (node) => ({
          ...node,
          metadata: { ...node.metadata, labels: { ...node.metadata.labels, rack: '7' } },
        })),
      },
    },
    'wait-control-plane': { keeps: { 'the server to a load balancer': otherServer(kubeadmPaths.kubeletConf) } },
  },
});

testPhaseIdempotence('kubeadm join', {
  phases: joinPhases,
  begin: secondNode,
  context: (testHostDefaults, faultyRun) => contextOf(testHostDefaults, faultyRun, ''),
  rows: {
    preflight: 'writes nothing',
    'control-plane-prepare': 'writes nothing',
    'control-plane-prepare/download-certs': 'writes nothing',
    'control-plane-prepare/certs': 'writes nothing',
    'control-plane-prepare/kubeconfig': 'writes nothing',
    'control-plane-prepare/control-plane': 'writes nothing',
    'kubelet-start': kubeletStart,
    'etcd-join': 'writes nothing',
    'kubelet-wait-bootstrap': {},
    'control-plane-join': 'writes nothing',
    'control-plane-join/mark-control-plane': 'writes nothing',
    'wait-control-plane': 'writes nothing',
  },
});
