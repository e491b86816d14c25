import { stringify } from 'yaml';
import { emulatedVersionFlags } from '../../base/flags/emulated-version-flag.ts';
import type { JsonObject } from '../../base/json.ts';
import type { DaemonSet } from '../../generated/types/apps-v1.ts';
import { versionOf } from '../config/cluster-version.ts';
import { overDefaults } from '../config/defaults.ts';
import { commonEndpoint, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { controlPlaneImage } from '../plan/images.ts';
import { kubeconfig } from '../pki/kubeconfigs.ts';
import { sharedShim } from '../config/constants.ts';
import { bindingObject, boundRole } from './rbac-objects.ts';

/** `given` holds the user's overrides. */
export function kubeProxyConfiguration(
  { cluster }: Pick<ControlPlaneNode, 'cluster'>,
  given: JsonObject = {},
): JsonObject {
  const defaults = {
    apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
    kind: 'KubeProxyConfiguration',
    clientConnection: { kubeconfig: '/var/lib/kube-proxy/kubeconfig.conf' },
    clusterCIDR: cluster.networking.podSubnet,
    mode: 'iptables',
  };
  return overDefaults(defaults, given);
}

/**
 * An in-cluster kubeconfig with the control plane's real address. The Service address only works once kube-proxy runs.
 */
function podKubeconfig(node: ControlPlaneNode): string {
  return kubeconfig('default', `https://${commonEndpoint(node)}`, '', 'default', { token: '' })
    .replace(
      /certificate-authority-data: .*/,
      'certificate-authority: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt',
    )
    .replace(/token: .*/, 'tokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token');
}

interface NodeDaemon {
  readonly name: string;
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  readonly config: Readonly<Record<string, string>>;
  readonly rules: readonly JsonObject[] | 'system:node-proxier';
  readonly hostPaths: readonly (readonly [name: string, path: string, readOnly: boolean, type: string])[];
}

function daemon(row: NodeDaemon): readonly JsonObject[] {
  const { name, labels } = row;
  const subject = { kind: 'ServiceAccount', name, namespace: 'kube-system' };
  const volumes = [
    { name: 'config', configMap: { name } },
    ...row.hostPaths.map(([volume, path, , type]) => ({ name: volume, hostPath: { path, type } })),
  ];
  const container: JsonObject = {
    name,
    image: row.image,
    imagePullPolicy: 'IfNotPresent',
    command: [...row.command],
    securityContext: { privileged: true },
    env: [{ name: 'NODE_NAME', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'spec.nodeName' } } }],
    volumeMounts: [
      { name: 'config', mountPath: `/var/lib/${name}` },
      ...row.hostPaths.map(([volume, mountPath, readOnly]) => ({
        name: volume,
        mountPath,
        ...(readOnly && { readOnly }),
      })),
    ],
  };
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, namespace: 'kube-system' } },
    ...(row.rules === 'system:node-proxier'
      ? [bindingObject({ name: 'kubeadm:node-proxier' }, row.rules, [subject])]
      : boundRole({ name: `coxswain:${name}` }, row.rules, [subject])),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'kube-system', labels }, data: row.config },
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata: { name, namespace: 'kube-system', labels },
      spec: {
        selector: { matchLabels: labels },
        updateStrategy: { type: 'RollingUpdate' },
        template: {
          metadata: { labels, annotations: sharedShim },
          spec: {
            priorityClassName: 'system-node-critical',
            hostNetwork: true,
            serviceAccountName: name,
            nodeSelector: { 'kubernetes.io/os': 'linux' },
            tolerations: [{ operator: 'Exists' }],
            containers: [container],
            volumes,
          },
        },
      },
    },
  ];
}

const kubeProxyCommand = [
  'coxswain',
  'kube-proxy',
  '--config=/var/lib/kube-proxy/config.conf',
  '--hostname-override=$(NODE_NAME)',
];

