import type { OptionRow } from '../../pkg/base/options.ts';

export const clusterFlags: readonly OptionRow[] = [
  {
    name: 'driver',
    type: 'string',
    prose: "Run nodes with the namespaces, docker or vagrant driver. Default: the cluster's, or the first that works.",
  },
  {
    name: 'workers',
    type: 'int',
    prose: 'Set the number of workers. Default: 2; 0 with --quick or several control planes.',
  },
  { name: 'control-planes', type: 'int', prose: 'Run 1, 3 or 5 control-plane nodes.' },
  {
    name: 'all-in-one',
    type: 'bool',
    hidden: true,
    prose: 'Run the control plane of a new cluster in two processes, to save memory.',
  },
  {
    name: 'quick',
    type: 'bool',
    prose: 'Run each node as one process, without kubeadm. Starts faster; intended for tests.',
  },
  { name: 'skip-phases', type: 'list', prose: 'Skip add-ons in a new cluster, for example addon/node-network.' },
  { name: 'pod-network-cidr', type: 'string', prose: 'Set the pod CIDR. Default: 172.16.0.0/16.' },
  { name: 'runtime', type: 'string', prose: 'Run the pods of a new cluster with containerd (default) or docker.' },
  {
    name: 'network',
    type: 'string',
    prose: "Set the first three octets of the Vagrant nodes' addresses. Default: 192.168.1.",
  },
  {
    name: 'state-dir',
    type: 'string',
    prose: 'Keep node disks, images, logs and the kubeconfig here. Default: .coxswain.',
  },
  { name: 'deploy-dir', type: 'string', prose: 'Use deploy/ of another installation.' },
  { name: 'bundle', type: 'string', prose: 'Run another build of coxswain.cjs on the nodes.' },
  {
    name: 'api-port',
    type: 'int',
    prose: 'Publish the API server on this port of 127.0.0.1. Default: the previous port, or 6443.',
  },
  { name: 'offline', type: 'bool', prose: 'Block outbound network access from nodes and pods.' },
  { name: 'uplink', type: 'bool', prose: 'Allow outbound network access; the opposite of --offline.' },
  { name: 'from', type: 'string', prose: 'Restore a snapshot from "save".' },
  { name: 'build', type: 'string', prose: 'Build the docker driver\'s node image on the "host" or in a "container".' },
  { name: 'purge', type: 'bool', prose: 'With "down", remove built images and downloaded packages too.' },
  {
    name: 'has-images',
    type: 'bool',
    hidden: true,
    prose: 'Use the images in the state directory without rebuilding them.',
  },
];
