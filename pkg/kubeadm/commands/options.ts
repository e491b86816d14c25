import type { OptionRow } from '../../base/options.ts';
import { supportedVersionsText } from '../../base/parse-kubernetes-version.ts';
import { kubeadmPaths } from '../config/constants.ts';

type Row = Omit<OptionRow, 'name'>;

const text = (description: string, more: Partial<Row> = {}): Row => ({ type: 'string', description, ...more });
const list = (description: string): Row => ({ type: 'list', description });
const flag = (description: string, more: Partial<Row> = {}): Row => ({
  type: 'bool',
  default: 'false',
  description,
  ...more,
});

/** The flags of all commands. They match upstream's unless the description says otherwise. */
const rows = {
  'allow-experimental-api': flag('Allow experimental API versions. Has no effect, because there are none.'),
  'allow-experimental-upgrades': flag(
    'Allow upgrades to alpha and beta releases. This kubeadm deploys only its own version.',
  ),
  'allow-missing-template-keys': flag('Ignored, because template output is not supported.', { ignored: true }),
  'allow-release-candidate-upgrades': flag(
    'Allow upgrades to release candidates. This kubeadm deploys only its own version.',
  ),
  'apiserver-advertise-address': text(
    'IP address that the API server advertises (default: the address of the default interface).',
  ),
  'apiserver-bind-port': { type: 'int', description: 'Port of the API server (default 6443).' },
  'apiserver-cert-extra-sans': list("Extra subject alternative names for the API server's certificate."),
  'apiserver-extra-args': { type: 'map', description: 'Extra flags for kube-apiserver, as NAME=VALUE.' },
  'cert-dir': text(`Directory of the certificates (default ${kubeadmPaths.pki}).`),
  'certificate-key': text(
    'Key that encrypts the control plane certificates in the kubeadm-certs Secret, as 64 hexadecimal digits.',
  ),
  'certificate-renewal': flag('Renew the certificates of upgraded components.', { default: 'true' }),
  'cleanup-tmp-dir': flag(`Delete ${kubeadmPaths.temporary} too.`),
  'client-name': text('Name of the user, used as the common name of the certificate.'),
  'component-configs': list('Also print these component configurations: KubeletConfiguration, KubeProxyConfiguration.'),
  config: text(
    'Path to a kubeadm.k8s.io/v1beta4 or v1beta3 configuration file. It can also configure the kubelet and kube-proxy.',
  ),
  'context-lines': { type: 'int', short: 'c', description: 'Lines of context in the diff (default 3).' },
  'control-plane': flag('Join as a control plane node.'),
  'control-plane-endpoint': text(
    'Stable HOST[:PORT] of the control plane. Required for more than one control plane node.',
  ),
  'controller-manager-extra-args': {
    type: 'map',
    description: 'Extra flags for kube-controller-manager, as NAME=VALUE.',
  },
  'cri-socket': text('Socket of the container runtime (default unix:///run/containerd/containerd.sock).'),
  description: text("Description of the token's purpose."),
  'discovery-file': text('Path or HTTPS URL of a kubeconfig to load the cluster information from.'),
  'discovery-token': text('Token used to validate the cluster information.'),
  'discovery-token-ca-cert-hash': list('Expected hash of the public key of the cluster CA, as sha256:HEX.'),
  'discovery-token-unsafe-skip-ca-verification': flag(
    'Trust any CA if the cluster information is signed with the token.',
  ),
  'dry-run': flag('Print what would be done without changing anything.'),
  'etcd-upgrade': flag('Upgrade etcd.', { default: 'true' }),
  'feature-gates': { type: 'map', description: 'Feature gates of kubeadm, as NAME=true|false.' },
  force: flag('Proceed without prompting for confirmation.', { short: 'f' }),
  groups: list('Extra groups that the token authenticates as.'),
  'ignore-preflight-errors': list('Checks whose errors are shown as warnings. Use "all" for every check.'),
  'image-repository': text(
    'Registry to pull images from (default registry.k8s.io, whose images are preloaded on the nodes).',
  ),
  kubeconfig: text(`Kubeconfig for the cluster (default ${kubeadmPaths.adminConf}).`),
  'kubeconfig-dir': text(`Directory of the kubeconfigs (default ${kubeadmPaths.kubernetes}).`),
  'kubernetes-version': text(`Kubernetes version of the cluster: ${supportedVersionsText}.`),
  'new-config': text('Path to write the converted configuration to (default: standard output).'),
  'node-ip': text(
    'IP address of the node (default: the address from which it reaches the cluster). Not in upstream kubeadm.',
  ),
  'node-name': text('Name of the node (default: the host name).'),
  'old-config': text('Path of the configuration file to convert.'),
  org: list('Groups of the user, used as the organizations of the certificate.'),
  output: text('Output format: text, json or yaml. The version command also accepts short.', { short: 'o' }),
  patches: text('Directory of patch files, named TARGET[SUFFIX][+TYPE].yaml.'),
  'pod-network-cidr': text('CIDR for pod IPs (default 172.16.0.0/16). For dual-stack, add an IPv6 CIDR after a comma.'),
  'print-config': flag("Print the cluster's configuration first."),
  'print-join-command': flag('Print the whole join command instead of the token.'),
  'print-manifest': flag("Print an add-on's objects instead of installing them."),
  'scheduler-extra-args': { type: 'map', description: 'Extra flags for kube-scheduler, as NAME=VALUE.' },
  'service-cidr': text('CIDR for Service IPs (default 10.96.0.0/12). For dual-stack, add an IPv6 CIDR after a comma.'),
  'service-dns-domain': text('DNS domain of services (default cluster.local).'),
  'show-managed-fields': flag('Ignored, because the output has no managed fields.', { ignored: true }),
  'skip-certificate-key-print': flag('Do not print the certificate key.'),
  'skip-phases': list('Phases to skip, such as addon/kube-proxy.'),
  'skip-token-print': flag('Do not print the token.'),
  timeout: {
    type: 'duration',
    description: 'Timeout for each wait. Overrides the timeouts in the configuration. Not in upstream kubeadm.',
  },
  'tls-bootstrap-token': text('Token that authenticates this node during TLS bootstrap.'),
  token: text('Bootstrap token. By default, init generates one.'),
  'token-ttl': {
    type: 'duration',
    description: 'Time until the token expires (default 24h). With 0, it never expires.',
  },
  ttl: { type: 'duration', description: 'Time until the token expires (default 24h). With 0, it never expires.' },
  'upload-certs': flag('Upload the encrypted control plane certificates to the kubeadm-certs Secret.'),
  usages: list('Allowed uses of the token: signing, authentication.'),
  'validity-period': { type: 'duration', default: '8760h', description: 'Validity period of the certificate.' },
  yes: flag('Do not prompt for confirmation.', { short: 'y' }),
} as const satisfies Readonly<Record<string, Row>>;

