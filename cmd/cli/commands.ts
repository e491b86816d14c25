import { kubernetesVersions } from '../../pkg/base/kubernetes-version.ts';
import { supportedVersionsText } from '../../pkg/base/parse-kubernetes-version.ts';
import { addOnNames } from '../../pkg/cluster/settings/cluster-spec.ts';
import { defaultRegistryPort } from '../../pkg/cluster/settings/spec-values.ts';
import type { CommandRow, FlagRow } from './command-line.ts';
import { driverNames } from '../../pkg/cluster/contracts/driver-features.ts';
import type { CommandName } from './command-names.ts';

const name: FlagRow = {
  name: 'name',
  short: 'n',
  value: 'NAME',
  completes: 'cluster',
  description: 'Select the cluster.',
};

/** --state-dir selects an unnamed cluster, as created by the Makefile and "coxswain cluster". */
const selection: readonly FlagRow[] = [
  name,
  {
    name: 'state-dir',
    value: 'DIR',
    completes: 'file',
    description: 'Select the cluster in a state directory, such as .coxswain.',
  },
  {
    name: 'driver',
    value: 'NAME',
    hidden: true,
    description: 'Specify the driver of a state directory that does not record it.',
  },
];

const workers: FlagRow = {
  name: 'workers',
  value: 'N',
  description: 'Set the number of workers (default 2; 0 with --quick or several control planes).',
};
const kubernetesVersion: FlagRow = {
  name: 'kubernetes-version',
  value: 'VERSION',
  completes: kubernetesVersions,
  description: `Run this Kubernetes version: ${supportedVersionsText}.`,
};
const versionChange: FlagRow = {
  ...kubernetesVersion,
  description: `Change the Kubernetes version to ${kubernetesVersions.join(' or ')}. A downgrade that would lose data is refused.`,
};
const apiPort: FlagRow = {
  name: 'api-port',
  value: 'PORT',
  description: 'Publish the API server on this port of 127.0.0.1 (default: a free port).',
};
const kubeconfig: FlagRow = {
  name: 'kubeconfig',
  value: 'FILE',
  completes: 'file',
  description: 'Add the context to this file instead of $KUBECONFIG or ~/.kube/config.',
};
const retain: FlagRow = { name: 'retain', description: 'Keep the nodes for debugging if the creation fails.' };

const hostAccess: readonly FlagRow[] = [
  {
    name: 'mount',
    short: 'v',
    value: 'HOST:NODE[:ro]',
    repeats: true,
    completes: 'file',
    description: 'Mount a host directory on all nodes.',
  },
  {
    name: 'port',
    short: 'p',
    value: 'HOST:NODE',
    repeats: true,
    description: 'Forward a host port to a port of m-k8s. The full form is [ADDRESS:]HOST:NODE[/udp][@NAME].',
  },
  { name: 'offline', description: 'Block outbound network access from nodes and pods (default: $COXSWAIN_OFFLINE).' },
  {
    name: 'registry',
    value: 'PORT',
    bare: String(defaultRegistryPort),
    description: `Run a registry for "docker push" at localhost:PORT (default ${defaultRegistryPort}).`,
  },
  { name: 'mirror', value: 'REGISTRY=URL', repeats: true, description: 'Pull the images of a registry from a mirror.' },
  {
    name: 'ca',
    value: 'FILE',
    repeats: true,
    completes: 'file',
    description: "Trust this CA in addition to the host's.",
  },
];

