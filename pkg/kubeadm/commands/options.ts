import type { OptionRow } from '../../base/options.ts';
import { kubeadmPaths } from '../config/constants.ts';

type Row = Omit<OptionRow, 'name'>;

const text = (prose: string, more: Partial<Row> = {}): Row => ({ type: 'string', prose, ...more });
const list = (prose: string): Row => ({ type: 'list', prose });
const flag = (prose: string, more: Partial<Row> = {}): Row => ({ type: 'bool', default: 'false', prose, ...more });

/** Every flag of every command, once. Names are upstream's unless the prose says that they are ours. */
const rows = {
  'allow-experimental-api': flag('Read unreleased versions of the configuration too; there are none.'),
  'allow-experimental-upgrades': flag('Upgrade to alpha and beta releases too; this kubeadm deploys only its own.'),
  'allow-missing-template-keys': flag('Belongs to template output, which there is not.', { ignored: true }),
  'allow-release-candidate-upgrades': flag('Upgrade to release candidates too; this kubeadm deploys only its own.'),
  'apiserver-advertise-address': text("Address that the API server announces; default: this machine's first one."),
  'apiserver-bind-port': { type: 'int', prose: 'Port of the API server (default 6443).' },
  'apiserver-cert-extra-sans': list("Further names and addresses for the API server's certificate."),
  'apiserver-extra-args': { type: 'map', prose: 'Further flags of kube-apiserver, as NAME=VALUE.' },
  'cert-dir': text(`Directory of the certificates (default ${kubeadmPaths.pki}).`),
  'certificate-key': text('Key of 64 hexadecimal digits that encrypts the certificates for joining machines.'),
  'certificate-renewal': flag('Renew the certificates of what is upgraded.', { default: 'true' }),
  'cleanup-tmp-dir': flag(`Delete ${kubeadmPaths.temporary} too.`),
  'client-name': text('Name of the user; the common name of its certificate.'),
  'component-configs': list('Print these kinds too: KubeletConfiguration, KubeProxyConfiguration.'),
  config: text(
    'Configuration file: documents of kubeadm.k8s.io/v1beta4 or v1beta3, and of the kubelet and kube-proxy.',
  ),
  'context-lines': { type: 'int', short: 'c', prose: 'Lines around each difference (default 3).' },
  'control-plane': flag('Make this machine a part of the control plane.'),
  'control-plane-endpoint': text(
    'host[:port] that all clients use, and that can lead to any control-plane machine. Needed for more than one.',
  ),
  'controller-manager-extra-args': { type: 'map', prose: 'Further flags of kube-controller-manager, as NAME=VALUE.' },
  'cri-socket': text('Socket of the container runtime (default unix:///run/containerd/containerd.sock).'),
  description: text('What the token is for.'),
  'discovery-file': text('File or https:// URL of a kubeconfig that says where the cluster is.'),
  'discovery-token': text('Token that proves the cluster to this machine.'),
  'discovery-token-ca-cert-hash': list("sha256:HEX of the public key of the cluster's authority."),
  'discovery-token-unsafe-skip-ca-verification': flag(
    'Trust any authority whose cluster-info is signed with the token.',
  ),
  'dry-run': flag('Change nothing; show what would be done.'),
  'etcd-upgrade': flag('Upgrade etcd too.', { default: 'true' }),
  'feature-gates': { type: 'map', prose: "NAME=true|false of kubeadm's own gates." },
  force: flag('Go on without asking.', { short: 'f' }),
  groups: list('Groups of a client with the token.'),
  'ignore-preflight-errors': list('Checks whose errors are shown as warnings; all: every check.'),
  'image-repository': text('Repository of the images (default registry.k8s.io: those that the machines hold).'),
  kubeconfig: text(`Kubeconfig to reach the cluster with (default ${kubeadmPaths.adminConf}).`),
  'kubeconfig-dir': text(`Directory of the kubeconfigs (default ${kubeadmPaths.kubernetes}).`),
  'kubernetes-version': text('Version of the control plane; this kubeadm deploys its own.'),
  'new-config': text('File to write; default: standard output.'),
  'node-ip': text("The node's address; default: that from which it reaches the cluster. Ours."),
  'node-name': text("The node's name; default: the host name."),
  'old-config': text('File to read.'),
  org: list('Groups of the user: the organizations of its certificate.'),
  output: text('text, json or yaml; version has short too.', { short: 'o' }),
  patches: text('Directory of files TARGET[SUFFIX][+TYPE].yaml that change what is written.'),
  'pod-network-cidr': text(
    'Range that pods get addresses from (default 172.16.0.0/16); with a comma and one of IPv6 for both families.',
  ),
  'print-config': flag("Print the cluster's configuration first."),
  'print-join-command': flag('Print the whole join command instead of the token.'),
  'scheduler-extra-args': { type: 'map', prose: 'Further flags of kube-scheduler, as NAME=VALUE.' },
  'service-cidr': text('Range that services get addresses from (default 10.96.0.0/12); likewise.'),
  'service-dns-domain': text('DNS domain of services (default cluster.local).'),
  'show-managed-fields': flag('There are none in this output.', { ignored: true }),
  'skip-certificate-key-print': flag('Do not print the certificate key.'),
  'skip-phases': list('Phases that are left out, such as addon/kube-proxy.'),
  'skip-token-print': flag('Do not print the token.'),
  timeout: {
    type: 'duration',
    prose: 'How long each wait may take, instead of the time-outs of the configuration. Ours.',
  },
  'tls-bootstrap-token': text('Token that proves this machine to the cluster.'),
  token: text('Bootstrap token; default of init: a random one.'),
  'token-ttl': { type: 'duration', prose: 'How long the token lasts (default 24h); 0: for ever.' },
  ttl: { type: 'duration', prose: 'How long the token lasts (default 24h); 0: for ever.' },
  'upload-certs': flag('Give the certificates to machines that will join the control plane, encrypted.'),
  usages: list('What the token is for: signing, authentication.'),
  'validity-period': { type: 'duration', default: '8760h', prose: 'How long the certificate lasts.' },
  yes: flag('Do not ask.', { short: 'y' }),
} as const satisfies Readonly<Record<string, Row>>;

export type OptionName = keyof typeof rows;

/** Flags of upstream that every command takes. */
export const commonRows: readonly OptionRow[] = [
  {
    name: 'v',
    type: 'int',
    default: '0',
    short: 'v',
    prose: 'From 5 on, errors show where in the program they came from.',
  },
  { name: 'rootfs', type: 'string', prose: 'Refused: run kubeadm inside of that root, with chroot.' },
  ...(['add-dir-header', 'one-output', 'skip-headers', 'skip-log-headers'] as const).map(
    (name): OptionRow => ({ name, type: 'bool', default: 'false', prose: 'There is no log.', ignored: true }),
  ),
  { name: 'log-file', type: 'string', prose: 'There is no log.', ignored: true },
  { name: 'log-file-max-size', type: 'int', default: '1800', prose: 'There is no log.', ignored: true },
];

export const allRows: readonly OptionRow[] = [
  ...Object.entries(rows).map(([name, row]): OptionRow => ({ name, ...(row as Row) })),
  ...commonRows,
];

export function rowsOf(names: readonly OptionName[]): readonly OptionRow[] {
  return [...names].sort().map((name) => ({ name, ...(rows[name] as Row) }));
}
