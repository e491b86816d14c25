/** kubeadm's configuration, with the settings that kind uses. */
import { yamlText } from '../../../../pkg/api/yaml/yaml-text.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import type { ClusterNode } from '../../../../pkg/cluster/model/contracts/node.ts';
import { apiPort } from '../../../../pkg/cluster/model/contracts/topology.ts';
import { upstreamTags } from './programs.ts';

export const podSubnet = '10.244.0.0/16';
export const serviceSubnet = '10.96.0.0/16';
const token = 'abcdef.0123456789abcdef';
const apiVersion = 'kubeadm.k8s.io/v1beta4';

function registration(node: ClusterNode): JsonObject {
  return {
    criSocket: 'unix:///run/containerd/containerd.sock',
    kubeletExtraArgs: [{ name: 'node-ip', value: node.ip }],
  };
}

export function initConfig(control: ClusterNode): string {
  const documents: readonly JsonObject[] = [
    {
      apiVersion,
      kind: 'InitConfiguration',
      bootstrapTokens: [{ token }],
      localAPIEndpoint: { advertiseAddress: control.ip, bindPort: apiPort },
      nodeRegistration: registration(control),
      skipPhases: ['preflight'],
    },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      kubernetesVersion: upstreamTags.kubernetes,
      controlPlaneEndpoint: `${control.ip}:${apiPort}`,
      apiServer: { certSANs: ['localhost', '127.0.0.1'] },
      controllerManager: { extraArgs: [{ name: 'enable-hostpath-provisioner', value: 'true' }] },
      networking: { podSubnet, serviceSubnet },
      etcd: { local: { imageTag: upstreamTags.etcd } },
      dns: { imageTag: upstreamTags.coredns },
    },
    {
      apiVersion: 'kubelet.config.k8s.io/v1beta1',
      kind: 'KubeletConfiguration',
      // kind's nodes have systemd, and use its driver.
      cgroupDriver: 'cgroupfs',
      failSwapOn: false,
      imageGCHighThresholdPercent: 100,
      evictionHard: { 'nodefs.available': '0%', 'nodefs.inodesFree': '0%', 'imagefs.available': '0%' },
    },
    {
      apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
      kind: 'KubeProxyConfiguration',
      mode: 'iptables',
      iptables: { minSyncPeriod: '1s' },
      conntrack: { maxPerCore: 0 },
    },
  ];
  return documents.map((document) => yamlText(document)).join('---\n');
}

export function joinConfig(worker: ClusterNode, control: ClusterNode): string {
  const apiServerEndpoint = `${control.ip}:${apiPort}`;
  return yamlText({
    apiVersion,
    kind: 'JoinConfiguration',
    discovery: { bootstrapToken: { apiServerEndpoint, token, unsafeSkipCAVerification: true } },
    nodeRegistration: registration(worker),
    skipPhases: ['preflight'],
  });
}
