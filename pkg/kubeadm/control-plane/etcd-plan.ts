import { readYaml } from '../../api/yaml/read-yaml.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { isAllInOne } from './all-in-one.ts';

export interface PlannedMember {
  readonly name: string;
  readonly dataDir: string;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly metricsPort: number;
}

/** The etcd members of one machine, and the cluster that they start as part of. */
export interface EtcdPlan {
  readonly members: readonly PlannedMember[];
  /** name=https://address:port for every member of the cluster, this machine's included. */
  readonly initialCluster: string;
  /** etcd's --initial-cluster-state: `new` founds the cluster, `existing` joins one that runs. */
  readonly state: 'new' | 'existing';
  /** Where the data lies; absent: where the configuration says. */
  readonly data?: { readonly hostPath: string; readonly mountPath: string };
}

/** The volume of a manifest that holds the data. */
export const dataVolume = 'etcd-data';

const firstPorts = { clientPort: 2379, peerPort: 2380, metricsPort: 2381 };

export function peerUrl(address: string, { peerPort }: PlannedMember): string {
  return `https://${address}:${peerPort}`;
}

/** One member under the node's name, as on each machine of a control plane that has several. */
export function singleMember({ cluster, nodeName }: ControlPlaneNode): PlannedMember {
  return { name: nodeName, dataDir: cluster.etcd.local?.dataDir ?? kubeadmPaths.etcdData, ...firstPorts };
}

/**
 * The members of a new cluster. A control plane with an endpoint of its own is meant to grow: its first machine has one
 * member, like those that follow, and so has one that is to be small. Otherwise this machine is all there is, and three
 * members on it show what a quorum does.
 */
export function newEtcdPlan(node: ControlPlaneNode): EtcdPlan {
  const single = singleMember(node);
  const members =
    node.cluster.controlPlaneEndpoint !== undefined || isAllInOne(node.cluster)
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

/** The plan that a machine's manifest follows: its data belongs to these members and no others. */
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