const createFlags: readonly FlagRow[] = [
  { ...name, description: 'Set the cluster name; equivalent to the NAME argument.' },
  {
    name: 'config',
    short: 'f',
    value: 'FILE',
    completes: 'file',
    description: 'Read settings from a Coxswain or kind config file, or "-" for stdin. Flags override them.',
  },
  kubernetesVersion,
  workers,
  { name: 'control-planes', value: 'N', completes: ['1', '3', '5'], description: 'Run 1, 3 or 5 control-plane nodes.' },
  { name: 'quick', description: 'Run each node as one process, without kubeadm. Starts faster; intended for tests.' },
  { name: 'from', value: 'FILE', completes: 'file', description: 'Restore a snapshot from "coxswain save".' },
  ...hostAccess,
  {
    name: 'disable',
    value: 'ADD-ONS',
    repeats: true,
    completes: addOnNames,
    description: `Disable add-ons: ${addOnNames.join(', ')}.`,
  },
  {
    name: 'feature-gates',
    value: 'NAME=BOOL,...',
    repeats: true,
    description: 'Set feature gates of the control plane and the kubelets.',
  },
  {
    name: 'arg',
    value: 'COMPONENT:FLAG',
    repeats: true,
    description: 'Pass a flag to a component, for example kube-apiserver:--event-ttl=10m.',
  },
  {
    name: 'driver',
    value: 'NAME',
    completes: driverNames,
    description: 'Run nodes with the namespaces, docker or vagrant driver (default: the first that works).',
  },
  apiPort,
  { name: 'pod-network-cidr', value: 'CIDR', description: 'Set the pod CIDR (default 172.16.0.0/16).' },
  { name: 'all-in-one', hidden: true, description: 'Run the control plane in two processes, to save memory.' },
  {
    name: 'runtime',
    value: 'NAME',
    completes: ['containerd', 'docker'],
    description: 'Run pods with containerd (default) or docker.',
  },
  kubeconfig,
  retain,
];

const output = (...formats: readonly string[]): FlagRow => ({
  name: 'output',
  short: 'o',
  value: 'FORMAT',
  completes: formats,
  description: `Print as ${formats.join(' or ')}.`,
});

const forceDeletion = {
  name: 'force',
  description: 'Do not wait for pods to exit, even if the cluster has a writable mount.',
};
const byName = { usage: '[NAME]', completes: 'cluster', argumentsMax: 1 } as const;
const [clusters, working, installation] = ['Manage clusters', 'Work with a cluster', 'This installation'];

export const shells = ['bash', 'zsh', 'fish', 'powershell'] as const;

