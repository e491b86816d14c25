/** The commands that each driver supports. The settings table says which settings it supports. */
import { advice, type Advice, coxswain, formatAdvice, joinAdvice, setting } from '../../../base/advice.ts';
import { OptionError } from '../../../base/option-error.ts';
import { ClusterError } from './cluster-error.ts';

export const driverNames = ['namespaces', 'docker', 'vagrant'] as const;
export type DriverName = (typeof driverNames)[number];

/** Commands, as the user types them. */
export type DriverFeature =
  | '--from'
  | 'save'
  | 'fork'
  | 'reset'
  | 'checkpoint'
  | 'rollback'
  | 'load'
  | 'image'
  | 'image build'
  | 'docker-env'
  | 'upgrade --kubernetes-version'
  | 'url'
  | 'kubeconfig --internal'
  | 'disconnect';

interface DriverTraits {
  /** Describes the driver's nodes. */
  readonly nodeKind: string;
  /** A driver has either all features or none. */
  readonly hasFeatures: boolean;
  /** Nodes, disks and images are all in the state directory. Other drivers keep them in Docker or a hypervisor. */
  readonly isSelfContained: boolean;
  /** Address ranges that the driver itself uses. */
  readonly ownRanges?: readonly { readonly cidr: string; readonly use: string }[];
  /** Alternatives to missing commands and flags, where one is better than changing the driver. */
  readonly alternatives?: Readonly<Record<string, Advice>>;
}

export const driverTraits: Readonly<Record<DriverName, DriverTraits>> = {
  namespaces: { nodeKind: 'Linux namespaces', hasFeatures: true, isSelfContained: true },
  docker: {
    nodeKind: 'in a container',
    hasFeatures: true,
    isSelfContained: false,
    alternatives: {
      tunnel: advice`reach a Service with ${coxswain('url')}, or on Linux use ${setting('driver', 'namespaces')}`,
    },
  },
  vagrant: {
    nodeKind: 'virtual machines',
    hasFeatures: false,
    isSelfContained: false,
    ownRanges: [{ cidr: '10.0.2.0/24', use: "VirtualBox's NAT network" }],
    alternatives: {
      '--offline': 'omit the flag and unset COXSWAIN_OFFLINE, or use another driver',
      load: 'push the image to a registry that the nodes can reach',
      image: advice`run crictl on each node (${coxswain('shell', 'NODE', 'crictl', 'images')})`,
      'image build': 'build the image with Docker or Podman, and push it to a registry that the nodes can reach',
      url: "connect to a node's address, at the Service's node port",
      'upgrade --kubernetes-version':
        'run "kubeadm upgrade apply VERSION" on m-k8s, then "kubeadm upgrade node" on the others',
    },
  },
};

/** `others` are the drivers that support the flag or command. */
export function unsupportedError(what: Advice, driver: DriverName, others: readonly DriverName[]): OptionError {
  const flags = joinAdvice(
    others.map((other) => setting('driver', other)),
    ' or ',
  );
  const fix = driverTraits[driver].alternatives?.[formatAdvice(what)] ?? advice`create the cluster with ${flags}`;
  return new OptionError(advice`${what}: not supported by the ${driver} driver; ${fix}`);
}

const savingFeatures: readonly DriverFeature[] = ['--from', 'save', 'fork', 'reset'];

/** Throws if a cluster with these settings lacks the feature. */
export function requireFeature(
  { driver, runtime }: { readonly driver: DriverName; readonly runtime?: string | undefined },
  feature: DriverFeature,
): void {
  if (!driverTraits[driver].hasFeatures) {
    const others = driverNames.filter((other) => driverTraits[other].hasFeatures);
    throw unsupportedError(feature === '--from' ? setting('from') : feature, driver, others);
  }
  if (runtime === 'docker' && savingFeatures.includes(feature)) {
    throw new ClusterError(
      'command-failed',
      `${feature}: not supported with the Docker runtime, because Docker's images cannot be saved`,
      advice`create a cluster without ${setting('runtime', 'docker')}`,
    );
  }
}
