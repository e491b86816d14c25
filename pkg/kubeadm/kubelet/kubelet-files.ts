import type { JsonObject } from '../../base/json.ts';
import { overDefaults } from '../config/defaults.ts';
import type { ClusterConfiguration, NodeRegistration } from '../config/kinds.ts';
import { unsetKubeletFields } from '../config/unset-fields.ts';
import { nthAddress } from '../plan/control-plane-node.ts';
import { withExtraArgs } from '../plan/pod-parts.ts';
import { controlPlaneLabel, kubeadmPaths } from '../config/constants.ts';
import type { NodeFiles } from '../node/files.ts';

/** The upstream servers of systemd-resolved. /etc/resolv.conf lists only its local stub, which pods cannot reach. */
const resolvedServers = '/run/systemd/resolve/resolv.conf';

/** Returns the cluster-wide KubeletConfiguration that kubeadm uploads. `given` holds the user's overrides. */
export function kubeletConfiguration(cluster: ClusterConfiguration, given: JsonObject = {}): JsonObject {
  return overDefaults(
    {
      ...unsetKubeletFields,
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
      healthzBindAddress: '127.0.0.1',
      healthzPort: 10248,
      rotateCertificates: true,
      staticPodPath: kubeadmPaths.manifests,
    },
    given,
  );
}

/** Returns one node's kubelet configuration: the cluster-wide one with the node's container runtime and resolvers. */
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

/** Returns the content of /var/lib/kubelet/kubeadm-flags.env, which holds the node-specific flags. */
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
