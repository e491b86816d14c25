import type { ConfigMap } from '../../../pkg/generated/types/core-v1.ts';
import type { Resource } from '../../../pkg/client/resource.ts';
import {
  clusterRoleBindings,
  configMaps,
  daemonSets,
  deployments,
  ingressClasses,
  nodes,
  secrets,
  services,
  storageClasses,
} from '../../../pkg/client/resources.ts';
import { kubeadmPaths } from '../../../pkg/kubeadm/config/constants.ts';
import { initContextOf } from '../../../pkg/kubeadm/testing/initialized-node.ts';
import { SimulatedNode } from '../../../pkg/kubeadm/testing/simulated-node.ts';
import { testPhaseIdempotence, type PhaseExpectation } from '../../../pkg/kubeadm/testing/phase-idempotence.ts';
import {
  edited,
  editYaml,
  extraFlag,
  moveEtcdData,
  otherServer,
  customCa,
  customCertificate,
  secondCluster,
} from '../../../pkg/kubeadm/testing/user-changes.ts';
import { initPhases } from '../../../pkg/kubeadm/init/init-phases.ts';

const snapshotClasses: Resource = {
  group: 'snapshot.storage.k8s.io',
  version: 'v1',
  plural: 'volumesnapshotclasses',
  kind: 'VolumeSnapshotClass',
  namespaced: false,
};
const kubeSystem = (name: string): string => `kube-system/${name}`;
const entry =
  (key: string, text: string) =>
  (map: ConfigMap): ConfigMap => ({ ...map, data: { ...map.data, [key]: text } });

const authority = (base: string): PhaseExpectation => ({
  keeps: {
    "the authority for a company's own": customCa(base),
    'where its key is kept': (simulated) => simulated.files.remove(`${kubeadmPaths.pki}/${base}.key`),
  },
});
const certificate = (base: string, signer: string): PhaseExpectation => ({
  keeps: { 'the certificate for one with more names': customCertificate(base, signer) },
});
const kubeconfig = (file: string): PhaseExpectation => ({
  keeps: { 'the server to a load balancer': otherServer(file), 'nothing but adds a cluster': secondCluster(file) },
});
const manifest = (component: string): PhaseExpectation => ({
  reverts: { 'an extra flag, which belongs into extraArgs': extraFlag(component) },
});

