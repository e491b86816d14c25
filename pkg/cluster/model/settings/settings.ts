/**
 * Every setting of a cluster. The flags, the config file, the library's options, validation, completion and the
 * reference pages derive from this table. The keys are stored in cluster records, so they cannot change.
 */
import { defaultKubernetesVersion, kubernetesVersions } from '../../../base/kubernetes-version.ts';
import { defaultServiceCidr } from '../config/address-ranges.ts';
import type { ComponentVolume, KubeadmPatch } from '../config/component-settings.ts';
import { driverNames } from '../contracts/driver-features.ts';
import { allClusters } from '../contracts/internal-server.ts';
import { podNetworkCidr } from '../contracts/topology.ts';
import * as types from './setting-types.ts';
import { boolean, integer, listOf, ofKindFile, oneOf, scalar, setting } from './setting.ts';
import { caFile, linkedClusterName, parsePort, registryName } from './spec-values.ts';

/** The drivers that support a setting, unless its row names others. */
const drivers = ['namespaces', 'docker'] as const;

/** A part of the cluster itself, which is fixed when the cluster is created. */
const ofCluster = { drivers, isSaved: true, isChangeable: false, isForked: true, withQuick: true } as const;
/** Only a kind file or command sets it. */
const ofKind = { ...ofCluster, flag: false, field: false } as const;
/** Can change, for example to fit the cluster to the host that it runs on. */
const ofHost = { drivers, isSaved: false, isChangeable: true, isForked: true, withQuick: true } as const;
/** Can change, and a fork gets its own. */
const ofInstance = { ...ofHost, isForked: false } as const;

