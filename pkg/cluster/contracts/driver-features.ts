/** The features of each driver. This is the only place that rejects a feature because of the driver. */
import { OptionError } from '../../base/option-error.ts';

export const driverNames = ['namespaces', 'docker', 'vagrant'] as const;
export type DriverName = (typeof driverNames)[number];

/** Flags and commands, as the user types them. */
const containerFeatures = [
  ...['--disable', '--pod-network-cidr', '--feature-gates', '--arg', '--mount', '--mirror', '--ca', '--registry'],
  ...['--port', 'load', 'upgrade --kubernetes-version'],
] as const;
const namespaceFeatures = [
  ...['--control-planes', '--quick', '--runtime', '--from'],
  ...['save', 'fork', 'reset', 'upgrade', 'disconnect'],
] as const;
export type DriverFeature = (typeof containerFeatures | typeof namespaceFeatures)[number];

interface DriverTraits {
  /** Describes the driver's nodes. */
  readonly nodeKind: string;
  readonly features: readonly DriverFeature[];
  /** Nodes, disks and images are all in the state directory. Other drivers keep them in Docker or a hypervisor. */
  readonly isSelfContained: boolean;
  /** The API server is published at a port of 127.0.0.1. */
  readonly publishesApi: boolean;
  /** Alternatives to missing features, where one is better than changing the driver. */
  readonly alternatives?: Readonly<Partial<Record<DriverFeature, string>>>;
}

const upgradeByHand =
  'install the new package on each node, then run "kubeadm upgrade apply" on m-k8s and "kubeadm upgrade node" on the others';

export const driverTraits: Readonly<Record<DriverName, DriverTraits>> = {
  namespaces: {
    nodeKind: 'Linux namespaces',
    features: [...containerFeatures, ...namespaceFeatures],
    isSelfContained: true,
    publishesApi: true,
  },
  docker: { nodeKind: 'containers', features: containerFeatures, isSelfContained: false, publishesApi: true },
  vagrant: {
    nodeKind: 'virtual machines',
    features: [],
    isSelfContained: false,
    publishesApi: false,
    alternatives: {
      load: 'push the image to a registry that the nodes can reach',
      upgrade: upgradeByHand,
      'upgrade --kubernetes-version':
        'run "kubeadm upgrade apply VERSION" on m-k8s, then "kubeadm upgrade node" on the others',
    },
  },
};

/** Returns the driver with this name. "lab" is the former name of the namespaces driver. */
export function findDriver(name: unknown): DriverName | undefined {
  return name === 'lab' ? 'namespaces' : driverNames.find((driver) => driver === name);
}

export function parseDriver(name: string): DriverName {
  const driver = findDriver(name);
  if (driver === undefined) throw new OptionError(`must be one of ${driverNames.join(', ')}, not "${name}"`);
  return driver;
}

export function supports(driver: DriverName, ...features: readonly DriverFeature[]): boolean {
  return features.every((feature) => driverTraits[driver].features.includes(feature));
}

/** Throws an OptionError for the first feature that the driver lacks. */
export function requireFeatures(driver: DriverName, ...features: readonly DriverFeature[]): void {
  const missing = features.find((feature) => !supports(driver, feature));
  if (missing === undefined) return;
  const others = driverNames.filter((other) => supports(other, missing)).map((other) => `--driver=${other}`);
  const fix = driverTraits[driver].alternatives?.[missing] ?? `create the cluster with ${others.join(' or ')}`;
  throw new OptionError(`${missing}: not supported by the ${driver} driver; ${fix}`);
}
