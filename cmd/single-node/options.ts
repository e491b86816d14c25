import type { Options, CommandOptions } from '../../pkg/base/options.ts';
import type { ComponentArg } from '../../pkg/cluster/config/component-settings.ts';

export const apiPort = 6443;

export const singleNodeOptions: CommandOptions = {
  name: 'coxswain single-node',
  version: '1.36.0',
  prose:
    'Runs a cluster of one node in one process, with its objects in memory: for tests. Needs containerd on this machine.',
  rows: [
    { name: 'node-name', type: 'string', default: 'node-1', prose: 'Name of the node.' },
    { name: 'api-port', type: 'int', default: String(apiPort), prose: 'Port of the API server.' },
    {
      name: 'control-port',
      type: 'int',
      default: '6444',
      prose: 'Port for resets, snapshots and images; takes the certificate of an administrator.',
    },
    {
      name: 'join',
      type: 'string',
      prose:
        'Kubeconfig with which this machine joins such a cluster as a further node, instead of starting one: what POST /nodes/NAME gave at the control port. Waits until the file is there.',
    },
    {
      name: 'state',
      type: 'string',
      prose: 'File with objects and keys to begin with, if it is there. It is written within ten seconds of a change.',
    },
    {
      name: 'control-socket',
      type: 'string',
      prose: 'Path of a socket for the same, instead of the port.',
    },
    {
      name: 'from',
      type: 'string',
      prose: 'File with a saved cluster to begin with: what GET /saved gave at the control port of another one.',
    },
    { name: 'tls-san', type: 'list', prose: 'Further names and addresses by which clients call this machine.' },
    {
      name: 'load-balancer-addresses',
      type: 'string',
      prose:
        "Addresses on the machine's network that nobody has, for Services of type LoadBalancer, such as 192.168.1.200-192.168.1.250. Default: these get none.",
    },
    {
      name: 'pod-network-cidr',
      type: 'string',
      default: '172.16.0.0/16',
      prose: 'Addresses of pods. Must not contain addresses that pods call outside of the cluster.',
    },
    {
      name: 'extra-args',
      type: 'string',
      default: '[]',
      prose: 'Extra flags of the components, as JSON: [{"component": "kubelet", "name": "max-pods", "value": "50"}].',
    },
    { name: 'v', type: 'int', default: '0', prose: 'Log verbosity; 4 or more logs every decision.' },
  ],
};

export function extraArgsOf(options: Options): readonly ComponentArg[] {
  return JSON.parse(options.string('extra-args')) as readonly ComponentArg[];
}
