/** What each way of creating a cluster prefers to the defaults. A new cluster records it, and keeps it for good. */
import { nodeNetworkCidr } from '../contracts/topology.ts';
import type { ClusterSpec } from './cluster-spec.ts';

export interface Profile {
  readonly spec: ClusterSpec;
  /** Publishes the API server on any free port, so that several clusters can run. */
  readonly hasAnyPort?: true;
}

export const profiles = {
  create: { spec: {}, hasAnyPort: true },
  kind: {
    // kind's address ranges, and the add-ons that it lacks.
    spec: {
      podNetworkCidr: '10.244.0.0/16',
      serviceCidr: '10.96.0.0/16',
      disable: ['address-announcer', 'metrics-server', 'volume-snapshots', 'ingress'],
    },
    hasAnyPort: true,
  },
  // Tutorials for the Vagrant cluster name the nodes' addresses.
  tutorial: { spec: { etcdMembers: 3, nodeNetwork: nodeNetworkCidr } },
  library: { spec: {} },
} as const satisfies Readonly<Record<string, Profile>>;

/** The profiles that `--preset` offers. */
export const presetNames = ['tutorial'] as const;