testPhaseIdempotence('kubeadm init', {
  phases: initPhases,
  begin: () => new SimulatedNode(),
  context: (simulated, faultyRun) => initContextOf(simulated, faultyRun),
  rows: {
    preflight: 'writes nothing',
    certs: 'writes nothing',
    'certs/ca': authority('ca'),
    'certs/front-proxy-ca': authority('front-proxy-ca'),
    'certs/etcd-ca': authority('etcd/ca'),
    'certs/apiserver': certificate('apiserver', 'ca'),
    'certs/apiserver-kubelet-client': certificate('apiserver-kubelet-client', 'ca'),
    'certs/front-proxy-client': certificate('front-proxy-client', 'front-proxy-ca'),
    'certs/etcd-server': certificate('etcd/server', 'etcd/ca'),
    'certs/etcd-peer': certificate('etcd/peer', 'etcd/ca'),
    'certs/etcd-healthcheck-client': certificate('etcd/healthcheck-client', 'etcd/ca'),
    'certs/apiserver-etcd-client': certificate('apiserver-etcd-client', 'etcd/ca'),
    'certs/sa': {},
    kubeconfig: 'writes nothing',
    'kubeconfig/admin': kubeconfig(kubeadmPaths.adminConf),
    'kubeconfig/super-admin': kubeconfig(kubeadmPaths.superAdminConf),
    'kubeconfig/kubelet': kubeconfig(kubeadmPaths.kubeletConf),
    'kubeconfig/controller-manager': kubeconfig(kubeadmPaths.controllerManagerConf),
    'kubeconfig/scheduler': kubeconfig(kubeadmPaths.schedulerConf),
    etcd: 'writes nothing',
    'etcd/local': {
      ...manifest('etcd'),
      keeps: {
        'the disk of the data': moveEtcdData,
      },
    },
    'control-plane': 'writes nothing',
    'control-plane/apiserver': manifest('kube-apiserver'),
    'control-plane/controller-manager': manifest('kube-controller-manager'),
    'control-plane/scheduler': manifest('kube-scheduler'),
    'kubelet-start': {
      reverts: {
        'a setting of the kubelet, which belongs into the configuration or a patch': (simulated) =>
          editYaml<{ maxPods: number }>(simulated, kubeadmPaths.kubeletConfig, (config) => {
            config.maxPods = 20;
          }),
      },
    },
    'wait-control-plane': {
      keeps: {
        'who are administrators': edited(clusterRoleBindings, 'kubeadm:cluster-admins', (binding) => ({
          ...binding,
          subjects: [
            ...(binding.subjects ?? []),
            { kind: 'Group', name: 'operators', apiGroup: 'rbac.authorization.k8s.io' },
          ],
        })),
      },
    },
    'upload-config': 'writes nothing',
    'upload-config/kubeadm': {
      reverts: {
        'the configuration': edited(configMaps, kubeSystem('kubeadm-config'), entry('ClusterConfiguration', '')),
      },
      keeps: { 'nothing but adds a note': edited(configMaps, kubeSystem('kubeadm-config'), entry('note', 'mine')) },
    },
    'upload-config/kubelet': {
      reverts: { 'the configuration': edited(configMaps, kubeSystem('kubelet-config'), entry('kubelet', '')) },
    },
    'upload-certs': { renews: true },
    'mark-control-plane': {
      reverts: {
        'the taint, to run pods here': edited(nodes, 'm-k8s', (node) => ({
          ...node,
          spec: { ...node.spec, taints: [] },
        })),
      },
      keeps: {
        'nothing but adds a label and a taint': edited(nodes, 'm-k8s', (node) => ({
          ...node,
          metadata: { ...node.metadata, labels: { ...node.metadata.labels, rack: '7' } },
          spec: { ...node.spec, taints: [...(node.spec?.taints ?? []), { key: 'gpu', effect: 'NoExecute' as const }] },
        })),
      },
    },
    'bootstrap-token': {
      reverts: {
        'the address of the cluster': edited(configMaps, 'kube-public/cluster-info', entry('kubeconfig', '')),
        'what the token is for': edited(secrets, kubeSystem('bootstrap-token-abcdef'), (secret) => ({
          ...secret,
          data: { ...secret.data, 'usage-bootstrap-other': 'dHJ1ZQ==' },
        })),
      },
    },
    'kubelet-finalize': 'writes nothing',
    'kubelet-finalize/enable-client-cert-rotation': 'writes nothing',
    addon: 'writes nothing',
    'addon/coredns': {
      keeps: {
        'the Corefile': edited(configMaps, kubeSystem('coredns'), entry('Corefile', 'corp.example:53 {}')),
        'how many there are': edited(deployments, kubeSystem('coredns'), (deployment) => ({
          ...deployment,
          spec: { ...deployment.spec!, replicas: 5 },
        })),
      },
    },
    'addon/kube-proxy': {
      reverts: {
        'its mode, which belongs into the configuration': edited(
          configMaps,
          kubeSystem('kube-proxy'),
          entry('config.conf', 'mode: ipvs'),
        ),
      },
    },
    'addon/node-network': {
      keeps: {
        'where it runs': edited(daemonSets, kubeSystem('node-network'), (set) => ({
          ...set,
          metadata: { ...set.metadata, labels: { ...set.metadata.labels, team: 'net' } },
        })),
      },
    },
    'addon/address-announcer': 'writes nothing',
    'addon/metrics-server': {
      keeps: {
        'how many there are': edited(deployments, kubeSystem('coxswain-metrics-server'), (deployment) => ({
          ...deployment,
          spec: { ...deployment.spec!, replicas: 2 },
        })),
      },
    },
    'addon/local-storage': {
      keeps: {
        'which class is the default': edited(storageClasses, 'standard', (row) => ({
          ...row,
          metadata: { ...row.metadata, annotations: { 'storageclass.kubernetes.io/is-default-class': 'false' } },
        })),
        'what happens to the data': edited(storageClasses, 'standard', (row) => ({
          ...row,
          reclaimPolicy: 'Retain' as const,
        })),
      },
    },
    'addon/volume-snapshots': {
      keeps: {
        'which class is the default': edited(snapshotClasses, 'standard', (row) => ({
          ...row,
          metadata: { ...row.metadata, annotations: {} },
        })),
      },
    },
    'addon/ingress': {
      keeps: {
        'how many there are': edited(deployments, kubeSystem('ingress'), (deployment) => ({
          ...deployment,
          spec: { ...deployment.spec!, replicas: 2 },
        })),
        'how it is reached': edited(services, kubeSystem('ingress'), (service) => ({
          ...service,
          spec: { ...service.spec, type: 'ClusterIP' as const },
        })),
        'which class is the default': edited(ingressClasses, 'coxswain', (row) => ({
          ...row,
          metadata: { ...row.metadata, annotations: {} },
        })),
      },
    },
    'show-join-command': 'writes nothing',
  },
});
