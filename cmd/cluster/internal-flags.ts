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
  { name: 'state-dir', type: 'string', description: "docker-forward: the cluster's state directory." },
  { name: 'state-file', type: 'string', description: 'forward: file to write these ports to.' },
  { name: 'page-file', type: 'string', description: "forward, page: file that contains the dashboard's token." },
  {
    name: 'machines',
    type: 'list',
    description: 'forward: addresses of the nodes, to which node ports are forwarded.',
  },
  { name: 'layout', type: 'string', description: 'registry: OCI layout directory to serve.' },
  { name: 'listen', type: 'string', description: 'registry: address:port to listen on. uplink: path of a socket.' },
  { name: 'mirrors', type: 'list', description: 'registry: REGISTRY=URL of each mirror that the nodes use.' },
  { name: 'lab-dir', type: 'string', description: "forward, uplink: directory of the cluster's namespaces and nodes." },
];
