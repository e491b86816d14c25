import type { OptionRow } from '../../pkg/base/options.ts';

export const clusterFlags: readonly OptionRow[] = [
  {
    name: 'driver',
    type: 'string',
    default: 'lab',
    prose:
      'How machines are made: lab (namespaces of this machine), docker (containers) or vagrant (virtual machines).',
  },
  {
    name: 'workers',
    type: 'int',
    prose: 'How many workers; two, or none beside several control-plane machines and in a quick cluster.',
  },
  {
    name: 'control-planes',
    type: 'int',
    default: '1',
    prose: 'lab: how many control-plane machines. Three go on when any one of them is lost.',
  },
  {
    name: 'all-in-one',
    type: 'bool',
    default: 'false',
    prose:
      'up: run the control plane in two processes, etcd and all others: less memory, a sooner start; set when the cluster starts.',
  },
  {
    name: 'quick',
    type: 'bool',
    default: 'false',
    prose:
      'lab: up: one process on each machine in place of what kubeadm makes, for tests: there in two seconds; one machine, unless --workers says more.',
  },
  {
    name: 'skip-phases',
    type: 'list',
    prose:
      'up: add-ons to leave out, named as for kubeadm init, such as addon/node-network for a pod network of your own; set when the cluster starts.',
  },
  {
    name: 'pod-network-cidr',
    type: 'string',
    prose: 'up: addresses of pods, such as 10.244.0.0/16; default: 172.16.0.0/16; set when the cluster starts.',
  },
  {
    name: 'runtime',
    type: 'string',
    default: 'containerd',
    prose: 'lab: what runs the containers of machines that are made: containerd or docker.',
  },
  {
    name: 'network',
    type: 'string',
    default: '192.168.1',
    prose: "vagrant: the first three numbers of the machines' addresses.",
  },
  {
    name: 'state-dir',
    type: 'string',
    default: '.coxswain',
    prose: 'Where disks, images, logs and the kubeconfig lie.',
  },
  { name: 'deploy-dir', type: 'string', prose: 'deploy/ of this project; default: the one of this installation.' },
  { name: 'bundle', type: 'string', prose: 'The bundle that the machines run; default: this one.' },
  {
    name: 'api-port',
    type: 'int',
    prose:
      'Port on 127.0.0.1 at which the API is reachable from this machine, set when the cluster starts; default: the one that it had, or 6443.',
  },
  {
    name: 'uplink',
    type: 'bool',
    default: 'false',
    prose: "up: pods and nodes can use this machine's network; set when the cluster starts.",
  },
  {
    name: 'from',
    type: 'string',
    prose: 'lab: up: begin with the cluster in this file, which "save" has written.',
  },
  {
    name: 'build',
    type: 'string',
    prose:
      'docker: where the image of a node is built: host (Debian or Ubuntu, as root) or container; default: host if possible.',
  },
  { name: 'purge', type: 'bool', default: 'false', prose: 'down: also remove built images and downloaded packages.' },
  { name: 'has-images', type: 'bool', default: 'false', hidden: true, prose: 'up: use the images as they are.' },
];
