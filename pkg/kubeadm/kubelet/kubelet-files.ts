import type { JsonObject } from '../../base/json.ts';
import { overDefaults } from '../config/defaults.ts';
import type { ClusterConfiguration, NodeRegistration } from '../config/kinds.ts';
import { nthAddress } from '../plan/control-plane-node.ts';
import { withExtraArgs } from '../plan/pod-parts.ts';
import { controlPlaneLabel, kubeadmPaths } from '../config/constants.ts';
import type { NodeFiles } from '../node/files.ts';

/** Where systemd-resolved keeps the servers that it asks; /etc/resolv.conf names only itself, which no pod reaches. */
const resolvedServers = '/run/systemd/resolve/resolv.conf';

/** KubeletConfiguration for every node of the cluster, as kubeadm uploads it. `given` are fields of the user. */
export function kubeletConfiguration(cluster: ClusterConfiguration, given: JsonObject = {}): JsonObject {
  return overDefaults(
    {
      apiVersion: 'kubelet.config.k8s.io/v1beta1',
      kind: 'KubeletConfiguration',
      authentication: {
        anonymous: { enabled: false },
        webhook: { cacheTTL: '0s', enabled: true },
        x509: { clientCAFile: `${cluster.certificatesDir}/ca.crt` },
      },
      authorization: { mode: 'Webhook', webhook: { cacheAuthorizedTTL: '0s', cacheUnauthorizedTTL: '0s' } },
      cgroupDriver: 'cgroupfs',
      clusterDNS: [nthAddress(cluster.networking.serviceSubnet, 10)],
      clusterDomain: cluster.networking.dnsDomain,
      containerRuntimeEndpoint: 'unix:///run/containerd/containerd.sock',
      healthzBindAddress: '127.0.0.1',
      healthzPort: 10248,
      rotateCertificates: true,
      staticPodPath: kubeadmPaths.manifests,
    },
    given,
  );
}

/** What one node's kubelet runs by: the cluster's configuration with the node's own runtime and name servers. */
export function instanceConfiguration(
  shared: JsonObject,
  { criSocket }: Pick<NodeRegistration, 'criSocket'>,
  files: NodeFiles,
): JsonObject {
  return {
    ...shared,
    containerRuntimeEndpoint: criSocket,
    ...(shared['resolvConf'] === undefined && files.exists(resolvedServers) && { resolvConf: resolvedServers }),
  };
}

/** /var/lib/kubelet/kubeadm-flags.env: what differs from node to node. */
export function kubeletFlags(node: {
  readonly registration: Pick<NodeRegistration, 'name' | 'taints' | 'kubeletExtraArgs'>;
  readonly ip: string;
  readonly controlPlane: boolean;
}): string {
  const { name, taints, kubeletExtraArgs } = node.registration;
  const registered = taints ?? (node.controlPlane ? [{ key: controlPlaneLabel, effect: 'NoSchedule' }] : []);
  const flags = [
    `--hostname-override=${name}`,
    ...(node.ip === '' ? [] : [`--node-ip=${node.ip}`]),
    ...(registered.length === 0
      ? []
      : [
          `--register-with-taints=${registered.map(({ key, value, effect }) => `${key}=${value ?? ''}:${effect}`).join(',')}`,
        ]),
  ];
  return `KUBELET_KUBEADM_ARGS="${withExtraArgs(flags, kubeletExtraArgs).join(' ')}"\n`;
}
