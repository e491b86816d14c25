import type { OptionRow } from '../../pkg/base/options.ts';
import { supportedVersionsText } from '../../pkg/base/parse-kubernetes-version.ts';

export const clusterFlags: readonly OptionRow[] = [
  {
    name: 'driver',
    type: 'string',
    description:
      "Run nodes with the namespaces, docker or vagrant driver. Default: the cluster's, or the first that works.",
  },
  {
    name: 'kubernetes-version',
    type: 'string',
    description: `Run this Kubernetes version: ${supportedVersionsText}. "up" and "upgrade" change an existing cluster to it.`,
  },
  {
    name: 'workers',
    type: 'int',
    description: 'Set the number of workers. Default: 2; 0 with --quick or several control planes.',
  },
  { name: 'control-planes', type: 'int', description: 'Run 1, 3 or 5 control-plane nodes.' },
  {
    name: 'all-in-one',
    type: 'bool',
    hidden: true,
    description: 'Run the control plane of a new cluster in two processes, to save memory.',
  },
  {
    name: 'quick',
    type: 'bool',
    description: 'Run each node as one process, without kubeadm. Starts faster; intended for tests.',
  },
  { name: 'skip-phases', type: 'list', description: 'Skip add-ons in a new cluster, for example addon/node-network.' },
  { name: 'pod-network-cidr', type: 'string', description: 'Set the pod CIDR. Default: 172.16.0.0/16.' },
  {
    name: 'runtime',
    type: 'string',
    description: 'Run the pods of a new cluster with containerd (default) or docker.',
  },
  {
    name: 'network',
    type: 'string',
    description: "Set the first three octets of the Vagrant nodes' addresses. Default: 192.168.1.",
  },
  {
    name: 'state-dir',
    type: 'string',
    description: 'Keep node disks, images, logs and the kubeconfig here. Default: .coxswain.',
  },
  { name: 'deploy-dir', type: 'string', description: 'Use deploy/ of another installation.' },
  { name: 'bundle', type: 'string', description: 'Run another build of coxswain.cjs on the nodes.' },
  {
    name: 'api-port',
    type: 'int',
    description: 'Publish the API server on this port of 127.0.0.1. Default: the previous port, or 6443.',
  },
  { name: 'offline', type: 'bool', description: 'Block outbound network access from nodes and pods.' },
  { name: 'uplink', type: 'bool', description: 'Allow outbound network access; the opposite of --offline.' },
  { name: 'from', type: 'string', description: 'Restore a snapshot from "save".' },
  {
    name: 'build',
    type: 'string',
    description: 'Build the docker driver\'s node image on the "host" or in a "container".',
  },
  { name: 'purge', type: 'bool', description: 'With "down", remove built images and downloaded packages too.' },
  { name: 'force', type: 'bool', description: 'With "stop", "down" or "reset", do not wait for pods to exit.' },
  {
    name: 'has-images',
    type: 'bool',
    hidden: true,
    description: 'Use the images in the state directory without rebuilding them.',
  },
];
