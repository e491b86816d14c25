import type { CommandOptions } from '../../pkg/base/options.ts';

export const controlPlaneOptions: CommandOptions = {
  name: 'coxswain control-plane',
  version: '1.36.0',
  prose:
    'Runs a control plane in this process, with its objects in memory: for tests in any language. Needs neither root nor any other program, and ends with SIGTERM.',
  rows: [
    { name: 'port', type: 'int', default: '0', prose: 'Port of 127.0.0.1; 0: any free one.' },
    {
      name: 'kubeconfig',
      type: 'string',
      prose: 'File for the kubeconfig of an administrator, which is removed at the end; default: a new one.',
    },
    {
      name: 'output',
      type: 'string',
      default: 'text',
      prose: 'The line that is printed once it is ready: text, a command for the shell, or json.',
    },
    {
      name: 'exit-with-parent',
      type: 'bool',
      default: 'false',
      prose: 'End when the standard input is closed, as it is when the program behind it ends in any way.',
    },
    {
      name: 'controllers',
      type: 'list',
      default: '*',
      prose:
        'Controllers to run, as for kube-controller-manager: *, deployment-controller, -job-controller; empty: none.',
    },
    { name: 'scheduler', type: 'bool', default: 'true', prose: 'Assign pods to nodes.' },
    {
      name: 'state',
      type: 'string',
      prose:
        'File with the objects to begin with: what GET /coxswain/v1/state gave, a snapshot of any etcd 3, the output of "kubectl get -o yaml", or a folder of "kubectl cluster-info dump".',
    },
    { name: 'save', type: 'string', prose: 'File for --state that is written at the end.' },
    { name: 'nodes', type: 'int', default: '0', prose: 'Nodes without a machine, on which every pod runs at once.' },
    {
      name: 'virtual-time',
      type: 'bool',
      default: 'false',
      prose: 'Time stands still until POST /coxswain/v1/advance moves it.',
    },
    {
      name: 'start-time',
      type: 'string',
      prose: 'With --virtual-time: the time at the start, such as 2026-01-31T08:00:00Z; default: now.',
    },
    { name: 'v', type: 'int', default: '0', short: 'v', prose: 'Log level; 4 or more logs every request.' },
  ],
};
