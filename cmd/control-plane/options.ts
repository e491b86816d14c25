import type { OptionTable } from '../../pkg/base/options.ts';
import { supportedVersionsText } from '../../pkg/base/parse-kubernetes-version.ts';
import { coxswainVersion } from '../../pkg/base/coxswain-version.ts';

export const controlPlaneOptions: OptionTable = {
  name: 'coxswain control-plane',
  version: coxswainVersion,
  description:
    'Run an in-memory control plane for tests in any language. It needs no root privileges or other binaries, and stops on SIGTERM.',
  rows: [
    {
      name: 'kubernetes-version',
      type: 'string',
      description: `Run this Kubernetes version: ${supportedVersionsText}. With --state, defaults to the file's version.`,
    },
    {
      name: 'port',
      type: 'int',
      default: '0',
      description: 'Listen on this port of 127.0.0.1. 0 selects a free port.',
    },
    {
      name: 'kubeconfig',
      type: 'string',
      description: 'Write the admin kubeconfig to this file, and remove it on exit. Defaults to a temporary file.',
    },
    {
      name: 'output',
      type: 'string',
      default: 'text',
      description: 'Print the ready message in this format: text (a shell command) or json.',
    },
    {
      name: 'exit-with-parent',
      type: 'bool',
      default: 'false',
      description: 'Exit when standard input closes, which happens when the parent process exits.',
    },
    {
      name: 'controllers',
      type: 'list',
      default: '*',
      description:
        'Run these controllers, as in kube-controller-manager: *, deployment-controller, -job-controller. An empty list runs none.',
    },
    { name: 'scheduler', type: 'bool', default: 'true', description: 'Run the scheduler.' },
    {
      name: 'state',
      type: 'string',
      description:
        'Load the initial objects from a file of --save, a saved cluster, a backup of etcd 3, the output of "kubectl get -o yaml", or a "kubectl cluster-info dump" directory.',
    },
    { name: 'save', type: 'string', description: 'Save all objects to this file on exit, for use with --state.' },
    {
      name: 'nodes',
      type: 'int',
      default: '0',
      description: 'Add this many fake nodes. Their pods become Running immediately.',
    },
    {
      name: 'containers',
      type: 'string',
      description:
        'Simulate containers on the nodes, with logs, probes and crashes: simulated, or simulated-strict to fail the pull of unknown images.',
    },
    {
      name: 'default-storage-class',
      type: 'bool',
      description:
        'Create the default StorageClass "fake". Defaults to true with --nodes and without --containers or --state.',
    },
    {
      name: 'virtual-time',
      type: 'bool',
      default: 'false',
      description: 'Use a virtual clock, which moves only on POST /coxswain/v1/advance.',
    },
    {
      name: 'start-time',
      type: 'string',
      description: 'Start the virtual clock at this time, such as 2026-01-31T08:00:00Z. Defaults to the current time.',
    },
    { name: 'v', type: 'int', default: '0', short: 'v', description: 'Set the log level. Level 4 logs every request.' },
  ],
};
