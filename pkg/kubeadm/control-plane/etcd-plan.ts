import { readYaml } from '../../api/yaml/read-yaml.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';

export interface PlannedMember {
  readonly name: string;
  readonly dataDir: string;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly metricsPort: number;
}

/** The etcd members on one node, and the cluster that they start in. */
export interface EtcdPlan {
  readonly members: readonly PlannedMember[];
  /** name=https://address:port for every member of the cluster, including this node's. */
  readonly initialCluster: string;
  /** etcd's --initial-cluster-state: `new` bootstraps a cluster, and `existing` joins a running one. */
  readonly state: 'new' | 'existing';
  /** The data directory. Defaults to the one in the configuration. */
  readonly data?: { readonly hostPath: string; readonly mountPath: string };
}

/** The name of the data volume in the manifest. */
export const dataVolume = 'etcd-data';

const firstPorts = { clientPort: 2379, peerPort: 2380, metricsPort: 2381 };

export function peerUrl(address: string, { peerPort }: PlannedMember): string {
  return `https://${address}:${peerPort}`;
}

/** One member named after the node, as on each node of a highly available control plane. */
export function singleMember({ cluster, nodeName }: ControlPlaneNode): PlannedMember {
  return { name: nodeName, dataDir: cluster.etcd.local?.dataDir ?? kubeadmPaths.etcdData, ...firstPorts };
}

/**
 * Plans the members of a new cluster. With a control plane endpoint, more nodes are expected to join, so the first gets
 * one member, as does a cluster that is meant to be small. Otherwise this is the only control plane node, and it runs
 * three members to demonstrate quorum.
 */
export function newEtcdPlan(node: ControlPlaneNode): EtcdPlan {
  const single = singleMember(node);
  const isSmall = node.cluster.featureGates?.['SingleEtcdMember'] === true;
  const members =
    node.cluster.controlPlaneEndpoint !== undefined || isSmall
      ? [single]
      : [0, 1, 2].map((index) => ({
          name: `etcd-${index}`,
          dataDir: `${single.dataDir}/etcd-${index}`,
          clientPort: firstPorts.clientPort + 100 * index,
          peerPort: firstPorts.peerPort + 100 * index,
          metricsPort: firstPorts.metricsPort + 100 * index,
        }));
  const address = node.endpoint.advertiseAddress;
  return {
    members,
    initialCluster: members.map((member) => `${member.name}=${peerUrl(address, member)}`).join(','),
    state: 'new',
  };
}

/** Reads the plan from an existing manifest. The data on the node belongs to exactly these members. */
export function readEtcdPlan(manifest: string): EtcdPlan {
  const pod = readYaml(manifest) as Pod;
  const commands = (pod.spec?.containers ?? []).map(({ command = [] }) => command);
  const value = (command: readonly string[], flag: string): string =>
    command.find((word) => word.startsWith(`--${flag}=`))?.slice(flag.length + 3) ?? '';
  const port = (url: string): number => Number(/:(\d+)$/.exec(url.split(',')[0] ?? '')?.[1]);
  const [first = []] = commands;
  const hostPath = pod.spec?.volumes?.find(({ name }) => name === dataVolume)?.hostPath?.path;
  const mountPath = pod.spec?.containers[0]?.volumeMounts?.find(({ name }) => name === dataVolume)?.mountPath;
  return {
    ...(hostPath !== undefined && mountPath !== undefined && { data: { hostPath, mountPath } }),
    members: commands.map((command) => ({
      name: value(command, 'name'),
      dataDir: value(command, 'data-dir'),
      clientPort: port(value(command, 'listen-client-urls')),
      peerPort: port(value(command, 'listen-peer-urls')),
      metricsPort: port(value(command, 'listen-metrics-urls')),
    })),
    initialCluster: value(first, 'initial-cluster'),
    state: value(first, 'initial-cluster-state') === 'existing' ? 'existing' : 'new',
  };
}
