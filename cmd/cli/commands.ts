import { driverNames } from '../../pkg/cluster/model/contracts/driver-features.ts';
import type { CommandRow, FlagRow } from './command-line.ts';
import type { CommandName } from './command-names.ts';
import { name, output, selection, stateDirectory } from './shared-flags.ts';
import { envShells } from './docker-variables.ts';
import { imageBuildCommand } from './image-build.ts';
import { closeLoopbackPort } from './loopback-flags.ts';
import { settingFlags } from './spec-of-flags.ts';
import { presetNames } from '../../pkg/cluster/model/settings/profiles.ts';

const kubeconfig: FlagRow = {
  name: 'kubeconfig',
  value: 'FILE',
  completes: 'file',
  description: 'Add the context to this file instead of $KUBECONFIG or ~/.kube/config.',
};
const retain: FlagRow = { name: 'retain', description: 'Keep the nodes for debugging if the creation fails.' };
const recoverEtcd: FlagRow = {
  name: 'recover-etcd',
  description: "Return etcd's damaged data to its last consistent state, which can lose the latest writes.",
};

/** The flags that describe a new cluster. */
const requestFlags: readonly FlagRow[] = [
  {
    name: 'config',
    short: 'f',
    value: 'FILE',
    completes: 'file',
    description: 'Read settings from a Coxswain or kind config file, or "-" for stdin. Flags override them.',
  },
  { name: 'from', value: 'FILE', completes: 'file', description: 'Restore a file of "coxswain save".' },
  ...settingFlags('new'),
  {
    name: 'preset',
    value: 'NAME',
    completes: presetNames,
    description: 'With "tutorial", prefer API port 6443, three etcd members, and nodes in 192.168.1.0/24.',
  },
  { name: 'has-images', hidden: true, description: 'Use the images in the state directory without rebuilding them.' },
];

const newClusterFlags: readonly FlagRow[] = [
  { ...name, description: 'Set the cluster name; equivalent to the NAME argument.' },
  { ...stateDirectory, description: "Keep the cluster's files in this directory. It gets no name and no context." },
  ...requestFlags,
  kubeconfig,
];

const commonCreateFlags = [
  'config',
  'from',
  'kubernetes-version',
  'workers',
  'quick',
  'fast-timers',
  'mount',
  'port',
  'offline',
  'registry',
  'driver',
  'kubeconfig',
];

const forceDeletion = {
  name: 'force',
  description: 'Do not wait for pods to exit, even if the cluster has a writable mount.',
};
const byName = { usage: '[NAME]', completes: 'cluster', argumentsMax: 1 } as const;
const byNode = { usage: 'NODE', completes: 'node', argumentsMax: 1 } as const;
const [clusters, working, installation] = ['Manage clusters', 'Work with a cluster', 'This installation'];

const images = 'Manage images';

export const shells = ['bash', 'zsh', 'fish', 'powershell'] as const;

