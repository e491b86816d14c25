import type { OptionRow } from '../../pkg/base/options.ts';

/** Flags of the processes that a cluster starts itself. */
export const internalFlags: readonly OptionRow[] = [
  {
    name: 'target',
    type: 'string',
    description: 'forward: host:port to which connections accepted on file descriptor 3 are forwarded.',
  },
  {
    name: 'kubeconfig',
    type: 'string',
    description: 'forward: kubeconfig of the cluster whose Services get ports on the host; it may appear later.',
  },
  { name: 'state-dir', type: 'string', description: "The cluster's state directory." },
  { name: 'state-file', type: 'string', description: 'forward: file to write these ports to.' },
  { name: 'page-file', type: 'string', description: "forward: file that contains the dashboard's token." },
  {
    name: 'machines',
    type: 'list',
    description: 'forward: addresses of the nodes, to which node ports are forwarded.',
  },
  { name: 'in-container', type: 'bool', description: 'forward: the host is a container of the docker driver.' },
  { name: 'listen', type: 'string', description: 'uplink: path of a socket.' },
  { name: 'lab-dir', type: 'string', description: "forward, uplink: directory of the cluster's namespaces and nodes." },
];