/** Returns the flags that were added to the command of a kube-proxy DaemonSet. */
export function addedProxyFlags(daemonSet: DaemonSet | undefined): readonly string[] {
  return (daemonSet?.spec?.template.spec?.containers[0]?.command ?? []).filter(
    (word) => word.startsWith('--') && !kubeProxyCommand.includes(word) && !word.startsWith('--emulated-version='),
  );
}

/** A DaemonSet that tolerates every taint. `flags` are added to its command. */
export function kubeProxyObjects(
  node: ControlPlaneNode,
  given: JsonObject = {},
  flags: readonly string[] = [],
): readonly JsonObject[] {
  return daemon({
    name: 'kube-proxy',
    image: controlPlaneImage(node.cluster),
    labels: { 'k8s-app': 'kube-proxy' },
    command: [...kubeProxyCommand, ...emulatedVersionFlags(versionOf(node.cluster)), ...flags],
    config: {
      'config.conf': stringify(kubeProxyConfiguration(node, given), { compat: 'yaml-1.1' }),
      'kubeconfig.conf': podKubeconfig(node),
    },
    rules: 'system:node-proxier',
    hostPaths: [['xtables-lock', '/run/xtables.lock', false, 'FileOrCreate']],
  });
}

export const nodeNetworkRules: readonly JsonObject[] = [
  { apiGroups: [''], resources: ['nodes', 'pods', 'namespaces'], verbs: ['get', 'list', 'watch'] },
  { apiGroups: [''], resources: ['nodes/status'], verbs: ['patch'] },
  { apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'], verbs: ['get', 'list', 'watch'] },
];

/** Whether the add-ons have the names of kind's, which scripts wait for. */
export function hasKindAddOns({ cluster }: ControlPlaneNode): boolean {
  return cluster.featureGates?.['KindAddOns'] === true;
}

export const networkName = (node: ControlPlaneNode): string => (hasKindAddOns(node) ? 'kindnet' : 'node-network');

/** The pod network DaemonSet, which users of upstream's kubeadm install themselves. It tolerates every taint. */
export function nodeNetworkObjects(node: ControlPlaneNode): readonly JsonObject[] {
  const name = networkName(node);
  return daemon({
    name,
    image: controlPlaneImage(node.cluster),
    labels: { 'k8s-app': name, ...(hasKindAddOns(node) && { app: name, tier: 'node' }) },
    command: [
      'coxswain',
      'node-network',
      `--kubeconfig=/var/lib/${name}/kubeconfig.conf`,
      '--node-name=$(NODE_NAME)',
      `--cluster-cidr=${node.cluster.networking.podSubnet}`,
      '--cni-conf-dir=/etc/cni/net.d',
      ...(hasKindAddOns(node) ? [`--cni-network-name=${name}`] : []),
    ],
    config: { 'kubeconfig.conf': podKubeconfig(node) },
    rules: nodeNetworkRules,
    hostPaths: [
      ['cni', '/etc/cni/net.d', false, 'DirectoryOrCreate'],
      ['cni-cache', '/var/lib/cni', false, 'DirectoryOrCreate'],
      ['xtables-lock', '/run/xtables.lock', false, 'FileOrCreate'],
    ],
  });
}

/** The part of node-network that the built-in load balancer needs, for a cluster with another CNI plugin. */
export function addressAnnouncerObjects(node: ControlPlaneNode): readonly JsonObject[] {
  return daemon({
    name: 'address-announcer',
    image: controlPlaneImage(node.cluster),
    labels: { 'k8s-app': 'address-announcer' },
    command: [
      'coxswain',
      'node-network',
      '--load-balancers-only',
      '--kubeconfig=/var/lib/address-announcer/kubeconfig.conf',
      '--node-name=$(NODE_NAME)',
    ],
    config: { 'kubeconfig.conf': podKubeconfig(node) },
    rules: [{ apiGroups: [''], resources: ['nodes'], verbs: ['get', 'list', 'watch'] }],
    hostPaths: [],
  });
}