export type OptionName = keyof typeof rows;

/** Upstream's global flags. */
export const commonRows: readonly OptionRow[] = [
  {
    name: 'v',
    type: 'int',
    default: '0',
    short: 'v',
    description: 'Log verbosity. At 5 or higher, errors include a stack trace.',
  },
  { name: 'vmodule', type: 'string', description: 'Ignored, because --v applies to all modules.', ignored: true },
  { name: 'rootfs', type: 'string', description: 'Not supported. Run kubeadm under chroot instead.' },
  ...(['add-dir-header', 'one-output', 'skip-headers', 'skip-log-headers'] as const).map(
    (name): OptionRow => ({
      name,
      type: 'bool',
      default: 'false',
      description: 'Ignored, because kubeadm writes no log.',
      ignored: true,
    }),
  ),
  { name: 'log-file', type: 'string', description: 'Ignored, because kubeadm writes no log.', ignored: true },
  {
    name: 'log-file-max-size',
    type: 'int',
    default: '1800',
    description: 'Ignored, because kubeadm writes no log.',
    ignored: true,
  },
];

export const allRows: readonly OptionRow[] = [
  ...Object.entries(rows).map(([name, row]): OptionRow => ({ name, ...(row as Row) })),
  ...commonRows,
];

export function rowsOf(names: readonly OptionName[]): readonly OptionRow[] {
  return [...names].sort().map((name) => ({ name, ...(rows[name] as Row) }));
}