/** The source of the parser, --help, shell completion and docs/reference/cli.md. */
export const commands = {
  create: {
    group: clusters,
    summary: 'Create a cluster and select its context',
    details:
      'NAME defaults to "default". The context coxswain-NAME is added to your kubeconfig. Image pulls use your CAs and proxy variables.',
    usage: '[NAME]',
    argumentsMax: 1,
    commonFlags: commonCreateFlags,
    flags: [
      ...newClusterFlags,
      retain,
      { name: 'reuse', description: 'Start the cluster if it exists, and resume an unfinished creation.' },
      {
        name: 'exit-with-parent',
        description: 'Create a temporary cluster, without a context, and delete it when the standard input closes.',
      },
      {
        ...output('json', 'kubeconfig'),
        description: "With --exit-with-parent, print the name and the kubeconfig's path as json, or only the path.",
      },
    ],
  },
  demo: {
    group: clusters,
    summary: 'Create or start a cluster, deploy nginx, and request it through a Service',
    details: 'If this host cannot run nodes, the demo says why and simulates the containers.',
    ...byName,
    commonFlags: commonCreateFlags,
    flags: newClusterFlags,
  },
  list: { group: clusters, summary: 'List your clusters', argumentsMax: 0, flags: [output('json', 'name')] },
  status: {
    group: clusters,
    summary: 'Show the nodes, pods and published ports of a cluster',
    details: 'The exit code is 1 unless the API server responds.',
    ...byName,
    flags: [...selection, output('json')],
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
      'The cluster keeps its settings unless a flag overrides them. Changing a setting can restart the nodes. A repeatable flag other than --host-loopback-port replaces its list, and the value "none" empties it.',
    ...byName,
    flags: [...selection, ...settingFlags('existing', (row) => row.isChangeable), closeLoopbackPort, recoverEtcd],
  },
  delete: {
    group: clusters,
    summary: 'Delete clusters, their data and their contexts',
    details: 'NAME defaults to "default". Deleting a cluster that does not exist is not an error.',
    usage: '[NAME...]',
    completes: 'cluster',
    flags: [
      ...selection,
      { name: 'all', description: 'Delete all your named clusters.' },
      { name: 'purge', description: 'Remove the images in a state directory too, as for a named cluster.' },
      forceDeletion,
      { ...kubeconfig, description: 'Remove the context from this file too.' },
    ],
  },
  save: {
    group: clusters,
    summary: 'Save a running cluster to a file',
    details:
      'The file contains the objects, volumes, loaded images and private keys. Restore it with "coxswain create --from FILE".',
    usage: '[NAME] FILE',
    completes: 'file',
    argumentsMax: 2,
    flags: selection,
  },
  fork: {
    group: clusters,
    summary: 'Create a copy of a running cluster',
    details: 'The copy inherits only read-only mounts, so that it cannot change the files of its source.',
    usage: '[NAME] NEW-NAME',
    completes: 'cluster',
    argumentsMax: 2,
    flags: [
      ...selection,
      ...settingFlags('new', (row) => row.name === 'apiPort').map((flag) => ({
        ...flag,
        description: 'Publish the API server on this port of 127.0.0.1. Default: a free port.',
      })),
      ...settingFlags('new', (row) => row.name === 'mounts' || row.name === 'links'),
      kubeconfig,
      retain,
    ],
  },
  reset: {
    group: clusters,
    summary: 'Restore a cluster to its initial state',
    ...byName,
    flags: [...selection, forceDeletion],
  },
  checkpoint: {
    group: clusters,
    summary: 'Record the state of a running cluster, for a later rollback',
    details:
      'It shuts your pods down, saves the objects, files and images, and starts the pods again. It replaces a checkpoint with the same name.',
    ...byName,
    flags: [
      ...selection,
      {
        name: 'restart-pods',
        description:
          'Set it to false to treat every pod as if it had the label coxswain.io/keep-running=true. Default: true.',
      },
      {
        name: 'as',
        value: 'CHECKPOINT',
        completes: 'checkpoint',
        description: 'Name the checkpoint. Default: default.',
      },
      {
        name: 'delete',
        value: 'CHECKPOINT',
        completes: 'checkpoint',
        description: 'Delete this checkpoint instead of taking one.',
      },
    ],
  },
  rollback: {
    group: clusters,
    summary: 'Return a running cluster to a checkpoint',
    details:
      'Your pods start again with the saved files, and the nodes keep running. Run the command again to finish an interrupted rollback.',
    ...byName,
    flags: [
      ...selection,
      {
        name: 'to',
        value: 'CHECKPOINT',
        completes: 'checkpoint',
        description: 'Select the checkpoint. Default: default.',
      },
      { name: 'or-reset', description: 'Without a usable checkpoint, reset the cluster and print "reset".' },
    ],
  },
  upgrade: {
    group: clusters,
    summary: 'Upgrade a cluster to this release or another Kubernetes version',
    details:
      'Pods restart for another release of Coxswain, and keep running for another Kubernetes version. Run the command again to resume an interrupted upgrade.',
    ...byName,
    flags: [...selection, ...settingFlags('existing', (row) => row.name === 'kubernetesVersion')],
  },
  kubeconfig: {
    group: working,
    summary: "Print a cluster's kubeconfig",
    ...byName,
    flags: [
      name,
      { name: 'internal', description: 'Use the address that works from the pods of your other clusters.' },
      stateDirectory,
      { name: 'merge', description: 'Add the context to your kubeconfig and select it.' },
      kubeconfig,
    ],
  },
  url: {
    group: working,
    summary: 'Print the URL of a Service, an Ingress or an HTTPRoute on this host',
    details:
      'It publishes the port on 127.0.0.1 if necessary. The defaults are the namespace "default" and the first port. For an Ingress or a route, write ingress/[NAMESPACE/]NAME[:HOST] or httproute/[NAMESPACE/]NAME[:HOST].',
    usage: '[NAMESPACE/]SERVICE[:PORT] | ingress/NAME | httproute/NAME',
    completes: 'service',
    argumentsMax: 1,
    flags: selection,
  },
  ca: {
    group: working,
    summary: "Print the CA of the Ingresses' default certificate, and how to trust it",
    details: 'All your clusters share it. It is valid only for local names, such as those below "localhost".',
    argumentsMax: 0,
    flags: [],
  },
  tool: {
    group: working,
    summary: 'Run a program of this host, such as helm, against the cluster',
    details:
      "It gets the cluster's kubeconfig, and no variable that selects another cluster, such as HELM_KUBECONTEXT.",
    usage: 'PROGRAM [ARG...]',
    passesThrough: true,
    flags: selection,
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
  report: {
    group: working,
    summary: "Diagnose a failed test's cluster, and save its logs and a recording",
    details:
      'The files go to a new directory in coxswain-reports, and the text goes to the standard error. With COXSWAIN_KEEP=1, a temporary cluster becomes permanent, and the standard output is "kept".',
    usage: 'TEST',
    argumentsMax: 1,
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
    ...byNode,
    flags: selection,
  },
  connect: {
    group: working,
    summary: 'Reconnect a disconnected node',
    ...byNode,
    flags: selection,
  },
  tunnel: {
    group: working,
    summary: 'Route the addresses of nodes and load balancers from this host',
    details: 'It runs sudo once, and returns. The tunnel lasts until you delete the cluster or reboot the host.',
    ...byName,
    flags: [...selection, { name: 'stop', description: 'Remove the tunnel.' }],
  },
  load: {
    group: images,
    summary: 'Copy images to all nodes',
    details: 'An IMAGE is a name in Docker or Podman, an archive from "docker save", or an OCI layout.',
    usage: 'IMAGE...',
    completes: 'file',
    flags: selection,
  },
  'image build': imageBuildCommand,
  'image list': {
    group: images,
    summary: 'List the images of a cluster',
    details: 'The short name is "image ls".',
    argumentsMax: 0,
    flags: [
      ...selection,
      { name: 'all', short: 'a', description: 'List the built-in images too.' },
      output('json', 'name'),
    ],
  },
  'image tag': {
    group: images,
    summary: 'Give an image another name, on all nodes',
    details: 'IMAGE is a name, a digest or an ID. It can be a loaded, pulled or built-in image.',
    usage: 'IMAGE NEW-NAME',
    argumentsMax: 2,
    flags: selection,
  },
  'image remove': {
    group: images,
    summary: 'Remove images from all nodes',
    details: 'An IMAGE is a name, a digest or an ID. The short name is "image rm".',
    usage: 'IMAGE...',
    flags: [...selection, { name: 'force', short: 'f', description: 'Remove an image even if a pod names it.' }],
  },
  'image prune': {
    group: images,
    summary: 'Remove unused images from all nodes',
    details: 'It keeps the built-in images, and those that a pod, a workload revision or a checkpoint needs.',
    argumentsMax: 0,
    flags: selection,
  },
  'docker-env': {
    group: images,
    summary: "Point Docker's clients at the cluster's builder",
    details: 'Run it as: eval "$(coxswain docker-env)". Every node gets what you then build, load or tag.',
    ...byName,
    flags: [
      ...selection,
      {
        name: 'shell',
        value: 'SHELL',
        completes: envShells,
        description: 'Print commands for bash, zsh, sh or fish, or NAME=VALUE lines with "none". Default: from $SHELL.',
      },
      { name: 'unset', short: 'u', description: 'Print the commands that restore the earlier variables.' },
    ],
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
    flags: [
      { name: 'all', description: 'Delete all your clusters and your local CA too, as before you uninstall Coxswain.' },
    ],
  },
  'node-image': {
    group: installation,
    summary: 'Write the node image to an archive for "docker load"',
    argumentsMax: 0,
    flags: [
      { ...stateDirectory, description: 'Build in this directory. Default: .coxswain.' },
      ...settingFlags('new', (row) => row.name === 'caFiles'),
    ],
  },
  help: {
    group: installation,
    summary: 'Show the help of a command, or list the components',
    usage: '[COMMAND | components]',
    completes: 'command',
    argumentsMax: 2,
    flags: [{ name: 'all', description: 'Show all commands, or all flags of a command.' }],
  },
} as const satisfies Readonly<Record<CommandName, CommandRow>>;
