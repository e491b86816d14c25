import { yamlText } from '../../api/yaml/yaml-text.ts';
import { emulatedVersionVariable } from '../../base/flags/emulated-version-flag.ts';
import type { JsonObject } from '../../base/json.ts';
import { isAtLeast } from '../../base/kubernetes-version.ts';
import type { DaemonSet } from '../../generated/types/apps-v1.ts';
import { versionOf } from '../config/cluster-version.ts';
import { overDefaults } from '../config/defaults.ts';
import { unsetProxyFields } from '../config/unset-fields.ts';
import { commonEndpoint, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { controlPlaneImage } from '../plan/images.ts';
import { defaultNodeTokenGroup } from '../config/constants.ts';
import { reader } from './cluster-objects.ts';
import { bindingObject, boundRole } from './rbac-objects.ts';

/** `given` holds the user's overrides. */
export function kubeProxyConfiguration(
  { cluster }: Pick<ControlPlaneNode, 'cluster'>,
  given: JsonObject = {},
): JsonObject {
  // kind sets the mode, and so does kubeadm from 1.37 on, where an unset mode causes a warning.
  const setsMode = hasKindAddOns({ cluster }) || isAtLeast(versionOf(cluster), '1.37');
  const defaults = overDefaults(unsetProxyFields, {
    apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
    kind: 'KubeProxyConfiguration',
    bindAddress: '0.0.0.0',
    clientConnection: { kubeconfig: '/var/lib/kube-proxy/kubeconfig.conf' },
    clusterCIDR: cluster.networking.podSubnet,
    mode: setsMode ? 'iptables' : '',
  });
  return overDefaults(defaults, given);
}

/**
 * An in-cluster kubeconfig with the control plane's real address. The Service address only works once kube-proxy runs.
 */
function podKubeconfig(node: ControlPlaneNode): string {
  return `apiVersion: v1
kind: Config
clusters:
- cluster:
    certificate-authority: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
    server: https://${commonEndpoint(node)}
  name: default
contexts:
- context:
    cluster: default
    namespace: default
    user: default
  name: default
current-context: default
users:
- name: default
  user:
    tokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token`;
}

interface NodeDaemon {
  readonly name: string;
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  readonly env?: readonly JsonObject[];
  readonly config: Readonly<Record<string, string>>;
  /** The labels of the ConfigMap. Default: `labels`. */
  readonly configLabels?: Readonly<Record<string, string>>;
  readonly rules: readonly JsonObject[] | 'system:node-proxier';
  readonly hostPaths: readonly (readonly [name: string, path: string, readOnly: boolean, type?: string])[];
}

function daemon(row: NodeDaemon): readonly JsonObject[] {
  const { name, labels, configLabels = labels } = row;
  const subject = { kind: 'ServiceAccount', name, namespace: 'kube-system' };
  const volumes = [
    { name, configMap: { name } },
    ...row.hostPaths.map(([volume, path, , type]) => ({
      name: volume,
      hostPath: { path, ...(type !== undefined && { type }) },
    })),
  ];
  const container: JsonObject = {
    name,
    image: row.image,
    imagePullPolicy: 'IfNotPresent',
    command: [...row.command],
    securityContext: { privileged: true },
    env: [{ name: 'NODE_NAME', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }, ...(row.env ?? [])],
    volumeMounts: [
      { name, mountPath: `/var/lib/${name}` },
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
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name, namespace: 'kube-system', labels: configLabels },
      data: row.config,
    },
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata: { name, namespace: 'kube-system', labels },
      spec: {
        selector: { matchLabels: labels },
        updateStrategy: { type: 'RollingUpdate' },
        template: {
          metadata: { labels },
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
  '/usr/local/bin/kube-proxy',
  '--config=/var/lib/kube-proxy/config.conf',
  '--hostname-override=$(NODE_NAME)',
];

/** Returns the flags that a user added to kube-proxy's DaemonSet. A version flag would pin its version. */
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
  const objects = daemon({
    name: 'kube-proxy',
    image: controlPlaneImage(node.cluster),
    labels: { 'k8s-app': 'kube-proxy' },
    command: [...kubeProxyCommand, ...flags],
    env: [{ name: emulatedVersionVariable, value: versionOf(node.cluster) }],
    config: {
      'config.conf': yamlText(kubeProxyConfiguration(node, given)).trimEnd(),
      'kubeconfig.conf': podKubeconfig(node),
    },
    configLabels: { app: 'kube-proxy' },
    rules: 'system:node-proxier',
    hostPaths: [
      ['xtables-lock', '/run/xtables.lock', false, 'FileOrCreate'],
      ['lib-modules', '/lib/modules', true],
    ],
  });
  const access = reader('kube-system', 'kube-proxy', ['configmaps', 'kube-proxy'], [['Group', defaultNodeTokenGroup]]);
  return [...objects, ...access];
}

export const nodeNetworkRules: readonly JsonObject[] = [
  { apiGroups: [''], resources: ['nodes', 'pods', 'namespaces'], verbs: ['get', 'list', 'watch'] },
  { apiGroups: [''], resources: ['nodes/status'], verbs: ['patch'] },
  {
    apiGroups: ['networking.k8s.io'],
    resources: ['networkpolicies', 'ingressclasses'],
    verbs: ['get', 'list', 'watch'],
  },
];

/** Whether the add-ons have the names of kind's, which scripts wait for. */
export function hasKindAddOns({ cluster }: Pick<ControlPlaneNode, 'cluster'>): boolean {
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