export const settings = {
  kubernetesVersion: setting({
    ...ofHost,
    flag: 'kubernetes-version',
    type: types.version,
    default: { computed: `${defaultKubernetesVersion}, or that of the saved cluster` },
    description: `Run this Kubernetes version: ${kubernetesVersions.join(', ')}.`,
    changeDescription: 'Change the Kubernetes version. A downgrade that would lose data is rejected.',
    drivers: driverNames,
  }),
  workers: setting({
    ...ofHost,
    flag: 'workers',
    type: integer('N', 0, 20),
    default: { computed: '2, or 0 with --quick or several control planes' },
    description: 'Set the number of workers. With 0, pods run on the control plane.',
    changeDescription: 'Add workers, or drain and remove the last ones.',
    drivers: driverNames,
  }),
  controlPlanes: setting({
    ...ofCluster,
    flag: 'control-planes',
    type: types.controlPlaneCount,
    default: 1,
    description: 'Run up to 5 control-plane nodes. It takes 3 to tolerate a failure.',
    withQuick: false,
  }),
  etcdMembers: setting({
    ...ofCluster,
    flag: 'etcd-members',
    type: types.etcdMemberCount,
    default: { computed: '1, or 3 with --preset=tutorial' },
    description: 'Run 1 or 3 etcd members on the only control-plane node. Three show Raft replication.',
    withQuick: false,
  }),
  quick: setting({
    ...ofCluster,
    flag: 'quick',
    type: boolean,
    default: false,
    description: 'Run each node as one process, without kubeadm. Starts faster; intended for tests.',
  }),
  fastTimers: setting({
    ...ofCluster,
    flag: 'fast-timers',
    type: boolean,
    default: false,
    description: 'Shorten back-offs, the delays of probes, and unused grace periods; intended for tests.',
  }),
  substituteRoot: setting({
    ...ofCluster,
    flag: 'substitute-root',
    type: boolean,
    default: false,
    description: 'Without subordinate IDs, run every container as root, whatever user it asks for.',
  }),
  nodeCpus: setting({
    ...ofCluster,
    flag: 'node-cpus',
    type: types.quantity('CPUS', '2 or 500m'),
    default: { computed: "the host's" },
    description: 'Give each node this many CPUs, such as 2 or 500m.',
  }),
  nodeMemory: setting({
    ...ofCluster,
    flag: 'node-memory',
    type: types.quantity('SIZE', '4Gi'),
    default: { computed: "the host's" },
    description: 'Give each node this much memory, such as 4Gi.',
  }),
  mounts: setting({
    ...ofHost,
    flag: 'mount',
    short: 'v',
    type: types.mountList,
    default: [],
    description: 'Mount a host directory on all nodes.',
  }),
  ports: setting({
    ...ofInstance,
    flag: 'port',
    short: 'p',
    type: listOf({ value: 'HOST:NODE' }, 'List of port mappings', parsePort),
    default: [],
    description:
      'Forward a host port to a port of the first control-plane node. The full form is [ADDRESS:]HOST:NODE[/udp][@NAME], where NAME is a node, "loadbalancer" or NAMESPACE/SERVICE.',
  }),
  hostLoopbackPorts: setting({
    ...ofHost,
    flag: 'host-loopback-port',
    type: types.portList,
    default: [],
    description: "Let pods reach this port of the host's 127.0.0.1 as host.coxswain.internal.",
    changeDescription: "Also let pods reach this port of the host's 127.0.0.1. No node restarts.",
  }),
  links: setting({
    ...ofInstance,
    flag: 'link',
    type: listOf({ value: 'NAME' }, `List of cluster names, or "${allClusters}"`, linkedClusterName),
    default: [allClusters],
    description: `Let pods reach the API server of this cluster. Default: ${allClusters}, or none for a fork or a restored cluster.`,
    changeDescription: `Let pods reach only the API servers of these clusters, or of ${allClusters} or none. No node restarts.`,
  }),
  offline: setting({
    ...ofHost,
    flag: 'offline',
    type: boolean,
    default: { computed: '$COXSWAIN_OFFLINE' },
    description: 'Block outbound network access from nodes and pods.',
  }),
  registryPort: setting({
    ...ofHost,
    flag: 'registry',
    field: 'registry',
    type: types.registryPort,
    default: { computed: 'no registry' },
    description: `Run a registry for "docker push" at localhost:PORT, or at port ${types.defaultRegistryPort}.`,
  }),
  mirrors: setting({
    ...ofHost,
    flag: 'mirror',
    type: types.mirrorMap,
    default: [],
    description: 'Pull the images of a registry from a mirror.',
  }),
  registryLogins: setting({
    ...ofHost,
    flag: 'registry-login',
    type: listOf({ value: 'REGISTRY' }, 'List of registries', registryName),
    default: [],
    description: 'Let nodes pull from this registry with your "docker login".',
  }),
  caFiles: setting({
    ...ofHost,
    flag: 'ca',
    type: listOf({ value: 'FILE', completes: 'file' }, 'List of PEM or DER files', caFile),
    default: [],
    description: "Trust this CA in addition to the host's.",
  }),
  extraCniPlugins: setting({
    ...ofHost,
    flag: 'extra-cni-plugins',
    type: boolean,
    default: false,
    description: 'Give the nodes nine more CNI plugins, such as macvlan, ipvlan and static.',
  }),
  disable: setting({
    ...ofCluster,
    flag: 'disable',
    type: types.addOnList,
    default: [],
    description: `Disable add-ons: ${types.addOnNames.join(', ')}.`,
    withQuick: false,
  }),
  featureGates: setting({
    ...ofCluster,
    flag: 'feature-gates',
    type: types.gateMap,
    default: {},
    description: 'Set feature gates of the control plane and the kubelets.',
  }),
  extraArgs: setting({
    ...ofCluster,
    flag: 'arg',
    type: types.argList,
    default: [],
    description: 'Pass a flag to a component, for example kube-apiserver:--event-ttl=10m.',
  }),
  extraVolumes: setting({
    ...ofKind,
    type: ofKindFile<readonly ComponentVolume[]>(),
    default: [],
    description: 'Mount a path of the node in a control-plane pod.',
  }),
  kubeadmPatches: setting({
    ...ofKind,
    type: ofKindFile<readonly KubeadmPatch[]>(),
    default: [],
    description: "Merge fields into kubeadm's configuration. A quick cluster rejects them.",
  }),
  kindName: setting({
    ...ofKind,
    type: ofKindFile<string>(),
    default: { computed: 'none' },
    description: 'Name the nodes and the context as kind does for a cluster of this name.',
    withQuick: false,
  }),
  driver: setting({
    ...ofHost,
    flag: 'driver',
    type: oneOf(driverNames),
    default: { computed: 'the first that works, preferring one that can run containers as any user' },
    description: 'Run nodes with the namespaces, docker or vagrant driver.',
    drivers: driverNames,
    isChangeable: false,
  }),
  apiPort: setting({
    ...ofInstance,
    flag: 'api-port',
    type: integer('PORT', 1, 65535),
    default: { computed: 'a free port, or 6443 with --preset=tutorial' },
    description: 'Publish the API server on this port of 127.0.0.1.',
    changeDescription: 'Move the API server of a stopped cluster to this port of 127.0.0.1.',
  }),
  podNetworkCidr: setting({
    ...ofCluster,
    flag: 'pod-network-cidr',
    type: types.podRange,
    default: podNetworkCidr,
    description: 'Set the pod CIDR. For dual-stack, add an IPv6 CIDR.',
  }),
  serviceCidr: setting({
    ...ofCluster,
    flag: 'service-cidr',
    type: types.serviceRange,
    default: defaultServiceCidr,
    description: 'Set the Service CIDR. For dual-stack, add an IPv6 CIDR.',
  }),
  ipFamily: setting({
    ...ofCluster,
    flag: 'ip-family',
    type: types.ipFamily,
    default: { computed: 'ipv4, or dual if an IPv6 CIDR is given' },
    description: 'Give nodes, pods and Services ipv4 addresses, or dual for IPv6 too.',
  }),
  nodeNetwork: setting({
    ...ofCluster,
    flag: 'node-network',
    type: types.nodeNetwork,
    default: { computed: 'a network that the host does not use' },
    description: "Take the nodes' addresses from this /24. With Vagrant, use --network.",
  }),
  runtime: setting({
    ...ofCluster,
    flag: 'runtime',
    type: oneOf(['containerd', 'docker']),
    default: 'containerd',
    description: 'Run pods with containerd or docker.',
    drivers: ['namespaces'],
    withQuick: false,
  }),
  build: setting({
    ...ofHost,
    flag: 'build',
    field: false,
    type: oneOf(['host', 'container']),
    default: { computed: 'the host, for root on Debian or Ubuntu' },
    description: 'Build the images of the docker driver on the "host" or in a "container".',
    drivers: ['docker'],
    isIgnorable: true,
  }),
  vagrantNetwork: setting({
    ...ofHost,
    flag: 'network',
    field: false,
    type: scalar({ value: 'OCTETS' }, '', (text) => text),
    default: '192.168.1',
    description: "Set the first three octets of the Vagrant nodes' addresses.",
    drivers: ['vagrant'],
    isIgnorable: true,
    isChangeable: false,
  }),
};