/** The source of the parser, --help, shell completion and docs/reference/cli.md. */
export const commands = {
  create: {
    group: clusters,
    summary: 'Create a cluster and select its context',
    details:
      'The context coxswain-NAME is added to your kubeconfig. Image pulls use your CAs, proxy variables and "docker login".',
    usage: '[NAME]',
    argumentsMax: 1,
    flags: createFlags,
  },
  list: { group: clusters, summary: 'List your clusters', argumentsMax: 0, flags: [output('json', 'name')] },
  status: {
    group: clusters,
    summary: 'Show the nodes, pods and published ports of a cluster',
    details: 'The exit code is 1 unless the API server responds.',
    ...byName,
    flags: selection,
  },
  stop: {
    group: clusters,
    summary: 'Stop a cluster and keep its data',
    details: 'Pods get their preStop hooks, their stop signals and their grace periods, up to a minute.',
    ...byName,
    flags: [...selection, { name: 'force', description: 'Power the nodes off without waiting for pods to exit.' }],
  },
  start: {
    group: clusters,
    summary: 'Start a stopped cluster, or repair a running one',
    details:
      'The cluster keeps its settings unless a flag overrides them. Changing a setting can restart the nodes. A repeatable flag replaces its list, and the value "none" empties it.',
    ...byName,
    flags: [
      ...selection,
      { ...workers, description: 'Add workers, or drain and remove the last ones.' },
      { ...apiPort, description: 'Move the API server of a stopped cluster to this port of 127.0.0.1.' },
      versionChange,
      ...hostAccess,
    ],
  },
  delete: {
    group: clusters,
    summary: 'Delete clusters, their data and their contexts',
    details: 'Deleting a cluster that does not exist is not an error.',
    usage: '[NAME...]',
    completes: 'cluster',
    flags: [
      ...selection,
      { name: 'all', description: 'Delete all your clusters.' },
      forceDeletion,
      { ...kubeconfig, description: 'Remove the context from this file too.' },
    ],
  },
  save: {
    group: clusters,
    summary: 'Save a snapshot of a running cluster to a file',
    details:
      'The snapshot contains the objects, volumes, loaded images and private keys. Restore it with "coxswain create --from FILE".',
    usage: '[NAME] FILE',
    completes: 'file',
    argumentsMax: 2,
    flags: selection,
  },
  fork: {
    group: clusters,
    summary: 'Create a copy of a running cluster',
    usage: '[NAME] NEW-NAME',
    completes: 'cluster',
    argumentsMax: 2,
    flags: [...selection, apiPort, kubeconfig, retain],
  },
  reset: {
    group: clusters,
    summary: 'Restore a cluster to its initial state',
    ...byName,
    flags: [...selection, forceDeletion],
  },
  upgrade: {
    group: clusters,
    summary: 'Upgrade a running cluster to this release or another Kubernetes version',
    details: 'Pods keep running. Run the command again to resume an interrupted upgrade.',
    ...byName,
    flags: [...selection, versionChange],
  },
  load: {
    group: working,
    summary: 'Copy images to all nodes',
    details: 'An IMAGE is a name in Docker or Podman, an archive from "docker save", or an OCI layout.',
    usage: 'IMAGE...',
    completes: 'file',
    flags: selection,
  },
  kubeconfig: {
    group: working,
    summary: "Print a cluster's kubeconfig",
    ...byName,
    flags: [name, { name: 'merge', description: 'Add the context to your kubeconfig and select it.' }, kubeconfig],
  },
  shell: {
    group: working,
    summary: 'Open a shell, or run a command, on a node',
    details: 'NODE defaults to m-k8s. All arguments after NODE are passed to the command.',
    usage: '[NODE] [--] [COMMAND...]',
    completes: 'node',
    passesThrough: true,
    flags: selection,
  },
  logs: {
    group: working,
    summary: 'Export the logs of all nodes and pods to a directory',
    details: 'Without DIR, the logs go to a new temporary directory.',
    usage: '[NAME] [DIR]',
    completes: 'file',
    argumentsMax: 2,
    flags: selection,
  },
  dashboard: {
    group: working,
    summary: 'Print the URL of the web dashboard',
    details: 'With --kubeconfig, --context or a recording, the command serves the dashboard until you press Ctrl+C.',
    ...byName,
    usage: '[NAME | RECORDING]',
    flags: [
      ...selection,
      { name: 'open', description: 'Open the URL in your browser.' },
      { ...kubeconfig, description: 'Show any Kubernetes cluster, using this kubeconfig.' },
      { name: 'context', value: 'NAME', description: 'Use this context of the kubeconfig.' },
      { name: 'port', value: 'PORT', description: 'Serve the dashboard on this port of 127.0.0.1.' },
    ],
  },
  disconnect: {
    group: working,
    summary: 'Disconnect a node from the network',
    details: 'Its processes keep running.',
    usage: 'NODE',
    completes: 'node',
    argumentsMax: 1,
    flags: selection,
  },
  connect: {
    group: working,
    summary: 'Reconnect a disconnected node',
    usage: 'NODE',
    completes: 'node',
    argumentsMax: 1,
    flags: selection,
  },
  doctor: {
    group: installation,
    summary: "Check the host's requirements and suggest fixes",
    details: 'The exit code is 1 when no driver can create a cluster.',
    argumentsMax: 0,
    flags: [
      { name: 'driver', value: 'NAME', completes: driverNames, description: 'Check only this driver.' },
      output('json'),
    ],
  },
  completion: {
    group: installation,
    summary: `Print a completion script for ${shells.join(', ')}`,
    details: 'For example, add "source <(coxswain completion bash)" to ~/.bashrc.',
    usage: 'SHELL',
    completes: shells,
    argumentsMax: 1,
    flags: [],
  },
  version: { group: installation, summary: 'Print the version', argumentsMax: 0, flags: [output('json')] },
  prune: {
    group: installation,
    summary: 'Remove cached images and incomplete clusters',
    details:
      'Existing clusters keep working. The next new cluster downloads and builds its images again. Docker images are kept.',
    argumentsMax: 0,
    flags: [{ name: 'all', description: 'Delete all your clusters too, for example before you uninstall Coxswain.' }],
  },
  help: {
    group: installation,
    summary: 'Show the help of a command, or list the components',
    usage: '[COMMAND | components]',
    completes: 'command',
    argumentsMax: 1,
    flags: [],
  },
} as const satisfies Readonly<Record<CommandName, CommandRow>>;
