import type { CommandRow, FlagRow } from '../command-line.ts';
import { shells } from '../commands.ts';

const name: FlagRow = {
  name: 'name',
  short: 'n',
  value: 'NAME',
  description: 'Select the cluster. Default: $KIND_CLUSTER_NAME, or "kind".',
};
const kubeconfig: FlagRow = {
  name: 'kubeconfig',
  value: 'FILE',
  description: 'Change this file instead of $KUBECONFIG or ~/.kube/config.',
};
const internal: FlagRow = { name: 'internal', description: "Use the API server's address on the node network." };
const nodes: FlagRow = {
  name: 'nodes',
  value: 'NAMES',
  repeats: true,
  description: 'Check that these nodes exist. All nodes get the images.',
};

/** These flags can appear anywhere on the command line. */
export const globalFlags: readonly FlagRow[] = [
  { name: 'quiet', short: 'q', description: 'Print no progress or warnings.' },
  { name: 'verbosity', short: 'v', value: 'N', description: 'Accepted without effect.' },
];

const command = (summary: string, flags: readonly FlagRow[], usage?: string, argumentsMax = 0): CommandRow => ({
  group: 'kind',
  summary,
  flags: [...flags, ...globalFlags],
  argumentsMax,
  ...(usage !== undefined && { usage }),
});

/** kind's commands and flags. */
export const kindCommands = {
  'create cluster': command('Create a cluster', [
    name,
    { name: 'config', value: 'FILE', description: 'Read a kind config file, or "-" for stdin.' },
    { name: 'image', value: 'IMAGE', description: "Run the Kubernetes version in this node image's tag." },
    {
      name: 'from',
      value: 'FILE',
      description: 'Restore a cluster of the same name from "coxswain save". kind lacks this.',
    },
    { name: 'retain', description: 'Keep the nodes for debugging if the creation fails.' },
    {
      name: 'wait',
      value: 'DURATION',
      description: 'Accepted without effect: the command always waits for the nodes.',
    },
    kubeconfig,
  ]),
  'delete cluster': command('Delete a cluster, if it exists', [name, kubeconfig]),
  'delete clusters': command(
    'Delete several clusters',
    [{ name: 'all', short: 'A', description: 'Delete all clusters that this command has created.' }, kubeconfig],
    '[NAME...]',
    Infinity,
  ),
  'get clusters': command('List the clusters that this command has created', []),
  'get nodes': command('List the nodes of a cluster', [
    name,
    { name: 'all-clusters', short: 'A', description: 'List the nodes of all clusters.' },
  ]),
  'get kubeconfig': command("Print a cluster's kubeconfig", [name, internal]),
  'export kubeconfig': command("Add a cluster's context to your kubeconfig", [name, kubeconfig, internal]),
  'export logs': command('Export the logs of all nodes and pods', [name], '[DIR]', 1),
  'load docker-image': command('Copy images from Docker or Podman to the nodes', [name, nodes], 'IMAGE...', Infinity),
  'load image-archive': command('Copy the images in archives to the nodes', [name, nodes], 'FILE...', Infinity),
  completion: { ...command('Print the completion script of a shell', [], 'SHELL', 1), completes: shells },
  version: command('Print the version of kind whose command line is accepted', []),
} as const;

export type KindCommand = keyof typeof kindCommands;
