import type { OptionRow } from '../../pkg/base/options.ts';

/** Flags of the processes that a cluster starts itself. */
export const internalFlags: readonly OptionRow[] = [
  {
    name: 'target',
    type: 'string',
    prose: 'forward: host:port to which connections accepted on file descriptor 3 are forwarded.',
  },
  {
    name: 'kubeconfig',
    type: 'string',
    prose: 'forward: kubeconfig of the cluster whose Services get ports on the host; it may appear later.',
  },
  { name: 'state-file', type: 'string', prose: 'forward: file to write these ports to.' },
  { name: 'page-file', type: 'string', prose: "forward, page: file that contains the dashboard's token." },
  { name: 'machines', type: 'list', prose: 'forward: addresses of the nodes, to which node ports are forwarded.' },
  { name: 'layout', type: 'string', prose: 'registry: OCI layout directory to serve.' },
  { name: 'listen', type: 'string', prose: 'registry: address:port to listen on. uplink: path of a socket.' },
  { name: 'mirrors', type: 'list', prose: 'registry: REGISTRY=URL of each mirror that the nodes use.' },
  { name: 'lab-dir', type: 'string', prose: "forward, uplink: directory of the cluster's namespaces and nodes." },
];
